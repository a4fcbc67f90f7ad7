#include "http_pages/poller.hpp"

#include "http_pages/json_text.hpp"
#include "http_pages/pacing.hpp"
#include "http_pages/placeholders.hpp"
#include "json/text.hpp"
#include "net/headers.hpp"

namespace mqb::http_pages {

using namespace std::chrono_literals;
using std::chrono::milliseconds;

namespace {

// Takes the line without a terminator. If only the connection's end marks that of the body, the line must be complete JSON.
std::optional<item> take_last_line(item_splitter& splitter, sdk::metadata_view headers) {
    splitter.finish();
    std::optional<item> line = splitter.next();
    const bool is_framed = headers.get("content-length") || headers.get("transfer-encoding");
    if (line && !is_framed && !base::scan_json(mask_non_finite(line->payload), base::json_rules::forwarding))
        throw sdk::retry_later("the response ended within a line");
    return line;
}

}  // namespace

poller::poller(const sdk::context& context, const listing& plan, http_sink::session& session, record_queue& queue,
               std::function<void()> on_progress)
    : host_(context.host()), plan_(plan), session_(session), queue_(queue), on_progress_(std::move(on_progress)),
      pager_(plan, [this](std::string_view text) { host_.warn(text); }), target_(session.settings().tls.cert_file.has_value()),
      drains_(context.drains()), max_waiting_bytes_(stream_read_ahead(context.byte_budget())) {
    request.timeout = session.settings().request_timeout();
    request.max_response_bytes = session.settings().max_response_bytes;
    request.is_stream = plan.stream.has_value();
}

void poller::log_limit() const {
    if (plan_.stream) return;
    const sdk::json_value rules = sdk::parse_json(plan_.limit_rule);
    host_.info("limit: ", rules.items.front().find("text")->text);
}

void poller::log_start(bool has_saved_position) const {
    if (has_saved_position)
        host_.info("continues from its saved position",
                   plan_.cursor.start.is(sdk::json_kind::null) ? "" : ", which overrides cursor.start");
    else
        host_.info("starts at the beginning, because it has no saved position");
}

void poller::move_to(position place) {
    if (place.is_end) {
        host_.info("the listing has been read to its end; `mqbridge checkpoint reset` starts it again");
        state_ = state::exhausted;
    }
    pager_.move_to(std::move(place));
    queue_.mark(pager_.current());
}

bool poller::is_due() const noexcept {
    if (state_ == state::requesting || state_ == state::failed) return false;
    if (state_ == state::exhausted && (drains_ || pager_.current()->is_end)) return false;
    const bool has_room = plan_.read_ahead.value_or(!plan_.cursor.add) ? queue_.waiting_bytes() == 0 : queue_.is_settled();
    return has_room && clock::now() >= next_request_;
}

bool poller::is_exhausted() const noexcept {
    const bool is_streaming = state_ == state::requesting && plan_.stream && response.is_success() && !is_paused_;
    return is_streaming ? clock::now() - last_activity_ >= std::max(plan_.interval, 1000ms) : state_ == state::exhausted;
}

poller::clock::time_point poller::quiet_until() const noexcept {
    const clock::time_point now = clock::now();
    if (state_ == state::failed || (state_ == state::requesting && !is_exhausted())) return now;
    return now < next_request_ ? next_request_ : clock::time_point::max();
}

const std::string* poller::fatal_error() const noexcept {
    if (state_ != state::failed) return nullptr;
    return queue_.is_settled() || clock::now() - last_activity_ >= 10s ? &last_error_ : nullptr;
}

void poller::start(const request_pattern& pattern) {
    response = {};
    try {
        if (state_ != state::redirected) aim(pattern);
    } catch (const sdk::failure& error) { return report_failure(error); }
    target_.apply(request);
    set_headers(pattern);
    stream_.reset();
    stream_error_.clear();
    last_activity_ = clock::now();
    state_ = state::requesting;
    session_.start(*this);
}

void poller::aim(const request_pattern& pattern) {
    const position& place = *pager_.current();
    const std::string cursor = pager_.cursor_to_request();
    const placeholder_values values{cursor, place.since.value, std::to_string(plan_.page_size.value())};
    target_.begin(fill_url(pattern.url, values), plan_.request_method(), fill_body(pattern.body, values));
    if (plan_.follows_urls() && cursor != "null") target_.follow_link(plain_text(cursor));
}

void poller::set_headers(const request_pattern& pattern) {
    is_anonymous = !target_.is_trusted();
    request.headers.clear();
    if (!is_anonymous) request.headers.append(pattern.headers.view());
    const auto add_default = [this](std::string_view name, std::string_view value) {
        if (!request.headers.view().get(name)) request.headers.text(name, value);
    };
    if (!request.body.empty()) add_default("content-type", "application/json");
    if (!plan_.stream && plan_.items) add_default("accept", "application/json, */*");
    if (plan_.stream == item_format::ndjson) add_default("accept", "application/x-ndjson");
    if (plan_.stream != item_format::sse) return;
    add_default("accept", "text/event-stream");
    const std::string id = plain_text(pager_.current()->cursor);
    if (!plan_.cursor.item && !id.empty() && net::is_header_value(id)) add_default("last-event-id", id);
}

void poller::serve_stream() {
    if (state_ == state::requesting && response.status == 0) last_activity_ = clock::now();
    if (!is_paused_ || queue_.waiting_bytes() > max_waiting_bytes_ / 2) return;
    is_paused_ = false;
    last_activity_ = clock::now();
    session_.resume(*this);
}

bool poller::on_data(std::string_view data) try {
    if (!plan_.stream || !response.is_success()) {
        response.body += response.is_success() ? data : data.substr(0, http_sink::error_body_bytes - response.body.size());
        return true;
    }
    if (!stream_) begin_stream();
    auto& [decoder, splitter] = stream_.value();
    restart_limits();
    session_.post(on_progress_);
    decoder.feed(data);
    while (queue_.waiting_bytes() <= max_waiting_bytes_) {
        const std::string_view piece = decoder.next();
        if (piece.empty()) return true;
        splitter.feed(piece);
        queue_stream_items();
    }
    decoder.expect_again(data);
    is_paused_ = true;
    return false;
} catch (const sdk::failure& error) {
    stream_error_ = error.what();
    throw;
}

void poller::begin_stream() {
    std::string_view type = net::value_of(response.headers.view(), "content-type");
    if (plan_.stream == item_format::sse && !net::equals_ignoring_case(net::pop_element(type, ';'), "text/event-stream"))
        throw sdk::rejected("the response is not an event stream: its Content-Type is not text/event-stream");
    stream_.emplace(open_stream{stream_decoder(response.headers.view()), {plan_.stream.value(), request.max_response_bytes}});
}

void poller::queue_stream_items() {
    item_splitter& splitter = stream_.value().splitter;
    while (std::optional<item> streamed = splitter.next()) {
        queue_.push(pager_.read_stream_item(std::move(streamed.value())));
        last_activity_ = clock::now();
        idle_delay_ = {};
    }
    // An event without data can set the id.
    if (const std::optional<std::string>& id = splitter.last_id(); id && !plan_.cursor.item)
        move_to({storable_json(json::string_of(id.value()))});
    report_success();
}

void poller::on_result() {
    state_ = state::waiting;
    is_paused_ = false;
    try {
        take_response();
    } catch (const sdk::failure& error) { report_failure(error); }
    session_.post(on_progress_);
}

void poller::take_response() {
    if (!stream_error_.empty()) throw sdk::rejected(stream_error_);
    if (response.status != 0 && !response.is_success()) return take_refusal();
    if (response.is_success() && response.failure == http_client::fault::too_large)
        throw sdk::bad_config(http_sink::describe_failure(*this), "; raise max_response_bytes, or request smaller pages");
    if (response.failure != http_client::fault::none) throw sdk::retry_later(http_sink::describe_failure(*this));
    if (!plan_.stream) return take_page();
    if (stream_) {
        stream_->decoder.check_end();
        if (plan_.stream == item_format::ndjson) {  // an event without its terminator is incomplete
            std::optional<item> line = take_last_line(stream_->splitter, response.headers.view());
            if (line) queue_.push(pager_.read_stream_item(std::move(line.value())));
        }
        queue_stream_items();
    }
    report_success();
    end_poll();
}

void poller::take_refusal() {
    if (session_.was_refused_with_old_secrets(*this)) return;
    const int status = response.status;
    const std::string reason = http_sink::describe_failure(*this);
    const bool is_throttled = status == 403 && requested_delay(response) > 0s;
    if (is_throttled) throw sdk::retry_later(reason, "; waiting ", requested_delay(response).count(), " s for the rate limit");
    if (session_.settings().is_retryable(status)) throw sdk::retry_later(reason);
    if (plan_.follows_redirects && target_.follow_redirect(response)) return wait(state::redirected, 0ms);

    const bool has_cursor = pager_.current()->cursor != plan_.start().cursor;
    const bool may_refuse_cursor = has_cursor && (status == 400 || status == 404 || status == 410 || status == 422);
    if (!may_refuse_cursor) throw sdk::rejected(reason, is_anonymous ? anonymous_note : "");
    if (pager_.check_refusal()) return wait(state::waiting, milliseconds(plan_.page_interval_ms));
    // A cursor that the previous response gave has not expired, so a new pass would end here too.
    const bool may_have_expired = !has_succeeded_ || (is_failing_ && !drains_);
    if (may_have_expired && pager_.restart_pass())
        return host_.warning(reason, "; the cursor may have expired, so the listing is read from its first page");
    throw sdk::rejected(reason, plan_.counts() ? "; if this page is beyond the last, set cursor.has_more"
                                               : "; if the cursor has expired, stop the route and run `mqbridge checkpoint reset`, "
                                                 "which delivers the listing again from its first page");
}

void poller::take_page() {
    constexpr std::uint32_t max_undelayed_empty_pages = 3;
    constexpr std::uint32_t max_drained_empty_pages = 1000;
    std::optional<page_result> accepted = pager_.read_page(response, target_);
    std::string().swap(response.body);
    if (!accepted) return wait(state::waiting, milliseconds(plan_.page_interval_ms));
    page_result& result = accepted.value();
    if (!result.records.empty()) idle_delay_ = {};
    for (record& added : result.records) queue_.push(std::move(added));
    queue_.mark(pager_.current());
    if (!result.error.empty()) throw sdk::rejected(result.error);
    if (drains_ && pager_.empty_pages() >= max_drained_empty_pages)
        throw sdk::rejected("the server has sent ", max_drained_empty_pages,
                            " empty pages in a row; set cursor.has_more or cursor.end_when_empty");
    report_success();
    if (result.is_last) return end_poll();
    const bool is_idle = !drains_ && pager_.empty_pages() > max_undelayed_empty_pages;
    wait(state::waiting, std::max(milliseconds(plan_.page_interval_ms), is_idle ? std::min(plan_.interval, 1000ms) : 0ms));
}

void poller::end_poll() {
    const bool is_first = !std::exchange(has_ended_poll_, true);
    const bool follows = plan_.action_at_end(true) == end_action::follow && (!drains_ || plan_.group || plan_.checkpoint_store);
    if (is_first && follows && !plan_.follow_warning.empty()) host_.warn(plan_.follow_warning);
    idle_delay_ = std::max({std::min(idle_delay_ * 2, plan_.max_interval), plan_.interval, 10ms});
    wait(state::exhausted, idle_delay_);
}

void poller::wait(state next, milliseconds delay) {
    const std::chrono::seconds requested = requested_delay(response);
    if (requested > std::max(delay, 10'000ms)) host_.info("the server limits the rate; the next request is in ", requested.count(), " s");
    state_ = next;
    next_request_ = clock::now() + std::max<milliseconds>(delay, requested);
    session_.tick_at(next_request_);
}

void poller::report_success() {
    has_succeeded_ = true;
    retry_delay_ = {};
    if (std::exchange(is_failing_, false)) host_.connected();
}

// A permanent error is taken for a wrong configuration, unless the listing has worked before.
void poller::report_failure(const sdk::failure& error) {
    const bool is_permanent = error.answer == sdk::status::rejected;
    if (error.answer == sdk::status::bad_config || (is_permanent && (!has_succeeded_ || drains_))) {
        state_ = state::failed;
        last_error_ = error.what();
        last_activity_ = clock::now();
        return session_.tick_at(last_activity_);
    }
    if (!std::exchange(is_failing_, true))
        host_.reconnecting(error.what());
    else if (is_permanent && last_error_ != error.what())
        host_.error(error.what());
    last_error_ = error.what();
    retry_delay_ = std::clamp(retry_delay_ * 2, 100ms, std::clamp(plan_.interval, 2000ms, 30'000ms));
    wait(state::waiting, is_permanent ? std::max(plan_.interval, retry_delay_) : retry_delay_);
}

}  // namespace mqb::http_pages
