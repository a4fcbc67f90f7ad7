#include "embedding/detail/open_publisher.hpp"

#include "core/text/quotations.hpp"
#include "embedding/detail/json_text.hpp"

#include <algorithm>
#include <utility>

namespace mqb::embedding {

namespace {

using core::status;

constexpr std::size_t most_at_once = 8;

}  // namespace

send_request::send_request(std::vector<message> all) : messages_(std::move(all)) {
    raw_.reserve(messages_.size());
    for (const message& m : messages_) raw_.push_back(m.raw());
    outcomes_.resize(messages_.size());
    answers_.resize(messages_.size());
    call_.of = this;
}

// The endpoint may have what is in flight.
void send_request::on_failed(const std::string& why) {
    result.clear();
    for (std::size_t i = 0; i < messages_.size(); ++i)
        result.push_back({is_in_flight_ ? core::send_result::uncertain : core::send_result::unsent, core::became::delivered, why, {}});
}

boost::asio::awaitable<std::optional<core::failure>> open_publisher::make() {
    auto making = core::make_output(parts());
    core::made_output made = co_await std::move(making);
    chain_.emplace(std::move(*made));
    if (chain_->link) stages_.push_back({nullptr, chain_->link.get()});
    for (const auto& m : chain_->middlewares) stages_.push_back({nullptr, m.get()});
    co_return made.why;
}

void open_publisher::take(std::shared_ptr<request> what) {
    const auto notice = std::dynamic_pointer_cast<blocked_notice>(what);
    if (!notice) return waiting_.push_back(std::static_pointer_cast<send_request>(std::move(what)));
    notice->send_->blocked_channel_ = notice->channel_;
    done_with(what, [] {});
}

void open_publisher::go_on() {
    std::erase_if(waiting_, [this](const std::shared_ptr<send_request>& each) {
        if (!each->is_done() && !each->is_cancelled && !(is_closing_ && (!is_ready_ || is_late_))) return false;
        unsent(each);
        return true;
    });
    for (const auto& each : in_flight_)
        if (each->is_cancelled && !std::exchange(each->is_cancel_passed_on_, true)) chain_->top().cancel(each->call_);
    const bool takes_several = is_ready_ && chain_->top_promises.has(core::promises::concurrent | core::promises::ordered_retry);
    while (is_ready_ && !waiting_.empty() && in_flight_.size() < (takes_several ? most_at_once : 1)) {
        const auto next = std::move(waiting_.front());
        waiting_.pop_front();
        start_one(next);
    }
    pass_on_blocked_notice();
}

// The control ends every send that waits in the output, so no other may be in flight. Its sender repeats a notice that has no effect.
void open_publisher::pass_on_blocked_notice() {
    if (in_flight_.size() != 1 || blocked_.is_pending) return;
    const std::string channel = std::exchange(in_flight_.front()->blocked_channel_, {});
    if (channel.empty()) return;
    blocked_.id = "sender.blocked";
    blocked_.request = R"({"topic":)" + in_quotes(channel) + '}';
    blocked_.done = [](core::call& control, status /*answer*/) noexcept { static_cast<blocked_control&>(control).is_pending = false; };
    blocked_.is_pending = chain_->link->control(blocked_) == status::pending;
}

void open_publisher::unsent(const std::shared_ptr<send_request>& what) {
    std::string why = "cancelled before it was sent";
    if (!lost_cause().empty())
        why = "not connected: " + lost_cause();
    else if (!is_ready_)
        why = "not connected";
    else if (what->has_timed_out)
        why = in_flight_.empty() ? "timed out before it was sent" : "timed out waiting for an earlier send to complete";
    done_with(what, [&] { what->on_failed(why); });
}

void open_publisher::start_one(const std::shared_ptr<send_request>& what) {
    send_request& r = *what;
    r.call_.by = this;
    r.call_.messages = core::message_list{std::span<const core::message>{r.raw_}};
    r.call_.outcomes = core::list<core::outcome>{r.outcomes_};
    r.call_.done = [](core::call& c, status answer) noexcept {
        auto& p = static_cast<send_request::part&>(c);
        p.by->ended(*p.of, answer);
    };
    if (chain_->top_promises.has(core::promises::responds))
        r.call_.answer = [](core::send_call& c, std::uint32_t i, const core::message& response) {
            static_cast<send_request::part&>(c).of->answers_[i].emplace(response);
        };
    r.is_in_flight_ = true;
    in_flight_.push_back(what);
    const status answer = r.raw_.empty() ? status::ok : chain_->top().send(r.call_);
    if (answer != status::pending) ended(r, answer);
}

void open_publisher::ended(send_request& r, status answer) {
    const auto at = std::ranges::find_if(in_flight_, [&](const auto& each) { return each.get() == &r; });
    const std::shared_ptr<send_request> what = std::move(*at);
    in_flight_.erase(at);
    std::vector<sent> all(r.raw_.size());
    for (std::size_t i = 0; i < all.size(); ++i) {
        const core::outcome& o = r.outcomes_[i];
        all[i].result = o.sent();
        if (all[i].is_done()) {
            all[i].became = static_cast<core::became>(o.number);
            all[i].answer = std::move(r.answers_[i]);
            continue;
        }
        all[i].text = failure_text(r, static_cast<std::uint32_t>(i), answer);
    }
    done_with(what, [&] { r.result = std::move(all); });
    if (answer == status::bad_config) fail(core::hide_quotations(r.call_.texts.best(core::whole_call)));
}

std::string open_publisher::failure_text(const send_request& what, std::uint32_t index, status answer) const {
    if (!lost_cause().empty()) return "not connected: " + lost_cause();
    const std::string detail = core::show_quotations(what.call_.texts.best(index));
    const bool is_cut_short = answer == status::cancelled && what.outcomes_[index].sent() != core::send_result::refused;
    if (!is_cut_short || !what.has_timed_out) return detail.empty() ? std::string{to_text(answer)} : detail;
    const std::string text = "timed out waiting for " + definition_.output.type + " to confirm the message";
    return detail.empty() ? text : text + ": " + detail;
}

void open_publisher::cancel_in_flight() {
    for (const auto& each : in_flight_) {
        each->is_cancel_passed_on_ = true;
        chain_->top().cancel(each->call_);
    }
}

// An empty send: what somebody holds back behind DONE is finished.
boost::asio::awaitable<void> open_publisher::finish_up() {
    if (!is_ready_ || is_late_) co_return;
    struct flush : core::send_call {
        status came = status::pending;
    };
    auto f = std::make_unique<flush>();
    f->done = [](core::call& c, status came) noexcept { static_cast<flush&>(c).came = came; };
    f->came = chain_->top().send(*f);
    bool has_cancelled = false;
    while (f->came == status::pending && !is_too_late_) {
        if (is_late_ && !std::exchange(has_cancelled, true)) chain_->top().cancel(*f);
        if (f->came == status::pending) co_await until_mail();
    }
    if (f->came == status::pending) {
        (void)f.release();  // the output may still complete it
        co_return;
    }
    if (f->came == status::ok || f->came == status::unsupported || f->came == status::end) co_return;
    const auto text = f->texts.best(core::whole_call);
    log_.write(core::log_level::warning, name(), "output",
               "could not flush buffered messages: " + std::string{text.empty() ? to_text(f->came) : text});
}

void open_publisher::stop_link() {
    if (chain_ && chain_->link) chain_->link->stop();
}

}  // namespace mqb::embedding
