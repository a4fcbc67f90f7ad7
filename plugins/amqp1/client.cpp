#include "client.hpp"

#include <mqb/sdk/broker/secrets.hpp>

namespace mqb::amqp1 {

void client::open(const container& identity) {
    broker::reread_secrets(config_);
    if (config_.is_azure()) tokens_.refresh();
    connection_.open(identity);
    if (config_.is_azure()) authorizer_.emplace(host_, connection_, tokens_);
    if (rabbitmq::is_server_of(connection_)) rabbitmq_.emplace(connection_);
}

void client::close() noexcept {
    authorizer_.reset();
    rabbitmq_.reset();
    connection_.close();
}

void client::serve() {
    connection_.read();
    if (authorizer_) authorizer_->renew();
}

broker::clock::time_point client::next_deadline() const noexcept {
    return authorizer_ ? std::min(connection_.next_heartbeat(), authorizer_->next_renewal()) : connection_.next_heartbeat();
}

// Without a capability, Artemis treats a new address as a topic, which accepts messages and discards them.
link_settings client::settings_for(const std::string& name, destination_type type) const {
    if (rabbitmq_) return {.address = type == destination_type::topic ? rabbitmq::topic_address(name) : rabbitmq::queue_address(name)};
    if (config_.is_azure()) return {.address = name};
    constexpr std::array<std::string_view, 4> capabilities = {"queue", "topic", "temporary-queue", "temporary-topic"};
    return {.address = name, .capabilities = {capabilities.at(static_cast<std::size_t>(type))}};
}

authorizer::claim client::authorize(const std::string& address) {
    if (!authorizer_) return nullptr;
    authorizer::claim claim = authorizer_->authorize(address);
    if (!first_authorized_) first_authorized_ = address;
    return claim;
}

// Artemis checks the password again when its cache expires. On Azure, an entity that the token has covered serves as a comparison.
void client::require_valid_login(const error_condition& refusal) {
    const bool has_invalid_password = refusal.description.find("AMQ229031") != std::string::npos;
    if (has_invalid_password) throw sdk::disconnected(connection_.address(), " no longer accepts the login: ", refusal.text());
    if (!refusal.is_forbidden() || !first_authorized_) return;
    try {
        authorize(*first_authorized_);
    } catch (const sdk::failure& failure) { throw sdk::disconnected(failure.what()); }
}

authorizer::claim client::try_authorize_namespace() try { return authorize(""); } catch (const token_refusal& refusal) {
    if (first_authorized_ == "") throw;
    host_.warning(refusal.what());
    return nullptr;
}

bool client::ensure_queue(const std::string& name) {
    if (!rabbitmq_ || rabbitmq::is_address(name)) return false;
    const auto queue = rabbitmq_->describe(rabbitmq::queue_address(name));
    if (!queue || queue->exists) return false;
    rabbitmq_->declare_queue(name, true);
    return true;
}

}  // namespace mqb::amqp1
