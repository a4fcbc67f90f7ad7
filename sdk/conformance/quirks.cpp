#include "quirks.hpp"

#include <boost/json/value.hpp>

#include <functional>
#include <stdexcept>

namespace mqb::conformance {
namespace {
namespace json = boost::json;

struct one {
    const char *name, *standard, *meaning;
    std::function<void(quirks&, const json::value&)> set;
};
template <class T, class Member>
std::function<void(quirks&, const json::value&)> into(Member quirks::*member) {
    return [member](quirks& q, const json::value& v) {
        if constexpr (std::is_same_v<T, bool>)
            q.*member = v.as_bool();
        else if constexpr (std::is_same_v<T, std::string>)
            q.*member = std::string(v.as_string());
        else
            q.*member = Member(v.to_number<std::uint64_t>());
    };
}
const std::vector<one>& table() {
    using n = std::uint64_t;
    static const std::vector<one> all = {
        {"round_trip", "true", "A consumer receives what a publisher sends to the same topic.", into<bool>(&quirks::round_trip)},
        {"keeps_binary", "true", "Payloads may contain arbitrary bytes.", into<bool>(&quirks::keeps_binary)},
        {"keeps_null", "false", "A null payload arrives as null.", into<bool>(&quirks::keeps_null)},
        {"keeps_empty", "true", "An empty payload arrives as empty.", into<bool>(&quirks::keeps_empty)},
        {"keeps_id", "false", "The message id is preserved.", into<bool>(&quirks::keeps_id)},
        {"keeps_metadata", "true", "String metadata is preserved.", into<bool>(&quirks::keeps_metadata)},
        {"keeps_types", "true", "Metadata of other types keeps its type.", into<bool>(&quirks::keeps_types)},
        {"keeps_repeated", "true", "Repeated metadata keys are preserved, in order.", into<bool>(&quirks::keeps_repeated)},
        {"keeps_order", "true", "Order is preserved from one publisher to one consumer.", into<bool>(&quirks::keeps_order)},
        {"payload", "\"message-${N}\"", "The payload of test messages. `${N}` is a number of six digits, also valid in JSON.",
         into<std::string>(&quirks::payload)},
        {"correlation_id", "\"\"", "The `correlation_id` metadata of test messages, if not empty.",
         into<std::string>(&quirks::correlation_id)},
        {"json_payload", "false", "Payloads must be JSON.", into<bool>(&quirks::json_payload)},
        {"passes", "true", "A middleware or nesting endpoint forwards every message, one for one.", into<bool>(&quirks::passes)},
        {"randomizes", "false", "A stateless step never writes the same payload twice, as with a nonce. Only sizes are compared.",
         into<bool>(&quirks::randomizes)},
        {"max_payload", "1048576", "The size of the largest test payload, in bytes.", into<n>(&quirks::max_payload)},
        {"consumer_first", "false", "A message reaches only consumers that connected before it was sent.",
         into<bool>(&quirks::consumer_first)},
        {"consumer_listens", "false", "The publisher connects to the consumer, so each case opens a consumer first.",
         into<bool>(&quirks::consumer_listens)},
        {"drain_waits_for_publisher", "false", "A drain ends only after the publishers in this process are freed.",
         into<bool>(&quirks::drain_waits_for_publisher)},
        {"redelivers", "true", "Set to false if the suite cannot trigger redelivery, for example because a lease lasts minutes.",
         into<bool>(&quirks::redelivers)},
        {"sends_wait_for_consumer", "false", "A send stays pending until a consumer receives it.",
         into<bool>(&quirks::sends_wait_for_consumer)},
        {"keeps_threads", "false", "The client library's threads keep running after free.", into<bool>(&quirks::keeps_threads)},
        {"needs_service", "false", "A failed create or connect skips the case, because the server may be unavailable.",
         into<bool>(&quirks::needs_service)},
        {"feed", "20", "The maximum number of messages that a case feeds to the source.", into<n>(&quirks::feed)},
        {"patience_ms", "5000", "How long the suite waits for an expected event.", into<n>(&quirks::patience)},
        {"quiet_ms", "300", "How long the suite watches for an event that must not occur.", into<n>(&quirks::quiet)},
        {"disconnect", "\"\"",
         "A shell command that breaks the connection, for example by restarting the server. By default, the suite cuts the plugin's "
         "sockets.",
         into<std::string>(&quirks::disconnect)},
        {"reconnect_ms", "60000", "How long the suite waits for a delivery after a broken connection or a kill.",
         into<n>(&quirks::reconnect)},
        {"control_id", "\"\"", "A control id that must return OK.", into<std::string>(&quirks::control_id)},
        {"reply_to", "\"\"", "A payload for which a handler or responding publisher must produce a response.",
         into<std::string>(&quirks::reply_to)},
    };
    return all;
}
}  // namespace

quirks quirks_from(const json::object& o) {
    quirks q;
    for (const auto& [key, value] : o) {
        bool found = false;
        for (const one& each : table())
            if (key == each.name) {
                try {
                    each.set(q, value);
                } catch (const std::exception&) {
                    throw std::runtime_error("quirk \"" + std::string(key) + "\" has a value of the wrong type");
                }
                found = true;
            }
        if (!found) q.unknown.push_back(std::string(key));
    }
    return q;
}

std::string quirks_as_text() {
    std::string out = "| Quirk | Default | Meaning |\n|---|---|---|\n";
    for (const one& each : table()) out += std::string("| `") + each.name + "` | `" + each.standard + "` | " + each.meaning + " |\n";
    return out;
}

}  // namespace mqb::conformance
