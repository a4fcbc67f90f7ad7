#include "record_metadata.hpp"

namespace mqb::schema_registry {

namespace {

// Outputs do not publish keys under `mqb.src.`. That suits hints too long for a header, and the original record, which holds whatever the
// route removes from the payload.
constexpr std::string_view published_types_key = "schema_registry.types";
constexpr std::string_view local_prefix = "mqb.src.schema_";
constexpr std::string_view local_types_key = "mqb.src.schema_types";
constexpr std::string_view original_key = "mqb.src.schema_original";
constexpr std::size_t max_published_bytes = 2048;

bool is_detail_key(std::string_view key) { return key == published_types_key || key.starts_with(local_prefix); }

}  // namespace

void write_details(sdk::metadata_view metadata, std::uint32_t schema_id, const record_details& details, sdk::metadata_block& result) {
    result.clear();
    result.append_without(metadata, is_detail_key);
    result.number("mqb.src.schema_id", schema_id);
    if (!details.name.empty()) result.text("mqb.src.schema_name", details.name);
    if (!details.types.empty())
        result.text(details.types.size() > max_published_bytes ? local_types_key : published_types_key, details.types);
    if (!details.original.empty()) result.raw_bytes(original_key, details.original);
    const sdk::metadata_view block = result.view();
    if (block.raw().size > MQB_META_MAX_SIZE || std::ranges::distance(block.begin(), block.end()) > std::ptrdiff_t{MQB_META_MAX_ENTRIES})
        throw invalid("the message has too much metadata to add that of its schema");
}

encoding_hints read_hints(sdk::metadata_view metadata) {
    encoding_hints hints;
    for (const sdk::metadata_entry entry : metadata) {
        if (entry.key() == published_types_key || entry.key() == local_types_key) hints.types = entry.value();
        if (entry.key() == original_key) hints.original = entry.value();
    }
    return hints;
}

std::optional<sdk::metadata_block> without_hints(sdk::metadata_view metadata) {
    if (!metadata.get(published_types_key)) return {};
    sdk::metadata_block result;
    result.append_without(metadata, [](std::string_view key) { return key == published_types_key; });
    return result;
}

}  // namespace mqb::schema_registry
