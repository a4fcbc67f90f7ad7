// Writes a parsed XML element as JSON: attributes as `@name`, then text as `#text`, then the child elements, grouped by name.
#pragma once

#include <pugixml.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace mqb::xml {

struct mapping_options {
    std::vector<std::string> arrays;        // names, or ends of paths with `/` or `.` between the names
    std::vector<std::string> objects = {};  // likewise, or `*` for all
    bool strips_namespaces = false;
    bool trims = false;
    bool drops_indentation = true;  // false if the parser has done it
    bool keeps_order = false;       // writes `#content` where grouping would lose the order
    int max_depth = 0;              // below the root
};

// Threads: one at a time. Its buffers are reused.
class json_mapper {
public:
    explicit json_mapper(mapping_options options) : options_(std::move(options)) {}

    // Appends the content of the element, without its name. Throws sdk::rejected.
    // `parent_path`, such as `/shop/orders`, names the ancestors of an element that was parsed without them.
    void append_root(std::string& json, pugi::xml_node root, std::string_view parent_path = {});
    void release_memory() { children_ = std::vector<child>(); }
    std::string_view key_of(std::string_view name) const noexcept;
    // The first element of the last document whose content lost its order, or an empty node.
    pugi::xml_node reordered_element() const noexcept { return reordered_element_; }

private:
    // Elements with one key that no other element separates. `node` is the first.
    struct child {
        std::string_view key;
        pugi::xml_node node;
        std::size_t count;
        std::size_t position;
        std::size_t group;  // the position of the first sibling with this key
    };
    struct scope {
        int depth = 0;
        bool preserves_space = false;
    };

    void append_element(std::string& json, pugi::xml_node element, scope current);
    void append_attributes(std::string& json, pugi::xml_node element, scope& current);
    bool collect_content(pugi::xml_node element, scope current);
    bool group_children(std::size_t begin);
    void append_groups(std::string& json, std::size_t begin, scope inner);
    void append_content_list(std::string& json, pugi::xml_node element, bool has_text, scope inner);
    bool matches(pugi::xml_node element, std::string_view path) const noexcept;

    mapping_options options_;
    std::string_view parent_path_;
    std::vector<child> children_;  // a stack with the children of each open element
    std::vector<std::string_view> attribute_keys_;
    std::string text_;  // of the innermost open element
    pugi::xml_node reordered_element_;
};

}  // namespace mqb::xml
