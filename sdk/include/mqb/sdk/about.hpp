// about: what a component says of itself as a whole. What concerns one option is declared with that option.
//
//   struct config {
//       static constexpr auto about = mqb::sdk::about("Reads and writes the jobs of a queue.").reads_queue().payload_only();
//       static constexpr auto options() { … }
//   };
#pragma once

#include <array>
#include <cstddef>
#include <span>
#include <string_view>

namespace mqb::sdk {

class about {
public:
    struct surface_key {
        std::string_view name;
        std::string_view json;
    };

    // One short sentence for `mqbridge plugins` and `describe`.
    constexpr explicit about(std::string_view summary) noexcept : summary_(summary) {}

    // The server stores the input's messages until they are acknowledged, and then deletes them. The input saves no position.
    [[nodiscard]] constexpr about reads_queue() const {
        return rule(R"({"side":"input","fact":"durable"})")
            .rule(R"({"side":"input","fact":"removes_messages"})")
            .rule(R"({"side":"input","fact":"position_at_source"})");
    }

    // The output keeps no metadata.
    [[nodiscard]] constexpr about payload_only() const { return rule(R"({"side":"output","fact":"payload_only"})"); }

    // Any rule of docs/extend/plugin-surface.md, as a JSON object.
    [[nodiscard]] constexpr about rule(std::string_view json) const {
        about copy = *this;
        copy.rules_.at(copy.rule_count_++) = json;
        return copy;
    }

    // Another key of docs/extend/plugin-surface.md, such as `peek`, with its value in JSON.
    [[nodiscard]] constexpr about with(std::string_view key, std::string_view json) const {
        about copy = *this;
        copy.keys_.at(copy.key_count_++) = {.name = key, .json = json};
        return copy;
    }

    [[nodiscard]] constexpr std::string_view summary() const noexcept { return summary_; }
    [[nodiscard]] constexpr std::span<const std::string_view> rules() const noexcept { return {rules_.data(), rule_count_}; }
    [[nodiscard]] constexpr std::span<const surface_key> keys() const noexcept { return {keys_.data(), key_count_}; }

private:
    static constexpr std::size_t max_rules = 32;
    static constexpr std::size_t max_keys = 16;

    std::string_view summary_;
    std::array<std::string_view, max_rules> rules_{};
    std::size_t rule_count_ = 0;
    std::array<surface_key, max_keys> keys_{};
    std::size_t key_count_ = 0;
};

}  // namespace mqb::sdk
