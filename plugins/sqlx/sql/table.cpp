#include "table.hpp"

#include "statement.hpp"

namespace mqb::sqlx {

namespace {

// Removes the first part of a table's name from `text`.
std::string take_name_part(std::string_view& text) {
    std::string part;
    if (!text.starts_with('"')) {
        part = text.substr(0, text.find('.'));
        text.remove_prefix(part.size());
        return part;
    }
    text.remove_prefix(1);
    while (!text.empty()) {
        if (text.starts_with('"')) {
            text.remove_prefix(1);
            if (!text.starts_with('"')) break;
        }
        part += text.front();
        text.remove_prefix(1);
    }
    return part;
}

}  // namespace

table_id table_id::parse(std::string_view text) {
    std::string first = take_name_part(text);
    if (!text.starts_with('.')) return {{}, first.append(text)};
    text.remove_prefix(1);
    std::string second = take_name_part(text);
    return {std::move(first), second.append(text)};
}

std::string table_id::text() const { return delimited_name(*this, '"'); }

const column* table_description::find(std::string_view name) const noexcept {
    auto found = std::ranges::find(columns, name, &column::name);
    if (found == columns.end())
        found = std::ranges::find_if(columns, [&](const column& one) { return base::equals_ignoring_case(one.name, name); });
    return found == columns.end() ? nullptr : &*found;
}

bool is_table_name(std::string_view name) noexcept {
    const auto is_part = [](std::string_view part) {
        return !part.empty() && part.size() <= 63 &&
               part.find_first_not_of("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_") == std::string_view::npos;
    };
    const std::size_t dot = name.find('.');
    return is_part(name.substr(0, dot)) && (dot == std::string_view::npos || is_part(name.substr(dot + 1)));
}

std::string derived_table_name(std::string_view text) {
    constexpr std::size_t kept_size = 48;
    std::string name = lower_case(text.substr(0, kept_size));
    std::ranges::replace_if(
        name,
        [](char c) {
            return !is_table_name({&c, 1});
        },
        '_');
    return name == text ? name : sdk::join(name, '_', broker::hex_of(sdk::id_from_text(text).data()).substr(24));
}

std::string delimited_name(std::string_view name, char mark) {
    std::string out(1, mark);
    for (const char c : name) out.append(c == mark ? 2 : 1, c);
    return out + mark;
}

std::string delimited_name(const table_id& table, char mark) {
    const std::string name = delimited_name(table.name, mark);
    return table.schema.empty() ? name : sdk::join(delimited_name(table.schema, mark), '.', name);
}

}  // namespace mqb::sqlx
