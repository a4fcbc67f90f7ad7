#include "host/config/env_file.hpp"

#include "host/config/text_decoding.hpp"

#include <utility>

namespace mqb::config {

namespace {

constexpr std::string_view env_name_characters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_";

class env_file_parser {
public:
    env_file_parser(std::string_view text, std::uint32_t source, findings& diagnostics)
        : rest_(text), diagnostics_(diagnostics), source_(source) {}

    environment parse() {
        environment variables;
        for (skip(" \t\r\n"); !rest_.empty(); skip(" \t\r\n")) {
            entry_line_ = line_;
            if (next_is("#;"))
                skip_comment();
            else
                read_assignment(variables);
        }
        return variables;
    }

private:
    [[nodiscard]] bool next_is(std::string_view characters) const {
        return !rest_.empty() && characters.find(rest_.front()) != std::string_view::npos;
    }

    [[nodiscard]] bool at_line_end() const { return rest_.empty() || next_is("\r\n"); }

    char take() {
        const char character = rest_.front();
        rest_.remove_prefix(1);
        if (character == '\n') ++line_;
        return character;
    }

    void skip(std::string_view characters) {
        while (next_is(characters)) take();
    }

    void warn(const char* text) {
        constexpr std::uint32_t max_warnings = 20;
        if (++warnings_ <= max_warnings) diagnostics_.warning({entry_line_, 1, source_}, "", text);
    }

    // systemd continues a comment after a backslash before version 254, and later versions do not.
    void skip_comment() {
        while (!at_line_end()) {
            const bool is_escape = take() == '\\';
            if (!is_escape || rest_.empty()) continue;
            if (take() == '\n') warn("the comment ends with a backslash, so the next line is ignored; remove the backslash");
        }
    }

    void read_assignment(environment& variables) {
        std::string name;
        while (!at_line_end() && !next_is("=")) name += take();
        if (at_line_end()) return warn("the line is ignored; write NAME=VALUE");
        take();
        name.erase(name.find_last_not_of(" \t") + 1);
        std::string value = read_value();
        const bool starts_with_digit = name.find_first_of("0123456789") == 0;
        if (name.empty() || starts_with_digit || name.find_first_not_of(env_name_characters) != std::string::npos)
            return warn(
                "the line is ignored; write NAME=VALUE without `export`, with a name of letters, digits and _ that does not start with a "
                "digit");
        variables.insert_or_assign(std::move(name), std::move(value));
    }

    // Any number of quoted parts, then unquoted text, in which quotes and # are literal.
    std::string read_value() {
        std::string value;
        for (skip(" \t"); next_is("'\""); skip(" \t")) append_quoted(value);
        std::size_t trimmed_size = value.size();
        while (!at_line_end()) {
            const char character = take();
            if (character != '\\')
                value += character;
            else if (!at_line_end())
                value += take();
            else if (!rest_.empty())
                take();
            if (character != ' ' && character != '\t') trimmed_size = value.size();
        }
        value.resize(trimmed_size);
        return value;
    }

    void append_quoted(std::string& value) {
        const char quote = take();
        while (!rest_.empty()) {
            const char character = take();
            if (character == quote) return;
            const bool is_escape = quote == '"' && character == '\\';
            if (is_escape && next_is("\n"))
                take();
            else if (is_escape && next_is("\"\\`$"))
                value += take();
            else
                value += character;
        }
        warn("the closing quote is missing, so the value runs to the end of the file");
    }

    std::string_view rest_;
    findings& diagnostics_;
    std::uint32_t source_;
    std::uint32_t line_ = 1;
    std::uint32_t entry_line_ = 1;
    std::uint32_t warnings_ = 0;
};

}  // namespace

environment parse_env_file(std::string_view text, std::string_view file_name, findings& diagnostics) {
    const std::uint32_t source = diagnostics.in_file(file_name);
    const std::optional<std::string> decoded = decode_file(text, diagnostics);
    return decoded ? env_file_parser{*decoded, source, diagnostics}.parse() : environment{};
}

bool mentions_variable(std::string_view text, std::string_view name) {
    const auto is_boundary = [text](std::size_t index) {
        return index >= text.size() || env_name_characters.find(text[index]) == std::string_view::npos;
    };
    for (std::size_t start = text.find(name); start != std::string_view::npos; start = text.find(name, start + 1))
        if ((start == 0 || is_boundary(start - 1)) && is_boundary(start + name.size())) return true;
    return false;
}

}  // namespace mqb::config
