#include "host/tools/upgrade/element.hpp"

#include "host/config/scalar.hpp"

#include <algorithm>
#include <utility>

namespace mqb::host::upgrade {

namespace {

bool has_child_lines(const element& collection) { return collection.written.spacing.starts_with('\n'); }

// JSON may be indented with tabs.
char blank_of(const element& collection) { return collection.written.spacing.ends_with('\t') ? '\t' : ' '; }

// 0 unless both have their children on separate lines.
std::ptrdiff_t indentation_between(const element& outer, const element& inner) {
    if (!has_child_lines(outer) || !has_child_lines(inner)) return 0;
    return std::ssize(inner.written.spacing) - std::ssize(outer.written.spacing);
}

std::size_t indentation_step(const element& collection) {
    for (const element& child : collection.children)
        if (const auto step = indentation_between(collection, child); step > 0) return static_cast<std::size_t>(step);
    return 2;
}

void shift_lines(std::string& text, std::ptrdiff_t columns, char blank) {
    const auto count = static_cast<std::size_t>(std::abs(columns));
    for (std::size_t at = text.find('\n'); at != std::string::npos; at = text.find('\n', at + 1)) {
        const std::size_t blanks = std::min(text.find_first_not_of(blank, at + 1), text.size()) - at - 1;
        if (columns < 0)
            text.erase(at + 1, std::min(count, blanks));
        else if (text[at + 1] != '\n')
            text.insert(at + 1, count, blank);
    }
}

void shift_element(element& moved, std::ptrdiff_t columns, char blank) {
    spelling& text = moved.written;
    for (std::string* const part : {&text.before, &text.lead, &text.scalar, &text.closing, &text.gap, &text.spacing})
        shift_lines(*part, columns, blank);
    for (element& child : moved.children) shift_element(child, columns, blank);
}

std::list<element>::iterator place_among(std::list<element>& siblings, const element& child) {
    return std::ranges::find_if(siblings, [&](const element& sibling) { return &sibling == &child; });
}

}  // namespace

std::vector<element*> element::members() {
    std::vector<element*> result;
    for (element& child : children)
        if (!child.is_removed && !child.is_merge) result.push_back(&child);
    return result;
}

element* element::find(std::string_view name) {
    for (element& child : children)
        if (child.key == name && !child.is_removed && !child.is_merge) return &child;
    return nullptr;
}

element& element::add(std::string name) {
    if (what == config::shape::null) {
        what = config::shape::map;
        is_omitted = false;
        written.form = style::generated;
    }
    element& child = children.emplace_back();
    child.key = std::move(name);
    return child;
}

element& element::insert_before(const element& child, std::string name) {
    element& added = *children.emplace(place_among(children, child));
    added.key = std::move(name);
    return added;
}

void element::rename(std::string name) {
    if (name != key) written.key.clear();
    key = std::move(name);
}

void element::set_text(std::string value) {
    const bool is_literal = value == "true" || value == "false" || config::is_json_number(value);
    is_quoted = is_quoted && !is_literal;
    is_omitted = false;
    what = config::shape::scalar;
    text = std::move(value);
    if (is_quoted && written.scalar.starts_with('"'))
        written.scalar = config::json_string(text);
    else if (is_quoted && written.scalar.starts_with('\'') && text.find_first_of("'\n") == std::string::npos)
        written.scalar = '\'' + text + '\'';
    else
        written.form = style::generated;
}

void element::assign(const config::node& value) {
    what = value.what;
    text = value.text;
    is_quoted = value.is_quoted;
    is_omitted = value.is_omitted;
    written.form = style::generated;
    children.clear();
    for (const config::node_ptr& item : value.items) add({}).assign(*item);
    for (const config::entry& member : value.entries) add(member.key).assign(*member.value);
}

void element::start_map_in(const element& parent) {
    const bool is_block = parent.written.form == style::block;
    what = config::shape::map;
    is_omitted = false;
    written.form = is_block ? style::block : style::flow;
    if (is_block) written.lead.erase(written.lead.find_last_not_of(" \t\n") + 1);
    if (!is_block && written.lead.empty()) written.lead = " ";
    written.is_compact = !has_child_lines(parent);
    if (written.is_compact) return;
    written.spacing = parent.written.spacing + std::string(indentation_step(parent), blank_of(parent));
    if (!is_block) written.closing = parent.written.spacing;
}

void element::nest_value(std::string name, const element& parent) {
    element inner = *this;
    inner.rename(std::move(name));
    inner.is_inherited = false;
    written = {};
    written.before = std::exchange(inner.written.before, {});
    if (parent.written.form != style::block) written.after = std::exchange(inner.written.after, {});
    text.clear();
    children.clear();
    start_map_in(parent);
    shift_element(inner, indentation_between(parent, *this), blank_of(parent));
    children.push_back(std::move(inner));
}

void element::adopt(element& child, element& source) {
    shift_element(child, indentation_between(source, *this), blank_of(source));
    std::string& before = child.written.before;
    if (has_child_lines(*this) && before.find('\n') != std::string::npos)
        before = before.substr(0, before.rfind('\n')) + written.spacing;
    else if (before.find('#') == std::string::npos)
        before.clear();
    if (written.form == style::block && source.written.form != style::block && child.written.lead.empty()) child.written.lead = " ";
    children.splice(children.end(), source.children, place_among(source.children, child));
}

}  // namespace mqb::host::upgrade
