#include "config.hpp"

#include "azure/connection_string.hpp"

#include <mqb/sdk/source_metadata.hpp>

namespace mqb::amqp1 {

namespace {

// An endpoint that is written as a URI has its own name as the scheme.
std::string with_standard_schemes(std::string list) {
    for (const std::string_view scheme : {"amqp1://", "amqp1s://"})
        for (std::size_t start = list.find(scheme); start != std::string::npos; start = list.find(scheme, start))
            list.erase(start + scheme.find('1'), 1);
    return list;
}

void check_server(const config& options, const broker::url& server) {
    if (!server.parameters.empty()) throw sdk::bad_config("url: unknown parameter \"", server.parameters.begin()->first, '"');
    if (!server.path.empty()) throw sdk::bad_config("url: takes no path; set queue or topic, or for RabbitMQ virtual_host: \"vhost:NAME\"");
    const bool has_user = options.username || server.user;
    const bool has_password = options.password || server.password;
    if (options.is_azure() && (has_user || has_password || options.sasl_mechanism))
        throw sdk::bad_config("azure: logs in with a token; remove the user name, the password and sasl_mechanism");
    const std::string mechanism = options.mechanism_for(server);
    if (mechanism == "PLAIN" && !(has_user && has_password)) throw sdk::bad_config("a login needs both username and password");
    if (has_user && options.username.value_or(server.user.value_or("")).empty())
        throw sdk::bad_config("username: is empty; for an anonymous login, remove username and password");
    if (mechanism != "PLAIN" && (has_user || has_password))
        throw sdk::bad_config("sasl_mechanism: ", *options.sasl_mechanism, " takes no user name or password; remove them or use plain");
    if (mechanism == "EXTERNAL" && !options.tls.cert_file) throw sdk::bad_config("sasl_mechanism: external needs tls.cert_file");
}

void check_azure(const config& options, std::uint32_t side) {
    if (options.azure && options.azure->token && options.token) throw sdk::bad_config("token: azure.token is also set; remove one of them");
    if (options.azure && options.azure->oauth2 && options.oauth2)
        throw sdk::bad_config("oauth2: azure.oauth2 is also set; remove one of them");
    const azure_settings azure = options.azure_login();
    const bool logins[] = {azure.connection_string.has_value(), azure.token.has_value(), azure.oauth2.has_value()};
    if (std::ranges::count(logins, true) != 1) throw sdk::bad_config("azure: set exactly one of connection_string, token and oauth2");
    if (azure.connection_string && options.url) throw sdk::bad_config("url: remove it, because azure.connection_string names the server");
    if (azure.token_lifetime_ms && !azure.connection_string) throw sdk::bad_config("azure.token_lifetime: needs connection_string");
    if (options.selector) throw sdk::bad_config("selector: is not supported with azure; add a rule to the subscription instead");
    if (side == MQB_SIDE_CONSUMER && !options.has_durable_source())
        throw sdk::bad_config("topic: needs group, the name of its subscription, on Azure Service Bus");
    if (options.request_reply && !options.reply_queue) throw sdk::bad_config("request_reply: needs reply_queue on Azure Service Bus");
}

// Empty unless a connection string names a queue.
std::string entity_of(const config& options) {
    if (!options.azure || !options.azure->connection_string) return {};
    return connection_string::parse(*options.azure->connection_string).entity;
}

}  // namespace

azure_settings config::azure_login() const {
    azure_settings login = azure.value_or(azure_settings{});
    if (token) login.token = token;
    if (oauth2) login.oauth2 = oauth2;
    if (login.oauth2 && !login.oauth2->scope) login.oauth2->scope = "https://servicebus.azure.net/.default";
    return login;
}

std::vector<broker::url> config::servers() const {
    const std::uint16_t port = tls.is_on() ? 5671 : 5672;
    const broker::scheme schemes[] = {{"amqp", port}, {"amqps", 5671, true}};
    if (azure && azure->connection_string) return broker::parse_servers(connection_string::parse(*azure->connection_string).url, schemes);
    if (!url) throw sdk::bad_config("url: is required, for example amqp://localhost:5672");
    return broker::parse_servers(with_standard_schemes(*url), schemes);
}

std::string config::mechanism_for(const broker::url& server) const {
    if (is_azure() || sasl_mechanism == "anonymous") return "ANONYMOUS";
    if (sasl_mechanism) return sasl_mechanism == "plain" ? "PLAIN" : "EXTERNAL";
    if (username || password || server.user) return "PLAIN";
    return tls.cert_file ? "EXTERNAL" : "ANONYMOUS";
}

void config::check(std::uint32_t side) const {
    check_shared();
    check_encoding();
    if (is_azure()) check_azure(*this, side);
    for (const broker::url& server : servers()) check_server(*this, server);
    if (queue.is_set() && topic.is_set()) throw sdk::bad_config("topic: cannot be combined with queue");
    if (!destination().is_set() && entity_of(*this).empty()) throw sdk::bad_config("queue: is missing; name a queue or a topic");
    broker::check_name_field(destination_option(), destination(), side);
    if (subscription && !topic.is_set()) throw sdk::bad_config("group: needs topic");
    if (subscription && subscription->find('|') != std::string::npos) throw sdk::bad_config("group: cannot contain |");
    if (shared && !subscription) throw sdk::bad_config("shared: needs group");
    if (reply_queue && !request_reply) throw sdk::bad_config("reply_queue: needs request_reply: true");
}

config config::in_route(const sdk::context& context) const {
    config result = *this;
    if (!destination().is_set()) result.queue = entity_of(*this);
    if (subscription && !shared && !is_azure() && !client_id) result.client_id = "mqbridge";
    result.source_metadata = source_metadata || sdk::environment_asks_for_source();
    for (const broker::url& server : servers()) {
        const bool sends_secret = is_azure() || password || server.password;
        warn_of_exposure(context.host(), server, sends_secret);
    }
    return result;
}

}  // namespace mqb::amqp1
