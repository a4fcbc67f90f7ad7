#include "source.hpp"

#include "support/connect_check.hpp"

namespace mqb::amqp1 {

namespace {

constexpr std::string_view replacement_advice =
    ", and changing that would discard its messages; use a new subscription, or delete this one";

std::string fingerprint(std::string_view text) { return broker::hex_of(sdk::id_from_text(sdk::join('#', text)).data()); }

std::string definition_of(const config& options) {
    return fingerprint(sdk::join(std::string_view(options.destination()), '\n', options.selector.value_or("")));
}

std::string describe_source(const config& options) {
    if (!options.subscription) return sdk::join("the ", options.destination_option(), ' ', broker::quoted(options.destination()));
    const std::string owner = options.client_id ? " of the client " + broker::quoted(*options.client_id) : "";
    return sdk::join("the subscription ", broker::quoted(*options.subscription), owner);
}

// Artemis refuses a second reader of an unshared subscription, and a second connection beside an exclusive one.
bool is_held_by_another_client(const sdk::failure& refusal) {
    const std::string_view text = refusal.what();
    return text.contains("AMQ229200") || text.starts_with(connection::id_in_use_error);
}

}  // namespace

source::source(const sdk::context& context, const config& options, client& server)
    : host_(context.host()), config_(options), client_(server), description_(describe_source(options)),
      exclusive_id_("mqbridge-" + fingerprint(description_ + definition_of(options))),
      is_connect_check_(support::is_connect_check(context)), reports_limits_(context.requires_at_least_once()), guarantee_(context),
      record_(context, sdk::join(description_, " at ", options.servers().front().address(),
                                 options.virtual_host ? "/" + *options.virtual_host : "")) {}

std::optional<std::string> source::open() {
    if (record_.load()) was_read_ = !record_.text("definition").empty();
    was_missing_ = false;
    if (rabbitmq* const rabbit = client_.rabbit())
        attach(prepare_on_rabbitmq(*rabbit));
    else if (config_.subscription)
        attach(prepare_subscription());
    else
        attach(client_.settings_for(config_.destination(), config_.topic.is_set() ? destination_type::topic : destination_type::queue));
    opened_at_ = broker::clock::now();
    has_logged_wait_ = false;
    return was_missing_ ? std::optional(description_) : std::nullopt;
}

// The client id is a part of a subscription's name. A server may give the subscription to the second link with that name, and detach the
// first. Artemis is known to refuse the second, so on others the check only attaches to the topic.
std::optional<std::string> source::try_attaching() {
    if (!config_.subscription || !config_.client_id || config_.is_azure() || client_.rabbit() != nullptr) return open();
    if (!client_.is_artemis()) {
        attach(client_.settings_for(config_.topic, destination_type::topic));
        return std::nullopt;
    }
    try {
        client_.close();
        client_.open();
        return open();
    } catch (const sdk::failure& refusal) {
        if (!is_held_by_another_client(refusal)) throw;
    }
    close();
    client_.close();
    client_.open_with_unique_id();
    return std::nullopt;
}

bool source::has_changed_definition() { return was_read_ && record_.load() && record_.text("definition") != definition_of(config_); }

// A subscription is a queue that is bound to the topic exchange.
link_settings source::prepare_on_rabbitmq(rabbitmq& rabbit) {
    if (rabbitmq::is_address(config_.topic))
        throw sdk::bad_config(
            "topic: on RabbitMQ, an input takes a binding key of amq.topic; for another exchange, read a queue that is bound to it");
    std::string name = config_.subscription.value_or(config_.queue);
    // In a check, a new binding would stay on the queue of a running route, and a temporary queue would swallow unroutable messages.
    bool may_bind = !is_connect_check_ || config_.has_durable_source();
    if (!config_.has_durable_source()) {
        name = "mqbridge-" + broker::unique_name();
        rabbit.declare_queue(name, false);
    } else if (const auto queue = rabbit.describe(rabbitmq::queue_address(name))) {
        if (queue->is_stream) throw sdk::bad_config(description_, " is a stream; read it with the amqp endpoint, which saves its position");
        if (is_connect_check_ && queue->consumers != 0) may_bind = false;
        if (std::exchange(reports_limits_, false)) support::warn_of_queue_limits(host_, name, queue->arguments);
        if (!queue->exists) {
            note_missing();
            client_.ensure_queue(name);
        } else if (!queue->is_durable) {
            guarantee_.weakened(description_ + " is transient or deleted automatically");
        }
    }
    if (config_.subscription && has_changed_definition())
        host_.warn(description_ + " was read with another topic, whose binding still routes messages to it; remove that on the broker");
    if (config_.topic.is_set() && may_bind) rabbit.bind_to_topic(name, config_.topic);
    return {.address = rabbitmq::queue_address(name)};
}

// The link's name and capabilities follow the AMQP JMS mapping, so that JMS clients reach the same subscription.
link_settings source::prepare_subscription() {
    if (config_.is_azure()) return {.address = sdk::join(std::string_view(config_.topic), "/Subscriptions/", *config_.subscription)};
    link_settings settings = client_.settings_for(config_.topic, destination_type::topic);
    settings.name = *config_.subscription;
    settings.is_durable = true;
    if (config_.shared) {
        if (!client_.transport().offers("SHARED-SUBS"))
            throw sdk::bad_config("shared: ", client_.transport().address(), " does not offer shared subscriptions");
        settings.capabilities.emplace_back("shared");
    }
    if (config_.shared && !config_.client_id) {
        settings.capabilities.emplace_back("global");
        settings.name += "|global";
    }
    if (client_.is_artemis()) inspect_subscription();
    if (has_changed_definition())
        throw sdk::bad_config(description_,
                              " was read with another topic or selector, and changing them discards its messages; use a new subscription, "
                              "or accept their loss with `mqbridge checkpoint reset`");
    return settings;
}

// Attaching with another topic or selector would replace the subscription and discard its messages.
void source::inspect_subscription() {
    if (config_.client_id) {
        if (const auto queue = find_subscription(client_.transport(), *config_.subscription))
            require_same_topic(client_.transport(), *queue);
        else
            note_missing();
        client_.transport().await_ended_sessions();
        return;
    }
    // Proton 0.37 cannot mark a lookup as global. Without a container id, Artemis takes the link's name as that of the queue.
    // A broker can be configured to name the queue otherwise, so finding none is no gap.
    connection unnamed(config_);
    unnamed.open({});
    if (const auto queue = find_subscription(unnamed, *config_.subscription + ":global")) require_same_topic(unnamed, *queue);
}

// A link without a source looks a subscription up. Returns the name of its queue, and throws if it has another selector.
std::optional<std::string> source::find_subscription(connection& transport, const std::string& name) const {
    receiver lookup(transport, {.address = std::string(std::string_view(config_.topic)), .name = name, .is_durable = true});
    pn_terminus_set_type(lookup.node(), PN_UNSPECIFIED);
    if (!lookup.try_attach()) {
        if (lookup.error().is_missing()) return {};
        throw lookup.refusal();
    }
    if (lookup.remote_selector() != config_.selector.value_or(""))
        throw sdk::bad_config("selector: ", description_, " exists with the selector ", broker::quoted(lookup.remote_selector()),
                              replacement_advice);
    return std::string(view_of(pn_terminus_get_address(lookup.remote_node())));
}

// A lookup does not show the topic, but Artemis refuses the address TOPIC::QUEUE if the queue belongs to another one.
void source::require_same_topic(connection& transport, const std::string& queue) const {
    transport.await_ended_sessions();
    const std::string address = sdk::join(std::string_view(config_.topic), "::", queue);
    receiver probe(transport, {.address = address, .capabilities = {"topic"}, .is_durable = true});
    if (probe.try_attach() || probe.error().description.find("does not exist for address") == std::string::npos) return;
    throw sdk::bad_config("topic: ", description_, " exists for another topic", replacement_advice);
}

void source::attach(const link_settings& settings) {
    claim_ = client_.authorize(settings.address);
    link_.emplace(client_.transport(), settings);
    if (config_.selector) link_->request_selector(*config_.selector);
    if (config_.is_azure()) pn_link_set_rcv_settle_mode(link_->raw(), PN_RCV_SECOND);  // peek-lock
    if (!link_->try_attach()) {
        if (link_->error().description.find("Incorrect Routing Type") != std::string::npos)
            throw sdk::bad_config(link_->refusal().what(), "; for a multicast queue, write queue: ADDRESS::QUEUE");
        const bool blames_selector = config_.selector && link_->error().name == "amqp:invalid-field";
        throw blames_selector ? sdk::bad_config("selector: ", link_->refusal().what()) : link_->refusal();
    }
    if (config_.selector && link_->remote_selector().empty())
        throw sdk::bad_config("selector: ", client_.transport().address(), " does not apply it; use the step filter instead");
    if (config_.has_durable_source() && pn_link_remote_snd_settle_mode(link_->raw()) == PN_SND_SETTLED)
        guarantee_.weakened("the server removes messages from " + description_ + " when it sends them");
}

void source::require_attached() {
    if (link_->has_ended() && link_->error().name == "amqp:resource-deleted") note_missing();
    link_->require_attached();
}

void source::begin_reading() {
    if (!config_.has_durable_source()) return;
    was_read_ = true;
    record_.save(sdk::join(R"({"definition":")", definition_of(config_), "\"}"));
}

void source::note_missing() {
    was_missing_ = true;
    if (!std::exchange(was_read_, false)) return;
    broker::report_gap(host_, description_ + " was deleted, with any messages that the route had not read");
    record_.save("{}");
}

// A server requeues the messages of a lost connection in their old places, but only when it notices the loss.
bool source::try_becoming_sole_consumer() {
    if (rabbitmq* const rabbit = client_.rabbit()) {
        const auto queue = rabbit->describe(link_->address());
        if (queue && queue->consumers <= 1) return true;
        const auto limit = std::chrono::ceil<std::chrono::seconds>(2 * client_.transport().server_idle_timeout());
        if (!queue || has_warned_of_order_ || broker::clock::now() - opened_at_ >= limit) {
            warn_of_order(queue ? "it has another consumer" : "the user may not count its consumers");
            return true;
        }
        if (!std::exchange(has_logged_wait_, true))
            host_.info("to keep the order, waiting up to ", limit.count(), " s for another consumer of ", description_, " to end",
                       broker::pending_first_advice);
        return false;
    }
    if (config_.subscription && !config_.shared) return true;  // it admits one link
    if (!client_.transport().offers(connection::exclusive_capability)) {
        warn_of_order("the server cannot tell whether an earlier connection has ended");
        return true;
    }
    close();
    client_.close();
    client_.open({.id = config_.client_id.value_or(exclusive_id_), .is_exclusive = true});
    open();
    return true;
}

void source::warn_of_order(std::string_view reason) {
    if (!std::exchange(has_warned_of_order_, true))
        host_.warn(sdk::join(description_, " may redeliver messages behind later ones, because ", reason));
}

bool source::is_releasing_harmless() {
    if (!config_.has_durable_source() || pn_link_remote_snd_settle_mode(link_->raw()) == PN_SND_SETTLED) return false;
    if (client_.rabbit() == nullptr) return client_.is_artemis();
    const auto queue = client_.rabbit()->describe(link_->address());
    return queue && queue->is_classic;
}

std::optional<std::uint64_t> source::waiting_messages() {
    if (client_.rabbit() == nullptr) return {};
    std::string address = rabbitmq::queue_address(config_.subscription.value_or(config_.queue));
    if (link_) address = link_->address();
    const auto queue = client_.rabbit()->describe(address);
    if (!queue || !queue->exists) return {};
    return static_cast<std::uint64_t>(queue->messages);
}

}  // namespace mqb::amqp1
