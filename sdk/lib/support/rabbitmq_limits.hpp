// The arguments of a RabbitMQ queue that make the broker discard messages, for the plugins of both AMQP versions.
#pragma once

#include <mqb/sdk/host.hpp>

#include <map>
#include <string>

namespace mqb::support {

// Numbers are in decimal.
using queue_argument_texts = std::map<std::string, std::string>;

// Logs one warning for each such argument.
inline void warn_of_queue_limits(sdk::host_ref host, std::string_view queue, const queue_argument_texts& arguments) {
    const auto value_of = [&](const std::string& name) { return arguments.contains(name) ? arguments.at(name) : std::string(); };
    const auto warn_if_set = [&](const std::string& name, std::string_view effect) {
        const std::string limit = value_of(name);
        if (!limit.empty() && !limit.starts_with('-')) host.warning("the queue \"", queue, "\" has ", name, ": ", limit, ", so ", effect);
    };
    if (value_of("x-queue-type") == "stream") {
        for (const char* name : {"x-max-length-bytes", "x-max-age"})
            warn_if_set(name, "it drops its oldest messages at that limit, read or not");
        return;
    }
    warn_if_set("x-expires", "it is deleted with its messages after that many milliseconds without a consumer");
    if (arguments.contains("x-dead-letter-exchange")) return;
    warn_if_set("x-message-ttl",
                "it silently drops messages that wait for that many milliseconds; set x-dead-letter-exchange to keep them");
    warn_if_set("x-delivery-limit", "it silently drops a message that is redelivered more often; set x-dead-letter-exchange to keep it");
    if (value_of("x-overflow").starts_with("reject-publish")) return;
    for (const char* name : {"x-max-length", "x-max-length-bytes"})
        warn_if_set(name,
                    "it silently drops its oldest messages when it is full; set x-overflow: reject-publish to refuse new ones instead");
}

}  // namespace mqb::support
