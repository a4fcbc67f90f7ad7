#include "host/config/repair/text_edits.hpp"

#include "host/config/foreign_syntax.hpp"
#include "host/config/repair/fix_text.hpp"
#include "host/config/text_decoding.hpp"

#include <mqb/base/text.hpp>

#include <algorithm>
#include <format>
#include <ranges>
#include <set>

namespace mqb::config::repair {

namespace {

constexpr std::size_t no_offset = std::string::npos;
constexpr std::size_t searched_lines = 200;  // above the error
constexpr std::size_t longest_edited_line = 2000;

std::size_t indent_of(const std::string& line) { return std::min(line.find_first_not_of(' '), line.size()); }

// Behind the indentation and the dashes of list items.
std::size_t content_start(const std::string& line) {
    std::size_t at = indent_of(line);
    while (line.compare(at, 2, "- ") == 0) at = std::min(line.find_first_not_of(' ', at + 1), line.size());
    return at;
}

// Follows the brackets and quotes of one line.
class bracket_reader {
public:
    void read(const std::string& line, std::size_t at) {
        const char c = line[at];
        const bool is_in_quotes = open_.ends_with('"') || open_.ends_with('\'');
        const bool opens_quotes = (c == '"' || c == '\'') && (at == 0 || !base::is_alphanumeric(line[at - 1]));
        if (!open_.empty() && c == open_.back() && (at == 0 || line[at - 1] != '\\')) {
            open_.pop_back();
        } else if (!is_in_quotes && opens_quotes) {
            open_ += c;
        } else if (const std::size_t kind = std::string_view{"{[("}.find(c); !is_in_quotes && kind != no_offset) {
            open_ += std::string_view{"}])"}[kind];
        }
    }
    [[nodiscard]] bool is_closed() const noexcept { return open_.empty(); }
    // What would close them, the innermost first.
    [[nodiscard]] std::string closers() const { return {open_.rbegin(), open_.rend()}; }

private:
    std::string open_;
};

// The end of the value that starts at `start`: at a comment, at the end of the line, or at one of `stops` outside of its own brackets.
std::size_t value_end(const std::string& line, std::size_t start, std::string_view stops) {
    bracket_reader brackets;
    std::size_t at = start;
    for (; at < line.size(); ++at) {
        if (brackets.is_closed() && (stops.contains(line[at]) || line.compare(at, 2, " #") == 0)) break;
        brackets.read(line, at);
    }
    while (at > start && line[at - 1] == ' ') --at;
    return at;
}

std::string with_quotes(std::string line, std::size_t start, std::size_t end) {
    return line.replace(start, end - start, quoted_text(line.substr(start, end - start)));
}

class line_editor {
public:
    explicit line_editor(const source_lines& lines) : lines_(lines) {}

    [[nodiscard]] std::vector<text_edit> take() { return std::move(edits_); }

    void replace_tabs() {
        const auto has_tab = [](const std::string& line) {
            return line.size() <= longest_edited_line && line.find('\t') < line.find_first_not_of(" \t") && !is_blank(line);
        };
        const auto first = std::ranges::find_if(lines_, has_tab);
        const auto last = std::find_if(lines_.rbegin(), lines_.rend(), has_tab).base();
        if (first == lines_.end()) return;
        for (const std::size_t width : {2UZ, 4UZ, 8UZ, 6UZ}) {
            source_lines changed{first, last};
            for (std::string& line : changed)
                while (has_tab(line)) line.replace(line.find('\t'), 1, width, ' ');
            edits_.push_back({{}, static_cast<std::size_t>(first - lines_.begin()), std::move(changed)});
        }
    }

    void quote_values(std::size_t index) {
        const std::string& line = lines_[index];
        const std::string cause = "YAML does not read this value as text; put the whole value in quotes";
        const std::size_t content = content_start(line);
        const std::size_t colon = line.find(": ", content);
        const std::size_t whole = colon == no_offset ? content : line.find_first_not_of(' ', colon + 1);
        if (whole >= line.size() || line[whole] == '&') return;  // quotes would remove an anchor that other lines use
        if (line[whole] == '{' || line[whole] == '[') quote_inside_brackets(index, whole, cause);
        if (colon == no_offset && content == indent_of(line)) return;
        const std::size_t end = value_end(line, whole, "");
        const bool has_escape = line[whole] == '"' && end > whole + 1 && line[end - 1] == '"' && line.contains('\\');
        if (!has_escape) add(cause, index, with_quotes(line, whole, end));
        if (const std::string ours = as_our_template(line.substr(whole, end - whole)); !ours.empty() && line[whole] != '"')
            add("this is a template of another tool", index, std::string{line}.replace(whole, end - whole, quoted_text(ours)));
    }

    // A backslash needs no escape in single quotes.
    void change_quotes(std::size_t index) {
        std::string line = lines_[index];
        const std::size_t backslash = line.find('\\');
        const std::size_t start = line.rfind('"', backslash);
        const std::size_t end = line.find('"', backslash);
        if (start == no_offset || end == no_offset) return;
        add({}, index, line.replace(start, end + 1 - start, quoted_text(line.substr(start + 1, end - start - 1))));
    }

    void restore_separator(std::size_t index) {
        std::string line = lines_[index];
        const std::size_t start = content_start(line);
        if (line.compare(start, 1, "-") == 0) return add(R"(a list item needs a space after "-")", index, line.insert(start + 1, " "));
        const std::size_t end = std::min(line.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_.-", start), line.size());
        const std::size_t value = std::min(line.find_first_not_of(" :=>", end), line.size());
        if (end == start || (value == end && end != line.size()) || line.compare(end, 2, ": ") == 0 || line.substr(end) == ":") return;
        add(R"(a key is followed by ":" and a space)", index, line.replace(end, value - end, value == line.size() ? ":" : ": "));
    }

    // Returns false if the line leaves nothing open.
    bool close_brackets(std::size_t index) {
        const std::string& line = lines_[index];
        bracket_reader brackets;
        std::size_t end = 0;
        for (; end < line.size() && line.compare(end, 2, " #") != 0; ++end) brackets.read(line, end);
        const std::string closers = brackets.closers();
        if (closers.empty()) return false;
        const std::string cause = std::format("a closing {} is missing", closers.front());
        if (closers.front() == '"' || closers.front() == '\'') {
            const std::size_t quote = line.rfind(closers.front(), end);
            for (std::size_t at = line.find_first_of(",]}", quote); at < end; at = line.find_first_of(",]}", at + 1))
                add(cause, index, std::string{line}.insert(at, 1, closers.front()));
        }
        add(cause, index, std::string{line}.insert(end, closers));
        return true;
    }

    void remove_bracket(std::size_t index) {
        const std::string& line = lines_[index];
        const bool has_extra =
            std::ranges::count(line, '}') > std::ranges::count(line, '{') || std::ranges::count(line, ']') > std::ranges::count(line, '[');
        if (has_extra && (line.ends_with('}') || line.ends_with(']')))
            add(std::format("the last {} closes nothing", line.back()), index, line.substr(0, line.size() - 1));
    }

    // Moves the line, alone or with those below it, to each depth that the lines around it suggest.
    void change_indentation(std::size_t index) {
        const std::size_t own = indent_of(lines_[index]);
        std::set<std::size_t> depths;
        for (std::size_t i = index - std::min(index, searched_lines); i < std::min(index + 2, lines_.size()); ++i) {
            if (i == index || is_blank(lines_[i])) continue;
            depths.insert({indent_of(lines_[i]), content_start(lines_[i]), content_start(lines_[i]) + 2});
        }
        depths.erase(own);
        std::vector<std::size_t> nearest{depths.begin(), depths.end()};
        std::ranges::stable_sort(nearest, {}, [&](std::size_t depth) { return std::max(depth, own) - std::min(depth, own); });
        nearest.resize(std::min(nearest.size(), 6UZ));
        for (const std::size_t end : std::set{index + 1, block_end(index, own + 1), block_end(index, own)})
            for (const std::size_t depth : nearest) shift(index, end, depth);
    }

private:
    void add(std::string cause, std::size_t index, std::string line) { edits_.push_back({std::move(cause), index, {std::move(line)}}); }

    void quote_inside_brackets(std::size_t index, std::size_t opening, const std::string& cause) {
        const std::string& line = lines_[index];
        std::string all = line;
        for (std::size_t start = line.size() - 1; start > opening; --start) {
            const std::string_view before = std::string_view{line}.substr(0, start);
            if (!before.ends_with(": ") && !before.ends_with('[') && !before.ends_with(", ")) continue;
            const std::size_t end = value_end(line, start, ",]}");
            if (end == start) continue;
            add(cause, index, with_quotes(line, start, end));
            const std::string value = line.substr(start, end - start);
            const bool is_plain = !std::string_view{"{[\"'"}.contains(value.front()) && !value.contains(": ");
            if (is_plain && value.contains('{')) all = with_quotes(all, start, end);
        }
        if (all != line) add(cause, index, all);
    }

    // Behind the lines that follow `index` and have at least this indentation.
    [[nodiscard]] std::size_t block_end(std::size_t index, std::size_t indent) const {
        std::size_t end = index + 1;
        for (std::size_t i = end; i < lines_.size() && (is_blank(lines_[i]) || indent_of(lines_[i]) >= indent); ++i)
            if (!is_blank(lines_[i])) end = i + 1;
        return end;
    }

    void shift(std::size_t first, std::size_t end, std::size_t depth) {
        const std::size_t own = indent_of(lines_[first]);
        text_edit edit{std::format("this line is indented by {} spaces instead of {}", own, depth), first, {}};
        for (std::size_t i = first; i < end; ++i) {
            const std::string& line = lines_[i];
            edit.lines.push_back(is_blank(line) ? line : std::string(depth, ' ') + line.substr(own));
        }
        edits_.push_back(std::move(edit));
    }

    const source_lines& lines_;
    std::vector<text_edit> edits_;
};

}  // namespace

bool is_blank(const std::string& line) {
    const std::string_view text = base::trim(line);
    return text.empty() || text.starts_with('#');
}

std::vector<text_edit> text_edits(const source_lines& lines, position error) {
    std::vector<std::size_t> above;  // from the error upwards, because the parser often fails some lines late
    for (std::size_t i = std::min<std::size_t>(error.line, lines.size()); i-- > 0 && above.size() < searched_lines;)
        if (!is_blank(lines[i]) && lines[i].size() <= longest_edited_line) above.push_back(i);
    const auto has_wrong_space = [&](std::size_t index) { return lines[index].contains(no_break_space); };
    if (std::ranges::any_of(above | std::views::take(2), has_wrong_space)) return {};  // the parser's error explains it
    line_editor editor{lines};
    editor.replace_tabs();
    std::size_t unclosed = 0;
    for (const std::size_t index : above)
        if (unclosed < 3 && editor.close_brackets(index)) ++unclosed;
    above.resize(std::min(above.size(), 2UZ));
    for (const std::size_t index : above) {
        editor.change_quotes(index);
        editor.remove_bracket(index);
        editor.restore_separator(index);
        editor.quote_values(index);
    }
    for (const std::size_t index : above) editor.change_indentation(index);
    return editor.take();
}

}  // namespace mqb::config::repair
