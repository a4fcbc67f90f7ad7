#include "bridge/listener.hpp"

namespace mqb::grpc::bridge {

namespace {

call_status unauthenticated() { return {status_code::unauthenticated, "the bearer token or API key is missing or wrong"}; }

std::string unknown_topic_text(std::string_view name) {
    return sdk::join("no route serves the topic \"", printable(topic_name(name)), '"');
}

// The handlers of a method that takes exactly one message.
call_handlers single_request(const call_ptr& stream, std::function<void(std::string_view)> on_request) {
    const auto has_request = std::make_shared<bool>(false);
    call_handlers handlers;
    handlers.on_message = [stream, has_request, on_request = std::move(on_request)](std::string_view bytes) {
        if (std::exchange(*has_request, true)) return stream->finish({status_code::invalid_argument, "the method takes only one request"});
        try {
            on_request(bytes);
        } catch (const malformed_message& error) { stream->finish({status_code::invalid_argument, error.what()}); }
    };
    handlers.on_half_close = [stream, has_request] {
        if (!*has_request) stream->finish({status_code::invalid_argument, "the call has no request"});
    };
    return handlers;
}

}  // namespace

std::shared_ptr<listener> listener::shared(const config& settings) {
    static std::mutex mutex;
    static std::map<std::string, std::weak_ptr<listener>> listeners;
    const std::lock_guard lock(mutex);
    std::erase_if(listeners, [](const auto& entry) { return entry.second.expired(); });
    const std::string address = settings.local().text();
    std::shared_ptr<listener> result = listeners[address].lock();
    if (!result) result = std::make_shared<listener>(settings);
    if (result->tls_ != settings.tls || result->options_ != settings.transport())
        throw sdk::bad_config("another endpoint listens on ", address,
                              " with other TLS, size, window or connection settings; make them equal or use another port");
    listeners[address] = result;
    return result;
}

listener::listener(const config& settings)
    : address_(settings.local()), tls_(settings.tls), options_(settings.transport()),
      server_(loop_, tls_, options_, {std::bind_front(&listener::on_call, this), std::bind_front(&listener::warn, this)}) {}

void listener::run(const std::function<void()>& work) {
    std::unique_lock lock(start_mutex_);
    loop_.start({std::bind_front(&listener::tick, this), std::bind_front(&listener::warn, this)});
    lock.unlock();
    loop_.call(work);
}

// The last responses get a moment to leave, or clients would repeat delivered messages.
listener::~listener() {
    run([this] { server_.shut_down(); });
    const auto deadline = net::clock::now() + std::chrono::milliseconds(500);
    for (bool is_writing = true; is_writing && net::clock::now() < deadline;) {
        std::this_thread::sleep_for(std::chrono::milliseconds(2));
        run([&] { is_writing = server_.has_pending_output(); });
    }
    loop_.stop();
}

void listener::add(topic& target) {
    run([&] {
        const topic* const existing = find(target.name);
        if (existing == &target) return;
        if (existing != nullptr)
            throw sdk::bad_config("another endpoint serves the topic \"", target.name, "\" on ", address_.text(), "; set another topic");
        target.tick(net::clock::now());  // reads the current secrets
        server_.open(address_);
        topics_.push_back(&target);
    });
}

void listener::remove(topic& target) {
    run([&] {
        std::erase(topics_, &target);
        for (auto& [stream, publisher] : publishers_) publisher.on_topic_removed(target);
        target.subscribers.close("the route has stopped");
    });
    run([] {});  // follows the work that the topic has posted in the meantime
}

call_handlers listener::on_call(const call_ptr& stream, std::string_view path, const header_list& headers) {
    const auto admits = [&](const topic* target) { return target->admits(headers); };
    if (std::ranges::none_of(topics_, admits)) {
        stream->finish(topics_.empty() ? call_status{status_code::unavailable, "no route is running"} : unauthenticated());
        return {};
    }
    if (path == publish_path || path == publish_batch_path) return serve_publisher(stream, headers, path == publish_path);
    if (path == subscribe_path) return serve_subscriber(stream, headers);
    if (path == acknowledge_path)
        return single_request(stream, [this, stream, headers](std::string_view bytes) {
            const acknowledgement ack = acknowledgement::parse(bytes);
            if (ack.id.empty() && !ack.consumer.empty()) return describe_subscription(*stream, ack, headers);
            stream->send(acknowledge(ack, headers).serialize());
            stream->finish({});
        });
    stream->finish({status_code::unimplemented, "this server has only the methods of mqbridge.Bridge"});
    return {};
}

call_handlers listener::serve_publisher(const call_ptr& stream, const header_list& headers, bool is_unary) {
    const auto on_end = [this, key = stream.get()] { post([this, key] { publishers_.erase(key); }); };
    publish_stream& publisher = publishers_.try_emplace(stream.get(), stream, on_end).first->second;
    call_handlers handlers;
    handlers.on_message = [this, &publisher, headers, is_unary](std::string_view bytes) {
        if (publisher.takes_messages()) publish(publisher, headers, bytes);
        if (is_unary) publisher.end_input({});
    };
    handlers.on_half_close = [&publisher, is_unary] {
        if (!publisher.takes_messages()) return;
        publisher.end_input(is_unary ? call_status{status_code::invalid_argument, "the call has no request"} : call_status{});
    };
    handlers.on_drained = [&publisher] { publisher.advance(); };
    handlers.on_close = [&publisher](const call_status& /*status*/) { publisher.abort(); };
    return handlers;
}

void listener::publish(publish_stream& publisher, const header_list& headers, std::string_view bytes) {
    try {
        const bridge_message message = bridge_message::parse(bytes);
        topic* const target = find(message.topic);
        if (target != nullptr && !target->admits(headers)) return publisher.end_input(unauthenticated());
        publisher.add(target, message, bytes);
    } catch (const malformed_message& error) { publisher.end_input({status_code::invalid_argument, error.what()}); }
}

call_handlers listener::serve_subscriber(const call_ptr& stream, const header_list& headers) {
    call_handlers handlers = single_request(stream, [this, stream, headers](std::string_view bytes) {
        const subscribe_request request = subscribe_request::parse(bytes);
        if (request.consumer.size() > 1024) throw malformed_message("consumer_id has more than 1024 bytes");
        topic* const target = find(request.topic);
        if (target == nullptr) return stream->finish({status_code::not_found, unknown_topic_text(request.topic)});
        if (!target->admits(headers)) return stream->finish(unauthenticated());
        target->subscribers.subscribe(stream, request.consumer);
    });
    handlers.on_drained = [this] {
        for (topic* const target : topics_) target->subscribers.send_all();
    };
    return handlers;
}

void listener::describe_subscription(call& stream, const acknowledgement& query, const header_list& headers) const {
    const topic* const target = find(query.topic);
    if (target == nullptr) return stream.finish({status_code::unavailable, unknown_topic_text(query.topic)});
    if (!target->admits(headers)) return stream.finish(unauthenticated());
    const ack_response response{.is_durable = target->subscribers.is_durable(query.consumer),
                                .resumes = target->subscribers.contains(query.consumer),
                                .is_discarded = target->subscribers.has_discarded(query.consumer)};
    stream.send(response.serialize());
    stream.finish({});
}

ack_response listener::acknowledge(const acknowledgement& ack, const header_list& headers) {
    if (ack.consumer.empty()) return {false, "add the metadata entry mq_bridge.consumer_id to the Ack"};
    for (topic* const target : topics_) {
        if (!ack.topic.empty() && topic_name(ack.topic) != target->name) continue;
        if (!target->admits(headers) || !target->subscribers.acknowledge(ack)) continue;
        target->on_acknowledged();
        return {true, {}};
    }
    return {false, "this consumer has no unacknowledged message with this id"};
}

topic* listener::find(std::string_view name) const {
    const auto position = std::ranges::find(topics_, topic_name(name), &topic::name);
    return position == topics_.end() ? nullptr : *position;
}

void listener::tick(net::clock::time_point now) {
    server_.tick(now);
    for (auto& [stream, publisher] : publishers_) publisher.tick(now);
    for (topic* const target : topics_) target->tick(now);
}

void listener::warn(std::string_view text) const {
    if (!topics_.empty()) topics_.front()->host.warning(text);
}

}  // namespace mqb::grpc::bridge
