#include "host/config/repair/tree_edits.hpp"

#include "host/config/equivalents.hpp"
#include "host/config/repair/key_edits.hpp"
#include "host/config/repair/move_edits.hpp"
#include "host/config/repair/structure_edits.hpp"
#include "host/config/repair/token_edits.hpp"
#include "host/config/repair/value_edits.hpp"

#include <algorithm>

namespace mqb::config::repair {

namespace {

constexpr std::size_t most_keys_of_item = 8;
constexpr std::size_t most_copied_members = 10'000;  // each of the many moves copies the maps that it changes

// The keys that the error can be about. One about a list item is about all of its keys.
std::vector<trail> suspected_keys(trail way, const finding& error) {
    const bool is_about_item = error.path.ends_with(']') && way.size() > 1;
    if (way.back().is_item()) {
        if (way.back().value()->entries.empty()) return {};
        way.push_back({way.back().value(), 0});
    }
    if (!is_about_item) return {way};
    std::vector<trail> keys{way};
    for (std::size_t i = 0; i < std::min(way.back().owner->entries.size(), most_keys_of_item); ++i)
        if (i != way.back().index) keys.emplace_back(way).back().index = i;
    return keys;
}

}  // namespace

std::vector<tree_edit> tree_edits(const node_ptr& root, const finding& error, const known_types& types) {
    const trail way = trail_to(root, error.at);
    std::vector<tree_edit> edits;
    if (!way.empty()) {
        rewrite_tokens(way, error, edits);
        rewrite_text(way, error, types, edits);
        reshape_rows(way, edits);
        if (error.code != finding_code::wrong_shape && is_listed("login_key", way.back().key())) flatten_options(way, types, edits);
    }
    if (error.code == finding_code::wrong_shape) {
        if (root->what == shape::list) reshape_root(root, edits);
        const std::vector<trail> keys = way.empty() ? std::vector<trail>{} : suspected_keys(way, error);
        if (!keys.empty()) unwrap_type(keys.front(), types, edits);
        for (const trail& key : keys) rename_key(key, error, types, edits);
        if (!keys.empty()) unwrap_output(keys.front(), edits);
        for (const trail& key : keys) translate_to_step(key, edits);
        for (const trail& key : keys) remove_implied_key(key, edits);
        if (!keys.empty()) quote_map(keys.front(), types, edits);
        if (!way.empty()) reshape_value(way, types, edits);
        translate_cases(way, edits);
        const auto is_large = [](const member_place& one) {
            return one.owner->entries.size() + one.owner->items.size() > most_copied_members;
        };
        if (!keys.empty() && std::ranges::none_of(keys.front(), is_large)) {
            move_outer_key(keys.front(), edits);
            for (const trail& key : keys) move_key(key, types, edits);
        }
        for (const trail& key : keys) flatten_options(key, types, edits);
        for (const trail& key : keys) move_to_properties(key, types, edits);
        for (const trail& key : keys) remove_key(key, edits);
    }
    std::erase_if(edits, [](const tree_edit& edit) { return !edit.fresh; });
    return edits;
}

}  // namespace mqb::config::repair
