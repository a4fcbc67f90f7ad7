#include "topology.hpp"

#include "queue_limits.hpp"

namespace mqb::amqp {

namespace {

// Points into the arguments.
class table {
public:
    explicit table(const arguments& from) {
        for (const auto& [name, value] : from) {
            amqp_field_value_t field{AMQP_FIELD_KIND_UTF8, {.bytes = bytes_of(value.text)}};
            if (value.is(sdk::json_kind::boolean)) field = {AMQP_FIELD_KIND_BOOLEAN, {.boolean = value.boolean}};
            if (const auto number = value.as_integer<std::int64_t>()) field = {AMQP_FIELD_KIND_I64, {.i64 = *number}};
            entries_.push_back({bytes_of(name), field});
        }
    }
    amqp_table_t get() noexcept { return {static_cast<int>(entries_.size()), entries_.data()}; }

private:
    std::vector<amqp_table_entry_t> entries_;
};

sdk::json_value text_value(const std::string& text) {
    sdk::json_value value;
    value.kind = sdk::json_kind::text;
    value.text = text;
    return value;
}

bool mentions(const std::optional<refusal>& refused, std::string_view words) {
    return refused && refused->text.find(words) != std::string::npos;
}

bool has_code(const std::optional<refusal>& refused, int code) { return refused && refused->code == code; }

}  // namespace

// What does not exist yet is waited for.
void topology::require(const std::optional<refusal>& refused, std::string_view hint) const {
    if (!refused) return;
    const bool is_permanent = refused->code == AMQP_ACCESS_REFUSED || refused->code == AMQP_PRECONDITION_FAILED;
    throw sdk::failure(is_permanent ? sdk::status::bad_config : sdk::status::disconnected,
                       sdk::join(on_.address(), ": ", refused->code, ' ', refused->text, is_permanent ? hint : ""));
}

void topology::note_created(std::string_view kind, std::string_view name) {
    std::string description = sdk::join("the ", kind, " '", name, '\'');
    if (notes_creations_)
        created_.push_back(std::move(description));
    else
        host_.info("created ", description);
}

void topology::require_exchange(std::string_view name, const std::optional<refusal>& refused) const {
    if (config_.exchange.has_tokens() && refused) throw sdk::bad_config(refused->code, ' ', refused->text);
    if (has_code(refused, AMQP_NOT_FOUND) && mentions(refused, "no exchange"))
        throw sdk::disconnected("the exchange ", broker::quoted(name), " does not exist (", on_.address(), ": ", refused->code, ' ',
                                refused->text, "); check the name, or set exchange_type to create it");
    require(refused);
}

void topology::require_existing(std::string_view queue, const std::optional<refusal>& refused) const {
    if (mentions(refused, "NOT_FOUND - no queue"))
        throw sdk::disconnected("the queue ", broker::quoted(queue), " does not exist (", on_.address(), ": ", refused->code, ' ',
                                refused->text, "); check the name, or set create: true");
    require(refused);
}

std::optional<refusal> topology::try_declaring_exchange(std::string_view name, std::string_view type) {
    return on_.attempt([&] {
        amqp_exchange_declare(on_.get(), side_channel, bytes_of(name), bytes_of(type), false, config_.persistent, false, false,
                              table(config_.exchange_arguments).get());
    });
}

void topology::prepare_exchange(std::string_view name) {
    if (name.empty()) return;
    const auto refused = on_.attempt([&] {
        amqp_exchange_declare(on_.get(), side_channel, bytes_of(name), bytes_of("direct"), true, false, false, false, amqp_empty_table);
    });
    if (config_.exchange_type && !(config_.broadcasts() && !config_.create))
        declare_exchange(name, has_code(refused, AMQP_NOT_FOUND));
    else if (!has_code(refused, AMQP_ACCESS_REFUSED))
        require_exchange(name, refused);
}

// An existing exchange is declared to compare its type, on which the routing depends. RabbitMQ names that difference first.
void topology::declare_exchange(std::string_view name, bool is_missing) {
    const auto refused = try_declaring_exchange(name, config_.exchange_type.value());
    if (!refused) {
        if (is_missing) note_created("exchange", name);
        return;
    }
    const bool may_differ = !is_missing && config_.exchange_arguments.empty();
    if (may_differ && mentions(refused, "inequivalent arg") && !mentions(refused, "arg 'type'")) return;
    const bool is_forbidden = has_code(refused, AMQP_ACCESS_REFUSED);
    if (may_differ && is_forbidden && config_.has_default_exchange_type) {
        if (!std::exchange(has_unknown_exchange_type_, true))
            host_.info("without the configure permission on the exchange ", broker::quoted(name),
                       ", the route cannot check that it is a fanout exchange; for a direct exchange, set ",
                       is_input_ ? "bindings" : "routing_key");
        return;
    }
    if (config_.exchange.has_tokens()) throw sdk::bad_config(refused->code, ' ', refused->text);
    if (is_forbidden && is_missing)
        require(refused,
                sdk::join("; the exchange ", broker::quoted(name), " does not exist, and creating it needs the configure permission"));
    require(refused, config_.has_default_exchange_type
                         ? "; to use an existing exchange, set bindings on an input or routing_key on an output"
                         : "; to use an existing exchange as it is, remove exchange_type");
}

std::optional<refusal> topology::try_declaring(std::string_view queue, bool is_durable, const arguments& with) {
    return on_.attempt(
        [&] { amqp_queue_declare(on_.get(), side_channel, bytes_of(queue), false, is_durable, false, false, table(with).get()); });
}

std::optional<refusal> topology::look_for_queue(std::string_view queue) {
    return on_.attempt([&] { amqp_queue_declare(on_.get(), side_channel, bytes_of(queue), true, false, false, false, amqp_empty_table); });
}

queue_state topology::state_of(std::string_view queue) {
    const auto refused = look_for_queue(queue);
    if (!refused) return queue_state::present;
    if (refused->code == AMQP_ACCESS_REFUSED) return queue_state::hidden;
    return mentions(refused, "NOT_FOUND - no queue") ? queue_state::absent : queue_state::unavailable;
}

void topology::require_queue(std::string_view name) {
    const auto refused = look_for_queue(name);
    if (!has_code(refused, AMQP_ACCESS_REFUSED)) require_existing(name, refused);
}

bool topology::prepare_queue(std::string_view name) try {
    if (!config_.create) return false;
    const queue_state state = state_of(name);
    const bool may_differ = !config_.has_queue_settings() && (state == queue_state::present || state == queue_state::hidden);
    // An input declares even such a queue, to learn whether it can have a single active consumer.
    if (may_differ && !is_input_) return false;
    arguments all = config_.queue_arguments;
    if (config_.queue_type) all.emplace("x-queue-type", text_value(*config_.queue_type));
    auto refused = try_declaring(name, config_.persistent || denies_transient_, all);
    if (!config_.persistent && mentions(refused, "arg 'durable'")) refused = try_declaring(name, true, all);
    if (may_differ && refused) return false;
    if (state == queue_state::absent && has_code(refused, AMQP_ACCESS_REFUSED))
        require(refused,
                sdk::join("; the queue ", broker::quoted(name), " does not exist, and creating it needs the configure permission"));
    require(refused, "; create: false uses the existing queue without declaring it");
    if (state == queue_state::absent) note_created("queue", name);
    if (!std::exchange(has_named_limits_, true)) warn_of_queue_limits(host_, name, all);
    return true;
} catch (const sdk::failure& failed) {
    // RabbitMQ 4.3 closes the connection for a transient queue. The next one declares a durable queue for the transient messages.
    if (std::string_view(failed.what()).find("transient_nonexcl_queues") == std::string_view::npos) throw;
    denies_transient_ = true;
    throw sdk::disconnected(on_.address(), " does not allow transient queues: declaring a durable one instead");
}

std::string topology::declare_temporary_queue() {
    std::string name;
    require(on_.attempt([&] {
        const auto* const made =
            amqp_queue_declare(on_.get(), side_channel, amqp_empty_bytes, false, false, true, true, table(config_.queue_arguments).get());
        if (made) name = view_of(made->queue);
    }));
    return name;
}

// `check` covers an exchange whose type is in the route file. Call this only for an exchange that exists.
void topology::warn_of_literal_wildcards() {
    if (config_.exchange_type || std::exchange(has_checked_wildcards_, true)) return;
    const auto key = std::ranges::find_if(config_.bindings, [](const std::string& text) { return text.find_first_of("*#") != text.npos; });
    if (key == config_.bindings.end()) return;
    const auto difference = try_declaring_exchange(config_.exchange, "topic");
    const std::string exchange = "the exchange " + broker::quoted(config_.exchange);
    if (mentions(difference, "current is 'direct'") || config_.exchange == "amq.direct")
        host_.warn(sdk::join(exchange, " is a direct exchange, so the binding ", broker::quoted(*key),
                             " matches only that exact routing key; list each key, or use a topic exchange"));
    else if (has_code(difference, AMQP_ACCESS_REFUSED) && config_.exchange != "amq.topic")
        host_.info("without the configure permission on ", exchange,
                   ", the route cannot check that it is a topic exchange, as the binding ", broker::quoted(*key), " needs");
}

// RabbitMQ checks the same permissions for removing a binding, and accepts that for one that does not exist.
void topology::bind(std::string_view queue, binding_mode mode) {
    if (mode == binding_mode::test_only && !on_.is_rabbitmq()) return;
    const std::vector<std::string> everything{config_.exchange_type == "topic" || has_unknown_exchange_type_ ? "#" : ""};
    for (const std::string& key : config_.bindings.empty() ? everything : config_.bindings) {
        const auto refused = on_.attempt([&] {
            table with(config_.binding_arguments);
            const amqp_bytes_t exchange = amqp::bytes_of(config_.exchange);
            if (mode == binding_mode::test_only)
                amqp_queue_unbind(on_.get(), side_channel, bytes_of(queue), exchange, bytes_of(key), with.get());
            else
                amqp_queue_bind(on_.get(), side_channel, bytes_of(queue), exchange, bytes_of(key), with.get());
        });
        if (has_code(refused, AMQP_ACCESS_REFUSED))
            require(refused, "; a binding needs the write permission on the queue and the read permission on the exchange");
        require_exchange(config_.exchange, refused);
    }
    warn_of_literal_wildcards();
}

void topology::require_writable(std::string_view exchange, std::string_view key) {
    const auto refused = on_.attempt([&] {
        if (!amqp_tx_select(on_.get(), side_channel)) return;
        amqp_basic_publish(on_.get(), side_channel, bytes_of(exchange), bytes_of(key), false, false, nullptr, amqp_empty_bytes);
        amqp_tx_rollback(on_.get(), side_channel);
    });
    if (has_code(refused, AMQP_NOT_FOUND)) require_exchange(exchange, refused);
    require(refused);
}

// Other queue types refuse the argument, and a stream delivers nothing that would have to be returned.
bool topology::accepts_stream_offset(std::string_view queue) {
    const arguments from_next{{"x-stream-offset", text_value("next")}};
    const auto refused = on_.attempt([&] {
        if (amqp_basic_qos(on_.get(), side_channel, 0, 1, false))
            amqp_basic_consume(on_.get(), side_channel, bytes_of(queue), amqp_empty_bytes, false, false, false, table(from_next).get());
    });
    on_.close_side_channel();
    if (has_code(refused, AMQP_ACCESS_REFUSED)) require(refused, permission_hint(AMQP_BASIC_CONSUME_METHOD, refused->text));
    if (!mentions(refused, "x-stream-offset")) require_existing(queue, refused);
    return !refused;
}

// Each refusal reveals one argument. A limit can be harmless because of another argument, so only a complete list is reported.
void topology::report_limits(std::string_view queue) {
    arguments found;
    while (const auto difference = try_declaring(queue, true, found))
        if (!adopt_difference(difference->text, found)) return;
    warn_of_queue_limits(host_, queue, found);
}

// AMQP cannot query a queue's properties. A declaration that differs from them is refused with the first difference.
bool topology::inspect(std::string_view queue) {
    const std::string name = "the queue " + broker::quoted(queue);
    const queue_state state = state_of(queue);
    if (state == queue_state::absent && !is_input_ && !config_.routing_key)
        host_.warn(name + " does not exist, so no message can be delivered until it does; check the name, or set create: true");
    const bool may_be_missing = state == queue_state::hidden && !is_input_ && !config_.routing_key;
    if (may_be_missing && !config_.mandatory && config_.create)
        host_.warn(sdk::join("the user may neither create nor look for ", name, ", and with mandatory: false, the broker discards ",
                             "every message if it does not exist; remove mandatory, or set create: false to accept that"));
    if (requires_at_least_once_ && state == queue_state::present) report_limits(queue);
    if (config_.queue_type) return config_.queue_type == "stream";
    if (state == queue_state::absent || state == queue_state::unavailable) return false;
    const auto difference = try_declaring(queue, true, {});
    if (has_code(difference, AMQP_ACCESS_REFUSED))
        host_.info("without the configure permission on ", name, ", the route cannot check that it ", may_be_missing ? "exists and " : "",
                   "is durable",
                   state == queue_state::hidden && is_input_ ? ", report its lag or deletion, or see its other consumers" : "");
    if (mentions(difference, "arg 'durable'") && config_.persistent)
        guarantee_.weakened(name + " is not durable, so a broker restart loses its messages");
    if (mentions(difference, "arg 'auto_delete'"))
        guarantee_.weakened(name + " is deleted with its messages when its last consumer disconnects");
    if (mentions(difference, "arg 'x-queue-type'")) return mentions(difference, "'stream'");
    // Without the permission to declare, or with another difference, the type is still unknown.
    const bool is_classic = !difference || mentions(difference, "arg 'durable'") || mentions(difference, "arg 'auto_delete'");
    return !is_classic && is_input_ && accepts_stream_offset(queue);
}

bool topology::is_lasting_classic(std::string_view queue) {
    if (config_.broadcasts() || config_.queue_type.value_or("classic") != "classic") return false;
    if (config_.queue_type && config_.create) return true;
    arguments expected = config_.queue_arguments;
    expected.insert_or_assign("x-queue-type", text_value("classic"));
    return state_of(queue) == queue_state::present && !try_declaring(queue, config_.persistent || denies_transient_, expected);
}

}  // namespace mqb::amqp
