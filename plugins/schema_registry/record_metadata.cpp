#include "record_metadata.hpp"

#include "types/type.hpp"

#include <mqb/sdk/base64.hpp>
#include <mqb/sdk/metadata_text.hpp>

namespace mqb::schema_registry {

namespace {

// Outputs do not publish keys under `mqb.src.`. That suits hints too long for a header, and the original record, which holds whatever the
// route removes from the payload.
constexpr std::string_view published_types_key = "schema_registry.types";
constexpr std::string_view local_prefix = "mqb.src.schema_";
constexpr std::string_view local_types_key = "mqb.src.schema_types";
constexpr std::string_view original_key = "mqb.src.schema_original";
constexpr std::string_view key_form_key = "kafka.key_form";
constexpr std::string_view key_types_key = "schema_registry.key_types";
constexpr std::string_view key_original_key = "mqb.src.key_original";
constexpr std::size_t max_published_bytes = 2048;

bool describes_json(std::string_view key) { return key == published_types_key || key == types::metadata_key; }

bool is_detail_key(std::string_view key) { return describes_json(key) || key.starts_with(local_prefix); }

bool describes_key(std::string_view name) {
    return name == "key" || name.ends_with(".key_form") || name == key_types_key || name == key_original_key;
}

void check_limits(sdk::metadata_view block) {
    if (block.raw().size > MQB_META_MAX_SIZE || std::ranges::distance(block.begin(), block.end()) > std::ptrdiff_t{MQB_META_MAX_ENTRIES})
        throw invalid("the message has too much metadata to add that of its schema");
}

}  // namespace

void write_details(sdk::metadata_view metadata, std::uint32_t schema_id, const record_details& details, sdk::metadata_block& result,
                   std::string_view notation) {
    result.clear();
    result.append_without(metadata, is_detail_key);
    result.number("mqb.src.schema_id", schema_id);
    if (!notation.empty()) result.text(types::metadata_key, notation);
    if (!details.name.empty()) result.text("mqb.src.schema_name", details.name);
    if (!details.types.empty())
        result.text(details.types.size() > max_published_bytes ? local_types_key : published_types_key, details.types);
    if (!details.original.empty()) result.raw_bytes(original_key, details.original);
    check_limits(result.view());
}

encoding_hints read_hints(sdk::metadata_view metadata) {
    encoding_hints hints;
    for (const sdk::metadata_entry entry : metadata) {
        if (entry.key() == published_types_key || entry.key() == local_types_key) hints.types = entry.value();
        if (entry.key() == types::metadata_key) hints.notation = entry.value();
        if (entry.key() == original_key) hints.original = entry.value();
    }
    return hints;
}

std::optional<sdk::metadata_block> without_hints(sdk::metadata_view metadata) {
    if (!metadata.get(published_types_key) && !metadata.get(types::metadata_key)) return {};
    sdk::metadata_block result;
    result.append_without(metadata, describes_json);
    return result;
}

// After a file or a broker that has only text, a null key is empty and a binary one is base64.
std::optional<std::string> read_key(sdk::metadata_view metadata) {
    const auto key = metadata.get("key");
    if (!key || key->is_null()) return {};
    if (key->as_bytes()) return std::string(key->value());
    std::string text = sdk::text_form(*key);
    const auto form = metadata.get(key_form_key);
    if (form && form->value() == "null" && text.empty()) return {};
    if (!form || form->value() != "bytes") return text;
    std::string bytes(text.size(), '\0');
    const auto size = sdk::read_base64(bytes.data(), text);
    if (!size) throw invalid("it is not base64, although kafka.key_form is `bytes`");
    bytes.resize(*size);
    return bytes;
}

encoding_hints read_key_hints(sdk::metadata_view metadata) {
    encoding_hints hints;
    if (const auto types = metadata.get(key_types_key)) hints.types = types->value();
    if (const auto original = metadata.get(key_original_key)) hints.original = original->value();
    return hints;
}

sdk::metadata_block with_decoded_key(sdk::metadata_view metadata, std::string_view json, const record_details& details) {
    sdk::metadata_block result;
    result.append_without(metadata, describes_key);
    result.text("key", json);
    if (!details.types.empty()) result.text(key_types_key, details.types);
    if (!details.original.empty()) result.raw_bytes(key_original_key, details.original);
    check_limits(result.view());
    return result;
}

sdk::metadata_block with_encoded_key(sdk::metadata_view metadata, const std::optional<std::string>& record) {
    sdk::metadata_block result;
    result.append_without(metadata, describes_key);
    if (record)
        result.raw_bytes("key", *record).text(key_form_key, "bytes");
    else
        result.null("key").text(key_form_key, "null");
    check_limits(result.view());
    return result;
}

}  // namespace mqb::schema_registry
