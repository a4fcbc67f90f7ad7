#include "writing/stated_types.hpp"

#include "types/plain_values.hpp"
#include "writing/inference.hpp"
#include "writing/widening.hpp"

#include <mqb/sdk/text.hpp>

#include <algorithm>
#include <utility>

namespace mqb::parquet_format {

namespace {

bool stores_encoded_form(const value_type& column, types::encoding form) {
    switch (form) {
        case types::encoding::plain:
        case types::encoding::unscaled: return false;
        case types::encoding::utc:
        case types::encoding::hex:
        case types::encoding::latin1:
        case types::encoding::text: return column.kind == type_kind::string;
        default: return column.is_integer();
    }
}

// An existing column of milliseconds as integers, or of hexadecimal strings, continues to get those.
void keep_encoded_forms(types::field& stated, const field& column) {
    const bool is_instant = stated.type.kind == type_kind::local_timestamp && stated.type.form == types::encoding::utc;
    if (is_instant && column.type.kind == type_kind::timestamp) stated.type.kind = type_kind::timestamp;
    if (stores_encoded_form(column.type, stated.type.form)) stated.type = column.type;
    if (stated.type != column.type) return;
    for (types::field& child : stated.children) {
        const auto found = std::ranges::find(column.children, child.name, &field::name);
        if (found != column.children.end()) keep_encoded_forms(child, *found);
    }
}

class type_merger {
public:
    type_merger(const field& schema, merge_rules rules) : members_(schema), rules_(rules) {}

    void merge_children(field& parent, const types::field& stated, const json::node& value, const std::string& prefix) {
        if (rules_.adds_columns && has_unstated_member(stated, value))
            for (const json::node& member : value) members_.find_or_add(parent, member.name);
        for (const types::field& child : stated.children) {
            if (!rules_.adds_columns && std::ranges::count(parent.children, child.name, &field::name) == 0) continue;
            field& column = members_.find_or_add(parent, child.name);
            const bool is_key = parent.type.kind == type_kind::map && &child == stated.children.data();
            if (is_key) column.is_required = true;
            merge_type(column, is_key ? storable_key_type(child) : storable_type(child), prefix + child.name);
            if (!column.type.is_nested() || column.type != child.type) continue;
            const json::node inner = parent.type.is_repeated() ? value.first_child() : value[child.name];
            merge_children(column, child, inner, sdk::join(prefix, child.name, "."));
        }
    }

    merged_columns changes;

private:
    static bool has_unstated_member(const types::field& stated, const json::node& value) {
        if (stated.type.kind != type_kind::object || !value.is_object()) return false;
        for (const json::node& member : value)
            if (stated.find(member.name) == nullptr) return true;
        return false;
    }

    void merge_type(field& column, const value_type& stated, const std::string& path) {
        if (stated.kind == type_kind::null) return;
        if (column.type.kind == type_kind::null) give_first_type(column, stated);
        const bool was_stated = std::exchange(column.is_stated, true);
        if (column.origin == type_origin::declared) return;
        const bool keeps_range = rules_.repeats_rows && column.has_extreme_value->load();
        const value_type wider = wider_type(column.type, stated, keeps_range);
        if (wider != column.type) {
            column.type = wider;
            column.children.clear();
            changes.widened.push_back(path);
        } else if (wider.kind != stated.kind && !was_stated) {
            changes.kept.push_back(path);
        }
    }

    member_adder members_;
    merge_rules rules_;
};

// A name can contain the separators of a path, so each member is tried.
const types::field* field_at(const types::field& parent, std::string_view path) {
    if (path.empty()) return &parent;
    if (parent.type.is_repeated()) {
        const std::size_t step = std::min(path.find_first_of(".[", 1), path.size());
        return field_at(parent.children.back(), path.substr(step));
    }
    if (!path.starts_with('.')) return nullptr;
    path.remove_prefix(1);
    for (const types::field& member : parent.children) {
        if (!path.starts_with(member.name)) continue;
        if (const types::field* const found = field_at(member, path.substr(member.name.size()))) return found;
    }
    return nullptr;
}

}  // namespace

stated_types::stated_types(std::string_view text, const field& schema)
    : notation_(text), root_(types::parse_notation(text, types::metadata_key)) {
    keep_encoded_forms(root_, schema);
    needs_decoding_ = types::needs_decoding(root_);
}

std::string_view stated_types::plain_payload(std::string_view payload, std::string& scratch, types::json_nulls& nulls) const {
    if (!needs_decoding_) return payload;
    scratch.clear();
    types::append_plain(scratch, payload, root_, &nulls);
    return scratch;
}

merged_columns stated_types::merge_into(field& schema, const json::node& row, merge_rules rules) const {
    if (root_.type.kind != type_kind::object) return {};
    type_merger merger(schema, rules);
    merger.merge_children(schema, root_, row, "");
    schema.is_stated = true;
    if (!merger.changes.widened.empty()) ++schema.generation;
    return std::move(merger.changes);
}

std::string stated_types::type_at(std::string_view path) const {
    const types::field* const found = field_at(root_, path);
    return found && found->type.kind != type_kind::unknown ? found->type.name() : "";
}

}  // namespace mqb::parquet_format
