#include "config.hpp"

#include <mqb/sdk/source_metadata.hpp>

namespace mqb::amqp {

broker::url config::server() const {
    const std::uint16_t port = tls.is_on() ? 5671 : 5672;
    const broker::scheme schemes[] = {{"amqp", port}, {"amqps", 5671, true}, {"rabbitmq", port}, {"rabbitmqs", 5671, true}};
    return {url, schemes};
}

int config::number_in_url(const std::string& name, int standard) const {
    const auto all = server().parameters;
    const int number = all.contains(name) ? broker::number_in<int>(all.at(name)).value_or(-1) : standard;
    if (number < 0) throw sdk::bad_config("url: ", name, " has to be a number");
    return number;
}

void config::check(std::uint32_t) const {
    check_shared();
    for (const auto& [name, value] : server().parameters) {
        if (name == "heartbeat" || name == "frame_max" || name == "channel_max" || name == "connection_timeout")
            (void)number_in_url(name, 0);
        else if (name != "auth_mechanism")
            throw sdk::bad_config("url: there is no parameter \"", name, '"');
        else if (value != "plain" && value != "external")
            throw sdk::bad_config("url: auth_mechanism is plain or external");
    }
    if (queue.size() > 255 || exchange.size() > 255) throw sdk::bad_config("queue and exchange have at most 255 bytes");
}

config config::in_route(const sdk::context& made) const {
    const broker::url said = server();
    config out = *this;
    if (queue.empty()) out.queue = made.route();
    if (subscribe_mode && exchange.empty()) out.exchange = out.queue;
    if (!username) out.username = said.user;
    if (!password) out.password = said.password;
    out.tls.required = tls.required || said.has_tls;
    out.connect_timeout_ms = number_in_url("connection_timeout", connect_timeout_ms);
    out.source_metadata = source_metadata || sdk::environment_asks_for_source();
    out.check(made.side());
    warn_of_risks(made.host(), said.address(), out.password && !out.tls.is_on());
    return out;
}

}  // namespace mqb::amqp
