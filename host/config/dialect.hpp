// dialect: the language in which route files are read.
#pragma once

#include <optional>
#include <string_view>

namespace mqb::config {

enum class dialect {
    automatic,  // ours, unless a file has one of the marks of mq-bridge
    mq_bridge,  // mq-bridge's, unless a file has the key `edition`
};

// mq-bridge derives some defaults from a route's name. Its library takes the name as it is, and its program an internal one.
enum class mq_bridge_form { library, program };

inline constexpr std::string_view mq_bridge_dialect_name = "mq-bridge";

// An empty name is `automatic`. Nothing for an unknown name.
[[nodiscard]] constexpr std::optional<dialect> dialect_named(std::string_view name) noexcept {
    if (name.empty()) return dialect::automatic;
    if (name == mq_bridge_dialect_name) return dialect::mq_bridge;
    return std::nullopt;
}

}  // namespace mqb::config
