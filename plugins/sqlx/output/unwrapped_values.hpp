// A row that was taken out of a Debezium event has intervals in microseconds, and bits with the lowest byte first.
// Their columns would read them as seconds, and with the highest byte first.
#pragma once

#include "outgoing.hpp"
#include "sql/dialect.hpp"
#include "sql/json_fields.hpp"
#include "sql/literals.hpp"

#include <mqb/sdk/broker/values.hpp>

#include <algorithm>

namespace mqb::sqlx {

inline bool has_debezium_metadata(sdk::metadata_view metadata) {
    return metadata.get("cdc.encodings").has_value() || metadata.get("__debezium.context.connectorName").has_value();
}

inline bool has_unknown_byte_order(const outgoing& item, const json_field& field) {
    if (field.parsed.kind != type::text) return false;
    const std::string_view text = field.parsed.data;
    const bool is_binary = field.declared != nullptr && field.declared->type.kind == types::type_kind::binary;
    if (!is_binary && (is_bit_string(text) || text == "true")) return false;
    const bool is_foreign_binary = is_binary && item.change.server != changes::origin::mysql;
    if (!is_foreign_binary && !has_debezium_metadata(item.message.metadata())) return false;
    std::string bytes;
    return sdk::broker::decode_base64(text, bytes) && !std::equal(bytes.begin(), bytes.end(), bytes.rbegin());
}

inline bool has_unknown_unit(const outgoing& item, const json_field& field) {
    return field.raw != "0" && is_json_number(field.raw) && has_debezium_metadata(item.message.metadata());
}

struct ambiguous_column {
    std::size_t index;
    bool is_bits;  // otherwise an interval
};

inline std::vector<ambiguous_column> ambiguous_columns_of(const table_description& table) {
    std::vector<ambiguous_column> found;
    for (std::size_t index = 0; index < table.columns.size(); ++index) {
        const column& target = table.columns[index];
        const std::string_view declared = target.base_type.empty() ? target.declared_type : target.base_type;
        const bool is_bits = declared.starts_with("bit(") || declared.starts_with("bit varying");
        if (is_bits || declared.starts_with("interval")) found.push_back({index, is_bits});
    }
    return found;
}

// Describes the first field that one of these columns may misread. Empty if there is none.
inline std::string unwrapped_value_problem(const outgoing& item, std::span<const json_field> fields, const table_description& table,
                                           std::span<const ambiguous_column> candidates) {
    for (const auto& [index, is_bits] : candidates) {
        const column& target = table.columns[index];
        for (const json_field& field : fields) {
            const bool is_ambiguous = is_bits ? has_unknown_byte_order(item, field) : has_unknown_unit(item, field);
            if (!is_ambiguous || table.find(field.name) != &target) continue;
            return sdk::join("the field '", field.name, is_bits ? "' has bits in an unknown byte order" : "' is a number without a unit",
                             "; for Debezium's rows set format: debezium and flattened: true, or set on_unknown_encoding: guess for ",
                             is_bits ? "the highest byte first" : "seconds");
        }
    }
    return {};
}

}  // namespace mqb::sqlx
