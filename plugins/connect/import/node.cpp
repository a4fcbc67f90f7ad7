// Builds and prints the YAML tree.
#include "node.hpp"

#include <algorithm>
#include <cctype>

#include "text.hpp"

#include <mqb/base/text.hpp>

namespace mqb::connect_import {
namespace {

constexpr std::size_t line_width = 110;

bool is_control(unsigned char byte) { return byte < 0x20 || byte == 0x7f; }

bool needs_quotes(const std::string& text, bool in_flow) {
    if (text.empty() || text.back() == ':') return true;
    if (is_any(base::lower_case(text), {"true", "false", "null", "yes", "no", "on", "off", "y", "n"})) return true;
    const auto first = static_cast<unsigned char>(text.front());
    if (std::isalpha(first) == 0 && first != '/' && first != '_') return true;
    const std::string_view marks = in_flow ? "_-./" : "_-./:,@";
    return std::ranges::any_of(
        text, [&](char byte) { return std::isalnum(static_cast<unsigned char>(byte)) == 0 && marks.find(byte) == std::string_view::npos; });
}

std::string scalar(const std::string& text, bool in_flow) {
    if (!needs_quotes(text, in_flow)) return text;
    const bool has_escapes = text.find_first_of("\\\"") != std::string::npos;
    if (has_escapes && std::ranges::none_of(text, is_control)) return "'" + replace_all(text, "'", "''") + "'";
    return '"' + printable(replace_all(replace_all(text, "\\", "\\\\"), "\"", "\\\"")) + '"';
}

}  // namespace

node::node() = default;
node::node(std::string text) : kind_(kind::string), text_(std::move(text)) {}
node::node(const char* text) : node(std::string(text)) {}
node::node(bool value) : kind_(kind::unquoted), text_(value ? "true" : "false") {}
node::node(const std::vector<std::string>& items) : kind_(kind::list), children_(items.begin(), items.end()) {}
node::node(const node& other) = default;
node::~node() = default;

// The key belongs to the position in the parent, so it is not assigned.
node& node::operator=(node other) {
    kind_ = other.kind_;
    text_ = std::move(other.text_);
    children_ = std::move(other.children_);
    if (!other.comments_.empty()) comments_ = std::move(other.comments_);
    return *this;
}

node node::map(std::initializer_list<std::pair<std::string, node>> entries) {
    node result;
    for (const auto& [key, value] : entries) result[key] = value;
    return result;
}

node node::list() { return std::vector<std::string>(); }

node node::unquoted(std::string text) {
    node result(std::move(text));
    result.kind_ = kind::unquoted;
    return result;
}

node& node::operator[](std::string_view key) {
    for (auto& child : children_)
        if (child.key_ == key) return child;
    children_.emplace_back().key_ = key;
    return children_.back();
}

const node* node::find(std::string_view key) const {
    for (const auto& child : children_)
        if (child.key_ == key) return &child;
    return nullptr;
}

void node::erase(std::string_view key) {
    children_.remove_if([&](const node& child) { return child.key_ == key; });
}

node& node::append(const node& item) {
    kind_ = kind::list;
    return children_.emplace_back(item);
}

node& node::prepend(const node& item) {
    kind_ = kind::list;
    return children_.emplace_front(item);
}

node& node::comment(std::string line) {
    comments_.push_back(std::move(line));
    return *this;
}

std::string node::yaml() const { return block(0); }

std::string node::flow(bool nested) const {
    if (kind_ == kind::unquoted) return text_;
    if (kind_ == kind::string) return scalar(text_, nested);
    std::vector<std::string> items;
    for (const auto& child : children_) {
        const std::string label = kind_ == kind::map ? scalar(child.key_, true) + ": " : "";
        items.push_back(label + child.flow(true));
    }
    return kind_ == kind::map ? "{" + join(items, ", ") + "}" : "[" + join(items, ", ") + "]";
}

bool node::has_inner_comments() const {
    return std::ranges::any_of(children_, [](const node& child) { return !child.comments_.empty() || child.has_inner_comments(); });
}

// Counts the levels of maps.
int node::depth() const {
    int deepest = 0;
    for (const auto& child : children_) deepest = std::max(deepest, child.depth());
    return deepest + (kind_ == kind::map ? 1 : 0);
}

bool node::fits_line(std::size_t column) const {
    if (children_.empty()) return true;
    return depth() <= 1 && !has_inner_comments() && column + flow(false).size() <= line_width;
}

std::string node::block(std::size_t indent) const {
    const std::string margin(indent, ' ');
    std::string lines;
    for (const auto& child : children_) {
        if (indent <= 2 && !lines.empty()) lines += '\n';  // between routes
        for (const auto& line : child.comments_) lines += margin + "# " + printable(line) + '\n';
        const std::string label = kind_ == kind::map ? scalar(child.key_, false) + ":" : "-";
        lines += margin + label;
        if (child.fits_line(indent + label.size() + 1))
            lines += ' ' + child.flow(false) + '\n';
        else if (kind_ == kind::list)
            lines += child.block(indent + 2).substr(indent + 1);
        else
            lines += '\n' + child.block(indent + 2);
    }
    return lines;
}

}  // namespace mqb::connect_import
