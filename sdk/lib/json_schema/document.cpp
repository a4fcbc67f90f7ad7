#include "document.hpp"

#include "json/text.hpp"

#include <mqb/base/json_scanner.hpp>

#include <charconv>
#include <stdexcept>
#include <string>
#include <vector>

namespace mqb::json_schema {

namespace {

constexpr std::size_t max_values = 1'000'000;  // inside the root
constexpr std::uint64_t max_path_bytes = 1u << 30;

// An integer beyond int64 becomes a double, because Valijson would read it as a negative one.
json number_of(std::string_view token) try {
    if (const auto integer = base::parse_integer<std::int64_t>(token)) return *integer;
    double nearest = 0;
    if (std::from_chars(token.data(), token.data() + token.size(), nearest).ec == std::errc()) return nearest;
    return json::parse(token);  // it is too small or too large for a double
} catch (const json::out_of_range&) { throw std::runtime_error("has a number beyond the range of a double"); }

json scalar_of(std::string_view token) {
    switch (token.front()) {
        case '"': return mqb::json::unquoted(token);
        case 't': return true;
        case 'f': return false;
        case 'n': return nullptr;
        default: return number_of(token);
    }
}

// The last of repeated keys wins.
class tree_builder {
public:
    explicit tree_builder(document& target) : target_(target) {}

    void on_key(std::string_view token) { key_ = mqb::json::unquoted(token); }
    void on_scalar(std::string_view token) { *add().value = scalar_of(token); }
    void on_open(const char* bracket) { *open_.emplace_back(add()).value = *bracket == '{' ? json::value_t::object : json::value_t::array; }
    void on_close(const char*) noexcept { open_.pop_back(); }

private:
    struct place {
        json* value;
        std::uint64_t path_bytes;
    };

    place add() {
        if (open_.empty()) return {&target_.root, 0};
        if (++values_ > max_values) throw std::runtime_error("has more than 1000000 values");
        json& parent = *open_.back().value;
        const std::uint64_t path_bytes = open_.back().path_bytes + sizeof(std::string) + (parent.is_object() ? key_.size() : 0);
        target_.path_bytes += path_bytes;
        return {parent.is_object() ? &parent[std::move(key_)] : &parent.emplace_back(), path_bytes};
    }

    document& target_;
    std::vector<place> open_;
    std::string key_;
    std::size_t values_ = 0;
};

}  // namespace

document read_document(std::string_view text) {
    document out;
    tree_builder builder(out);
    const base::scanned_json scanned = base::scan_json(text, base::json_rules::standard, builder);
    if (!scanned) throw std::runtime_error("is not valid JSON: " + scanned.fault());
    if (out.path_bytes > max_path_bytes) throw std::runtime_error("has too many values under long or deeply nested keys");
    return out;
}

}  // namespace mqb::json_schema
