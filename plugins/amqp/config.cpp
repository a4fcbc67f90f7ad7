#include "config.hpp"

#include <mqb/sdk/source_metadata.hpp>

namespace mqb::amqp {

namespace {

void check_parameters(const broker::url& server) {
    for (const auto& [name, value] : server.parameters) {
        if (name == "heartbeat" || name == "frame_max" || name == "channel_max" || name == "connection_timeout")
            (void)number_in_url(server, name, 0);
        else if (name != "auth_mechanism")
            throw sdk::bad_config("url: unknown parameter \"", name, '"');
        else if (value != "plain" && value != "external")
            throw sdk::bad_config("url: auth_mechanism must be plain or external");
    }
}

}  // namespace

std::vector<broker::url> config::servers() const {
    const std::uint16_t port = tls.is_on() ? 5671 : 5672;
    const broker::scheme schemes[] = {{"amqp", port}, {"amqps", 5671, true}, {"rabbitmq", port}, {"rabbitmqs", 5671, true}};
    return broker::parse_servers(url, schemes);
}

int number_in_url(const broker::url& server, const std::string& name, int standard) {
    const auto& all = server.parameters;
    const int number = all.contains(name) ? broker::number_in<int>(all.at(name)).value_or(-1) : standard;
    if (number < 0) throw sdk::bad_config("url: ", name, " has to be a number");
    return number;
}

void config::check(std::uint32_t side) const {
    check_shared();
    std::ranges::for_each(servers(), check_parameters);
    for (const broker::url& server : servers())
        if (sasl_mechanism && server.parameters.contains("auth_mechanism"))
            throw sdk::bad_config("sasl_mechanism: url also has auth_mechanism; remove one of them");
    if (!queue.is_set() && !routing_key && !(broadcasts() && exchange.is_set()))
        throw sdk::bad_config("queue: is missing; name the queue, or on an output set routing_key");
    broker::check_name_field("queue", queue, side);
    broker::check_name_field("exchange", exchange, side);
    if (queue.size() > 255 || exchange.size() > 255) throw sdk::bad_config("queue and exchange have at most 255 bytes");
    if (routing_key && routing_key->size() > 255) throw sdk::bad_config("routing_key: has at most 255 bytes");
    if (std::ranges::any_of(bindings, [](const std::string& key) { return key.size() > 255; }))
        throw sdk::bad_config("bindings: a key has at most 255 bytes");
    if ((binds() || exchange_type) && !exchange.is_set() && !broadcasts())
        throw sdk::bad_config(binds() ? "bindings" : "exchange_type", ": needs exchange");
    const bool has_exchange_type = exchange_type || (broadcasts() && !binds() && !routing_key);
    if (!exchange_arguments.empty() && !has_exchange_type)
        throw sdk::bad_config("exchange_arguments: needs exchange_type, because the exchange is not declared without it");
    if (!exchange_arguments.empty() && broadcasts() && !create)
        throw sdk::bad_config("exchange_arguments: with ", broadcast_setting(), " and create: false, the exchange is not declared");
    if (routing_key && queue.has_tokens()) throw sdk::bad_config("queue: cannot be a template when routing_key is set");
    if (queue_arguments.contains("x-queue-type")) throw sdk::bad_config("queue_arguments: set queue_type instead of x-queue-type");
    if (queue_type.value_or("classic") != "classic" && (!persistent || broadcasts()))
        throw sdk::bad_config("queue_type: a ", *queue_type, " queue is durable: remove ",
                              persistent ? broadcast_setting() : "persistent: false");
    if (start) (void)broker::start_position::parse(*start);
    if (start && (queue_type ? queue_type != "stream" : create)) throw sdk::bad_config("start: needs queue_type: stream");
}

config config::in_route(const sdk::context& made) const {
    config out = *this;
    if (!queue.is_set() && !routing_key) out.queue = made.route();  // the routing key of a broadcast
    if (broadcasts() && !exchange.is_set()) out.exchange = out.queue;
    out.has_default_exchange_type = broadcasts() && !exchange_type && !binds() && !routing_key;
    if (out.has_default_exchange_type) out.exchange_type = "fanout";
    out.connect_timeout_ms = number_in_url(servers().front(), "connection_timeout", connect_timeout_ms);
    out.source_metadata = source_metadata || sdk::environment_asks_for_source();
    out.check(made.side());
    for (const broker::url& server : servers()) warn_of_exposure(made.host(), server, password || server.password);
    return out;
}

}  // namespace mqb::amqp
