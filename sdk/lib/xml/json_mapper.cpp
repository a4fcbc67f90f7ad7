#include "xml/json_mapper.hpp"

#include "xml/syntax.hpp"

#include <mqb/sdk/broker/destination.hpp>

#include <algorithm>
#include <span>

namespace mqb::xml {

namespace {

bool is_text_node(pugi::xml_node_type type) noexcept { return type == pugi::node_pcdata || type == pugi::node_cdata; }

// Whether the element has a CDATA section or, if `counts_inline_space`, text without a line break between two tags.
bool has_deliberate_space(pugi::xml_node element, bool counts_inline_space) {
    bool has_text = false;
    bool has_line_break = false;
    for (const pugi::xml_node node : element.children()) {
        const pugi::xml_node_type type = node.type();
        if (type == pugi::node_cdata) return true;
        if (type == pugi::node_pcdata && counts_inline_space) {
            has_text = true;
            if (std::string_view(node.value()).find('\n') != std::string_view::npos) has_line_break = true;
        } else if (type == pugi::node_element) {
            if (has_text && !has_line_break) return true;
            has_text = false;
            has_line_break = false;
        }
    }
    return has_text && !has_line_break;
}

void append_separator(std::string& json) {
    if (json.back() != '{' && json.back() != '[') json += ',';
}

// No character of an XML name needs an escape in JSON.
void append_key(std::string& json, std::string_view key, bool is_attribute = false) {
    append_separator(json);
    json += '"';
    if (is_attribute) json += '@';
    json += key;
    json += '"';
    json += ':';
}

}  // namespace

void json_mapper::append_root(std::string& json, pugi::xml_node root, std::string_view parent_path) {
    parent_path_ = parent_path;
    children_.clear();
    reordered_element_ = {};
    append_element(json, root, {});
}

std::string_view json_mapper::key_of(std::string_view name) const noexcept {
    if (!options_.strips_namespaces || name.starts_with("xml:")) return name;
    const std::size_t colon = name.find(':');
    return colon == std::string_view::npos ? name : name.substr(colon + 1);
}

void json_mapper::append_element(std::string& json, pugi::xml_node element, scope current) {
    if (current.depth > options_.max_depth)
        throw sdk::rejected("the XML document is nested more than ", options_.max_depth, " levels deep");
    json += '{';
    append_attributes(json, element, current);
    const std::size_t begin = children_.size();
    const bool has_late_text = collect_content(element, current);
    const auto selects_element = [&](const std::string& path) { return path == "*" || matches(element, path); };
    if (children_.size() == begin && attribute_keys_.empty() && std::ranges::none_of(options_.objects, selects_element)) {
        json.pop_back();
        sdk::append_json_text(json, text_);
        return;
    }

    const bool is_interleaved = group_children(begin);
    const bool loses_order = has_late_text || is_interleaved;
    const scope inner{current.depth + 1, current.preserves_space};
    if (loses_order && options_.keeps_order) {
        append_content_list(json, element, !text_.empty(), inner);
    } else {
        if (loses_order && reordered_element_.empty()) reordered_element_ = element;
        if (!text_.empty()) {
            append_key(json, "#text");
            sdk::append_json_text(json, text_);
        }
        append_groups(json, begin, inner);
    }
    children_.resize(begin);
    json += '}';
}

void json_mapper::append_attributes(std::string& json, pugi::xml_node element, scope& current) {
    attribute_keys_.clear();
    for (pugi::xml_attribute attribute = element.first_attribute(); !attribute.empty(); attribute = attribute.next_attribute()) {
        const std::string_view name = attribute.name();
        const std::string_view value = attribute.value();
        if (options_.strips_namespaces && (name == "xmlns" || name.starts_with("xmlns:"))) continue;
        if (name == "xml:space") current.preserves_space = value == "preserve";
        attribute_keys_.push_back(key_of(name));
        append_key(json, attribute_keys_.back(), true);
        sdk::append_json_text(json, value);
    }
    std::ranges::sort(attribute_keys_);
    const auto repeated = std::ranges::adjacent_find(attribute_keys_);
    if (repeated == attribute_keys_.end()) return;
    throw sdk::rejected("the XML document repeats an attribute: ", sdk::broker::quoted(*repeated), " of ",
                        sdk::broker::quoted(element.name()),
                        options_.strips_namespaces ? "; if their prefixes differ, set `namespaces: keep`" : "");
}

// Pushes the child elements and sets text_. Returns whether a part of that text follows a child element.
bool json_mapper::collect_content(pugi::xml_node element, scope current) {
    std::size_t count = 0;
    std::size_t leading_size = 0;
    text_.clear();
    for (pugi::xml_node node = element.first_child(); !node.empty(); node = node.next_sibling()) {
        const pugi::xml_node_type type = node.type();
        if (type == pugi::node_element) {
            const std::string_view key = key_of(node.name());
            if (count == 0 || children_.back().key != key) children_.push_back({key, node, 0, count, count});
            ++children_.back().count;
            ++count;
        } else if (is_text_node(type)) {
            text_ += node.value();
            if (count == 0) leading_size = text_.size();
        }
    }
    if (current.preserves_space) return text_.size() > leading_size;
    const bool may_be_indentation = count > 0 && options_.drops_indentation && !text_.empty() && is_blank(text_);
    if (may_be_indentation && !has_deliberate_space(element, options_.keeps_order)) text_.clear();
    if (options_.trims) text_.erase(text_.find_last_not_of(whitespace) + 1);
    const bool has_late_text = text_.size() > leading_size;
    if (options_.trims) text_.erase(0, text_.find_first_not_of(whitespace));
    return has_late_text;
}

// Moves each child behind the earlier ones with its key. Returns whether any has moved.
bool json_mapper::group_children(std::size_t begin) {
    const std::span<child> siblings = std::span(children_).subspan(begin);
    if (siblings.size() < 3) return false;
    std::ranges::sort(siblings, {}, [](const child& entry) { return std::tuple(entry.key.size(), entry.key, entry.position); });
    for (std::size_t i = 1; i < siblings.size(); ++i) {
        if (siblings[i].key == siblings[i - 1].key) siblings[i].group = siblings[i - 1].group;
    }
    std::ranges::sort(siblings, {}, [](const child& entry) { return std::pair(entry.group, entry.position); });
    return !std::ranges::is_sorted(siblings, {}, &child::position);
}

// It uses indices, because the stack grows while a child is written.
void json_mapper::append_groups(std::string& json, std::size_t begin, scope inner) {
    const std::size_t end = children_.size();
    for (std::size_t i = begin; i < end;) {
        const child first = children_[i];
        const bool is_repeated = first.count > 1 || (i + 1 < end && children_[i + 1].key == first.key);
        const auto selects_first = [&](const std::string& path) { return matches(first.node, path); };
        const bool is_array = is_repeated || std::ranges::any_of(options_.arrays, selects_first);
        append_key(json, first.key);
        if (is_array) json += '[';
        for (; i < end && children_[i].key == first.key; ++i) {
            for (pugi::xml_node node = children_[i].node; children_[i].count > 0; node = node.next_sibling()) {
                if (node.type() != pugi::node_element) continue;
                if (is_array) append_separator(json);
                append_element(json, node, inner);
                --children_[i].count;
            }
        }
        if (is_array) json += ']';
    }
}

void json_mapper::append_content_list(std::string& json, pugi::xml_node element, bool has_text, scope inner) {
    std::string text;
    const auto flush_text = [&] {
        if (text.empty()) return;
        append_separator(json);
        sdk::append_json_text(json, text);
        text.clear();
    };
    append_key(json, "#content");
    json += '[';
    for (const pugi::xml_node node : element.children()) {
        if (has_text && is_text_node(node.type())) text += node.value();
        if (node.type() != pugi::node_element) continue;
        flush_text();
        append_separator(json);
        json += '{';
        append_key(json, key_of(node.name()));
        append_element(json, node, inner);
        json += '}';
    }
    flush_text();
    json += ']';
}

bool json_mapper::matches(pugi::xml_node element, std::string_view path) const noexcept {
    for (; element.type() == pugi::node_element; element = element.parent()) {
        const std::string_view key = key_of(element.name());
        if (!path.ends_with(key)) return false;
        path.remove_suffix(key.size());
        if (path.empty()) return true;
        if (path.back() != '/' && path.back() != '.') return false;
        path.remove_suffix(1);
    }
    // A separator at its start anchors the path at the root.
    if (path.empty() || path == parent_path_) return true;
    return parent_path_.ends_with(path) && parent_path_[parent_path_.size() - path.size() - 1] == '/';
}

}  // namespace mqb::xml
