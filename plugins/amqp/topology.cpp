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

}  // namespace

// What does not exist yet is waited for.
void topology::require(const std::optional<refusal>& refused, std::string_view hint) const {
    if (!refused) return;
    const bool is_permanent = refused->code == AMQP_ACCESS_REFUSED || refused->code == AMQP_PRECONDITION_FAILED;
    throw sdk::failure(is_permanent ? sdk::status::bad_config : sdk::status::disconnected,
                       sdk::join(on_.address(), ": ", refused->code, ' ', refused->text, is_permanent ? hint : ""));
}

bool topology::is_missing(const std::function<void()>& passive_declaration) {
    const auto refused = on_.attempt(passive_declaration);
    return refused && refused->code == AMQP_NOT_FOUND;
}

void topology::prepare_exchange(std::string_view name) {
    if (name.empty()) return;
    const bool declares = config_.exchange_type && !(config_.subscribe_mode && config_.no_declare_queue);
    const bool is_new =
        declares && notes_creations_ && is_missing([&] {
            amqp_exchange_declare(on_.get(), side_channel, bytes_of(name), bytes_of("direct"), true, false, false, false, amqp_empty_table);
        });
    const auto refused = on_.attempt([&] {
        amqp_exchange_declare(on_.get(), side_channel, bytes_of(name), bytes_of(config_.exchange_type.value_or("direct")), !declares,
                              !config_.no_persistence, false, false, table(config_.exchange_arguments).get());
    });
    if (config_.exchange.has_tokens() && refused) throw sdk::bad_config(refused->code, ' ', refused->text);
    require(refused, config_.subscribe_mode ? "; to use an existing exchange, set bindings on an input or routing_key on an output" : "");
    if (is_new) created_.push_back(sdk::join("the exchange '", name, '\''));
}

std::optional<refusal> topology::try_declaring(std::string_view queue, bool is_durable, const arguments& with) {
    return on_.attempt(
        [&] { amqp_queue_declare(on_.get(), side_channel, bytes_of(queue), false, is_durable, false, false, table(with).get()); });
}

queue_state topology::state_of(std::string_view queue) {
    const auto refused =
        on_.attempt([&] { amqp_queue_declare(on_.get(), side_channel, bytes_of(queue), true, false, false, false, amqp_empty_table); });
    if (!refused) return queue_state::present;
    return mentions(refused, "NOT_FOUND - no queue") ? queue_state::absent : queue_state::unavailable;
}

void topology::prepare_queue(std::string_view name) try {
    if (config_.no_declare_queue) return;
    const bool is_new = notes_creations_ && state_of(name) != queue_state::present;
    arguments all = config_.queue_arguments;
    if (config_.queue_type) all.emplace("x-queue-type", text_value(*config_.queue_type));
    auto refused = try_declaring(name, !config_.no_persistence || denies_transient_, all);
    if (config_.no_persistence && mentions(refused, "arg 'durable'")) refused = try_declaring(name, true, all);
    require(refused, "; no_declare_queue: true uses the existing queue without declaring it (edition 2: `create: false`)");
    if (is_new) created_.push_back(sdk::join("the queue '", name, '\''));
    if (!std::exchange(has_named_limits_, true)) warn_of_queue_limits(host_, config_, name);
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

void topology::bind(std::string_view queue) {
    const std::vector<std::string> everything{config_.exchange_type == "topic" ? "#" : ""};
    for (const std::string& key : config_.bindings.empty() ? everything : config_.bindings)
        require(on_.attempt([&] {
            amqp_queue_bind(on_.get(), side_channel, bytes_of(queue), amqp::bytes_of(config_.exchange), bytes_of(key),
                            table(config_.binding_arguments).get());
        }));
}

void topology::require_writable(std::string_view exchange, std::string_view key) {
    require(on_.attempt([&] {
        if (!amqp_tx_select(on_.get(), side_channel)) return;
        amqp_basic_publish(on_.get(), side_channel, bytes_of(exchange), bytes_of(key), false, false, nullptr, amqp_empty_bytes);
        amqp_tx_rollback(on_.get(), side_channel);
    }));
}

// Other queue types refuse the argument, and a stream delivers nothing that would have to be returned.
bool topology::accepts_stream_offset(std::string_view queue) {
    const arguments from_next{{"x-stream-offset", text_value("next")}};
    const auto refused = on_.attempt([&] {
        if (amqp_basic_qos(on_.get(), side_channel, 0, 1, false))
            amqp_basic_consume(on_.get(), side_channel, bytes_of(queue), amqp_empty_bytes, false, false, false, table(from_next).get());
    });
    on_.close_side_channel();
    if (!mentions(refused, "x-stream-offset")) require(refused);
    return !refused;
}

// AMQP cannot query a queue's properties. A declaration that differs from them is refused with the first difference.
bool topology::inspect(std::string_view queue) {
    const std::string name = "the queue " + broker::quoted(queue);
    if (config_.no_persistence && is_input_) guarantee_.weakened("no_persistence is set, so a broker restart loses messages");
    if (!config_.no_declare_queue || config_.queue_type) return config_.queue_type == "stream";
    if (on_.attempt([&] { amqp_queue_declare(on_.get(), side_channel, bytes_of(queue), true, false, false, false, amqp_empty_table); }))
        return false;
    const auto difference = try_declaring(queue, true, {});
    if (mentions(difference, "arg 'durable'")) guarantee_.weakened(name + " is not durable, so a broker restart loses its messages");
    if (mentions(difference, "arg 'auto_delete'"))
        guarantee_.weakened(name + " is deleted with its messages when its last consumer disconnects");
    if (mentions(difference, "arg 'x-queue-type'")) return mentions(difference, "'stream'");
    // Without the permission to declare, or with another difference, the type is still unknown.
    const bool is_classic = !difference || mentions(difference, "arg 'durable'") || mentions(difference, "arg 'auto_delete'");
    return !is_classic && is_input_ && accepts_stream_offset(queue);
}

bool topology::is_lasting_classic(std::string_view queue) {
    if (config_.subscribe_mode || config_.queue_type.value_or("classic") != "classic") return false;
    if (config_.queue_type && !config_.no_declare_queue) return true;
    arguments expected = config_.queue_arguments;
    expected.insert_or_assign("x-queue-type", text_value("classic"));
    return state_of(queue) == queue_state::present && !try_declaring(queue, !config_.no_persistence || denies_transient_, expected);
}

}  // namespace mqb::amqp
