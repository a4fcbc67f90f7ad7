#include "core/handlers/function_publisher.hpp"

#include "core/text/quotations.hpp"

#include <boost/asio/strand.hpp>

#include <algorithm>
#include <exception>
#include <utility>

namespace mqb::core {

namespace {

// To the messages from `first` on.
void tell(send_call& c, std::uint32_t first, const handled_list& answers) {
    for (std::uint32_t k = 0; k < answers.size(); ++k) {
        const handled& h = answers[k];
        if (c.answer)
            for (const owned_message& m : h.published()) c.answer(c, first + k, m.get());
        c.outcomes[first + k] = h.said();
        if (!h.why().empty()) c.texts.set(first + k, mark_quotations(h.why(), c.messages[first + k].payload.text()));
    }
}

}  // namespace

function_publisher::function_publisher(std::shared_ptr<const handler_function> function, std::uint32_t most,
                                       const boost::asio::any_io_executor& executor, mailbox& box)
    : function_(std::move(function)), most_(most), strand_(boost::asio::make_strand(executor)), box_(box) {}

function_publisher::~function_publisher() {
    for (const running& one : running_) (void)one.what->give_up(strand_);
}

status function_publisher::send(send_call& c) {
    if (c.messages.empty()) return status::ok;
    if (!function_->suspends && !function_->elsewhere) return ask_inside(c), status::ok;
    one_send& s = sends_.take([](one_send&) {});
    s = {&c};
    line_.push_back(&s);
    start_more();
    return status::pending;
}

void function_publisher::ask_inside(send_call& c) {
    views_.clear();
    for (std::uint32_t i = 0; i < c.messages.count; ++i) views_.emplace_back(c.messages[i]);
    const std::uint32_t count = unit(c);
    for (std::uint32_t first = 0; first < c.messages.count; first += count) {
        handled_list answers;
        try {
            answers = with_count(function_->at_once(std::span{views_}.subspan(first, count)), count);
        } catch (...) {
            for (std::uint32_t i = 0; i < count; ++i) answers.push_back(failed_with(std::current_exception()));
        }
        tell(c, first, answers);
    }
}

void function_publisher::start_more() {
    while (!line_.empty() && running_.size() < most_) {
        one_send& s = *line_.front();
        const std::uint32_t first = s.next, count = unit(*s.upper);
        auto made = std::make_shared<function_errand>(function_, s.upper->messages.part(first, count), box_,
                                                      [this](function_errand& m) { came(m); });
        running_.push_back({made, &s, first});
        ++s.running;
        s.next += count;
        if (s.next == s.upper->messages.count) line_.pop_front();
        made->start(strand_);
    }
}

void function_publisher::came(function_errand& m) {
    const auto at = std::ranges::find_if(running_, [&](const running& one) { return one.what.get() == &m; });
    const running ended = std::move(*at);
    running_.erase(at);
    one_send& s = *ended.of;
    --s.running;
    tell(*s.upper, ended.first, ended.what->answers());
    start_more();
    if (s.running == 0 && s.next == s.upper->messages.count) finish(s);
}

void function_publisher::finish(one_send& s) {
    send_call& upper = *std::exchange(s.upper, nullptr);
    const status answer = s.is_cancelled ? status::cancelled : status::ok;
    sends_.give_back(s);
    upper.done(upper, answer);
}

void function_publisher::cancel(call& c) {
    one_send* const s = sends_.find([&](const one_send& one) { return one.upper == &c; });
    if (!s || s->is_cancelled) return;
    s->is_cancelled = true;
    s->next = s->upper->messages.count;  // the rest stays unsent
    std::erase(line_, s);
    std::erase_if(running_, [&](const running& one) {
        if (one.of != s || !one.what->give_up(strand_)) return false;
        for (std::uint32_t i = one.first; i < one.first + one.what->size(); ++i) {
            s->upper->outcomes[i].set(send_result::uncertain);
            s->upper->texts.set(i, "had not finished with the message when the call was cancelled");
        }
        --s->running;
        return true;
    });
    if (s->running == 0) turn_.post();
}

void function_publisher::end_cancelled() {
    const auto is_over = [](const one_send& s) { return s.upper && s.is_cancelled && s.running == 0; };
    while (one_send* const s = sends_.find(is_over)) finish(*s);
    start_more();
}

}  // namespace mqb::core
