#include "host/tools/upgrade/document_reader.hpp"

#include <algorithm>
#include <utility>

namespace mqb::host::upgrade {

namespace {

[[noreturn]] void refuse_syntax(std::size_t line) {
    throw refusal(std::to_string(line) + ": upgrade cannot edit this YAML syntax; write the entry as \"key: value\"");
}

// Finds the boundaries of tokens and decodes nothing. The text starts and ends with a line break, and at_ never passes the last one.
// `margin` is the column, from 1, of the enclosing block collection: a value continues on the lines that are indented further.
class layout_scanner {
public:
    explicit layout_scanner(const std::string& text)
        : text_('\n' + text + (text.ends_with('\n') ? "" : "\n")), last_(text_.size() - 1), has_final_break_(text.ends_with('\n')) {}

    document read() {
        document result;
        result.header = take(header_end());
        read_value(result.root, 0, false);
        if (result.root.written.form != style::block) result.root.written.after = take_comment();
        if (!is_document_end(next_token(at_))) refuse();
        result.trailer = text_.substr(at_);
        return result;
    }

private:
    [[noreturn]] void refuse() const {
        refuse_syntax(static_cast<std::size_t>(std::ranges::count(text_.substr(0, next_token(at_)), '\n')));
    }

    [[nodiscard]] bool is(std::size_t at, std::string_view set) const { return set.find(text_[std::min(at, last_)]) != set.npos; }
    [[nodiscard]] bool is_space(std::size_t at) const { return is(at, " \t\n"); }
    [[nodiscard]] bool is_dash(std::size_t at) const { return is(at, "-") && is_space(at + 1); }
    [[nodiscard]] std::size_t next_of(std::size_t at, const char* set) const { return std::min(text_.find_first_of(set, at), last_); }
    [[nodiscard]] std::size_t skip(std::size_t at, const char* set) const { return std::min(text_.find_first_not_of(set, at), last_); }
    [[nodiscard]] std::size_t line_end(std::size_t at) const { return next_of(at, "\n"); }
    [[nodiscard]] std::size_t column(std::size_t at) const { return at - text_.rfind('\n', at); }
    [[nodiscard]] bool is_marker(std::size_t at, const char* marker) const {
        return text_.compare(at, 3, marker) == 0 && column(at) == 1 && is_space(at + 3);
    }
    [[nodiscard]] bool is_document_end(std::size_t at) const { return at == last_ || is_marker(at, "..."); }

    [[nodiscard]] std::size_t next_token(std::size_t at) const {
        at = skip(at, " \t\n");
        while (is(at, "#")) at = skip(line_end(at), " \t\n");
        return at;
    }

    std::string take(std::size_t end) {
        const std::size_t start = std::exchange(at_, std::clamp(end, at_, last_));
        return text_.substr(start, at_ - start);
    }

    std::string take_comment() { return is(skip(at_, " \t"), "#\n") ? take(line_end(at_)) : std::string{}; }

    // Comments below the last blank line describe the first entry, and all others the file.
    [[nodiscard]] std::size_t header_end() const {
        std::size_t start = 0;
        while (is(next_token(start), "%")) start = line_end(next_token(start));
        if (is_marker(next_token(start), "---")) start = next_token(start) + 3;
        const std::size_t token = next_token(start);
        const std::size_t blank_line = text_.rfind("\n\n", token);
        if (blank_line != std::string::npos && blank_line >= start) return blank_line + 1;
        return std::max(start, text_.rfind('\n', token));
    }

    [[nodiscard]] std::size_t quoted_end(std::size_t start) const {
        const char quote = text_[start];
        for (std::size_t at = start + 1; at < last_; ++at) {
            if (quote == '"' ? text_[at] == '\\' : text_.compare(at, 2, "''") == 0)
                ++at;
            else if (text_[at] == quote)
                return at + 1;
        }
        refuse();
    }

    // Within one line.
    [[nodiscard]] std::size_t plain_end(std::size_t start, bool is_flow) const {
        std::size_t end = start;
        for (std::size_t at = start; !is(at, is_flow ? "\n,[]{}" : "\n"); ++at) {
            if (is(at, ":") && is(at + 1, is_flow ? " \t\n,]}" : " \t\n")) break;
            if (is(at, "#") && is_space(at - 1)) break;
            if (!is_space(at)) end = at + 1;
        }
        return end;
    }

    [[nodiscard]] std::size_t folded_plain_end(std::size_t margin, bool is_flow) const {
        std::size_t end = plain_end(at_, is_flow);
        while (true) {
            const std::size_t next = skip(end, " \t\n");
            const std::size_t next_end = plain_end(next, is_flow);
            if (next_end == next || (!is_flow && column(next) <= margin)) return end;
            end = next_end;
        }
    }

    // Only with the indicator "+" do the blank lines at its end belong to the scalar.
    std::string take_block_scalar(std::size_t margin) {
        std::string header = take(skip(at_ + 1, "+-123456789"));
        const bool keeps_breaks = header.find('+') != std::string::npos;
        std::size_t end = line_end(at_);
        const std::size_t digit = header.find_first_of("123456789");
        std::size_t content = std::max(margin + 1, column(skip(end, " \n")));
        if (digit != std::string::npos) content = margin + static_cast<std::size_t>(header[digit] - '0');
        for (std::size_t line = end; line < last_; line = line_end(line + 1)) {
            const std::size_t first = skip(line + 1, " ");
            const bool is_blank = is(first, "\n") && first - line <= content;
            if (!is_blank && first - line < content) break;
            if (!is_blank || keeps_breaks) end = line_end(first);
        }
        if (end == last_ && !has_final_break_) {  // the line break that was added must not join the value
            std::erase_if(header, [](char indicator) { return indicator == '+' || indicator == '-'; });
            header += '-';
        }
        return header + take(end);
    }

    // 0 unless a key starts here.
    [[nodiscard]] std::size_t key_end(std::size_t start, bool is_flow) const {
        if (is(start, "[{&!|>") || is_dash(start)) return 0;
        const std::size_t end = is(start, "\"'") ? quoted_end(start) : plain_end(start, is_flow);
        return is(is_flow ? next_token(end) : skip(end, " \t"), ":") ? end : 0;
    }

    void read_key(element& entry, bool is_flow) {
        const std::size_t end = key_end(at_, is_flow);
        if ((is(at_, "?") && is_space(at_ + 1)) || (end == 0 && !is_flow)) refuse();
        entry.written.key = take(is(at_, "\"'") ? quoted_end(at_) : plain_end(at_, is_flow));
        if (end != 0) entry.written.separator = take(next_token(at_) + 1);
        entry.is_merge = entry.written.key == "<<";
    }

    void read_properties(spelling& written, std::size_t margin, bool is_flow) {
        for (std::size_t token = next_token(at_); is(token, "&!") && (is_flow || column(token) > margin); token = next_token(at_)) {
            const std::size_t end = next_of(token, " \t\n,[]{}");
            if (is(token, "&")) written.anchor = text_.substr(token + 1, end - token - 1);
            written.lead += take(end);
            if (!is_flow && key_end(skip(at_, " \t"), false) != 0) refuse();  // they belong to that key
        }
    }

    void read_value(element& value, std::size_t margin, bool is_flow) {
        if (++depth_ > config::deepest + 1) refuse();
        read_properties(value.written, margin, is_flow);
        value.written.form = style::scalar;
        const std::size_t token = next_token(at_);
        if (is_flow) {
            if (!is(token, ",]}")) read_inline(value, margin, true);
        } else if (!is_document_end(token)) {
            const bool is_unindented_list = column(token) == margin && is_dash(token) && !value.written.key.empty();
            const bool is_inside = column(token) > margin || is_unindented_list;
            if (is_inside && (is_dash(token) || key_end(token, false) != 0))
                read_block(value, margin);
            else if (is_inside)
                read_inline(value, margin, false);
        }
        --depth_;
    }

    void read_inline(element& value, std::size_t margin, bool is_flow) {
        spelling& written = value.written;
        written.lead += take(next_token(at_));
        if (is(at_, "[{")) {
            read_flow(value);
        } else if (is(at_, "*")) {
            written.form = style::alias;
            written.scalar = take(next_of(at_, " \t\n,[]{}"));
        } else if (is(at_, "|>") && !is_flow) {
            written.scalar = take_block_scalar(margin);
        } else {
            written.scalar = take(is(at_, "\"'") ? quoted_end(at_) : folded_plain_end(margin, is_flow));
        }
    }

    void read_block(element& collection, std::size_t outer_margin) {
        std::size_t token = next_token(at_);
        const std::size_t margin = column(token);
        const bool is_list = is_dash(token);
        spelling& written = collection.written;
        collection.what = is_list ? config::shape::list : config::shape::map;
        written.form = style::block;
        written.spacing = '\n' + std::string(margin - 1, ' ');
        written.after = take_comment();
        written.is_compact = token < line_end(at_);
        if (written.is_compact) written.padding = take(token);
        for (; !is_document_end(token) && column(token) == margin && is_dash(token) == is_list; token = next_token(at_)) {
            element& child = collection.children.emplace_back();
            child.written.before = take(token);
            if (is_list)
                child.written.separator = take(token + 1);
            else
                read_key(child, false);
            read_value(child, margin, false);
            if (child.written.form != style::block) child.written.after = take_comment();
        }
        if (margin == outer_margin) return;
        for (token = skip(at_, " \n"); is(token, "#") && column(token) >= margin; token = skip(at_, " \n"))
            written.closing += take(line_end(token));
    }

    void read_flow_child(element& child, bool is_item) {
        if (is_item && key_end(at_, true) != 0) {
            child.what = config::shape::map;
            child.written.form = style::pair;
            child.written.is_compact = true;
            return read_flow_child(child.children.emplace_back(), false);
        }
        if (!is_item) read_key(child, true);
        read_value(child, 0, true);
    }

    void read_flow(element& collection) {
        const bool is_list = take(at_ + 1) == "[";
        spelling& written = collection.written;
        collection.what = is_list ? config::shape::list : config::shape::map;
        written.form = style::flow;
        written.is_compact = !is(skip(at_, " \t"), "#\n");
        if (written.is_compact) written.padding = take(next_token(at_));
        while (!is(next_token(at_), "]}")) {
            if (!collection.children.empty() && !written.has_final_comma) refuse();
            element& child = collection.children.emplace_back();
            child.written.before = take(next_token(at_));
            const std::string& before = child.written.before;
            const std::size_t line_break = before.rfind('\n');
            if (line_break != std::string::npos)
                written.spacing = before.substr(line_break);
            else if (collection.children.size() > 1)
                written.spacing = before;
            read_flow_child(child, is_list);
            written.has_final_comma = is(next_token(at_), ",");
            if (written.has_final_comma) {
                child.written.gap = take(next_token(at_));
                ++at_;
            }
            child.written.after = take_comment();
        }
        written.closing = take(next_token(at_));
        ++at_;
    }

    std::string text_;
    std::size_t last_;
    bool has_final_break_;
    std::size_t at_ = 0;
    std::uint32_t depth_ = 0;
};

// The loader lists the written entries of a map in their order, and then the merged ones.
void bind_values(element& target, const config::node& value) {
    const style form = target.written.form;
    const bool has_text = form != style::alias && form != style::generated;
    const bool is_collection = value.what == config::shape::map || value.what == config::shape::list;
    const std::vector<element*> written = target.members();
    const bool has_merge = written.size() != target.children.size();
    const std::size_t count = value.items.size() + value.entries.size();
    if (has_text && target.what != (is_collection ? value.what : config::shape::null)) refuse_syntax(value.at.line);
    if (has_text && (has_merge ? written.size() > count : written.size() != count)) refuse_syntax(value.at.line);
    target.what = value.what;
    target.text = value.text;
    target.is_quoted = value.is_quoted;
    target.is_omitted = value.is_omitted;
    for (std::size_t i = 0; i < count; ++i) {
        element& child = i < written.size() ? *written[i] : target.children.emplace_back();
        child.is_inherited = has_merge && i >= written.size();
        const bool is_item = value.what == config::shape::list;
        if (!is_item) child.key = value.entries[i].key;
        child.at = is_item ? value.items[i]->at : value.entries[i].at;
        bind_values(child, is_item ? *value.items[i] : *value.entries[i].value);
    }
}

}  // namespace

document read_editable(const std::string& text, const config::node& values) {
    document result = layout_scanner{text}.read();
    element& root = result.root;
    bind_values(root, values);
    result.is_json = root.written.form == style::flow && !root.children.empty() && root.children.front().written.key.starts_with('"');
    return result;
}

}  // namespace mqb::host::upgrade
