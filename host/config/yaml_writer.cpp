#include "host/config/yaml_writer.hpp"

#include "host/config/scalar.hpp"

#include <mqb/base/byte_order_mark.hpp>
#include <mqb/base/text.hpp>

#include <algorithm>
#include <format>
#include <utility>

namespace mqb::config {

namespace {

// YAML reads these as line breaks, or does not allow them.
constexpr std::pair<std::string_view, std::string_view> escaped_sequences[] = {{"\"", "\\\""},
                                                                               {"\\", "\\\\"},
                                                                               {"\n", "\\n"},
                                                                               {"\t", "\\t"},
                                                                               {"\u2028", "\\u2028"},
                                                                               {"\u2029", "\\u2029"},
                                                                               {base::utf8_mark.bytes, "\\ufeff"},
                                                                               {"\ufffe", "\\ufffe"},
                                                                               {"\uffff", "\\uffff"}};

std::string double_quoted(std::string_view text) {
    std::string result = "\"";
    while (!text.empty()) {
        const auto escape = std::ranges::find_if(escaped_sequences, [&](const auto& one) { return text.starts_with(one.first); });
        const bool is_c1_control = text.size() > 1 && text[0] == '\xc2' && static_cast<unsigned char>(text[1]) < 0xa0;
        if (is_c1_control) text.remove_prefix(1);
        const auto byte = static_cast<unsigned char>(text.front());
        if (escape != std::ranges::end(escaped_sequences)) {
            result += escape->second;
            text.remove_prefix(escape->first.size());
            continue;
        }
        if (is_c1_control || byte < 0x20 || byte == 0x7f)
            result += std::format("\\x{:02x}", byte);
        else
            result += text.front();
        text.remove_prefix(1);
    }
    return result + '"';
}

bool can_be_plain(std::string_view text) {
    if (is_json_number(text)) return true;
    const auto is_allowed = [](char c) { return base::is_alphanumeric(c) || std::string_view{" _-./:@$+={}"}.contains(c); };
    if (text.empty() || !std::ranges::all_of(text, is_allowed) || text.contains(": ") || text.ends_with(':') || text.ends_with(' '))
        return false;
    return base::is_alphanumeric(text.front()) || std::string_view{"_/$"}.contains(text.front());
}

// Without quotes, some version of YAML reads it as something other than a string.
bool looks_typed(std::string_view text) {
    constexpr std::string_view keywords[] = {"null", "true", "false", "yes", "no", "on", "off", "y", "n"};
    return base::is_digit(text.front()) || is_json_number(text) || std::ranges::contains(keywords, base::lower_case(text));
}

std::string scalar_text(const node& value) {
    const bool is_plain =
        can_be_plain(value.text) && base::lower_case(value.text) != "null" && !(value.is_quoted && looks_typed(value.text));
    return is_plain ? value.text : double_quoted(value.text);
}

bool is_block(const node& value) { return !value.items.empty() || !value.entries.empty(); }

std::string inline_text(const node& value) {
    if (value.what == shape::scalar) return scalar_text(value);
    if (value.what == shape::null) return value.is_omitted ? "" : "null";
    return value.what == shape::map ? "{}" : "[]";
}

void append_inline(std::string& to, const node& value) {
    const std::string text = inline_text(value);
    to += text.empty() ? "\n" : ' ' + text + '\n';
}

// The caller has written the indentation of the first line.
void append_block(std::string& to, const node& value, std::size_t indent) {
    for (const node_ptr& item : value.items) {
        to.append(&item == &value.items.front() ? 0 : indent, ' ') += '-';
        if (is_block(*item))
            append_block(to += ' ', *item, indent + 2);
        else
            append_inline(to, *item);
    }
    for (const entry& member : value.entries) {
        to.append(&member == &value.entries.front() ? 0 : indent, ' ');
        const std::string key = can_be_plain(member.key) ? member.key : double_quoted(member.key);
        constexpr std::size_t longest_implicit_key = 1000;
        to += key.size() > longest_implicit_key ? std::format("? {}\n{:{}}:", key, "", indent) : key + ':';
        if (is_block(*member.value))
            append_block(to.append("\n").append(indent + 2, ' '), *member.value, indent + 2);
        else
            append_inline(to, *member.value);
    }
}

}  // namespace

std::string yaml_text(const node& root) {
    if (!is_block(root)) return inline_text(root) + '\n';
    std::string text;
    append_block(text, root, 0);
    return text;
}

}  // namespace mqb::config
