#include "deriving_encoder.hpp"

#include "avro/derived/row_encoder.hpp"

#include <algorithm>

namespace mqb::schema_registry {

namespace {

bool has_inferred_types(const avro::column& parent) {
    return parent.is_inferred || parent.type.kind == types::type_kind::unknown || std::ranges::any_of(parent.children, has_inferred_types);
}

}  // namespace

std::uint32_t deriving_encoder::encode(const std::string& topic, const std::string& subject, std::string_view json,
                                       std::string_view notation, std::string& body) try {
    version_key_.assign(subject).append("\n").append(notation);
    const auto first_version = [notation](std::string_view) { return version{types::schema(notation.empty() ? "{}" : notation)}; };
    version& current = *versions_.get(version_key_, first_version);
    std::string rewritten;
    types::json_nulls nulls;
    const json::node row = parse(current.stated.plain_payload(json, rewritten, &nulls));
    if (current.id && avro::try_encode_row(current.root, row, nulls, body)) return *current.id;

    if (current.root.type.kind != types::type_kind::object) throw invalid("a schema is derived only for a JSON object; set schema_file");
    try {
        return encode_new_version(current, topic, subject, row, nulls, body);
    } catch (const invalid& error) {
        // The subject may have a later version, whose types the inferred fields must adopt.
        if (!registry_.recheck(subject, error.what())) throw;
    }
    return encode_new_version(current, topic, subject, row, nulls, body);
} catch (const types::type_error& error) { throw invalid(error.what()); }

std::uint32_t deriving_encoder::encode_new_version(version& current, const std::string& topic, const std::string& subject,
                                                   const json::node& row, const types::json_nulls& nulls, std::string& body) {
    avro::column root = current.root;
    avro::widen(root, row);
    avro::keep_compatible(root, current.root);
    if (has_inferred_types(root)) adopt_registered_types(root, subject);
    avro::widen(root, row);
    std::string record;
    avro::encode_row(root, row, nulls, record);
    current.id = registry_.get(derivation{topic, record_parts::value, avro::print_schema(root, names_)}).id;
    current.root = std::move(root);
    body += record;
    return *current.id;
}

json::node deriving_encoder::parse(std::string_view json) try {
    document_.clear();
    return document_.read(json);
} catch (const sdk::failure& error) { throw invalid(error.what()); }

// Otherwise the first values after a restart could give a narrower type, which the registry would refuse as incompatible.
void deriving_encoder::adopt_registered_types(avro::column& root, const std::string& subject) {
    std::string notation;
    try {
        notation = registry_.get(subject).converter->schema_types();
    } catch (const invalid&) {
        return;  // the subject is new
    }
    if (!notation.empty()) avro::keep_compatible(root, avro::root_column(types::schema(notation).root(), false));
}

}  // namespace mqb::schema_registry
