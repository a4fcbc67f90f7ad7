// A set of source positions, and its text in the position index: 3-7,9,12-13.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace mqb::object_store {

class position_set {
public:
    // No value unless the text has at least one position, and all ascend.
    static std::optional<position_set> parse(std::string_view text);
    std::string text() const;

    // The position must be above last().
    void add(std::uint64_t position);
    bool contains(std::uint64_t position) const;
    bool empty() const noexcept { return runs_.empty(); }
    std::uint64_t first() const noexcept { return runs_.front().first; }
    std::uint64_t last() const noexcept { return runs_.back().last; }

private:
    struct run {
        std::uint64_t first, last;
    };

    std::vector<run> runs_;
};

}  // namespace mqb::object_store
