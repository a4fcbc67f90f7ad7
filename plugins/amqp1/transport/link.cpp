#include "link.hpp"

namespace mqb::amqp1 {

link::link(connection& transport, const link_settings& settings, pn_link_t* (*create)(pn_session_t*, const char*))
    : connection_(transport), session_(settings.session ? settings.session : transport.open_session()),
      link_(create(session_.get(), settings.name.c_str())), address_(settings.address), is_durable_(settings.is_durable) {
    if (link_ == nullptr) throw std::bad_alloc();
    pn_link_set_context(link_, this);
    pn_link_set_snd_settle_mode(link_, PN_SND_UNSETTLED);
    if (!address_.empty()) pn_terminus_set_address(node(), address_.c_str());
    put_symbols(pn_terminus_capabilities(node()), settings.capabilities);
    if (!is_durable_) return;
    pn_terminus_set_durability(node(), PN_DELIVERIES);
    pn_terminus_set_expiry_policy(node(), PN_EXPIRE_NEVER);
}

// Closing the link of a durable subscription would delete the subscription.
link::~link() {
    pn_link_set_context(link_, nullptr);
    if (has_session_ended() || (pn_link_state(link_) & PN_LOCAL_ACTIVE) == 0) return;
    if (is_durable_)
        pn_link_detach(link_);
    else
        pn_link_close(link_);
}

// A server refuses a link by attaching without a node. The reason follows in a detach frame.
bool link::try_attach() {
    const auto started_at = broker::clock::now();
    if ((pn_link_state(link_) & PN_LOCAL_UNINIT) != 0) begin_attach();
    connection_.await("open " + broker::quoted(address_),
                      [this] { return has_ended() || pn_terminus_get_type(remote_node()) != PN_UNSPECIFIED; });
    attach_time_ = broker::clock::now() - started_at;
    return !has_ended();
}

void link::attach() {
    if (!try_attach()) throw refusal();
}

bool link::has_ended() const { return is_detached_ || (pn_link_state(link_) & PN_REMOTE_CLOSED) != 0 || has_session_ended(); }

error_condition link::error() const {
    pn_condition_t* const condition = pn_link_remote_condition(link_);
    return error_condition::of(pn_condition_is_set(condition) ? condition : pn_session_remote_condition(session_.get()));
}

// Artemis reports a queue that is used as a topic, and the reverse, as an illegal state.
sdk::failure link::refusal() const {
    const error_condition cause = error();
    const bool is_permanent = cause.is_missing() || cause.is_forbidden() || cause.is_invalid() || cause.name == "amqp:illegal-state";
    return {is_permanent ? sdk::status::bad_config : sdk::status::retry,
            sdk::join(pn_link_is_sender(link_) ? "cannot send to " : "cannot receive from ", broker::quoted(address_), " at ",
                      connection_.address(), ": ", cause.text())};
}

void link::require_attached() const {
    if (has_ended()) throw sdk::disconnected(refusal().what());
}

}  // namespace mqb::amqp1
