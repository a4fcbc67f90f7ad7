#include "host/tools/upgrade/aliases.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace mqb::host::upgrade {

namespace {

bool has_same_value(element& first, element& second) {
    if (first.what != second.what || first.text != second.text || first.is_omitted != second.is_omitted) return false;
    const std::vector<element*> members = first.members();
    const std::vector<element*> others = second.members();
    if (members.size() != others.size()) return false;
    for (std::size_t i = 0; i < members.size(); ++i) {
        element* const other = members[i]->key == others[i]->key ? others[i] : second.find(members[i]->key);
        if (other == nullptr || !has_same_value(*members[i], *other)) return false;
    }
    return true;
}

// Visits the elements in the order in which they are printed, so anchors_ has the anchors that an alias can see.
class alias_reconciler {
public:
    void visit(element& value) {
        if (value.is_removed) return;
        if (value.written.form == style::alias) {
            element* const anchor = anchor_of(value);
            if (anchor != nullptr && has_same_value(*anchor, value)) return;
            replace_alias(value);
        }
        anchors_.erase(value.written.anchor);
        for (element& child : value.children) child.is_inherited = false;
        std::set<std::string> merged_keys;
        for (element& child : value.children) {
            if (child.is_merge)
                reconcile_merge(child, value, merged_keys);
            else
                visit(child);
        }
        if (!value.written.anchor.empty()) anchors_[value.written.anchor] = &value;
    }

private:
    [[nodiscard]] element* anchor_of(const element& alias) const {
        if (alias.written.form != style::alias) return nullptr;
        const auto anchor = anchors_.find(alias.written.scalar.substr(1));
        return anchor == anchors_.end() ? nullptr : anchor->second;
    }

    static void replace_alias(element& alias) {
        alias.written.form = style::generated;
        if (alias.what != config::shape::map) return;
        element& merge = alias.children.emplace_front();
        merge.is_merge = true;
        merge.written.form = style::alias;
        merge.written.key = "<<";
        merge.written.lead = " ";
        merge.written.scalar = alias.written.scalar;
    }

    // Empty unless every source is an alias of a map.
    [[nodiscard]] std::vector<element*> entries_of(element& merge) const {
        std::vector<element*> entries;
        for (const element* const alias : merge.what == config::shape::list ? merge.members() : std::vector{&merge}) {
            element* const source = anchor_of(*alias);
            if (source == nullptr || source->what != config::shape::map) return {};
            std::ranges::copy(source->members(), std::back_inserter(entries));
        }
        return entries;
    }

    // A pin that only the anchor needs is harmless in a component of the same type, where null restores the former default.
    void reconcile_merge(element& merge, element& map, std::set<std::string>& merged_keys) const {
        const std::vector<element*> entries = entries_of(merge);
        const auto is_tolerable = [&](const element* entry) {
            return map.find(entry->key) != nullptr || (!entry->note.empty() && !map.component.empty() && entry->component == map.component);
        };
        merge.is_removed = entries.empty() || !std::ranges::all_of(entries, is_tolerable);
        if (merge.is_removed) return;
        bool is_useful = !merge.written.separator.empty();  // the user wrote it
        for (element* const entry : entries) {
            if (!merged_keys.insert(entry->key).second) continue;
            element* own = map.find(entry->key);
            if (own == nullptr) {
                own = &map.add(entry->key);
                own->note = "without this, the value of the anchor applies";
                own->component = map.component;
            }
            own->is_inherited = own->written.separator.empty() && has_same_value(*own, *entry);
            is_useful = is_useful || own->is_inherited;
        }
        merge.is_removed = !is_useful;
    }

    std::map<std::string, element*> anchors_;
};

}  // namespace

void reconcile_aliases(element& root) { alias_reconciler{}.visit(root); }

}  // namespace mqb::host::upgrade
