#include "host/config/repair/fix_text.hpp"

#include "host/config/equivalents.hpp"
#include "host/config/foreign_syntax.hpp"
#include "host/config/near_match.hpp"
#include "host/config/scalar.hpp"
#include "host/config/secret_file.hpp"

#include <mqb/base/text.hpp>

#include <algorithm>
#include <array>
#include <map>
#include <ranges>
#include <set>

namespace mqb::config::repair {

namespace {

constexpr std::size_t most_shown_lines = 40;
constexpr std::size_t most_shown_bytes = 4000;

// A key or a list item with what follows it on its line.
struct written_line {
    std::string text;
    std::uint32_t source_line = 0;
};

bool needs_quotes(std::string_view text, bool is_in_flow) {
    if (text.empty() || text.contains(": ") || text.contains(" #") || text.ends_with(':')) return true;
    if (std::ranges::any_of(text, [](unsigned char c) { return c < ' '; })) return true;
    if (text == "-" || text.starts_with("- ") || std::string_view{"{[]}\"'*&!|>%@`#,? "}.contains(text.front())) return true;
    return is_in_flow && text.find_first_of("{}[],?") != std::string_view::npos;
}

bool is_one_variable(std::string_view text) { return text.starts_with("${") && text.find('}') == text.size() - 1 && !text.contains(":-"); }

// YAML reads `{text}` as a map with one key.
bool is_text_in_braces(const node& value) { return value.entries.size() == 1 && value.entries.front().value->is_omitted; }

// Writes a document in the style and with the indentation of its file.
class line_writer {
public:
    line_writer(const source_lines& source, const secret_values& secrets) : source_(source), secrets_(secrets) {}

    [[nodiscard]] std::vector<written_line> write(const node& root) && {
        if (is_block(root))
            block(root, root.at.column - 1, {}, false);
        else
            lines_.push_back({flow(root, false, false), root.at.line});
        return std::move(lines_);
    }

private:
    [[nodiscard]] std::string_view source_at(position at) const {
        if (at.line == 0 || at.line > source_.size() || at.column == 0 || at.column > source_[at.line - 1].size()) return {};
        return std::string_view{source_[at.line - 1]}.substr(at.column - 1);
    }

    [[nodiscard]] std::string anchor_of(const node& value) const {
        const std::string_view text = source_at(value.at);
        return text.starts_with('&') ? std::string{text.substr(1, text.find(' ') - 1)} : std::string{};
    }

    [[nodiscard]] bool is_alias(const node& value) const { return anchors_.contains(value.at); }

    [[nodiscard]] bool is_block(const node& value) const {
        std::string_view text = source_at(value.at);
        if (text.starts_with('&')) text = base::trim(text.substr(std::min(text.find(' '), text.size())));
        return (!value.items.empty() || !value.entries.empty()) && !is_alias(value) && !text.starts_with('{') && !text.starts_with('[');
    }

    // "&name ", or nothing.
    std::string define_anchor(const node& value) {
        const std::string name = anchor_of(value);
        if (name.empty()) return {};
        anchors_.insert(value.at);
        return '&' + name + ' ';
    }

    [[nodiscard]] bool is_secret_key(const std::string& key) const {
        if (key.ends_with("_file") || key.ends_with("_url")) return false;
        const auto [answer, is_new] = secret_keys_.try_emplace(key, false);
        if (!is_new) return answer->second;
        const std::string name = base::lower_case(key);
        const bool may_be_secret = !secrets_.is_complete || name.contains("api") || name.contains("access");
        // A key that is still invalid may be misspelled, or be in camel case.
        const std::array<std::string, 3> words{"password", "secret", "token"};
        const bool resembles_secret =
            !near_match(name, words).empty() || std::ranges::any_of(words, [&](const std::string& word) { return name.ends_with(word); });
        const bool is_key = name.ends_with("key.pem") || (name.ends_with("key") && may_be_secret);
        answer->second = has_listed_word("secret_key", key) || is_key || (resembles_secret && !secrets_.is_complete);
        return answer->second;
    }

    // Whether the text has `${NAME:-DEFAULT}` with a default that is a secret, or with the name of one.
    [[nodiscard]] bool has_secret_default(const std::string& text) const {
        for (std::size_t start = text.find("${"); start != std::string::npos; start = text.find("${", start + 2)) {
            const std::size_t end = text.find_first_of(":-}", start);
            if (end != std::string::npos && text[end] != '}' && is_secret_key(text.substr(start + 2, end - start - 2))) return true;
        }
        const auto is_in_default = [&](const std::string& secret) { return !secret.empty() && text.contains(":-" + secret); };
        return text.contains(":-") && std::ranges::any_of(secrets_.known, is_in_default);
    }

    [[nodiscard]] std::string without_secrets(const node& value, bool is_secret) const {
        if (is_one_variable(value.text)) return value.text;
        const std::string lower = base::lower_case(value.text);
        const bool names_secret = lower.contains("password:") || lower.contains("password=") || lower.contains("token=");
        if (is_secret || names_secret || has_secret_default(value.text) || std::ranges::contains(secrets_.known, value.text))
            return std::string{hidden_secret};
        std::vector<std::string> passwords;
        collect_password(value.text, passwords);
        collect_login(value.text, passwords);
        std::string text = with_hidden_url_secrets(value.text);
        for (const std::string& password : passwords)
            if (const std::size_t at = text.find(':' + password + '@'); at != std::string::npos && !is_one_variable(password))
                text.replace(at + 1, password.size(), hidden_secret);
        return text;
    }

    std::string flow(const node& value, bool is_in_flow, bool is_secret) {
        if (is_alias(value)) return '*' + anchor_of(value);
        const std::string anchor = define_anchor(value);
        if (value.what == shape::null) return value.is_omitted ? anchor : anchor + "null";
        if (value.what == shape::scalar) {
            const std::string text = without_secrets(value, is_secret);
            return anchor + (value.is_quoted || needs_quotes(text, is_in_flow) ? quoted_text(text) : text);
        }
        if (is_secret && is_text_in_braces(value)) return anchor + quoted_text(std::string{hidden_secret});
        std::string members;
        for (const node_ptr& item : value.items) members += (members.empty() ? "" : ", ") + flow(*item, true, is_secret);
        for (const entry& member : value.entries)
            members += (members.empty() ? "" : ", ") + key_text(member) + ' ' + flow(*member.value, true, hides(member, is_secret));
        return anchor + (value.what == shape::map ? '{' + members + '}' : '[' + members + ']');
    }

    static std::string key_text(const entry& member) {
        return (needs_quotes(member.key, true) ? quoted_text(member.key) : member.key) + ':';
    }

    // The keys of a map say themselves whether they are secret.
    [[nodiscard]] bool hides(const entry& member, bool is_in_secret) const {
        if (member.key == "env_vars" || member.key == "envVars") return true;  // any of them can be a part of a password
        if (member.key == "parameters") return true;                           // those of a login can have any name
        if (member.value->what == shape::map && !is_text_in_braces(*member.value)) return member.key.ends_with("keys");
        return is_in_secret || is_secret_key(member.key);
    }

    // How much deeper than `outer` the file has the content of a block.
    [[nodiscard]] std::size_t depth_of(const node& value, position outer, bool is_item) const {
        position inner = value.at;
        if (!anchor_of(value).empty()) {  // its position is that of the anchor
            const auto content = std::find_if_not(source_.begin() + value.at.line, source_.end(), is_blank);
            if (content != source_.end()) inner = {value.at.line + 1, static_cast<std::uint32_t>(content->find_first_not_of(' ') + 1)};
        }
        const std::uint32_t least = value.what == shape::list && !is_item ? 0 : 1;
        const bool is_as_written =
            (is_item || inner.line > outer.line) && inner.column >= outer.column + least && inner.column <= outer.column + 8;
        return is_as_written ? std::max<std::size_t>(inner.column - outer.column, is_item ? 2 : 0) : 2;
    }

    // `start` takes the place of the first line's indentation.
    void block(const node& value, std::size_t indent, std::string start, bool is_secret) {
        const auto line_start = [&] { return start.empty() ? std::string(indent, ' ') : std::exchange(start, {}); };
        for (const node_ptr& item : value.items) {
            if (is_block(*item) && anchor_of(*item).empty()) {
                const std::size_t depth = depth_of(*item, value.at, true);
                block(*item, indent + depth, line_start() + '-' + std::string(depth - 1, ' '), is_secret);
            } else {
                const std::uint32_t line = item->at.line;
                lines_.push_back({line_start() + "- " + flow(*item, false, is_secret), line});
            }
        }
        for (const entry& member : value.entries) {
            if (!keys_.insert({member.at, member.key}).second) continue;  // `<<` has copied it
            const node& inner = *member.value;
            const bool has_lines = is_block(inner);
            const std::string rest = has_lines ? define_anchor(inner) : flow(inner, false, hides(member, is_secret));
            const std::string_view text = base::trim(rest);
            lines_.push_back({line_start() + key_text(member) + (text.empty() ? "" : " ") + std::string{text}, member.at.line});
            if (has_lines) block(inner, indent + depth_of(inner, member.at, false), {}, hides(member, is_secret));
        }
    }

    const source_lines& source_;
    const secret_values& secrets_;
    std::vector<written_line> lines_;
    std::set<position> anchors_;
    mutable std::map<std::string, bool> secret_keys_;  // the answers of is_secret_key
    std::set<std::pair<position, std::string>> keys_;
};

// Lines of the file, and how many written lines stand for them after the edits so far.
struct segment {
    replacement lines;
    std::size_t size = 1;
    bool is_located = true;
};

std::vector<segment> segments_of(const std::vector<written_line>& written, const source_lines& source) {
    std::vector<segment> segments;
    for (const written_line& line : written) {
        if (!segments.empty() && line.source_line <= segments.back().lines.first_line) {  // an alias has no position of its own
            ++segments.back().size;
            segments.back().is_located = false;
            continue;
        }
        if (!segments.empty()) segments.back().lines.last_line = line.source_line - 1;
        segments.push_back({{line.source_line, static_cast<std::uint32_t>(source.size()), {}, {}}});
    }
    for (segment& one : segments) {
        replacement& lines = one.lines;
        one.is_located &= lines.first_line != 0 && lines.first_line <= source.size();
        if (!one.is_located) continue;
        while (lines.last_line > lines.first_line && is_blank(source[lines.last_line - 1])) --lines.last_line;
        for (std::uint32_t number = lines.first_line; number <= lines.last_line; ++number)
            one.is_located &= !source[number - 1].contains("<<:");
    }
    return segments;
}

// Joins the segments from `first` to `last`, which the edit has changed.
segment& join_segments(std::vector<segment>& segments, std::size_t first, std::size_t last, std::size_t edit) {
    segment& joined = segments[first];
    for (const segment& other : std::span{segments}.subspan(first + 1, last - first)) {
        joined.lines.last_line = other.lines.last_line;
        joined.lines.edits.append_range(other.lines.edits);
        joined.size += other.size;
        joined.is_located &= other.is_located;
    }
    joined.lines.edits.push_back(edit);
    segments.erase(segments.begin() + static_cast<std::ptrdiff_t>(first + 1), segments.begin() + static_cast<std::ptrdiff_t>(last + 1));
    return segments[first];
}

std::size_t segment_of_written(const std::vector<segment>& segments, std::size_t index) {
    std::size_t found = 0;
    for (; found + 1 < segments.size() && index >= segments[found].size; ++found) index -= segments[found].size;
    return found;
}

std::size_t segment_of_source(const std::vector<segment>& segments, std::uint32_t line) {
    std::size_t found = 0;
    while (found + 1 < segments.size() && segments[found + 1].lines.first_line <= line) ++found;
    return found;
}

void note_difference(std::vector<segment>& segments, const std::vector<written_line>& before, const std::vector<written_line>& after,
                     std::size_t edit) {
    const std::size_t shorter = std::min(before.size(), after.size());
    std::size_t head = 0;
    std::size_t tail = 0;
    while (head < shorter && before[head].text == after[head].text) ++head;
    while (head + tail < shorter && before[before.size() - 1 - tail].text == after[after.size() - 1 - tail].text) ++tail;
    // New lines are shown with the line above them.
    const bool only_adds = head + tail == before.size();
    const std::size_t first = only_adds && head > 0 ? head - 1 : head;
    const std::size_t last = only_adds ? first : before.size() - 1 - tail;
    segment& changed = join_segments(segments, segment_of_written(segments, first), segment_of_written(segments, last), edit);
    changed.size = changed.size + after.size() - before.size();
}

}  // namespace

std::string quoted_text(const std::string& text) {
    const bool is_one_line = std::ranges::none_of(text, [](unsigned char c) { return c < ' '; });
    if (!is_one_line || text.find_first_of("\"\\") == std::string::npos) return json_string(text);
    std::string quoted = "'";
    for (const char c : text) quoted.append(c == '\'' ? 2 : 1, c);
    return quoted + '\'';
}

std::string flow_text(const node& value) {
    if (value.what == shape::null) return "null";
    if (value.what == shape::scalar) return value.is_quoted ? json_string(value.text) : value.text;
    std::string members;
    for (const node_ptr& item : value.items) members += (members.empty() ? "" : ", ") + flow_text(*item);
    for (const entry& member : value.entries) {
        const bool is_word = std::ranges::all_of(member.key, [](char c) { return base::is_alphanumeric(c) || c == '_'; });
        members += members.empty() ? "" : ", ";
        if (member.value->is_omitted)
            members += member.key;
        else
            members += (is_word ? member.key : json_string(member.key)) + ": " + flow_text(*member.value);
    }
    return value.what == shape::map ? '{' + members + '}' : '[' + members + ']';
}

std::vector<replacement> replacements(const source_lines& lines, const node& document, std::span<const applied_edit> edits,
                                      const secret_values& secrets) {
    std::vector<written_line> written = line_writer{lines, secrets}.write(document);
    std::vector<segment> segments = segments_of(written, lines);
    if (segments.empty()) return {};
    for (std::size_t i = 0; i < edits.size(); ++i) {
        const applied_edit& edit = edits[i];
        if (!edit.result) {
            join_segments(segments, segment_of_source(segments, edit.first_line), segment_of_source(segments, edit.last_line), i);
            continue;
        }
        std::vector<written_line> after = line_writer{lines, secrets}.write(*edit.result);
        note_difference(segments, written, after, i);
        written = std::move(after);
    }
    std::vector<replacement> result;
    std::span<const written_line> rest{written};
    for (segment& one : segments) {
        const std::span<const written_line> own = rest.first(one.size);
        rest = rest.subspan(one.size);
        if (one.lines.edits.empty() || !one.is_located || own.size() > most_shown_lines) continue;
        for (const written_line& line : own) one.lines.text += (one.lines.text.empty() ? "" : "\n") + line.text;
        if (one.lines.text.size() <= most_shown_bytes) result.push_back(std::move(one.lines));
    }
    return result;
}

}  // namespace mqb::config::repair
