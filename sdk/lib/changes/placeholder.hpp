// What Debezium writes for a large value that an update has left unchanged.
#pragma once

#include <string_view>

namespace mqb::changes {

inline constexpr std::string_view placeholder = "__debezium_unavailable_value";
inline constexpr std::string_view base64_placeholder = "X19kZWJleml1bV91bmF2YWlsYWJsZV92YWx1ZQ==";

// For an output that writes payloads as they are. Threads: one.
class placeholder_watch {
public:
    static constexpr std::string_view warning =
        "a message has Debezium's placeholder for an unchanged value, which is stored in place of that value; to keep it, set "
        "format: debezium and flattened: true, or REPLICA IDENTITY FULL on the source table. Further ones are not reported";

    // True for the first payload that has the placeholder.
    bool is_first_in(std::string_view payload) noexcept {
        if (has_found_) return false;
        has_found_ = contains_placeholder(payload) || payload.find(base64_placeholder) != std::string_view::npos;
        return has_found_;
    }

private:
    // A search stops at each occurrence of its first letter, so it starts with the rarest one.
    static bool contains_placeholder(std::string_view text) noexcept {
        constexpr std::string_view ending = placeholder.substr(placeholder.find('z'));
        return text.find(ending) != std::string_view::npos && text.find(placeholder) != std::string_view::npos;
    }

    bool has_found_ = false;
};

}  // namespace mqb::changes
