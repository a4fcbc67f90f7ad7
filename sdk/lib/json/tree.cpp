#include "json/tree.hpp"

#include <mqb/sdk/broker/destination.hpp>
#include <mqb/sdk/status.hpp>

#include <algorithm>
#include <bitset>

namespace mqb::json {

namespace {

// The recursion is bounded by base::max_json_depth.
void copy_value(const node& source, sdk::json_value& target) {
    target.kind = source.kind;
    target.boolean = source.raw.front() == 't';
    target.text.clear();
    if (source.is_string() || source.is_number()) target.text += source.text;
    target.items.resize(source.is_array() ? source.size() : 0);
    target.members.resize(source.is_object() ? source.size() : 0);
    std::size_t position = 0;
    for (const node& child : source) {
        if (source.is_object() && target.members[position].name != child.name) target.members[position].name = child.name;
        copy_value(child, source.is_object() ? target.members[position].value : target.items[position]);
        ++position;
    }
}

// Whether the lengths and the outer bytes of the keys already tell them apart, as they do in most small objects.
bool has_distinct_key_marks(const sdk::json_value& object) noexcept {
    std::bitset<256> seen;
    for (const sdk::json_member& child : object.members) {
        const std::string& key = child.name;
        const std::size_t mark =
            key.empty() ? 0 : (key.size() * 47 + static_cast<unsigned char>(key.front() * 7 + key.back())) % seen.size();
        if (seen[mark]) return false;
        seen[mark] = true;
    }
    return true;
}

}  // namespace

sdk::json_value read_tree(std::string_view text, std::string_view subject) try {
    thread_local document reused({.max_values = max_converted_values});
    sdk::json_value tree;
    copy_value(reused.read(text, subject), tree);
    reused.clear();
    return tree;
} catch (const std::bad_alloc&) { rethrow_lack_of_memory(text.size()); }

const sdk::json_value& tree_reader::read(std::string_view text) try {
    require_distinct_keys(read_with_repeated_keys(text));
    return tree_;
} catch (const std::bad_alloc&) {
    tree_ = {};
    rethrow_lack_of_memory(text.size());
}

const sdk::json_value& tree_reader::read_with_repeated_keys(std::string_view text, std::string_view subject) try {
    constexpr std::size_t renewal_bytes = 1 << 20;
    if (bytes_read_ > renewal_bytes) {
        tree_ = {};
        keys_ = std::vector<std::string_view>();
        bytes_read_ = 0;
    }
    bytes_read_ += text.size();
    copy_value(document_.read(text, subject), tree_);
    document_.clear();
    return tree_;
} catch (const std::bad_alloc&) {
    tree_ = {};
    rethrow_lack_of_memory(text.size());
}

void tree_reader::require_distinct_keys(const sdk::json_value& value) {
    for (const sdk::json_value& item : value.items) require_distinct_keys(item);
    for (const sdk::json_member& child : value.members)
        if (!child.value.items.empty() || !child.value.members.empty()) require_distinct_keys(child.value);
    if (value.members.size() < 2 || has_distinct_key_marks(value)) return;
    keys_.clear();
    for (const sdk::json_member& child : value.members) keys_.emplace_back(child.name);
    std::ranges::sort(keys_);
    const auto repeated = std::ranges::adjacent_find(keys_);
    if (repeated != keys_.end()) throw sdk::rejected("the JSON repeats the key ", sdk::broker::quoted(*repeated));
}

}  // namespace mqb::json
