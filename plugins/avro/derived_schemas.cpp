#include "derived_schemas.hpp"

#include "avro/derived/row_encoder.hpp"

#include <mqb/sdk/broker/destination.hpp>

#include <utility>

namespace mqb::avro_format {

std::shared_ptr<message_kind> derived_schemas::kind_of(std::string_view notation) {
    const std::scoped_lock lock(mutex_);
    return kinds_.get(notation, [](std::string_view text) { return message_kind{types::schema(text.empty() ? "{}" : text)}; });
}

avro::column derived_schemas::columns_for(const message_kind& kind, const shared_file_schema& current, bool is_only_file) {
    avro::column own = kind.latest ? kind.latest->root : avro::root_column(kind.stated.root(), true);
    if (!current) return own;
    avro::column merged = current->root;
    const std::optional<std::string> conflict = avro::merge(merged, own);
    if (!conflict) return merged;
    // A kind that is new has probably replaced the old one.
    const bool has_other_root = own.type.kind != current->root.type.kind;
    if (!is_only_file && (!kind.latest || has_other_root)) return own;
    if (has_other_root)
        throw schema_registry::invalid(sdk::join("the payload has the type ", own.type.name(), ", but the file's records have ",
                                                 current->root.type.name(), "; write rolling files or objects"));
    if (!std::exchange(has_warned_, true))
        settings_.warn(
            sdk::join("the field ", sdk::broker::quoted(*conflict),
                      " has incompatible types in one Avro file, so it is written as text; declare one in a `types` step (logged once)"));
    return merged;
}

shared_file_schema derived_schemas::encode(message_kind& kind, const json::node& row, const types::json_nulls& nulls,
                                           shared_file_schema current, bool is_only_file, std::string& record) {
    const std::scoped_lock lock(mutex_);
    if (is_only_file) current = only_file_;
    const bool is_merged = kind.latest && (!current || current == kind.latest);
    if (!is_merged || !avro::try_encode_row(kind.latest->root, row, nulls, record)) {
        avro::column root = columns_for(kind, current, is_only_file);
        avro::widen(root, row);
        avro::encode_row(root, row, nulls, record);
        if (current && current->root == root) {
            kind.latest = current;
        } else if (!kind.latest || kind.latest->root != root) {
            std::string text = avro::print_schema(root, names_);
            kind.latest = std::make_shared<const file_schema>(file_schema{std::move(root), std::move(text)});
        }
    }
    if (is_only_file) only_file_ = kind.latest;
    return kind.latest;
}

}  // namespace mqb::avro_format
