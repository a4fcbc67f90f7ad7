// Writes captured changes as the records of Debezium's MongoDB connector.
#pragma once

#include "config.hpp"
#include "document.hpp"

#include <mqb/sdk/broker/headers.hpp>

namespace mqb::mongodb {

// Threads: one.
class debezium_format {
public:
    debezium_format(sdk::host_ref host, const config& settings);

    // Adds the key and the headers to `head`, and returns the payload, which is valid until the next call.
    // `body` is the document, or the key of a delete. A document of the snapshot has no `event`. Throws rejected.
    std::string_view write(broker::arrival& head, value body, value event);

private:
    document source_of(value event, std::int64_t now_ms) const;
    std::string record_of(const std::string& prefix, const document& payload) const;

    const sdk::host_ref host_;
    const config& config_;
    std::string prefix_, topic_, run_id_, key_prefix_, value_prefix_, payload_;
};

}  // namespace mqb::mongodb
