#include "host/server/admin/tap_request.hpp"

#include "host/config/near_match.hpp"
#include "host/server/admin/message_preview.hpp"
#include "host/server/admin/tap_condition.hpp"
#include "host/server/timers.hpp"
#include "host/state/utf8.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>
#include <deque>

namespace mqb::host::admin {

namespace {

constexpr std::chrono::milliseconds tap_poll_interval{50};
constexpr int polls_until_response = 20, polls_until_expiry = 100;
constexpr std::size_t max_tap_sessions = 16;

core::failure tap_refusal(std::string text) { return {core::status::bad_config, std::move(text)}; }

bool is_plain_tap(const tap_request& request) { return request.at.empty() && request.show.empty() && request.when.empty(); }

core::result<tap_view> tap_view_of(const tap_request& request) {
    if (request.show.empty() || request.show == "after") return tap_view::after;
    if (request.show == "dropped") return tap_view::dropped;
    if (request.show != "before" && request.show != "both") return tap_refusal("show: must be after, before, both or dropped");
    if (request.at.empty()) return tap_refusal(fmt::format("show: \"{}\" needs a point; name one with --at", request.show));
    return request.show == "before" ? tap_view::before : tap_view::both;
}

core::failure unknown_tap_point(const std::string& wanted, core::route_points& points) {
    std::vector<std::string> words;
    std::vector<std::string> entries;
    for (const core::point& one : points.all()) {
        words.push_back(one.path);
        if (!one.name.empty()) words.push_back(one.name);
        entries.push_back(fmt::format("{}{}{} ({})", one.path, one.name.empty() ? "" : " or ", one.name, one.type));
    }
    const std::string shown = state::storable_text(wanted, 256);
    return tap_refusal(fmt::format("the route has no point \"{}\"{}; its points are {}", shown, config::did_you_mean(shown, words),
                                   fmt::join(entries, ", ")));
}

const char* tap_event_name(core::point_event_kind kind) {
    switch (kind) {
        case core::point_event_kind::entered: return "entered";
        case core::point_event_kind::dropped: return "dropped";
        case core::point_event_kind::failed: return "failed";
        case core::point_event_kind::delivered: return "delivered";
        default: return "passed";
    }
}

boost::json::object tap_sample_json(const tap_sample& sample, std::size_t max_bytes, const scrubber& clean) {
    boost::json::object shown = preview_of(sample.message, max_bytes, clean);
    if (sample.point.empty()) return shown;
    shown["point"] = clean.clean(sample.point);
    shown["event"] = tap_event_name(sample.kind);
    if (!sample.reason.empty()) shown["reason"] = state::storable_text(clean.clean(sample.reason), 4096);
    if (sample.before) shown["before"] = preview_of(*sample.before, max_bytes, clean);
    return shown;
}

}  // namespace

class tap_sessions::session {
public:
    session(std::uint64_t number, std::shared_ptr<route_probes> probes, tap_request request, tap_view view,
            std::unique_ptr<tap_condition> condition)
        : number_(number), probes_(std::move(probes)), request_(std::move(request)), condition_(std::move(condition)) {
        tap_order order{request_.at, view, max_tap_messages, max_bytes() + preview_margin};
        if (is_plain_tap(request_)) order.max_messages = std::min(request_.count, max_tap_messages);
        if (condition_) {
            order.max_messages = tap_condition::max_candidates;
            order.max_bytes = tap_condition::max_payload_bytes;
        }
        probes_->tap.attach(number_, std::move(order));
    }
    session(const session&) = delete;
    session& operator=(const session&) = delete;
    ~session() { probes_->tap.detach(number_); }

    [[nodiscard]] bool continues_with(const std::shared_ptr<route_probes>& probes, const tap_request& next) const {
        const bool is_same_tap = next.at == request_.at && next.show == request_.show && next.when == request_.when;
        return !give_ && probes == probes_ && is_same_tap && next.max_bytes == request_.max_bytes;
    }
    [[nodiscard]] bool is_plain() const { return is_plain_tap(request_); }
    [[nodiscard]] bool is_unused() const { return !give_ && !(condition_ && condition_->is_busy()); }
    [[nodiscard]] bool has_expired() const { return is_unused() && (is_plain() || polls_ >= polls_until_expiry); }

    void await(std::size_t count, requests::answer give) {
        count_ = std::min(count, max_tap_messages);
        give_ = std::move(give);
        polls_ = 0;
    }
    void poll(const scrubber& clean) {
        ++polls_;
        if (!give_) return;
        if (ready_.empty()) collect();
        if (!ready_.empty() || !error_.empty() || polls_ >= polls_until_response) respond(clean);
    }

private:
    [[nodiscard]] std::size_t max_bytes() const { return std::min(request_.max_bytes, max_tap_bytes); }

    void collect() {
        tap_condition::selection found;
        if (condition_)
            found = condition_->poll(probes_->tap, number_);
        else
            found.matches = probes_->tap.take(number_);
        std::vector<tap_sample>& samples = found.matches.samples;
        is_incomplete_ |= found.matches.is_incomplete || samples.size() > max_tap_messages;
        samples.resize(std::min(samples.size(), max_tap_messages));
        std::ranges::move(samples, std::back_inserter(ready_));
        if (warning_.empty()) warning_ = std::move(found.warning);
        if (hint_.empty()) hint_ = std::move(found.hint);
        error_ = std::move(found.error);
    }
    void respond(const scrubber& clean) {
        boost::json::array messages;
        for (; !ready_.empty() && messages.size() < count_; ready_.pop_front())
            messages.push_back(tap_sample_json(ready_.front(), max_bytes(), clean));
        if (is_incomplete_ && !condition_) ready_.clear();  // a viewer that cannot keep up gets recent messages
        boost::json::object response{{"messages", std::move(messages)}};
        if (!is_plain()) {
            response["session"] = number_;
            response["incomplete"] = std::exchange(is_incomplete_, false);
        }
        if (!warning_.empty()) response["warning"] = state::storable_text(clean.clean(warning_), 4096);
        if (!error_.empty()) response["error"] = "when: " + state::storable_text(clean.clean(error_), 4096);
        if (!hint_.empty()) response["hint"] = state::storable_text(clean.clean(hint_), 4096);
        hint_.clear();
        warning_.clear();
        polls_ = 0;
        const requests::answer give = std::exchange(give_, nullptr);
        give(boost::json::serialize(response));
    }

    const std::uint64_t number_;
    const std::shared_ptr<route_probes> probes_;
    const tap_request request_;
    const std::unique_ptr<tap_condition> condition_;  // may be null
    requests::answer give_;                           // empty between requests
    std::size_t count_ = 0;
    int polls_ = 0;  // since the last request or response
    std::deque<tap_sample> ready_;
    bool is_incomplete_ = request_.session != 0;  // it replaces a session that has ended
    std::string warning_, hint_, error_;
};

tap_sessions::tap_sessions(boost::asio::io_context& control, const scrubber& clean) : timer_(control), clean_(clean) {}

tap_sessions::~tap_sessions() = default;

core::result<void> tap_sessions::serve(const std::shared_ptr<route_probes>& probes, const tap_request& request, requests::answer give) {
    const auto points = probes->tap.points();
    if (points && !request.at.empty() && points->find(request.at) == nullptr) return unknown_tap_point(request.at, *points);
    const auto opened = open(probes, request);
    if (!opened) return opened.error();
    (*opened)->await(request.count, std::move(give));
    if (!is_polling_) schedule_poll();
    return {};
}

core::result<tap_sessions::session*> tap_sessions::open(const std::shared_ptr<route_probes>& probes, const tap_request& request) {
    const auto known = sessions_.find(request.session);
    if (known != sessions_.end() && known->second->continues_with(probes, request)) return known->second.get();
    const auto view = tap_view_of(request);
    if (!view) return view.error();
    std::unique_ptr<tap_condition> condition;
    if (!request.when.empty()) condition = std::make_unique<tap_condition>(request.when, request.text, clean_);
    if (!is_plain_tap(request) && sessions_.size() >= max_tap_sessions) {
        const auto unused = std::ranges::find_if(sessions_, [](const auto& entry) { return entry.second->is_unused(); });
        if (unused == sessions_.end()) return tap_refusal(fmt::format("the host already serves {} taps; end one", sessions_.size()));
        sessions_.erase(unused);
    }
    ++last_number_;
    auto created = std::make_unique<session>(last_number_, probes, request, *view, std::move(condition));
    return sessions_.emplace(last_number_, std::move(created)).first->second.get();
}

void tap_sessions::schedule_poll() {
    is_polling_ = !sessions_.empty();
    if (!is_polling_) return;
    call_after(timer_, tap_poll_interval, [this] {
        for (const auto& entry : sessions_) entry.second->poll(clean_);
        std::erase_if(sessions_, [](const auto& entry) { return entry.second->has_expired(); });
        schedule_poll();
    });
}

}  // namespace mqb::host::admin
