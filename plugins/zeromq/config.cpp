#include "config.hpp"

#include "support/connect_check.hpp"

#include <mqb/base/url.hpp>
#include <mqb/sdk/broker/failover.hpp>
#include <mqb/sdk/source_metadata.hpp>

#include <zmq.h>

namespace mqb::zeromq {

namespace {

void check_keys(const curve_keys& all) {
    const auto check = [](std::string_view field, const std::string& key) {
        if (key_bytes(key).empty())
            throw sdk::bad_config("curve.", field, ": a key must be 40 characters of Z85; in a route file, write $ as $$");
    };
    check("secret_key", all.secret_key);
    if (all.server_key) check("server_key", *all.server_key);
    for (const std::string& key : all.client_keys) check("client_keys", key);
    if (all.server_key && !all.client_keys.empty()) throw sdk::bad_config("curve: server_key is for a client, client_keys for a server");
}

}  // namespace

std::string key_bytes(const std::string& z85) {
    std::string bytes(32, '\0');
    return std::strlen(z85.c_str()) == 40 && zmq_z85_decode(reinterpret_cast<std::uint8_t*>(bytes.data()), z85.c_str()) ? bytes : "";
}

config config::at_side(std::uint32_t side) const {
    config out = *this;
    if (!socket_type) out.socket_type = side == MQB_SIDE_CONSUMER ? pattern::pull : pattern::push;
    out.is_output = side == MQB_SIDE_PUBLISHER;
    out.source_metadata = source_metadata || sdk::environment_asks_for_source();
    out.request_reply = is_answered();
    return out;
}

config config::in_route(const sdk::context& creation) const {
    config out = at_side(creation.side());
    out.is_check = support::is_connect_check(creation);
    return out;
}

std::vector<std::string> config::addresses() const {
    std::vector<std::string> all = broker::split_servers(url);
    for (std::string& one : all) {
        if (one.starts_with("zeromq://") || one.starts_with("zmq://")) one = std::string(base::split_url(one).after_scheme);
        if (!base::has_scheme(one)) one.insert(0, "tcp://");
    }
    return all;
}

void config::check(std::uint32_t side) const {
    const bool reads = side == MQB_SIDE_CONSUMER;
    for (const std::string& address : addresses()) {
        if (address.starts_with("inproc://"))
            throw sdk::bad_config("url: inproc:// is not supported; use the memory endpoint within one process");
        if (address.find('?') != url.npos) throw sdk::bad_config("url: takes no parameters");
        if (address.starts_with("tcp://") && address.find('@') != url.npos)
            throw sdk::bad_config("url: must not contain credentials; set username and password");
    }
    if (topic) broker::check_name_field("topic", *topic, side);
    if (reads && (is(pattern::push) || is(pattern::pub) || is(pattern::req)))
        throw sdk::bad_config("socket_type: an input must be pull, sub, rep, dealer or router");
    if (!reads && (is(pattern::pull) || is(pattern::sub) || is(pattern::rep)))
        throw sdk::bad_config("socket_type: an output must be push, pub, req, dealer or router");
    if (ack && !is(reads ? pattern::router : pattern::dealer))
        throw sdk::bad_config("ack: needs socket_type: ", reads ? "router" : "dealer");
    if (payload_frame && format != framing::plain && format != framing::multipart)
        throw sdk::bad_config("payload_frame: needs format: plain or multipart");
    if (!reads && !is(pattern::pub) && (on_full == when_full::drop || wait_for_subscribers.value_or(0) != 0))
        throw sdk::bad_config("on_full and wait_for_subscribers need socket_type: pub");
    if (username.has_value() != password.has_value()) throw sdk::bad_config("username and password must be set together");
    if (username && (username->empty() || password->empty())) throw sdk::bad_config("username and password cannot be empty");
    if (username && curve) throw sdk::bad_config("curve: cannot be combined with username");
    for (const auto* text : {&username, &password, &routing_id})
        if (*text && (*text)->size() > 255) throw sdk::bad_config("username, password and routing_id have at most 255 bytes");
    if (curve) check_keys(*curve);
}

}  // namespace mqb::zeromq
