// One data item of a copybook: a field, a group, or an area that has several definitions.
#pragma once

#include "picture.hpp"

#include <optional>
#include <vector>

namespace mqb::copybook {

enum class item_kind { field, group, choice };

enum class storage {
    display,
    national,
    packed,
    unsigned_packed,  // COMP-6, which has no sign nibble
    binary,
    native_binary,   // COMP-5
    compact_binary,  // COMP-X
    pointer,
    short_float,
    long_float,
};

struct sign_position {
    bool is_leading = false;
    bool is_separate = false;
};

struct literal {
    enum class kind { text, bytes, number };
    kind type = kind::text;
    std::string text;
    bool repeats = false;  // ALL, or a figurative constant such as SPACES
};

struct value_range {
    literal low;
    literal high;
};

// A level-88 entry.
struct condition_name {
    std::string name;
    std::vector<value_range> ranges;
};

struct item {
    // Set by the parser.
    item_kind kind = item_kind::field;
    std::size_t line = 0;
    std::size_t level = 0;
    std::string name;  // empty for FILLER and for a choice
    std::string redefines;
    std::string picture_text;
    std::optional<storage> usage;
    std::size_t binary_size = 0;  // of a usage that states it, such as BINARY-LONG
    std::optional<sign_position> sign;
    bool is_synchronized = false;
    bool is_justified = false;
    bool is_blank_when_zero = false;
    std::size_t min_occurs = 0;
    std::size_t max_occurs = 0;  // 0: not a table
    std::string counter_name;
    std::optional<literal> initial_value;
    std::vector<condition_name> conditions;
    std::vector<item> children;
    std::string source_warning;  // only in the root

    // Set by the layout. Offsets and sizes are those of a record whose tables are full.
    std::size_t index = 0;  // in source order
    item* parent = nullptr;
    std::string key;  // in JSON. Without one, the members of the item belong to the enclosing object
    picture format;
    std::size_t offset = 0;
    std::size_t size = 0;  // of one occurrence
    std::size_t alignment = 1;
    bool has_variable_size = false;
    bool follows_variable_sibling = false;
    const item* counter = nullptr;
    std::vector<const item*> control_fields;  // the counters and selectors within this item, which may be one itself

    bool is_table() const noexcept { return max_occurs > 0; }
    bool is_float() const noexcept { return usage == storage::short_float || usage == storage::long_float; }
    bool is_binary() const noexcept {
        return usage == storage::binary || usage == storage::native_binary || usage == storage::compact_binary;
    }
    bool is_number() const noexcept { return format.type == category::number || format.type == category::edited_number; }
    // Unlike the definitions of another area, level-01 records each have their own length.
    bool is_record_choice() const noexcept { return kind == item_kind::choice && level == 1; }
};

}  // namespace mqb::copybook
