#include "http_pages/json_text.hpp"

#include "support/json_of.hpp"

#include <mqb/sdk/broker/destination.hpp>
#include <mqb/sdk/broker/values.hpp>
#include <mqb/sdk/status.hpp>

namespace mqb::http_pages {

namespace {

// Whether the text starts with the escape of a surrogate whose second digit is one of these.
bool starts_with_surrogate(std::string_view text, std::string_view digits) noexcept {
    return text.size() >= 6 && (text.starts_with("\\ud") || text.starts_with("\\uD")) && digits.find(text[3]) != std::string_view::npos;
}

}  // namespace

std::string mask_invalid_text(std::string_view json) {
    std::string masked;
    const auto replace = [&](std::size_t offset, std::string_view text) {
        if (masked.empty()) masked = json;
        masked.replace(offset, text.size(), text);
    };
    for (std::size_t offset = json.find('\\'); offset != std::string_view::npos; offset = json.find('\\', offset + 2)) {
        const std::string_view escape = json.substr(offset);
        if (starts_with_surrogate(escape, "89abAB") && starts_with_surrogate(escape.substr(6), "cdefCDEF"))
            offset += 6;
        else if (starts_with_surrogate(escape, "89abcdefABCDEF"))
            replace(offset, "\\uf");
    }
    if (sdk::is_utf8(json)) return masked;
    for (std::size_t offset = 0; offset < json.size(); ++offset)
        if (static_cast<unsigned char>(json[offset]) >= 0x80) {
            const int length = sdk::utf8_character(json.substr(offset));
            if (length > 0)
                offset += static_cast<std::size_t>(length) - 1;
            else
                replace(offset, "?");
        }
    return masked;
}

std::string mask_non_finite(std::string_view json) {
    std::string masked(json);
    bool is_in_string = false;
    for (std::size_t offset = 0; offset < json.size(); offset += json[offset] == '\\' ? 2U : 1U) {
        if (json[offset] == '"') is_in_string = !is_in_string;
        if (is_in_string) continue;
        for (const std::string_view word : {"NaN", "Infinity"})
            if (json.substr(offset).starts_with(word)) masked.replace(offset, word.size(), word.size(), '1');
    }
    return masked;
}

std::string storable_json(std::string_view json) try {
    return support::json_of(sdk::parse_json(json, {.bytes = 128 << 10, .values = 1024, .depth = 16}));
} catch (const sdk::json_error& error) { throw sdk::rejected("the response has a cursor that cannot be used: ", error.what()); }

std::string plain_text(std::string_view json) {
    if (json == "null") return {};
    return json.starts_with('"') ? sdk::parse_json(json).text : std::string(json);
}

std::string add_to_integer(std::string_view json, std::int64_t increment) {
    const std::optional<std::int64_t> number = sdk::broker::number_in<std::int64_t>(json);
    std::int64_t sum = 0;
    if (!number || __builtin_add_overflow(number.value(), increment, &sum))
        throw sdk::rejected("the cursor ", sdk::broker::quoted(json), " is not an integer to which ", increment, " can be added");
    return std::to_string(sum);
}

}  // namespace mqb::http_pages
