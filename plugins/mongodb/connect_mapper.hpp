// Turns a message into the writes that MongoDB's sink connector would make, for the formats `connect` and `change_event`.
#pragma once

#include "change_write.hpp"
#include "config.hpp"
#include "connect_document.hpp"
#include "json/document.hpp"

namespace mqb::mongodb {

// Threads: one.
class connect_mapper {
public:
    connect_mapper(sdk::host_ref host, const config& settings) : host_(host), config_(settings) {}

    // None if the message is skipped. Throws rejected.
    std::vector<change_write> writes(sdk::message_view message);

private:
    std::vector<change_write> event_writes(sdk::message_view message);
    change_write record_write(sdk::message_view message);
    document id_of(sdk::message_view message, const document& content);

    const sdk::host_ref host_;
    const config& config_;
    json::document_pool json_;
    connect_schemas schemas_;
    bool has_warned_of_events_ = false;
};

}  // namespace mqb::mongodb
