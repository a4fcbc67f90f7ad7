#include "core/middlewares/stage/message_stage.hpp"

#include "core/text/quotations.hpp"

#include <algorithm>
#include <utility>

namespace mqb::core {

namespace {

// A payload is usually in the cache of the core that ran the input.
[[gnu::always_inline]] inline void prefetch(const buffer& payload) noexcept {
    for (std::size_t at = 0; at < std::min<std::size_t>(payload.size, 256); at += 64) __builtin_prefetch(payload.data + at);
}

// Any batch may be the last, so no member of a chain waits for the next one.
std::vector<std::string> remaining_warnings(message_stage& chain) {
    constexpr std::size_t max_warnings = 256;
    std::vector<std::string> warnings;
    while (warnings.size() < max_warnings) {
        std::string text = chain.take_warning();
        if (text.empty()) break;
        warnings.push_back(std::move(text));
    }
    return warnings;
}

}  // namespace

void staged_messages::apply(message_stage& stage, std::string_view name, const message_list& all) {
    clear();
    const auto named = [name](const std::string& text) { return name.empty() ? text : std::string{name} + ": " + text; };
    stage.begin_batch(all);
    for (std::uint32_t i = 0; i < all.count; ++i) {
        if (i + 2 < all.count) prefetch(all[i + 2].payload);
        message m = all.copy(i);
        std::string why;
        const staged what = stage.apply(m, blocks_, why);
        const bool stays = what == staged::passes || what == staged::changed;
        if (!why.empty()) why = mark_quotations(why, all[i].payload.text());
        if (stays && !why.empty() && warning_.empty()) warning_ = named(why);
        if (what != staged::passes && is_untouched()) copy_first(all, i);
        if (!stays) {
            if (removed_.empty())
                for (std::uint32_t k = 0; k < i; ++k) index_.push_back(k);
            if (!why.empty()) why = named(why);
            removed_.push_back({i, what, std::move(why)});
        } else if (!is_untouched() || what == staged::changed) {
            part_.push_back(m);
            if (!removed_.empty()) index_.push_back(i);
        }
    }
    stage.end_batch();
    if (warning_.empty())
        if (const std::string text = stage.take_warning(); !text.empty()) warning_ = named(text);
    if (name.empty() && !warning_.empty()) further_warnings_ = remaining_warnings(stage);
    onward_ = is_untouched() ? all : message_list{std::span<const message>{part_}};
}

void staged_messages::copy_first(const message_list& all, std::uint32_t count) {
    part_.reserve(all.count);
    for (std::uint32_t k = 0; k < count; ++k) part_.push_back(all.copy(k));
}

const staged_messages::removed_message* staged_messages::first_discarded() const noexcept {
    const auto at = std::ranges::find(removed_, staged::discarded, &removed_message::what);
    return at == removed_.end() ? nullptr : &*at;
}

void staged_messages::clear() noexcept {
    onward_ = {};
    part_.clear();
    index_.clear();
    removed_.clear();
    warning_.clear();
    further_warnings_.clear();
    blocks_.clear();
}

}  // namespace mqb::core
