#include "hive.hpp"

#include "azure/account.hpp"
#include "json/document.hpp"
#include "json/text.hpp"

#include <mqb/base/url.hpp>
#include <mqb/base/utf8.hpp>
#include <mqb/sdk/json.hpp>

namespace mqb::object_store::hive {

namespace {

constexpr std::string_view white_space = " \t\r\n";

// A name that is not UTF-8 stays in its percent-encoded form.
std::string decoded(std::string_view text) {
    std::string bytes = base::percent_decoded(text);
    if (base::is_utf8(bytes)) return bytes;
    if (base::is_utf8(text)) return std::string(text);
    std::string encoded;
    base::append_percent_encoded(encoded, text, [](char byte) { return base::is_ascii(byte); });
    return encoded;
}

}  // namespace

columns columns_of(std::string_view key) {
    columns found;
    for (std::size_t slash = key.find('/'); slash != std::string_view::npos; slash = key.find('/')) {
        const std::string_view directory = key.substr(0, slash);
        key.remove_prefix(slash + 1);
        const std::size_t separator = directory.find('=');
        if (separator == 0 || separator == std::string_view::npos) continue;
        const std::string value = decoded(directory.substr(separator + 1));
        found[decoded(directory.substr(0, separator))] = value == "__HIVE_DEFAULT_PARTITION__" ? "null" : json::string_of(value);
    }
    return found;
}

std::string escaped(std::string_view directories) {
    constexpr std::string_view special = R"(%?#=\*[])";
    std::string result;
    bool is_in_value = false;
    base::append_percent_encoded(result, directories, [&](char character) {
        const bool is_kept = !is_in_value || special.find(character) == std::string_view::npos;
        is_in_value = character != '/' && (is_in_value || character == '=');
        return is_kept;
    });
    return result;
}

bool has_field(std::string_view record, std::string_view name) {
    const bool may_have_it = record.find(json::string_of(name)) != std::string_view::npos || record.find("\\u") != std::string_view::npos;
    return may_have_it && json::document({.levels = 1}).read(record, "the record")[name].exists();
}

std::string with_columns(std::string_view record, const columns& added) {
    std::string result(record.substr(0, record.rfind('}')));
    result.erase(result.find_last_not_of(white_space) + 1);
    for (const auto& [name, value] : added)
        if (!has_field(record, name)) result += sdk::join(result.ends_with('{') ? "" : ",", json::string_of(name), ':', value);
    return result + '}';
}

bool looks_like_object(std::string_view record) noexcept {
    record = base::without_byte_order_mark(record);
    const std::size_t first = record.find_first_not_of(white_space);
    return first != std::string_view::npos && record[first] == '{' && record[record.find_last_not_of(white_space)] == '}';
}

}  // namespace mqb::object_store::hive
