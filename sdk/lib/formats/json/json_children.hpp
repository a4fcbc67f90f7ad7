// Visits the members of a JSON object or the elements of an array while the scanner checks the text.
#pragma once

#include <mqb/base/json_scanner.hpp>

#include <optional>
#include <string_view>

namespace mqb::formats {

// The inside of a string value; nothing when the value is something else.
inline std::optional<std::string_view> string_inside(std::string_view value) noexcept {
    if (value.size() < 2 || value.front() != '"') return std::nullopt;
    return value.substr(1, value.size() - 2);
}

namespace detail {

template <class Visitor>
class json_child_listener {
public:
    explicit json_child_listener(const Visitor& visit) noexcept : visit_(visit) {}

    void on_key(std::string_view token) noexcept {
        if (depth_ == 1) key_ = token.substr(1, token.size() - 2);
    }
    void on_scalar(std::string_view token) {
        if (depth_ == 1) visit_(key_, token);
    }
    void on_open(const char* bracket) noexcept {
        if (++depth_ == 2) child_start_ = bracket;
    }
    void on_close(const char* bracket) {
        if (--depth_ == 1) visit_(key_, std::string_view(child_start_, bracket + 1));
    }

private:
    const Visitor& visit_;
    std::string_view key_;
    const char* child_start_ = nullptr;
    int depth_ = 0;
};

}  // namespace detail

// Calls visit(key, value) for each child, also for those before a fault. Both are as written, but the key has no quotes; it is empty
// for an element.
template <class Visitor>
base::scanned_json scan_json_children(std::string_view text, const Visitor& visit) {
    detail::json_child_listener<Visitor> listener(visit);
    return base::scan_json(text, base::json_rules::standard, listener);
}

}  // namespace mqb::formats
