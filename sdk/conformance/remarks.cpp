#include "remarks.hpp"

#include <algorithm>

namespace mqb::conformance {

void remarks::add(std::string_view text) noexcept {
    text = text.substr(0, longest);
    if (text.empty() || std::ranges::any_of(texts_, [&](const auto& known) { return text == known.data(); })) return;
    auto& slot = texts_[count_++ % kept];
    slot[text.copy(slot.data(), longest)] = '\0';
}

std::vector<std::string> remarks::latest() const {
    std::vector<std::string> texts;
    for (std::size_t number = count_ - std::min(count_, kept); number < count_; ++number) texts.emplace_back(texts_[number % kept].data());
    return texts;
}

}  // namespace mqb::conformance
