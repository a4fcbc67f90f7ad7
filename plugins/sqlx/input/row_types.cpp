#include "row_types.hpp"

#include "dialects/logical_types.hpp"
#include "types/notation.hpp"

namespace mqb::sqlx {

namespace {

// SQLite enforces neither widths nor scales, and has no format for dates.
types::value_type affinity_type_of(const column& source) {
    using types::type_kind;
    switch (source.kind) {
        case type::integer: return {type_kind::signed_integer, 64};
        case type::boolean: return {type_kind::boolean};
        case type::text: return {type_kind::string};
        case type::binary: return {type_kind::binary};
        case type::json: return {type_kind::json};
        default: break;
    }
    if (!has_any_part(lower_case(source.declared_type), {"real", "floa", "doub", "num", "dec"})) return {};
    return {type_kind::floating, 64};
}

types::value_type stored_type_of(value cell, type column_kind, types::value_type declared) {
    using types::type_kind;
    constexpr std::size_t double_digits = 15;
    if (cell.is_null()) return declared;
    if (cell.kind == type::binary) return {type_kind::binary};
    if (cell.kind == column_kind || column_kind == type::json) return declared;
    if (cell.kind == type::integer && column_kind == type::number && cell.data.size() <= double_digits) return declared;
    if (cell.kind == type::text && column_kind == type::binary) return {type_kind::string};  // it must not pass for base64
    return {};
}

}  // namespace

void row_types::follow(const dialect& language, columns names, values row, std::string_view omitted) {
    bool has_changed = columns_.size() != row.size();
    columns_.resize(row.size());
    for (std::size_t i = 0; i < row.size(); ++i) {
        const column& source = names[i];
        typed_column& known = columns_[i];
        if (known.name != source.name || known.declaration != source.declared_type) {
            const types::value_type declared = declared_type_of(language, source);
            known = {source.name, source.declared_type, declared, declared};
            has_changed = true;
        }
        const bool has_json_null = row[i].kind == type::json && base::trim(row[i].data) == "null";
        has_changed = has_changed || has_json_null != known.has_json_null;
        known.has_json_null = has_json_null;
        if (language.traits.enforces_types) continue;
        const types::value_type stored = stored_type_of(row[i], source.kind, known.declared);
        has_changed = has_changed || stored != known.current;
        known.current = stored;
    }
    if (has_changed) write_notation(omitted);
}

types::value_type row_types::declared_type_of(const dialect& language, const column& source) const {
    if (!language.traits.enforces_types) return affinity_type_of(source);
    if (settings_.bits == bit_format::number && source.declared_type.starts_with("bit(")) {
        if (source.declared_type == "bit(1)") return {types::type_kind::boolean};
        return {types::type_kind::unsigned_integer, 64};
    }
    return payload_type_of(language, source.declared_type, settings_.timestamps == timestamp_format::rfc3339);
}

// A query can give two columns one name, which then has no type.
void row_types::write_notation(std::string_view omitted) {
    std::vector<types::field> members;
    for (const typed_column& known : columns_) {
        const bool is_unique = std::ranges::count(columns_, known.name, &typed_column::name) == 1;
        if (is_unique && known.name != omitted) members.push_back({known.name, known.current, known.has_json_null});
    }
    notation_ = types::notation_of(types::object_of(std::move(members)));
}

}  // namespace mqb::sqlx
