// A parsed copybook with the size, the offset and the JSON key of each item.
#pragma once

#include "item.hpp"
#include "lexer.hpp"
#include "settings.hpp"

namespace mqb::copybook {

// Items point to each other, so a layout cannot be copied.
class layout {
public:
    // Throws source_error or sdk::bad_config.
    layout(std::string_view source, const record_settings& settings);
    layout(const layout&) = delete;
    layout& operator=(const layout&) = delete;

    const item& root() const noexcept { return root_; }
    // By item::index.
    const std::vector<item*>& items() const noexcept { return items_; }

    struct named_item {
        item* entry;
        const condition_name* condition;  // if the name is one of its level-88 entries
    };
    // Finds `NAME`, `NAME OF GROUP` or `GROUP.NAME`, in any case, in the smallest group around `scope` that has it. Throws sdk::failure.
    named_item find(std::string_view reference, const item& scope) const;
    // Makes a record_cursor track `field`, so that it can be read on arrival at `user`. Throws sdk::failure if that is impossible.
    static void add_control_field(item& field, const item& user);

private:
    void place(item& entry, std::size_t offset, const record_settings& settings);
    void place_children(item& group, const record_settings& settings);
    void link_counter(item& table) const;

    item root_;
    std::vector<item*> items_;
    std::multimap<std::string, named_item> names_;  // in upper case
};

// The first key at or below this item, or nothing if it has only fillers.
std::string_view first_key(const item& entry) noexcept;

constexpr std::size_t aligned(std::size_t offset, std::size_t alignment) noexcept { return (offset + alignment - 1) & ~(alignment - 1); }

}  // namespace mqb::copybook
