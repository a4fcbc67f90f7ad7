#include "metadata_types.hpp"

#include "row_decoder.hpp"
#include "types/notation.hpp"

#include <mqb/sdk/status.hpp>

namespace mqb::changes {

namespace {

field_type read_captured_row(std::string_view text) {
    json::document parsed;
    const json::node columns = parsed.read(text, "the metadata cdc.encodings");
    if (!columns.is_object() || columns.size() > max_columns)
        throw sdk::rejected("the metadata cdc.encodings is not an object of at most ", max_columns, " columns");
    field_type row;
    for (const json::node& entry : columns) {
        std::optional<field_type> type = captured_type(entry.text);
        if (!type)
            throw sdk::rejected("the metadata cdc.encodings has the unknown encoding \"", excerpt(entry.text), "\" for \"",
                                excerpt(entry.name), "\"; upgrade to the capture's version");
        type->name = entry.name;
        row.children.push_back(std::move(*type));
    }
    return row;
}

field_type read_source_row(std::string_view definition) {
    json::document parsed;
    const json::node table = parsed.read(definition, "the metadata cdc.columns");
    const origin server = table["dialect"].text == "postgres" ? origin::postgres : origin::mysql;
    field_type row;
    for (const json::node& entry : table["columns"]) {
        const sql_type type(entry[entry["base_type"].exists() ? "base_type" : "type"].text);
        row.children.push_back(assumed_type(type, server, server));
        row.children.back().name = entry["name"].text;
    }
    return row;
}

const field_type* if_object(const field_type* declared) noexcept {
    return declared != nullptr && declared->declaration->type.kind == types::type_kind::object ? declared : nullptr;
}

}  // namespace

const field_type* metadata_types::declared_row(std::string_view notation, operation action, bool is_wrapped) try {
    if (notation.empty()) return nullptr;
    const auto read = [](std::string_view text) {
        declared_payload result;
        result.root = std::make_unique<types::field>(types::parse_notation(text, types::metadata_key));
        result.type = declared_type(*result.root);
        return result;
    };
    const field_type* event = &declared_.get(notation, read)->type;
    if (const field_type* const payload = is_wrapped ? if_object(event->find("payload")) : nullptr) event = payload;
    if (action == operation::record) return if_object(event);
    const field_type* const image = if_object(event->find("after"));
    return image == nullptr && action == operation::tombstone ? if_object(event) : image;
} catch (const types::type_error& error) { throw sdk::rejected(error.what()); }

const field_type* metadata_types::captured_row(std::string_view encodings) {
    return encodings.empty() ? nullptr : captured_.get(encodings, read_captured_row).get();
}

const field_type* metadata_types::source_row(std::string_view definition) {
    return definition.empty() ? nullptr : sources_.get(definition, read_source_row).get();
}

}  // namespace mqb::changes
