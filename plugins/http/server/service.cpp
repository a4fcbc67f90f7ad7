#include "server/service.hpp"

#include "content_coding.hpp"
#include "mapping.hpp"
#include "net/listener_access.hpp"

#include <openssl/ssl.h>

#include <unordered_set>

namespace mqb::http {

namespace {

// From the default budget on, only config::memory_budget applies.
std::size_t listener_read_ahead(std::uint64_t budget) noexcept { return budget == 0 || budget >= (64 << 20) ? SIZE_MAX : budget / 2 + 1; }

}  // namespace

service::service(const sdk::context& context, config with)
    : host_(context.host()), settings_(std::move(with)), route_(context.route()), path_(settings_.address().path),
      takes_any_method_(settings_.method == "*"), method_(takes_any_method_ ? "" : net::upper_case(settings_.method.value_or(""))),
      access_(settings_, [this](std::string_view text) { warn(text); }), headers_(host_, settings_.keep_names, settings_.forward_headers),
      format_(settings_.open_format(context, MQB_SIDE_CONSUMER)),
      read_ahead_bytes_(settings_.limits_read_ahead() ? listener_read_ahead(context.byte_budget()) : SIZE_MAX) {
    net::assign_lower_case(id_header_, settings_.message_id_header);
    const bool has_credentials = access_.requires_authorization() || settings_.hmac || settings_.tls.ca_file;
    if (!has_credentials) net::warn_of_open_address(host_, settings_.address());
}

void service::open(net::event_loop& loop) {
    loop_ = &loop;
    access_.refresh();
    is_open_ = true;
    last_request_ = net::clock::now();
}

void service::stop() {
    is_open_ = false;
    queue_.set_exhausted(true);
}

void service::close() {
    is_open_ = false;
    is_closed_ = true;
    departures_.clear();
    for (const auto& queued : queue_.take_if([](std::size_t, const receipt&) { return true; }))
        if (queued.receipt.from) queued.receipt.from->finish(stopping());
    for (const auto& one : deferred_) one->finish(stopping());
}

void service::tick(net::clock::time_point now) {
    if (is_closed_) return;
    if (is_open_) access_.refresh();
    is_refusing_ = route_state_ != route_state::accepting && now - last_accepting_ >= std::chrono::seconds(1);
    report_departures();
    shed_load(now);
    check_backlog();
    // A drain ends after a second without requests.
    if (std::exchange(had_request_, false) || receiving_bytes_ > 0) last_request_ = now;
    is_quiet_ = now - last_request_ >= std::chrono::seconds(1);
    if (is_open_) queue_.set_exhausted(is_quiet_);
}

bool service::is_idle() const noexcept {
    const bool is_steady = route_state_ == route_state::accepting || is_refusing_;
    return is_closed_ || (is_quiet_ && is_steady && queue_.size() == 0 && departures_.empty());
}

void service::set_route_state(route_state state) {
    if (route_state_ == route_state::accepting) last_accepting_ = net::clock::now();
    if (state == route_state::accepting) is_refusing_ = false;
    route_state_ = state;
}

void service::add_departure(std::shared_ptr<exchange> request) {
    if (is_closed_ || settings_.fire_and_forget) return;
    departures_.push_back(std::move(request));
    if (departures_.size() == 1) loop_->post([self = shared_from_this()] { self->report_departures(); });
}

// The host knows only the messages that it has received, so the report for a request that stays in the queue waits.
void service::report_departures() {
    if (departures_.empty()) return;
    std::unordered_set<const exchange*> queued;
    const auto withdrawn = queue_.take_if([&](std::size_t /*position*/, const receipt& entry) {
        if (entry.from && entry.from->is_withdrawn()) return true;
        queued.insert(entry.from.get());
        return false;
    });
    for (const auto& entry : withdrawn) entry.receipt.from->forget(entry.receipt.item.value_or(0));
    for (std::shared_ptr<exchange>& request : std::exchange(departures_, {})) {
        if (queued.contains(request.get())) {
            departures_.push_back(std::move(request));
            continue;
        }
        for (const sdk::message_id& id : request->unsettled_ids()) host_.sender_gone(sdk::uuid_text(id.data()));
    }
}

void service::shed_load(net::clock::time_point now) {
    const auto timeout = settings_.request_timeout();
    const auto longest_wait = std::min<std::chrono::milliseconds>(std::chrono::seconds(1), timeout / 2);
    const auto is_shed = [&](std::size_t position, const receipt& one) {
        const bool is_beyond_buffer = !one.item && position >= settings_.internal_buffer_size;
        return one.from &&
               (is_refusing_ || one.from->is_withdrawn() || (is_beyond_buffer && now - (one.deadline - timeout) >= longest_wait));
    };
    for (const auto& shed : queue_.take_if(is_shed)) {
        shed.receipt.from->forget(shed.receipt.item.value_or(0));
        shed.receipt.from->finish(is_refusing_ ? not_delivering() : overloaded());
    }
}

bool service::report_counts() {
    static constexpr std::array<std::string_view, counter_count> names{"requests_refused", "requests_timed_out", "requests_incomplete",
                                                                       "late_replies"};
    bool has_reported = false;
    for (std::size_t i = 0; i < names.size(); ++i) {
        const std::int64_t added = counts_[i].exchange(0);
        if (added == 0) continue;
        host_.count(names[i], added);
        has_reported = true;
    }
    return has_reported;
}

std::shared_ptr<exchange> service::begin(const request_head& head, std::string_view path, std::string_view query, responder& to,
                                         std::int32_t stream) {
    const sdk::metadata_view headers = head.headers.view();
    const auto format = settings_.receive_streamable ? stream_format_of(headers, settings_.stream_format) : std::nullopt;
    if (std::optional<response> refused = refusal(head, format.has_value())) return respond(to, stream, std::move(*refused)), nullptr;
    had_request_ = true;
    if (headers.get("expect")) to.send_continue(stream);
    exchange::setup with{shared_from_this(), &to, stream, message_of(head, path, query),
                         *coding_named(net::value_of(headers, "content-encoding"))};
    if (format_) return make_formatted_request(std::move(with), head, *format_);
    return format ? make_streamed_request(std::move(with), head, *format) : make_whole_request(std::move(with), head);
}

// Other methods come from browsers, crawlers and health checks, and would become empty messages.
bool service::takes_method(std::string_view method) const noexcept {
    if (!method_.empty()) return method == method_;
    if (takes_any_method_ || method == "POST" || method == "PUT" || method == "PATCH") return true;
    return (method == "HEAD" || method == "OPTIONS") && settings_.answer_head_and_options == false;
}

bool service::is_probe(std::string_view method) const noexcept {
    if ((method != "HEAD" && method != "OPTIONS") || method == method_) return false;
    const bool is_default = method == "HEAD" ? method_ == "GET" : !method_.empty();
    return settings_.answer_head_and_options.value_or(is_default);
}

// A browser's preflight request never has credentials, so only HEAD can be refused.
void service::answer_probe(const request_head& head, std::string_view allowed, responder& to, std::int32_t stream) {
    response answer;
    if (head.method == "OPTIONS") {
        answer.status = 204;
        if (!takes_any_method_) answer.headers.text("allow", allowed);
    } else if (std::optional<response> refused = refusal(head, false)) {
        answer = std::move(*refused);
    } else {
        answer.status = 200;
        answer.is_length_known = false;
    }
    respond(to, stream, std::move(answer));
}

// A page may send a simple POST to any address without a preflight request, so CORS alone does not protect a listener.
bool service::has_allowed_origin(sdk::metadata_view headers) const {
    if (net::has_allowed_origin(headers, settings_.allowed_origins)) return true;
    const std::string announced(net::value_of(access_.response_headers(), "access-control-allow-origin"));
    return settings_.allowed_origins.empty() && net::has_allowed_origin(headers, std::span(&announced, 1));
}

std::optional<response> service::refusal(const request_head& head, bool is_stream) {
    const sdk::metadata_view headers = head.headers.view();
    if (!is_open_) return stopping();
    if (!access_.authorizes(headers)) {
        response refused = text_response(401, "The credentials are missing or wrong");
        refused.headers.text("www-authenticate", access_.challenge());
        return refused;
    }
    if (!has_allowed_origin(headers)) return text_response(403, "This origin is not allowed");
    if (const auto expect = headers.get("expect"); expect && !net::equals_ignoring_case(expect->value(), "100-continue"))
        return text_response(417, "Only Expect: 100-continue is supported");
    if (!coding_named(net::value_of(headers, "content-encoding"))) {
        response refused = text_response(415, "The Content-Encoding is not supported");
        refused.headers.text("accept-encoding", "gzip, zstd, lz4");
        return refused;
    }
    constexpr std::string_view multipart = "multipart/";
    if (format_ && net::equals_ignoring_case(net::value_of(headers, "content-type").substr(0, multipart.size()), multipart))
        return text_response(415, "Send the file as the body, not as a part of a form");
    if (!is_stream && head.content_length > settings_.max_message_bytes) return too_large();
    if (is_refusing_) return not_delivering();
    if (is_overloaded()) return overloaded();
    return std::nullopt;
}

net::incoming service::message_of(const request_head& head, std::string_view path, std::string_view query) {
    net::incoming message;
    sdk::metadata_block& metadata = message.metadata;
    metadata.reserve(head.headers.buffer().size + head.target.size() + 128);
    if (const std::string_view id = net::value_of(head.headers.view(), id_header_); !id.empty()) message.id = sdk::id_from_text(id);
    headers_.add_request(metadata, head.headers.view(), access_.requires_authorization());
    if (settings_.plain_headers) headers_.add_marks(metadata, head.headers.view(), id_header_);
    metadata.text(keys::method, head.method);
    net::add_value(metadata, keys::path, path);
    headers_.add_query(metadata, query);
    metadata.text(keys::version, head.version);
    if (head.tls != nullptr)
        metadata.text("tls_protocol_version", SSL_get_version(head.tls)).text("tls_cipher_suite", SSL_get_cipher_name(head.tls));
    return message;
}

void service::respond(responder& to, std::int32_t stream, response answer) {
    if (answer.status >= 400) count(answer.status == 504 ? requests_timed_out : requests_refused);
    if (const sdk::metadata_view custom = access_.response_headers(); !custom.empty()) {
        sdk::metadata_block headers;
        headers.append_without(answer.headers.view(), [&](std::string_view name) { return custom.get(name).has_value(); });
        answer.headers = std::move(headers.append(custom));
    }
    if (const std::size_t size = answer.body.size(); size > 4096) {
        sending_bytes_ += size;
        answer.share = std::shared_ptr<void>(nullptr, [self = shared_from_this(), size](void* /*none*/) { self->sending_bytes_ -= size; });
    }
    to.respond(stream, std::move(answer));
}

// The flush runs after the other connections that are ready, so their requests share the batch.
void service::enqueue(net::incoming message, receipt with) {
    if (queue_.push(std::move(message), std::move(with))) loop_->post([self = shared_from_this()] { self->queue_.flush(); });
}

void service::after_backlog(std::weak_ptr<exchange> request, std::function<void()> resume) {
    std::erase_if(paused_, [](const paused_request& paused) { return paused.request.expired(); });
    paused_.push_back({std::move(request), std::move(resume)});
    has_paused_ = true;
    check_backlog();
}

void service::check_backlog() {
    if (!has_backlog() && has_paused_.exchange(false)) loop_->post([self = shared_from_this()] { self->resume_paused(); });
}

void service::resume_paused() {
    for (const paused_request& paused : std::exchange(paused_, {}))
        if (const auto request = paused.request.lock(); request && !is_closed_) paused.resume();
}

bool service::change_share(std::size_t before, std::size_t after) noexcept {
    const std::size_t others = receiving_bytes_ - before + queue_.bytes() + sending_bytes_;
    if (after > before && others > 0 && others + after > settings_.memory_budget()) return false;
    receiving_bytes_ = receiving_bytes_ - before + after;
    return true;
}

void service::defer(std::shared_ptr<exchange> one) {
    deferred_.push_back(std::move(one));
    if (deferred_.size() == 1) loop_->post([self = shared_from_this()] { self->run_deferred(); });
}

void service::run_deferred() {
    const std::shared_ptr<exchange> first = deferred_.front();
    try {
        if (first->work()) deferred_.pop_front();
    } catch (const std::exception&) { first->finish(overloaded()); }
    if (!deferred_.empty()) loop_->post([self = shared_from_this()] { self->run_deferred(); });
}

void service::warn(std::string_view text) const {
    if (!is_closed_) host_.warn(text);
}

void service::warn_of_timeout() {
    if (format_ && !std::exchange(has_warned_of_timeout_, true))
        warn(
            "an upload got 504, so its client may repeat records; request_timeout must exceed the time for which the output holds "
            "messages, such as rolling.every");
}

response service::undecodable(codec::compression coding, const std::exception& error) {
    return text_response(400, sdk::join("The body is not valid ", codec::name_of(coding), ": ", error.what()));
}

response service::too_large() const {
    return text_response(413, sdk::join("The body exceeds the limit of ", settings_.max_message_bytes, " bytes"));
}

}  // namespace mqb::http
