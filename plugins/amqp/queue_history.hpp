// What an input remembers about its classic or quorum queue, across connections and runs.
#pragma once

#include "config.hpp"

#include <mqb/sdk/broker/source_record.hpp>

namespace mqb::amqp {

// Nothing is stored until the input has begun to read the queue. A deletion stays in the record until it begins again, so the gap
// is reported once, and by a running route. Threads: one.
class queue_history {
public:
    queue_history(const sdk::context& context, const config& options);

    void load();
    bool was_read() const noexcept { return was_read_; }
    // Whether the queue had a live competing consumer when the input last looked.
    bool is_shared() const noexcept { return is_shared_; }

    void note_deleted();
    void note_shared(bool has_competitor);
    // Reports a noted deletion as a gap.
    void begin_reading();

private:
    void save();

    const sdk::host_ref host_;
    const std::string description_;
    broker::source_record record_;
    bool was_read_ = false, was_deleted_ = false, is_shared_ = false;
};

}  // namespace mqb::amqp
