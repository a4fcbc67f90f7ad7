#include "rabbitmq.hpp"

#include <mqb/base/url.hpp>

namespace mqb::amqp1 {

namespace {

owned_message http_request(const char* method, const std::string& path) {
    owned_message request = new_message();
    pn_message_set_subject(request.get(), method);
    pn_message_set_address(request.get(), path.c_str());
    return request;
}

support::queue_argument_texts arguments_in(pn_data_t* description) {
    support::queue_argument_texts arguments;
    if (!find_entry(description, "arguments") || pn_data_type(description) != PN_MAP) return arguments;
    pn_data_enter(description);
    while (pn_data_next(description)) {
        const std::string name(text_at(description));
        if (!pn_data_next(description)) break;
        const std::optional<std::int64_t> number = number_at(description);
        arguments[name] = number ? std::to_string(*number) : excerpt(text_at(description));
    }
    return arguments;
}

}  // namespace

bool rabbitmq::is_server_of(const connection& transport) {
    return transport.server_property("product").ends_with("RabbitMQ") && !transport.server_property("version").starts_with("3.");
}

std::string rabbitmq::queue_address(const std::string& name) { return is_address(name) ? name : "/queues/" + base::percent_encoded(name); }

std::string rabbitmq::topic_address(const std::string& name) {
    return is_address(name) ? name : "/exchanges/amq.topic/" + base::percent_encoded(name);
}

std::optional<queue_description> rabbitmq::describe(const std::string& address) {
    if (!address.starts_with("/queues/")) return {};
    const owned_message request = http_request("GET", address);
    pn_data_put_null(pn_message_body(request.get()));
    const management_response response = node_.call(request);
    if (response.status == 404) return queue_description{};
    if (!response.is_success()) return {};
    pn_data_t* const body = response.body();
    return queue_description{.exists = true,
                             .is_durable = flag_entry(body, "durable") && !flag_entry(body, "auto_delete"),
                             .is_stream = text_entry(body, "type") == "stream",
                             .is_classic = text_entry(body, "type") == "classic",
                             .messages = number_entry(body, "message_count").value_or(0),
                             .consumers = number_entry(body, "consumer_count").value_or(0),
                             .arguments = arguments_in(body)};
}

void rabbitmq::declare_queue(const std::string& name, bool is_durable) {
    const owned_message request = http_request("PUT", queue_address(name));
    pn_data_t* const body = pn_message_body(request.get());
    enter_new_map(body);
    put_string(body, "durable");
    pn_data_put_bool(body, is_durable);
    put_string(body, "exclusive");
    pn_data_put_bool(body, !is_durable);
    change(request, "create the queue " + broker::quoted(name));
}

void rabbitmq::bind_to_topic(const std::string& queue, const std::string& topic) {
    const owned_message request = http_request("POST", "/bindings");
    pn_data_t* const body = pn_message_body(request.get());
    put_string_map(body, {{"source", "amq.topic"}, {"destination_queue", queue}, {"binding_key", topic}});
    put_string(body, "arguments");
    pn_data_put_map(body);
    change(request, "subscribe to the topic " + broker::quoted(topic));
}

void rabbitmq::change(const owned_message& request, std::string_view action) {
    const management_response response = node_.call(request);
    if (response.is_success()) return;
    const bool is_refusal = response.status >= 400 && response.status <= 403;
    throw sdk::failure(is_refusal ? sdk::status::bad_config : sdk::status::retry, sdk::join("cannot ", action, ": ", response.text()));
}

}  // namespace mqb::amqp1
