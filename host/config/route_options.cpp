#include "host/config/route_options.hpp"

#include "core/expressions/program.hpp"
#include "host/config/order_key.hpp"
#include "host/config/surface/option_forms.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>

#include <chrono>
#include <type_traits>
#include <utility>

namespace mqb::config {

namespace {

namespace json = boost::json;

// The longest time: a year. What is longer overflows in nanoseconds, and is a mistake.
constexpr std::string_view schema_text = R"({
  "type": "object",
  "properties": {
    "input": {"x-mqb-endpoint": "consumer", "description": "The endpoint that the route reads from."},
    "steps": {"type": "array", "description": "The steps that each message passes between the input and the output, from top to bottom."},
    "output": {"x-mqb-endpoint": "publisher", "description": "The endpoint that the route writes to. `null: {}` discards the messages."},
    "description": {"type": "string", "default": "", "description": "A free-form description of the route."},
    "enabled": {"type": "boolean", "default": true, "description": "Whether the route runs. A disabled route is still validated."},
    "exclusive": {"type": "boolean", "default": false, "description": "Whether the route runs on only one host at a time, under a lease from the `coordinator`. The other hosts stand by."},
    "isolate": {"type": "boolean", "default": false, "description": "Whether the route runs in a child process, which is restarted if a plugin crashes or hangs."},
    "isolation": {"type": "object", "additionalProperties": false, "default": {}, "description": "The limits of a route with `isolate: true`. A breach restarts it, and 0 means no limit.", "properties": {
      "max_memory_bytes": {"type": "integer", "minimum": 0, "x-mqb-size": true, "default": 1073741824, "description": "The resident memory of the child process."},
      "hang_timeout": {"type": "string", "x-mqb-duration": 1, "minimum": 0, "maximum": 31536000000, "default": "1m", "description": "How long a call into a plugin may block, or the process may fail to respond."},
      "stall_timeout": {"type": "string", "x-mqb-duration": 1, "minimum": 0, "maximum": 31536000000, "default": "0s", "description": "How long a connected route may have messages in flight without settling or retrying one."}
    }},
    "concurrency": {"type": "integer", "minimum": 1, "maximum": 1000000, "default": 1, "description": "The number of batches that are processed concurrently."},
    "batch_size": {"type": "integer", "minimum": 1, "maximum": 100000000, "default": 512, "description": "The maximum number of messages in a batch."},
    "batch_bytes": {"type": "integer", "minimum": 1, "x-mqb-size": true, "default": 16777216, "description": "The maximum size of a batch. A larger message is sent in a batch of its own."},
    "max_in_flight_bytes": {"type": "integer", "minimum": 1, "x-mqb-size": true, "default": 67108864, "description": "The maximum size of all messages in flight. A larger message waits until it is the only one."},
    "send_window": {"type": "integer", "minimum": 1, "maximum": 65536, "default": 8, "description": "The maximum number of sends that are started, in order, before the first is confirmed. Some outputs raise the default."},
    "send_window_ceiling": {"type": "integer", "minimum": 1, "maximum": 65536, "description": "The size to which `send_window` grows with the round trip to the output. The default is four times `send_window` if that is unset."},
    "commit_concurrency_limit": {"type": "integer", "minimum": 1, "maximum": 1000000, "default": 4096, "description": "The maximum number of pending acknowledgement calls to the input."},
    "order_by": {"type": "string", "description": "The ordering key: a template or `${lane}`. Messages with the same key stay in order, and different keys can be sent in parallel."},
    "trace_key": {"type": "string", "description": "An expression, such as `order.id`, by whose value `mqbridge trace` finds a message. It needs the setting `journal`."},
    "max_deliveries": {"type": "integer", "minimum": 0, "maximum": 4294967295, "default": 0, "description": "The number of delivery attempts before a message is dead-lettered. 0 means no limit."},
    "on_error": {"type": "string", "enum": ["dead_letter", "reject", "stop"], "default": "dead_letter", "description": "What happens to a message that fails permanently: it is dead-lettered, it is rejected at the input, or the route stops."},
    "dead_letters": {"type": "object", "description": "The handling of failed messages that no `dlq` step has taken.", "additionalProperties": false, "properties": {
      "endpoint": {"x-mqb-endpoint": "publisher", "description": "An endpoint that receives dead letters instead of the host's dead-letter store."},
      "max_bytes": {"type": "integer", "minimum": 1, "x-mqb-size": true, "default": 1073741824, "description": "The size of stored dead letters at which the route pauses."},
      "max_age": {"type": "string", "x-mqb-duration": 1, "minimum": 1000, "maximum": 315360000000, "description": "The time after its last failure at which a stored dead letter is deleted. By default it is kept."},
      "replay_to": {"type": "string", "enum": ["all_branches", "failed_branches"], "description": "The branches of a `fanout` that get a replayed dead letter. The default is `failed_branches`."},
      "stop_after": {"type": "integer", "minimum": 0, "maximum": 4294967295, "x-mqb-implied-default": 1000, "description": "The number of consecutive dead letters that pauses the route. 0 means no limit, which is the default if the input's senders cannot wait, as with UDP."}
    }},
    "require": {"type": "array", "items": {"type": "string", "enum": ["at_least_once", "ordered", "effectively_once", "exactly_once", "at_most_once"]}, "description": "The required delivery and ordering guarantees. A route that does not provide them fails to load. `at_most_once` accepts the loss of messages."},
    "ordered": {"type": "boolean", "description": "Whether the route keeps the order as far as its endpoints can, without requiring it. This is the default behind a capture."},
    "startup_timeout": {"type": "string", "x-mqb-duration": 1, "minimum": 1, "maximum": 31536000000, "description": "The time after which a route that has not connected yet fails. By default it keeps trying."},
    "reconnect_interval": {"type": "string", "x-mqb-duration": 1, "minimum": 1, "maximum": 31536000000, "default": "5s", "description": "The maximum backoff between connection attempts."},
    "empty_batch_delay": {"type": "string", "x-mqb-duration": 1, "minimum": 0, "maximum": 31536000000, "default": "10ms", "description": "The delay before an input that returned no messages is polled again."},
    "shutdown_timeout": {"type": "string", "x-mqb-duration": 1, "minimum": 0, "maximum": 31536000000, "default": "10s", "description": "The time allowed at shutdown for completing the messages in flight."},
    "exit_on_empty": {"type": "boolean", "default": false, "description": "Whether the route stops at the end of its input, as with `--drain`."},
    "allow_fault_injection": {"type": "boolean", "default": false, "description": "Whether steps that inject faults, such as `random_panic`, are allowed."},
    "handler": {"type": "object", "additionalProperties": false, "required": ["name"], "properties": {
      "name": {"type": "string", "minLength": 1, "description": "The name of a handler that a plugin provides."},
      "config": {"description": "The handler's configuration."}
    }, "description": "A handler that receives each message before the output's steps and decides what is published."}
  },
  "required": ["input"],
  "additionalProperties": false
})";

core::error_policy policy_of(std::string_view name) {
    if (name == "reject") return core::error_policy::reject;
    return name == "stop" ? core::error_policy::stop : core::error_policy::dead_letter;
}

class reader {
public:
    explicit reader(const json::object& from) : from_(from) {}
    template <class T>
    void into(const char* key, T& to) const {
        const json::value* value = from_.if_contains(key);
        if (!value || !value->is_number()) return;
        boost::system::error_code failed;
        const auto number = value->to_number<std::int64_t>(failed);
        if (failed) return;
        if constexpr (std::is_integral_v<T>) {
            to = static_cast<T>(number);
        } else {
            to = std::chrono::milliseconds{number};
        }
    }
    void into(const char* key, bool& to) const {
        const json::value* value = from_.if_contains(key);
        if (value && value->is_bool()) to = value->get_bool();
    }
    void into(const char* key, std::string& to) const {
        const json::value* value = from_.if_contains(key);
        if (value && value->is_string()) to.assign(value->get_string().data(), value->get_string().size());
    }

private:
    const json::object& from_;
};

}  // namespace

const schema& route_schema() {
    static const std::shared_ptr<const schema> read = read_schema(schema_text).value();
    return *read;
}

bool is_route_key(std::string_view key) { return route_schema().find(key) != nullptr; }

namespace {

void read_requirements(const node& value, const place& where, route_options& out, core::route_definition& definition) {
    if (const entry* given = value.find("require")) {
        const std::string path = joined(where.path, given->key);
        if (given->value->what == shape::scalar) out.require.push_back({given->value->text, given->at, path});
        for (const node_ptr& item : given->value->items) out.require.push_back({item->text, item->at, path});
    }
    for (const requirement& r : out.require) {
        definition.keep_order |= r.what == "ordered";
        definition.requires_exactly_once |= r.what == "exactly_once";
        definition.requires_at_least_once |= r.what == "at_least_once" || r.what == "effectively_once" || r.what == "exactly_once";
    }
}

void read_order(const node& value, const place& where, core::route_definition& definition, findings& to) {
    const entry* given = value.find("order_by");
    if (!given || given->value->what != shape::scalar) return;
    auto key = read_order_key(given->value->text);
    if (!key && to.repeat_error(given->value->at, joined(where.path, "order_by"))) return;
    if (!key)
        return to.error(given->value->at, joined(where.path, "order_by"), key.error().text,
                        given->value->is_secret ? std::string{} : key.error().excerpt);
    definition.order_by = std::move(*key);
    definition.order_by_is_lane = given->value->text == "${lane}";
}

void read_trace_key(const node& value, const place& where, core::route_definition& definition, findings& to) {
    const entry* given = value.find("trace_key");
    if (!given || given->value->what != shape::scalar) return;
    const node& text = *given->value;
    const std::string path = joined(where.path, given->key);
    const auto key = core::expressions::compile(text.text, core::expressions::purpose::transform);
    if (!key) return to.error(text.at, path, key.error().text, text.is_secret ? "" : core::expressions::excerpt(text.text, key.error()));
    if (!key->reads_message()) return to.error(text.at, path, "does not read the message; name a field, such as order.id or meta.key");
    definition.trace.key = text.text;
}

void read_isolation(const node& value, const json::object& parsed, const place& where, route_options& out, findings& to) {
    const reader route{parsed};
    bool is_isolated = false;
    route.into("isolate", is_isolated);
    if (is_isolated) out.isolate = place{value.find("isolate")->at, joined(where.path, "isolate")};
    if (const entry* given = value.find("isolation"); given && !is_isolated)
        to.warning(given->at, joined(where.path, "isolation"), "has no effect without isolate: true");
    route.into("order_by", out.limits.order_by);
    const json::value* limits = parsed.if_contains("isolation");
    if (!limits || !limits->is_object()) return;
    const reader inside{limits->get_object()};
    inside.into("max_memory_bytes", out.limits.max_memory_bytes);
    inside.into("hang_timeout", out.limits.hang_timeout);
    inside.into("stall_timeout", out.limits.stall_timeout);
}

// What is wrong with it was told by its schema.
void read_handler(const entry& given, const std::string& path, route_options& out) {
    const entry* name = given.value->what == shape::map ? given.value->find("name") : nullptr;
    if (!name || name->value->what != shape::scalar || name->value->text.empty()) return;
    out.handler = typed_config{name->value->text, given.at, nullptr, path};
    const entry* config = given.value->find("config");
    if (!config || config->value->what == shape::null) return;
    out.handler->config = config->value;
    out.handler->path = joined(path, config->key);
}

}  // namespace

route_options read_route_options(const node& written, const place& where, core::route_definition& definition, validation& checks,
                                 findings& to) {
    const node_ptr normalised = normalised_options(std::make_shared<node>(written), route_schema(), where, to, {"route", definition.name});
    const node& value = *normalised;
    node without_steps = value;  // each step is validated against the schema of its own type
    std::erase_if(without_steps.entries, [](const entry& member) { return member.key == "steps"; });
    boost::system::error_code failed;
    const json::value parsed = json::parse(checks.check(without_steps, route_schema(), where), failed);
    route_options out;
    out.endpoints = checks.take_nested();
    if (const entry* steps = value.find("steps")) out.steps = read_middlewares(*steps, where.path, to);
    if (failed || !parsed.is_object()) return out;
    if (const entry* e = value.find("handler")) read_handler(*e, joined(where.path, e->key), out);

    const reader from{parsed.get_object()};
    from.into("enabled", out.enabled);
    from.into("description", out.description);
    bool is_exclusive = false;
    from.into("exclusive", is_exclusive);
    if (is_exclusive) out.exclusive = place{value.find("exclusive")->at, joined(where.path, "exclusive")};
    json::object effective = parsed.get_object();
    effective.erase("description");
    out.json = json::serialize(effective);
    from.into("exit_on_empty", definition.drain);
    from.into("allow_fault_injection", definition.allows_faults);
    from.into("concurrency", definition.concurrency);
    from.into("batch_size", definition.batch_size);
    from.into("batch_bytes", definition.batch_bytes);
    from.into("max_in_flight_bytes", definition.max_in_flight_bytes);
    out.has_max_in_flight_bytes = value.find("max_in_flight_bytes") != nullptr;
    from.into("send_window", definition.send_window);
    out.has_send_window = value.find("send_window") != nullptr;
    from.into("send_window_ceiling", definition.send_window_ceiling);
    if (definition.send_window_ceiling != 0)
        out.send_window_ceiling = place{value.find("send_window_ceiling")->at, joined(where.path, "send_window_ceiling")};
    from.into("commit_concurrency_limit", definition.commit_concurrency_limit);
    from.into("max_deliveries", definition.max_deliveries);
    from.into("startup_timeout", definition.startup_timeout);
    from.into("empty_batch_delay", definition.empty_batch_delay);
    from.into("reconnect_interval", definition.reconnect_interval);
    from.into("shutdown_timeout", definition.shutdown_timeout);
    out.has_shutdown_timeout = value.find("shutdown_timeout") != nullptr;
    std::string policy;
    from.into("on_error", policy);
    definition.on_error = policy_of(policy);
    if (definition.on_error == core::error_policy::reject) {
        const entry* given = value.find("on_error");
        out.reject = requirement{"reject", given->value->at, joined(where.path, "on_error")};
    }
    if (const json::value* dead = parsed.get_object().if_contains("dead_letters"); dead && dead->is_object()) {
        const reader inside{dead->get_object()};
        inside.into("max_bytes", definition.dead_letters.max_bytes);
        inside.into("stop_after", definition.dead_letters.stop_after);
        inside.into("max_age", out.max_letter_age);
        const entry* const given = value.find("dead_letters");
        if (out.max_letter_age.count() != 0 && given != nullptr)
            out.letter_retention = place{given->at, joined(joined(where.path, "dead_letters"), "max_age")};
        if (given != nullptr && out.letter_retention && given->value->find("endpoint") != nullptr)
            to.warning(given->at, out.letter_retention->path, "has no effect on the messages that go to dead_letters.endpoint");
        std::string branches;
        inside.into("replay_to", branches);
        if (!branches.empty()) definition.dead_letters.replays_to_failed_branches = branches == "failed_branches";
    }
    read_isolation(value, parsed.get_object(), where, out, to);
    read_order(value, where, definition, to);
    if (definition.order_by) out.order_by = place{value.find("order_by")->at, joined(where.path, "order_by")};
    from.into("ordered", definition.keep_order);
    out.has_ordered = effective.contains("ordered");
    read_trace_key(value, where, definition, to);
    read_requirements(value, where, out, definition);
    if (out.has_ordered && effective.at("ordered") == false && definition.keep_order)
        to.error(value.find("ordered")->at, joined(where.path, "ordered"), "contradicts require: [ordered]; remove one of them");
    return out;
}

}  // namespace mqb::config
