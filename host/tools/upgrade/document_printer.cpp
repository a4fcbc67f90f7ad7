#include "host/tools/upgrade/document_printer.hpp"

#include "host/config/scalar.hpp"

#include <mqb/base/text.hpp>

#include <algorithm>
#include <utility>

namespace mqb::host::upgrade {

namespace {

using comment_lines = std::vector<std::string>;

struct printed_text {
    std::string text;
    comment_lines comments;  // to be placed above the line on which the text starts
};

bool has_comment(const std::string& trivia) { return trivia.find('#') != std::string::npos; }

void collect_comments(const std::string& trivia, comment_lines& comments) {
    for (std::size_t at = trivia.find('#'); at != std::string::npos; at = trivia.find('#', trivia.find('\n', at)))
        comments.push_back(trivia.substr(at, trivia.find('\n', at) - at));
}

void collect_comments(const element& removed, comment_lines& comments) {
    const spelling& text = removed.written;
    for (const std::string* const trivia : {&text.before, &text.lead, &text.gap, &text.after}) collect_comments(*trivia, comments);
    for (const element& child : removed.children) collect_comments(child, comments);
    collect_comments(text.closing, comments);
}

// Appends `trivia` and, if that starts a line, moves the comments above that line.
void append_trivia(std::string& text, const std::string& trivia, comment_lines& comments) {
    text += trivia;
    const std::size_t line_break = trivia.rfind('\n');
    if (line_break == std::string::npos) return;
    for (const std::string& comment : comments) text.append(comment).append(trivia, line_break);
    comments.clear();
}

bool is_plain_word(const std::string& text) {
    const auto is_safe = [](char character) {
        return base::is_alphanumeric(character) || std::string_view{"_-./"}.find(character) != std::string_view::npos;
    };
    return !text.empty() && text != "-" && base::lower_case(text) != "null" && std::ranges::all_of(text, is_safe);
}

bool is_printed(const element& child) { return !child.is_removed && !child.is_inherited; }

class value_printer {
public:
    explicit value_printer(bool is_json) : is_json_(is_json) {}

    // From the lead to the end of the value. `margin` is a line break with the indentation of the current line.
    [[nodiscard]] printed_text print(const element& value, const std::string& margin) const {
        const spelling& written = value.written;
        if (written.form == style::scalar || written.form == style::alias) return {written.lead + written.scalar, {}};
        const bool is_collection = value.what == config::shape::map || value.what == config::shape::list;
        printed_text result = is_collection ? print_collection(value, margin) : printed_text{scalar_text(value), {}};
        const bool needs_blank = !written.lead.empty() && !written.lead.ends_with(' ') && written.form == style::generated;
        result.text.insert(0, needs_blank ? written.lead + ' ' : written.lead);
        return result;
    }

private:
    [[nodiscard]] std::string string_text(const std::string& text) const {
        return !is_json_ && is_plain_word(text) ? text : config::json_string(text);
    }

    [[nodiscard]] std::string scalar_text(const element& value) const {
        if (value.what == config::shape::null) return value.is_omitted && !value.key.empty() ? "" : "null";
        if (!config::read_bool(value.text) && !config::is_json_number(value.text)) return string_text(value.text);
        return value.is_quoted ? config::json_string(value.text) : value.text;
    }

    [[nodiscard]] printed_text print_child(const element& child, const element& parent, const std::string& margin) const {
        const spelling& written = child.written;
        std::string head = parent.written.form == style::block ? "-" : "";
        if (parent.what == config::shape::map) {
            head = written.key.empty() ? string_text(child.key) : written.key;
            head += written.separator.empty() ? ":" : written.separator;
        }
        const bool has_new_text = written.form == style::generated || (written.key.empty() && parent.what == config::shape::map);
        if (!head.empty() && written.lead.empty() && has_new_text && written.form != style::block) head += ' ';
        printed_text result = print(child, margin);
        result.text.insert(0, head);
        if (child.note.empty() || is_json_) return result;
        if (parent.written.form == style::block && !has_comment(written.after))
            result.text += "  # " + child.note;
        else
            result.comments.push_back("# " + child.key + ": " + child.note);
        return result;
    }

    // `comments` holds those of removed children until a line starts. A comment after a child must be followed by a line break.
    [[nodiscard]] printed_text print_children(const element& parent, const std::string& margin) const {
        const spelling& written = parent.written;
        const bool is_block = written.form == style::block;
        auto remaining = std::ranges::count_if(parent.children, is_printed);
        bool follows_opening = written.is_compact || written.form == style::generated;
        bool follows_comment = false;
        const auto separated = [&](const std::string& trivia) {
            return follows_comment && !trivia.starts_with('\n') ? margin + "  " + trivia : trivia;
        };
        printed_text result;
        comment_lines comments;
        for (const element& child : parent.children) {
            if (child.is_removed) collect_comments(child, comments);
            if (!is_printed(child)) continue;
            std::string before = child.written.before.empty() ? written.spacing : child.written.before;
            if (follows_opening && !has_comment(before)) before = written.padding;
            const printed_text part = print_child(child, parent, written.spacing.starts_with('\n') ? written.spacing : margin);
            std::ranges::copy(part.comments, std::back_inserter(comments));
            append_trivia(result.text, separated(before), comments);
            std::ranges::copy(std::exchange(comments, {}), std::back_inserter(result.comments));
            result.text.append(part.text).append(child.written.gap);
            --remaining;
            if (!is_block && (remaining > 0 || written.has_final_comma)) result.text += ',';
            if (child.written.form != style::block) result.text += child.written.after;
            follows_comment = !is_block && has_comment(child.written.after);
            follows_opening = false;
        }
        if (follows_opening && parent.children.empty()) result.text += written.padding;
        std::ranges::copy(comments, std::back_inserter(result.comments));
        result.text += separated(written.closing);
        return result;
    }

    [[nodiscard]] printed_text print_collection(const element& value, const std::string& margin) const {
        const std::string brackets = value.what == config::shape::map ? "{}" : "[]";
        const auto count = std::ranges::count_if(value.children, is_printed);
        printed_text result = print_children(value, margin);
        if (value.written.form == style::block)
            result.text.insert(0, (count == 0 ? ' ' + brackets : "") + value.written.after);
        else if (value.written.form != style::pair || count != 1)
            result.text = brackets.front() + result.text + brackets.back();
        return result;
    }

    bool is_json_;
};

}  // namespace

std::string print_document(const document& edited) {
    const printed_text root = value_printer{edited.is_json}.print(edited.root, "\n");
    std::string text = edited.header;
    for (const std::string& comment : root.comments) text.append("\n").append(comment);
    if (!root.comments.empty() && !root.text.starts_with('\n')) text += '\n';
    text += root.text;
    if (edited.root.written.form != style::block) text += edited.root.written.after;
    return text.substr(1) + edited.trailer;  // every line is stored with the line break in front of it
}

}  // namespace mqb::host::upgrade
