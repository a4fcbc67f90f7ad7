#include "core/stateful/holding_consumer.hpp"

#include <algorithm>

namespace mqb::core {

void settlements::add(const taken_ptr& in, std::uint32_t index, settle_entry like) {
    like.index = index;
    if (const std::string_view reason = like.reason; !reason.empty()) {
        if (reasons_.empty() || *reasons_.back() != reason) reasons_.push_back(std::make_unique<std::string>(reason));
        like.reason.data = reasons_.back()->data();
    }
    if (like.reply) like.reply = &replies_.emplace_back(std::make_unique<owned_message>(*like.reply))->get();
    const auto at = std::find_if(by_batch_.rbegin(), by_batch_.rend(), [&](const auto& one) { return one.first == in; });
    (at == by_batch_.rend() ? by_batch_.emplace_back(in, std::vector<settle_entry>{}) : *at).second.push_back(like);
}

// What is not accepted comes again from the source.
errand settlements::pass_on(settlements all) {
    for (const auto& one : all.by_batch_) {
        std::vector<outcome> came(one.second.size());
        errand_call<settle_call> c;
        c.batch = one.first->batch;
        c.entries = std::span<const settle_entry>{one.second};
        c.outcomes = std::span<outcome>{came};
        co_await c.started(one.first->from.settle(c)).ended();
    }
    co_return status::ok;
}

holding_consumer::holding_consumer(consumer& inner, const instance_context& context, std::string name, attachments with)
    : clock_(context.clock), log_(context.log, std::move(name), context.route, context.path), with_(std::move(with)), links_(context.links),
      inner_(inner), turn_(context.clock) {}

status holding_consumer::run_for(call& c, errand what) {
    const status answer = std::move(what).start([this, &c](status came) {
        running_ = nullptr;
        reading_ = {};
        c.done(c, came);
    });
    if (answer == status::pending) running_ = &c;
    return answer;
}

status holding_consumer::connect(call& c) { return run_for(c, with_.connect(c, reading_)); }

status holding_consumer::receive(receive_call& c) {
    c.messages = {};
    c.batch = nullptr;
    in_a_row_ = 0;
    return run_for(c, fill(c));
}

void holding_consumer::cancel(call& c) {
    if (&c != running_) return inner_.cancel(c);
    reading_.request();
}

errand holding_consumer::take(receive_call& upper, taken_ptr& into) {
    constexpr unsigned before_the_route_has_a_turn = 16;
    bool is_interrupted = false;
    if (++in_a_row_ % before_the_route_has_a_turn == 0) {
        reading_.ends_wait = [&is_interrupted] { is_interrupted = true; };
        co_await turn_.until(0);
        reading_.ends_wait = nullptr;
    }
    if (reading_.is_requested || is_interrupted) co_return status::cancelled;
    errand_call<receive_call> c;
    c.max_messages = upper.max_messages;
    c.max_bytes = upper.max_bytes;
    c.drain = upper.drain;
    const status answer = co_await c.started(inner_.receive(c)).ended(inner_, reading_);
    std::swap(upper.texts, c.texts);
    if (answer == status::ok && c.batch) into = std::make_shared<taken_batch>(inner_, c);
    co_return answer;
}

status holding_consumer::give(receive_call& upper, std::unique_ptr<given_batch> what) {
    what->is_settled.resize(what->messages.size());
    upper.messages = std::span<const message>{what->messages};
    upper.batch = given_.emplace_back(std::move(what)).get();
    return status::ok;
}

status holding_consumer::settle(settle_call& c) {
    const auto at = std::ranges::find_if(given_, [&](const auto& one) { return one.get() == c.batch; });
    if (at == given_.end()) return status::rejected;
    given_batch& of = **at;
    std::vector<settle_entry> entries;
    entries.reserve(c.entries.count);
    for (std::uint32_t i = 0; i < c.entries.count; ++i) {
        const settle_entry e = c.entries.copy(i);
        c.outcomes[i].set(e.index < of.messages.size() ? settle_result::ok : settle_result::gone);
        if (e.index >= of.messages.size() || of.is_settled[e.index]) continue;
        of.is_settled[e.index] = e.what != disposition::reply_more;
        entries.push_back(e);
    }
    settled(of, entries);
    return status::ok;
}

void holding_consumer::free_batch(void* batch) {
    const auto at = std::ranges::find_if(given_, [&](const auto& one) { return one.get() == batch; });
    if (at == given_.end()) return;
    const std::unique_ptr<given_batch> gone = std::move(*at);
    given_.erase(at);
    freed(*gone);
}

void holding_consumer::settle_later(errand how) {
    if (std::move(how).start([this](status) { --settling_, turn_.ring(); }) == status::pending) ++settling_;
}

errand holding_consumer::close_all(call& c) {
    give_back();
    co_await finish();
    while (settling_ != 0) co_await turn_.until(UINT64_MAX);
    const status answer = co_await with_.close(c);
    co_return answer;
}

}  // namespace mqb::core
