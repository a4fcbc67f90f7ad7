#include "step/runner.hpp"

#include "payload/markers.hpp"
#include "payload/step_failure.hpp"

#include <algorithm>
#include <utility>

namespace mqb::step {

namespace {

// Each search finds the keys that depend on one more value. Without a limit, keys that depend on earlier messages take quadratic time.
constexpr int max_searches = 4;
constexpr std::uint64_t min_result_budget = std::uint64_t{1} << 20U;

std::uint64_t bytes_of(const changes& changed) {
    std::uint64_t bytes = (changed.payload ? changed.payload->size() : 0) + (changed.metadata ? changed.metadata->buffer().size : 0);
    for (const std::string& part : changed.parts) bytes += sizeof(mqb_message) + part.size();
    return bytes;
}

}  // namespace

void result::append_messages(const mqb_list& originals, std::vector<mqb_message>& target) const {
    if (outcome != verdict::forward) return;
    mqb_message whole;
    mqb_message_copy(&originals, index, &whole);
    if (changed.payload) whole.payload = sdk::borrowed(*changed.payload);
    if (changed.metadata) whole.metadata = changed.metadata->buffer();
    if (changed.parts.empty()) target.push_back(whole);
    for (std::size_t number = 0; number < changed.parts.size(); ++number) {
        mqb_message& part = target.emplace_back(whole);
        part.payload = sdk::borrowed(changed.parts[number]);
        std::ranges::copy(payload::member_id(whole.id, number), part.id);
    }
}

runner::runner(const sdk::context& context, setup step, std::function<void()> on_loaded, std::function<void()> on_saved)
    : step_(std::move(step)), host_(context.host()), max_result_bytes_(std::max(context.byte_budget() / 4, min_result_budget)),
      state_(step_.store, std::move(on_loaded), std::move(on_saved)) {
    if (step_.store != nullptr) step_.code->store_ = &state_;
}

void runner::begin_group() {
    state_.forget_saved_keys();
    searches_ = 0;
    is_loading_ = false;
}

sdk::status runner::run(const mqb_list& messages, std::uint32_t first, std::vector<result>& results) {
    const std::size_t before = results.size();
    while (results.size() == before) {
        if (is_loading_) {
            if (const sdk::status loaded = state_.load(); loaded != sdk::status::done) return loaded;
            is_loading_ = false;
        }
        add_results(messages, first, results);
    }
    return sdk::status::done;
}

void runner::add_results(const mqb_list& messages, std::uint32_t first, std::vector<result>& results) {
    results.reserve(results.size() + (messages.count - first));
    std::uint64_t bytes = 0;
    for (std::uint32_t index = first; index < messages.count && bytes < max_result_bytes_; ++index) {
        std::optional<result> next;
        try {
            next = apply(messages, index);
            if (next && (next->outcome == verdict::forward || next->outcome == verdict::drop))
                next->effect = state_.end_message(next->outcome == verdict::drop);
        } catch (const std::exception&) {
            if (index == first) throw;
            return;  // the next run begins with it
        }
        if (!next) {
            is_loading_ = true;
            if (searches_++ < max_searches) find_keys(messages, index + 1);
            return;
        }
        bytes += bytes_of(next->changed);
        if (results.emplace_back(std::move(*next)).outcome == verdict::retry) return;
    }
}

// Returns nothing if the step has missed a key.
std::optional<result> runner::apply(const mqb_list& messages, std::uint32_t index) {
    const mqb_message& original = *mqb_message_at(&messages, index);
    result made{.index = index};
    state_.begin_message();
    if (original.payload.data == nullptr || payload::is_marker(original)) return made;
    try {
        message current(original, made.changed, host_);
        step_.code->apply(current);
    } catch (...) {
        if (state_.has_missed()) return std::nullopt;
        const payload::message_failure failure = payload::current_message_failure();
        return result{.index = index,
                      .outcome = failure.is_permanent ? verdict::reject : verdict::retry,
                      .error = sdk::join(step_.name, ": ", failure.reason)};
    }
    if (state_.has_missed()) return std::nullopt;
    if (!made.changed.parts.empty() && !step_.may_split)
        throw sdk::bad_config("a step that calls add_part() must declare `static constexpr bool splits = true;`");
    if (made.changed.is_dropped) made.outcome = verdict::drop;
    return made;
}

void runner::find_keys(const mqb_list& messages, std::uint32_t first) {
    try {
        for (std::uint32_t index = first; index < messages.count; ++index) static_cast<void>(apply(messages, index));
    } catch (const std::exception&) {
        return;  // the message fails again in its turn
    }
}

}  // namespace mqb::step
