// A YAML tree that keeps the order of its keys and can carry comments.
#pragma once

#include <concepts>
#include <initializer_list>
#include <list>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace mqb::connect_import {

/// A string is printed as the route file's reader must see it, so `${…}` stays a variable or a template. See `literal`.
/// References to children stay valid while others are added.
class node {
public:
    /// An empty map.
    node();
    node(std::string text);
    node(const char* text);
    node(bool value);
    template <std::integral Number>
    node(Number value) : node(unquoted(std::to_string(value))) {}
    node(const std::vector<std::string>& items);
    node(const node& other);
    node& operator=(node other);
    ~node();

    static node map(std::initializer_list<std::pair<std::string, node>> entries);
    static node list();
    static node null() { return unquoted("null"); }
    /// A scalar such as `1.5` or `5s`.
    static node unquoted(std::string text);

    /// The entry of a map, which is added if it is missing.
    node& operator[](std::string_view key);
    [[nodiscard]] const node* find(std::string_view key) const;
    void erase(std::string_view key);
    /// Both turn an empty map into a list, and return the new item.
    node& append(const node& item);
    node& prepend(const node& item);
    /// Adds a comment line above this entry.
    node& comment(std::string line);

    [[nodiscard]] bool empty() const { return children_.empty() && text_.empty(); }
    [[nodiscard]] bool is_map() const { return kind_ == kind::map; }
    [[nodiscard]] bool is_list() const { return kind_ == kind::list; }
    [[nodiscard]] const std::string& text() const { return text_; }
    [[nodiscard]] const std::string& key() const { return key_; }
    [[nodiscard]] const std::list<node>& children() const { return children_; }
    [[nodiscard]] std::string yaml() const;

private:
    enum class kind { map, list, string, unquoted };

    [[nodiscard]] std::string flow(bool nested) const;
    [[nodiscard]] bool fits_line(std::size_t column) const;
    [[nodiscard]] bool has_inner_comments() const;
    [[nodiscard]] int depth() const;
    [[nodiscard]] std::string block(std::size_t indent) const;

    kind kind_ = kind::map;
    std::string key_;
    std::string text_;
    std::vector<std::string> comments_;
    std::list<node> children_;
};

}  // namespace mqb::connect_import
