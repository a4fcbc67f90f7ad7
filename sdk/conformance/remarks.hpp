// Keeps the last reasons and warnings that the plugin has given, for the report of a case that goes wrong.
#pragma once

#include <array>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace mqb::conformance {

// Plain data, because the parent process reads it after a crash.
class remarks {
public:
    // An empty or repeated text is ignored, and a long one is cut.
    void add(std::string_view text) noexcept;
    // The oldest first.
    [[nodiscard]] std::vector<std::string> latest() const;

private:
    static constexpr std::size_t kept = 3;
    static constexpr std::size_t longest = 400;

    std::array<std::array<char, longest + 1>, kept> texts_{};
    std::size_t count_ = 0;
};

}  // namespace mqb::conformance
