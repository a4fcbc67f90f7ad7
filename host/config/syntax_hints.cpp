#include "host/config/syntax_hints.hpp"

#include "host/config/text_decoding.hpp"

#include <yaml-cpp/exceptions.h>

#include <algorithm>

namespace mqb::config {

namespace {

constexpr std::string_view code_fence = "a Markdown code fence (```) is not part of the format; remove the line";
constexpr std::size_t nowhere = std::string_view::npos;

bool starts_with_curly_quote(std::string_view text) { return text.starts_with("“") || text.starts_with("‘") || text.starts_with("„"); }

std::size_t line_start(std::string_view text, std::size_t offset) { return text.substr(0, offset).rfind('\n') + 1; }

// The offset of a tab or a no-break space in the indentation of the line at `start`, or of a no-break space after a colon in it.
std::size_t find_wrong_space(std::string_view text, std::size_t start) {
    const std::string_view line = text.substr(start, text.find('\n', start) - start);
    const std::size_t first = line.find_first_not_of(' ');
    if (line.find_first_not_of(" \t") == nowhere || line[first] == '#') return nowhere;
    if (line[first] == '\t' || line.substr(first).starts_with(no_break_space)) return start + first;
    const std::size_t colon = line.find(":\xc2\xa0");
    return colon == nowhere ? nowhere : start + colon + 1;
}

std::string yaml_advice(std::string_view text, std::size_t offset, const std::string& message) {
    namespace yaml = YAML::ErrorMsg;
    const std::string_view rest = text.substr(offset);
    if (rest.starts_with('{') && text.substr(0, offset).ends_with('$'))
        return R"(a value with ${…} needs quotes inside {…} or […], as in "${NAME}")";
    if (message.starts_with(yaml::UNKNOWN_ANCHOR) || message == yaml::ALIAS_NOT_FOUND || message == yaml::CHAR_IN_ALIAS)
        return "a value that starts with * is an alias, and no anchor has this name; put the value in quotes if it is a string";
    if (rest.starts_with("```")) return std::string{code_fence};
    if (message == yaml::UNKNOWN_TOKEN && rest.find_first_of("@`%|>") == 0)
        return std::string{"a value that starts with "} + rest.front() + " needs quotes";
    if (message.starts_with(yaml::INVALID_ESCAPE) || message == yaml::INVALID_HEX)
        return message + "; a backslash starts an escape in double quotes, so use single quotes or write \\\\";
    if (message == yaml::MAP_VALUE) return "unexpected \":\"; check the indentation, and put a value that contains \": \" in quotes";
    const bool is_block_unfinished = message == yaml::END_OF_MAP || message == yaml::END_OF_SEQ;
    const std::size_t previous = text.substr(0, offset).find_last_not_of(' ');
    if (is_block_unfinished && previous != nowhere && (text[previous] == '"' || text[previous] == '\''))
        return R"(text follows a closing quote; put the whole value in quotes of the other kind, as in '"a" == b')";
    if (is_block_unfinished) return message + "; check the indentation and the quotes of this line";
    if (message == yaml::END_OF_MAP_FLOW) return "expected \",\" or \"}\"; close the map, or put a value with special characters in quotes";
    if (message == yaml::END_OF_SEQ_FLOW)
        return "expected \",\" or \"]\"; close the list, or put a value with special characters in quotes";
    return message == yaml::EOF_IN_SCALAR ? "the file ends inside a quoted string; a closing quote is missing" : message;
}

std::string_view json_extension_at(std::string_view rest) {
    if (rest.starts_with("//") || rest.starts_with("/*") || rest.starts_with('#'))
        return "JSON does not allow comments; remove the comment or use YAML";
    if (rest.starts_with('\'') || starts_with_curly_quote(rest)) return "JSON strings need straight double quotes (\")";
    if (rest.starts_with(no_break_space)) return "JSON does not allow a no-break space (U+00A0) here; replace it with a space";
    if (rest.starts_with("NaN") || rest.starts_with("Infinity")) return "JSON does not allow NaN or Infinity; write a finite number";
    if (rest.starts_with("```")) return code_fence;
    if (!rest.starts_with(',')) return {};
    const std::size_t next = rest.find_first_not_of(" \t\n", 1);
    return next != nowhere && (rest[next] == '}' || rest[next] == ']') ? "JSON does not allow a trailing comma; remove it" : "";
}

}  // namespace

unreadable explain_yaml_error(std::string_view text, std::size_t offset, const std::string& message) {
    offset = std::min(offset, text.size());
    // The parser often notices wrong indentation one line late.
    const std::size_t start = line_start(text, offset);
    for (const std::size_t line : {start == 0 ? 0 : line_start(text, start - 1), start})
        if (const std::size_t at = find_wrong_space(text, line); at != nowhere)
            return {position_of(text, at), text[at] == '\t' ? "YAML does not allow a tab in indentation; replace it with spaces"
                                                            : "YAML does not treat a no-break space (U+00A0) as a space; replace it"};
    return {position_of(text, offset), yaml_advice(text, offset, message)};
}

std::optional<unreadable> find_json_extension(std::string_view text) {
    bool is_in_string = false;
    for (std::size_t at = 0; at < text.size(); ++at) {
        if (text[at] == '"') {
            is_in_string = !is_in_string;
        } else if (is_in_string) {
            if (text[at] == '\\') ++at;
        } else if (const std::string_view problem = json_extension_at(text.substr(at)); !problem.empty()) {
            return unreadable{position_of(text, at), std::string{problem}};
        }
    }
    return std::nullopt;
}

std::string_view lookalike_in(std::string_view scalar) {
    if (scalar.starts_with(no_break_space) || scalar.ends_with(no_break_space) || scalar.find(":\xc2\xa0") != nowhere ||
        scalar.starts_with("-\xc2\xa0"))
        return "a no-break space (U+00A0) is read as part of this key or value; replace it with a space, or use quotes to keep it";
    return starts_with_curly_quote(scalar) ? "typographic quotes are read as part of this key or value; use straight quotes (\")" : "";
}

bool is_cut_by_comment(std::string_view scalar, std::string_view source) {
    if (!source.starts_with(scalar)) return false;
    const std::size_t next = source.find_first_not_of(", \t", scalar.size());
    if (next == nowhere || source[next] != '#') return false;
    const auto count = [&](char character) { return std::ranges::count(scalar, character); };
    const bool is_in_brackets = count('(') > count(')') || count('[') > count(']') || count('{') > count('}');
    const bool is_in_single_quotes = count('\'') % 2 == 1 && scalar.find(" '") != nowhere;
    return is_in_brackets || is_in_single_quotes || count('"') % 2 == 1;
}

}  // namespace mqb::config
