#include "statement.hpp"

#include "dialect.hpp"

#include <bit>

namespace mqb::sqlx {

namespace {

std::string one_line(std::string_view text) {
    constexpr std::size_t max_size = 600;
    std::string out;
    sdk::append_as_utf8(text.substr(0, max_size), out);
    std::ranges::replace_if(
        out, [](char c) { return c == '\n' || c == '\t'; }, ' ');
    out.erase(out.find_last_not_of(' ') + 1);
    return out;
}

}  // namespace

sql_error::sql_error(sdk::status with, std::string_view text, bool violates_unique_key)
    : failure(with, one_line(text)), is_duplicate(violates_unique_key) {}

bool has_sqlstate(const sdk::failure& failed, std::string_view code) noexcept {
    const auto* const error = dynamic_cast<const sql_error*>(&failed);
    return error != nullptr && error->sqlstate == code;
}

statement& statement::operator<<(value bound) {
    parameters.push_back(bound);
    if (language->traits.placeholders != placeholder_style::numbered) return *this << "?";
    sql += '$';
    return *this << std::to_string(parameters.size());
}

statement& statement::in_list(values all) {
    for (std::size_t i = 0; i < std::bit_ceil(all.size()); ++i) *this << (i == 0 ? "(" : ",") << all[std::min(i, all.size() - 1)];
    return *this << ")";
}

sql_error outdated_table_error() {
    sql_error error(sdk::status::disconnected, "the definition of the table has changed");
    error.is_outdated = true;
    return error;
}

std::string joined(std::span<const std::string> parts, std::string_view separator) {
    std::string out;
    for (std::size_t i = 0; i < parts.size(); ++i) out.append(i == 0 ? "" : separator).append(parts[i]);
    return out;
}

void for_each_key_list(values keys, const std::function<void(values)>& each) {
    constexpr std::size_t max_keys = 512;
    for (std::size_t first = 0; first < keys.size(); first += max_keys) each(keys.subspan(first, std::min(max_keys, keys.size() - first)));
}

}  // namespace mqb::sqlx
