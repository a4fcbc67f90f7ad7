// json: a strict, bounded reader of JSON text into a small tree. Numbers keep their text, objects keep their order.
#pragma once

#include <mqb/base/json_escapes.hpp>
#include <mqb/base/json_scanner.hpp>
#include <mqb/base/json_string.hpp>
#include <mqb/sdk/utf8.hpp>

#include <charconv>
#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace mqb::sdk {

class json_error : public std::runtime_error {
public:
    json_error(const std::string& what, std::size_t at) : std::runtime_error(base::json_fault(what, at)), offset(at) {}
    std::size_t offset;
};

enum class json_kind : std::uint8_t { null, boolean, number, text, array, object };

inline constexpr const char* name_of(json_kind kind) noexcept {
    constexpr const char* names[] = {"null", "a boolean", "a number", "a string", "an array", "an object"};
    return names[static_cast<int>(kind)];
}

struct json_member;

// One value. Threads: plain data.
struct json_value {
    json_kind kind = json_kind::null;
    bool boolean = false;
    std::string text;                  // text: decoded; number: as it was written
    std::vector<json_value> items;     // array
    std::vector<json_member> members;  // object; no key comes twice

    bool is(json_kind wanted) const noexcept { return kind == wanted; }
    const json_value* find(std::string_view key) const noexcept;
    // The number, if it is one without fraction or exponent and fits.
    template <class Integer>
    std::optional<Integer> as_integer() const noexcept {
        Integer out{};
        const char* end = text.data() + text.size();
        if (kind != json_kind::number) return {};
        const auto [at, error] = std::from_chars(text.data(), end, out);
        return error == std::errc() && at == end ? std::optional(out) : std::nullopt;
    }
    std::optional<double> as_double() const noexcept {
        double out{};
        const char* end = text.data() + text.size();
        if (kind != json_kind::number) return {};
        const auto [at, error] = std::from_chars(text.data(), end, out);
        return error == std::errc() && at == end ? std::optional(out) : std::nullopt;
    }
};

struct json_member {
    std::string name;
    json_value value;
};

inline const json_value* json_value::find(std::string_view key) const noexcept {
    for (const json_member& member : members)
        if (member.name == key) return &member.value;
    return nullptr;
}

struct json_limits {
    std::size_t bytes = 16u << 20;
    std::size_t values = 1u << 14;  // finding a repeated key is quadratic
    int depth = 64;
};

namespace detail {

// Builds the tree from the scanner's tokens, within the limits.
class json_tree_builder {
public:
    json_tree_builder(std::string_view text, json_limits limits, json_value& root) noexcept : text_(text), limits_(limits), root_(root) {}

    void on_key(std::string_view token) {
        std::string key = content_of(token);
        if (open_->find(key) != nullptr) fail("it has a duplicate key", token.data());
        open_->members.push_back({std::move(key), {}});
    }
    void on_scalar(std::string_view token) {
        json_value& value = next_value(token.data());
        if (token.starts_with('"')) {
            value.kind = json_kind::text;
            value.text = content_of(token);
        } else if (token == "true" || token == "false") {
            value.kind = json_kind::boolean;
            value.boolean = token == "true";
        } else if (token != "null") {
            value.kind = json_kind::number;
            value.text = token;
        }
    }
    void on_open(const char* bracket) {
        json_value& value = next_value(bracket);
        value.kind = *bracket == '{' ? json_kind::object : json_kind::array;
        open_ = &value;
        ++depth_;
    }
    // An open container is the last value of its parent, so no stack is needed to find the parent.
    void on_close(const char*) noexcept {
        --depth_;
        open_ = &root_;
        for (int level = 1; level < depth_; ++level)
            open_ = open_->is(json_kind::array) ? &open_->items.back() : &open_->members.back().value;
    }

private:
    [[noreturn]] void fail(const char* problem, const char* position) const {
        throw json_error(problem, static_cast<std::size_t>(position - text_.data()));
    }

    static std::string content_of(std::string_view token) {
        const std::string_view inside = token.substr(1, token.size() - 2);
        std::string content(inside);
        if (inside.find('\\') != std::string_view::npos)
            content.resize(static_cast<std::size_t>(base::put_unescaped(content.data(), inside) - content.data()));
        return content;
    }

    json_value& next_value(const char* start) {
        if (depth_ > limits_.depth) fail("it is nested too deeply", start);
        if (++values_ > limits_.values) fail("it has too many values", start);
        if (depth_ == 0) return root_;
        return open_->is(json_kind::array) ? open_->items.emplace_back() : open_->members.back().value;
    }

    std::string_view text_;
    json_limits limits_;
    json_value& root_;
    json_value* open_ = &root_;  // the innermost open container, if depth_ is not 0
    int depth_ = 0;
    std::size_t values_ = 0;
};

}  // namespace detail

// Reads what the scanner accepts, but no byte order mark and no key twice. Throws json_error.
inline json_value parse_json(std::string_view text, json_limits limits = {}) {
    if (text.size() > limits.bytes) throw json_error("it exceeds the size limit", 0);
    // Callers embed the text that they have checked, and a mark cannot stand inside JSON.
    if (base::has_byte_order_mark(text)) throw json_error("it has a byte order mark", 0);
    json_value root;
    detail::json_tree_builder builder(text, limits, root);
    const base::scanned_json scanned = base::scan_json(text, base::json_rules::standard, builder);
    if (!scanned) throw json_error(std::string(scanned.problem), scanned.offset);
    return root;
}

// Appends `text` as a JSON string; the text must be UTF-8.
inline void append_json_text(std::string& to, std::string_view text) { base::append_json_string(to, text); }

}  // namespace mqb::sdk
