// Translates Java's regular expressions for topic and group names.
#include "pattern.hpp"

#include <cctype>

namespace mqb::connect_import {
namespace {

/// Each function consumes one construct from the front of the pattern.
class pattern_reader {
public:
    explicit pattern_reader(std::string_view pattern) : rest_(pattern) {}

    std::optional<std::string> read() {
        std::string result;
        while (is_valid_ && !rest_.empty()) result += read_item();
        if (!is_valid_ || open_groups_ != 0) return std::nullopt;
        return result;
    }

private:
    bool skip(std::string_view prefix) {
        if (!rest_.starts_with(prefix)) return false;
        rest_.remove_prefix(prefix.size());
        return true;
    }

    char next() {
        if (rest_.empty()) {
            is_valid_ = false;
            return ' ';
        }
        const char character = rest_.front();
        rest_.remove_prefix(1);
        return character;
    }

    char read_escaped() {
        const char character = next();
        if (std::isalnum(static_cast<unsigned char>(character)) != 0) is_valid_ = false;
        return character;
    }

    std::string read_item() {
        const bool follows_atom = can_repeat_;
        can_repeat_ = true;
        if (skip("\\d")) return "[0-9]";
        if (skip("\\w")) return "[A-Za-z0-9_]";
        if (skip("\\-")) return "-";
        if (skip("\\_")) return "_";
        if (skip("\\")) return {'\\', read_escaped()};
        if (skip("[")) return read_class();
        const std::string item(1, skip("(?:") ? '(' : next());
        if (item == "(") ++open_groups_;
        if (item == ")") --open_groups_;
        const bool is_repetition = is_any(item, {"*", "+", "?", "}"});
        if (open_groups_ < 0 || (is_repetition && !follows_atom)) is_valid_ = false;
        if (is_repetition) skip("?");  // Laziness does not change which whole names match.
        can_repeat_ = !is_repetition && !is_any(item, {"(", "|", "^"});
        return item;
    }

    // POSIX has no escapes in a class, and a literal hyphen goes last.
    std::string read_class() {
        std::string members = skip("^") ? "[^" : "[";
        bool has_hyphen = false;
        while (is_valid_ && !skip("]")) {
            if (skip("\\-")) {
                has_hyphen = true;
            } else if (rest_.starts_with("\\d") || rest_.starts_with("\\w")) {
                members += rest_[1] == 'd' ? "0-9" : "A-Za-z0-9_";
                rest_.remove_prefix(2);
                if (skip("-")) has_hyphen = true;
            } else {
                const std::string character(1, skip("\\") ? read_escaped() : next());
                if (is_any(character, {"[", "]", "&", "^", "\\"})) is_valid_ = false;
                members += character;
            }
        }
        return members + (has_hyphen && !members.ends_with('-') ? "-]" : "]");
    }

    std::string_view rest_;
    int open_groups_ = 0;
    bool can_repeat_ = false;
    bool is_valid_ = true;
};

}  // namespace

std::string posix_pattern(properties& config, std::string_view key, std::string_view java_pattern) {
    const auto pattern = pattern_reader(java_pattern).read();
    if (!pattern) config.refuse(key, "'" + std::string(java_pattern) + "' has no equivalent POSIX regular expression; list the names");
    return pattern.value_or("");
}

std::string anchored_pattern(std::string_view pattern) {
    if (pattern.starts_with('^')) pattern.remove_prefix(1);
    if (pattern.ends_with('$') && !pattern.ends_with("\\$")) pattern.remove_suffix(1);
    const std::string body(pattern);
    return body.find('|') == std::string::npos ? "^" + body + "$" : "^(" + body + ")$";
}

}  // namespace mqb::connect_import
