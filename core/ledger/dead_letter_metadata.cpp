#include "core/ledger/dead_letter_metadata.hpp"

#include "core/released_texts.hpp"
#include "core/text/lenient_json.hpp"

#include <algorithm>
#include <array>
#include <deque>
#include <string>
#include <vector>

namespace mqb::core {

namespace {

constexpr std::string_view route_source_prefix = "mqb.src.";
constexpr std::string_view letter_source_prefix = "mq_bridge.dlq.source.";

// Components also keep credentials and notes for each other under that prefix.
bool locates_message(std::string_view key) {
    constexpr std::array<std::string_view, 9> notes{"association_", "cdc",    "expires_at", "header.", "key_original",
                                                    "message_id",   "reply.", "schema_",    "stamp"};
    constexpr std::size_t max_key_size = 128;
    if (!key.starts_with(route_source_prefix) || key.size() > max_key_size || released::is_caller_credential(key)) return false;
    const std::string_view name = key.substr(route_source_prefix.size());
    return std::ranges::none_of(notes, [name](std::string_view note) { return name.starts_with(note); });
}

// An origin from an earlier dead letter is dropped, like its cause.
std::string with_origin(const buffer& metadata) {
    std::deque<std::string> keys;
    const auto as_origin = [&keys](std::string_view key) -> std::string_view {
        if (!locates_message(key)) return {};
        return keys.emplace_back(letter_source_prefix).append(key.substr(route_source_prefix.size()));
    };
    const auto unless_origin = [](std::string_view key) { return key.starts_with(letter_source_prefix) ? std::string_view{} : key; };
    return std::string{rekeyed(metadata, unless_origin).get().text()}.append(rekeyed(metadata, as_origin).get().text());
}

}  // namespace

counted_block dead_letter_metadata(const buffer& metadata, const letter_cause& cause) {
    const std::string time = std::to_string(cause.failed_at_ns / 1'000'000);
    const std::array edits{text_edit{"mq_bridge.dlq.error", cause.error}, text_edit{"mq_bridge.dlq.route", cause.route},
                           text_edit{"mq_bridge.dlq.timestamp_ms", time}};
    const std::string located = with_origin(metadata);
    counted_block block = edited({reinterpret_cast<const std::uint8_t*>(located.data()), located.size(), nullptr}, edits);
    return block.get().is_null() ? edited(metadata, edits) : std::move(block);
}

counted_block with_source_entries(const buffer& metadata, std::string_view origin) {
    const boost::json::value fields = lenient::parse(origin);
    if (!fields.is_object()) return {};
    std::deque<std::string> keys;
    std::vector<text_edit> edits;
    for (const boost::json::key_value_pair& field : fields.get_object()) {
        const std::string& key = keys.emplace_back(route_source_prefix).append(field.key());
        if (field.value().is_string() && !has_key(metadata, key)) edits.push_back({key, std::string_view{field.value().get_string()}});
    }
    return edits.empty() ? counted_block{} : edited(metadata, edits);
}

}  // namespace mqb::core
