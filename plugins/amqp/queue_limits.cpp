#include "queue_limits.hpp"

namespace mqb::amqp {

void warn_of_queue_limits(sdk::host_ref host, const config& options, std::string_view queue) {
    const arguments& declared = options.queue_arguments;
    const auto warn_if_set = [&](const std::string& name, std::string_view effect) {
        const auto argument = declared.find(name);
        if (argument == declared.end()) return;
        const auto number = argument->second.as_integer<std::int64_t>();
        if (number && *number < 0) return;  // no limit
        const std::string limit = number ? std::to_string(*number) : argument->second.text;
        host.warn(sdk::join("the queue \"", queue, "\" has ", name, ": ", limit, ", so ", effect));
    };
    if (options.queue_type == "stream") {
        for (const char* name : {"x-max-length-bytes", "x-max-age"})
            warn_if_set(name, "it drops its oldest messages at that limit, read or not");
        return;
    }
    warn_if_set("x-expires", "it is deleted with its messages after that many milliseconds without a consumer");
    if (declared.contains("x-dead-letter-exchange")) return;
    warn_if_set("x-message-ttl",
                "it silently drops messages that wait for that many milliseconds; set x-dead-letter-exchange to keep them");
    warn_if_set("x-delivery-limit", "it silently drops a message that is redelivered more often; set x-dead-letter-exchange to keep it");
    const auto overflow = declared.find("x-overflow");
    if (overflow != declared.end() && overflow->second.text.starts_with("reject-publish")) return;
    for (const char* name : {"x-max-length", "x-max-length-bytes"})
        warn_if_set(name,
                    "it silently drops its oldest messages when it is full; set x-overflow: reject-publish to refuse new ones instead");
}

}  // namespace mqb::amqp
