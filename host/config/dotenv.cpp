#include "host/config/dotenv.hpp"

#include "host/config/secret_file.hpp"
#include "host/config/text_decoding.hpp"

#include <mqb/base/text.hpp>

#include <algorithm>
#include <filesystem>
#include <map>
#include <optional>

namespace mqb::config {

namespace {

constexpr std::size_t largest = 1u << 20;
constexpr std::string_view blanks = " \t\r";

std::string_view trimmed(std::string_view text) { return base::trim(text, blanks); }

bool is_name(std::string_view text) {
    const auto is_part = [](char c) { return (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_'; };
    return !text.empty() && (text.front() < '0' || text.front() > '9') && std::all_of(text.begin(), text.end(), is_part);
}

bool is_end(std::string_view rest) {
    rest = trimmed(rest);
    return rest.empty() || rest.starts_with('#');
}

struct dotenv_value {
    std::string text;
    bool has_reference = false;  // a `${` that a shell would expand
};

// None: a quote is not closed, or something stands behind it.
std::optional<dotenv_value> in_quotes(std::string_view text) {
    constexpr std::string_view escaped = "n\"\\$'`";
    const char quote = text.front();
    dotenv_value out;
    for (std::size_t i = 1; i < text.size(); ++i) {
        if (text[i] == quote) return is_end(text.substr(i + 1)) ? std::optional{out} : std::nullopt;
        out.has_reference |= quote == '"' && text.substr(i).starts_with("${");
        const bool is_escape = quote == '"' && text[i] == '\\' && i + 1 < text.size() && escaped.find(text[i + 1]) != escaped.npos;
        out.text += is_escape ? (text[++i] == 'n' ? '\n' : text[i]) : text[i];
    }
    return std::nullopt;
}

std::optional<dotenv_value> value_of(std::string_view text) {
    text = trimmed(text);
    if (text.starts_with('"') || text.starts_with('\'')) return in_quotes(text);
    text = trimmed(text.substr(0, text.starts_with('#') ? 0 : std::min(text.find(" #"), text.find("\t#"))));
    return dotenv_value{std::string{text}, text.find("${") != text.npos};
}

}  // namespace

void read_dotenv(std::string_view text, std::string_view file_name, environment& into, findings& to) {
    const std::uint32_t source = to.source(file_name);
    std::map<std::string_view, std::uint32_t> first_lines;
    for (std::uint32_t number = 1; !text.empty(); ++number) {
        const std::size_t end = text.find('\n');
        std::string_view line = trimmed(text.substr(0, end));
        text = end == std::string_view::npos ? std::string_view{} : text.substr(end + 1);
        if (is_end(line)) continue;
        if (line.starts_with("export ") || line.starts_with("export\t")) line = trimmed(line.substr(7));
        const std::size_t equals = line.find('=');
        const std::string_view name = trimmed(line.substr(0, equals));
        const position at{number, 1, source};
        if (name.find(no_break_space) != name.npos) {
            to.error(at, "", "contains a no-break space (U+00A0); remove it");
        } else if (equals == std::string_view::npos || !is_name(name)) {
            to.error(at, "", "expected NAME=VALUE, with a name of letters, digits and _ that does not start with a digit");
        } else if (auto value = value_of(line.substr(equals + 1)); !value) {
            to.error(at, name, "the closing quote is missing on this line, or text follows it");
        } else if (const auto [first, is_new] = first_lines.emplace(name, number); !is_new) {
            to.warning(at, name,
                       "is already set in line " + std::to_string(first->second) + ", so this line is ignored; remove one of them");
        } else {
            if (value->has_reference)
                to.warning(at, name, "${…} is not expanded in this file; write the full value, or use single quotes to keep it literal");
            if (value->text.starts_with(no_break_space) || value->text.ends_with(no_break_space))
                to.warning(at, name, "the value starts or ends with a no-break space (U+00A0), which is kept");
            into.emplace(name, std::move(value->text));
        }
    }
}

void read_dotenv_file(const std::string& path, environment& into, findings& to) {
    std::error_code failed;
    if (!std::filesystem::exists(path, failed)) return;
    auto bytes = read_small_file(path, largest);
    to.in_file(path);
    if (!bytes) return to.error({}, "", bytes.error().text.substr(path.size() + 1));  // the finding names the file itself
    if (const auto text = decode_text(*bytes, to)) read_dotenv(*text, path, into, to);
}

}  // namespace mqb::config
