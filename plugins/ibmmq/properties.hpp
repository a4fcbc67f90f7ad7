// properties: those of a message, into and out of a message handle. The queue manager makes them of an MQRFH2, and one of them.
#pragma once

#include "reason.hpp"

#include <mqb/sdk/broker/headers.hpp>

namespace mqb::ibmmq {

struct property {
    std::string name;
    MQLONG type;        // MQTYPE_…
    std::string value;  // numbers as this machine has them
};

// Threads: that of its connection, before which it ends. Errors: as failure_of.
class message_handle {
public:
    explicit message_handle(MQHCONN of);
    message_handle(const message_handle&) = delete;
    ~message_handle();

    MQHMSG get() const noexcept { return handle_; }
    void write(const std::vector<property>& all, sdk::broker::omissions& left_out);
    void read(std::vector<property>& all);

private:
    const library& mqi_ = library::get();
    const MQHCONN connection_;
    MQHMSG handle_ = MQHM_NONE;
    std::string name_, value_;
};

// [any] Between the key of metadata and the name of a property, which is one of Java.
inline constexpr std::string_view folder_prefix = "ibmmq.property.";
property property_of(std::string_view key, const sdk::metadata_entry& entry);
void add_property(const property& one, sdk::broker::arrival& to, sdk::broker::omissions& left_out);

}  // namespace mqb::ibmmq
