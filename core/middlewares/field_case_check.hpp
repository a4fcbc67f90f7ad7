// Finds a field that a middleware reads and that a payload has only in another letter case, such as `Qty` for `qty`.
#pragma once

#include "core/expressions/code.hpp"
#include "core/expressions/json_document.hpp"
#include "core/expressions/json_text.hpp"
#include "core/expressions/text_case.hpp"

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

namespace mqb::core {

// Inspects a sample of the messages, so that the others pay for one counter only. Warns once. One thread.
class field_case_check {
public:
    // Call once for each message: whether to `inspect` it.
    [[nodiscard]] bool is_due() noexcept {
        const std::uint64_t n = seen_++;
        return (n < first_messages || n % interval == 0) && !has_found_;
    }

    // A payload that is not JSON is ignored; the middleware reports that itself.
    void inspect(std::string_view payload, std::span<const expressions::path> fields) {
        if (has_found_ || fields.empty() || payload.size() > max_payload) return;
        expressions::json_document document;
        if (!document.read(payload).empty()) return;
        std::size_t budget = max_keys;
        for (const expressions::path& field : fields)
            if (!has_found_) follow(document, field, budget);
    }

    // Empty unless a mismatch was found since the last call.
    [[nodiscard]] std::string take_warning() noexcept { return std::exchange(warning_, {}); }

private:
    static constexpr std::uint64_t first_messages = 100;
    static constexpr std::uint64_t interval = 1024;
    static constexpr std::size_t max_payload = 1u << 20;
    static constexpr std::size_t max_keys = 100'000;  // compared in one payload

    static bool equal_ignoring_case(std::string_view a, std::string_view b) noexcept {
        using expressions::lower_case;
        using expressions::next_character;
        std::size_t i = 0, k = 0;
        while (i < a.size() && k < b.size())
            if (lower_case(next_character(a, i)) != lower_case(next_character(b, k))) return false;
        return i == a.size() && k == b.size();
    }

    // The key of `object` that differs from `name` only in case. Empty if there is none.
    static std::string similar_key(const expressions::json_document& document, std::uint32_t object, std::string_view name,
                                   std::size_t& budget) {
        std::string found, key;
        document.each_member(object, [&](std::uint32_t key_place, std::uint32_t) {
            if (budget == 0 || !found.empty()) return;
            --budget;
            const std::string_view quoted = document.raw(key_place);
            key.resize(quoted.size());
            key.resize(expressions::unescape(quoted.substr(1, quoted.size() - 2), key.data()));
            if (equal_ignoring_case(key, name)) found = key;
        });
        return found;
    }

    void follow(const expressions::json_document& document, const expressions::path& field, std::size_t& budget) {
        std::uint32_t place = 0;
        std::string prefix;
        for (const expressions::step& step : field.steps) {
            const std::uint32_t parent = place;
            const auto* const name = std::get_if<std::string>(&step);
            if (budget == 0 || !(name ? document.is_object(parent) : document.is_list(parent))) return;
            place = name ? document.place_of_member(parent, *name) : document.place_of_element(parent, std::get<std::uint32_t>(step));
            if (name && !prefix.empty()) prefix += '.';
            if (place == 0) {
                if (name) report(prefix, *name, similar_key(document, parent, *name, budget));
                return;
            }
            prefix += name ? *name : '[' + std::to_string(std::get<std::uint32_t>(step)) + ']';
        }
    }

    void report(const std::string& prefix, const std::string& wanted, const std::string& found) {
        if (found.empty()) return;
        has_found_ = true;
        warning_ = "the field `" + prefix + wanted + "` is missing, and the message has `" + prefix + found +
                   "`; field names are case-sensitive. Further cases are not logged";
    }

    std::uint64_t seen_ = 0;
    bool has_found_ = false;
    std::string warning_;
};

}  // namespace mqb::core
