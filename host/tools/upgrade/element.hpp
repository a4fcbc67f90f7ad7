// An editable YAML or JSON document that keeps the text around its values.
#pragma once

#include "host/config/node.hpp"

#include <list>
#include <stdexcept>

namespace mqb::host::upgrade {

// Ends an upgrade. The text is for the user.
struct refusal : std::runtime_error {
    using std::runtime_error::runtime_error;
};

enum class style : std::uint8_t {
    generated,  // has no text, and is printed from its value
    scalar,
    alias,
    block,
    flow,
    pair,  // a map without braces in a flow list
};

// The text of an entry or a list item, in the order of the file.
struct spelling {
    style form = style::generated;
    std::string before;     // line breaks, comments and indentation; empty: the `spacing` of the collection
    std::string key;        // empty: printed from the element's key
    std::string separator;  // ":" or "-"
    std::string lead;       // blanks, anchor and tag
    std::string scalar;     // or the alias
    std::string closing;    // after the last child
    std::string gap;        // before the comma
    std::string after;      // the comment on the same line

    std::string anchor;
    std::string spacing = " ";  // the `before` of a new child
    bool is_compact = false;    // the first child follows the bracket or dash on its line, after `padding`
    std::string padding;
    bool has_final_comma = false;
};

// An entry of a map, an item of a list, or the root. An alias and a merge key are expanded into children of their own, so that each use
// can be edited alone. Edits keep the addresses of elements.
struct element {
    std::string key;
    config::shape what = config::shape::null;
    std::string text;  // variables are not expanded
    bool is_quoted = false;
    bool is_omitted = false;
    std::list<element> children;
    spelling written;

    std::string path;           // before the edits, as the loader spells it; empty for a new element
    config::position at;        // likewise
    std::string component;      // the type of the component whose options or pin this is
    std::string note;           // of a pin; becomes a comment
    bool is_removed = false;    // only its comments are printed
    bool is_merge = false;      // the entry "<<"
    bool is_inherited = false;  // a merge key supplies it

    // Without removed children and merge keys.
    [[nodiscard]] std::vector<element*> members();
    [[nodiscard]] element* find(std::string_view name);
    element& add(std::string name);
    void rename(std::string name);
    // Keeps the kind of quotes.
    void set_text(std::string value);
    void assign(const config::node& value);

    // Makes this child of `parent` an empty map in the style of `parent`.
    void start_map_in(const element& parent);
    // Makes the value of this child of `parent` the only entry of a map.
    void nest_value(std::string name, const element& parent);
    // Moves a child of `source` here, with its comments.
    void adopt(element& child, element& source);
    // Adds an entry in front of a child.
    element& insert_before(const element& child, std::string name);
};

struct document {
    std::string header;  // whole lines above the first entry
    element root;
    std::string trailer;
    bool is_json = false;
};

}  // namespace mqb::host::upgrade
