#include "core/route/chain/dead_letter_expiry.hpp"

#include "core/metadata_entries.hpp"
#include "core/metadata_time.hpp"
#include "core/route/chain/screening_publisher.hpp"
#include "core/schema/component_description.hpp"
#include "core/schema/component_traits.hpp"
#include "core/text/lenient_json.hpp"

#include <boost/json/parse.hpp>

#include <algorithm>
#include <deque>

namespace mqb::core {

namespace {

std::string expiry_record_key(std::string_view key) { return "mq_bridge.dlq.original." + std::string{key}; }

void add_expiry_key(std::vector<std::string>& keys, std::string_view key) {
    const bool is_valid = !key.empty() && is_valid_metadata_key(expiry_record_key(key));
    if (is_valid && std::ranges::find(keys, key) == keys.end()) keys.emplace_back(key);
}

void add_declared_expiry_keys(std::vector<std::string>& keys, const std::shared_ptr<endpoint_factory>& factory) {
    for (const std::string& key : description_of(factory).expiry_keys) add_expiry_key(keys, key);
}

bool makes_exact_copies(const endpoint_definition& output, const std::shared_ptr<endpoint_factory>& factory) {
    const std::string& name = description_of(factory).exact_copy_option;
    if (name.empty()) return false;
    const boost::json::value options = lenient::parse(output.config);
    const boost::json::value& option = lenient::member(options, name);
    return !option.is_null() && option != false;
}

// Applications also use the two standard names for headers of their own.
bool has_expiry_rule(const buffer& metadata, const std::string& key, marked_headers headers) {
    const metadata_entry entry = last_entry(metadata, key);
    if (key != expiry_metadata_key && key != timestamp_metadata_key) return entry.type >= 0;
    if (headers == marked_headers::kept && last_entry(metadata, "mqb.src.header." + key).value == entry.value) return false;
    return metadata_time_ms(entry).has_value();
}

class expiry_recorder final : public screening_publisher {
public:
    expiry_recorder(std::unique_ptr<publisher> output, std::vector<std::string> keys)
        : screening_publisher(std::move(output)), keys_(std::move(keys)) {}

private:
    verdict screen(const message& letter) override { return {with_expiry_recorded(letter.metadata, keys_, marked_headers::recorded)}; }

    const std::vector<std::string> keys_;
};

class expiry_remover final : public screening_publisher {
public:
    expiry_remover(std::unique_ptr<publisher> output, std::vector<std::string> keys)
        : screening_publisher(std::move(output)), keys_(std::move(keys)) {}

private:
    verdict screen(const message& letter) override {
        std::vector<text_edit> removals;
        for (const std::string& key : keys_) {
            const metadata_entry record = last_entry(letter.metadata, expiry_record_key(key));
            if (record.type >= 0 && record.value == last_entry(letter.metadata, key).value) removals.push_back({key});
        }
        if (removals.empty()) return {};
        return {edited(letter.metadata, removals)};
    }

    const std::vector<std::string> keys_;
};

// Another route can send a letter on from its destination or from a channel, to any output. Its steps may need the time of the event.
std::vector<std::string> recorded_expiry_keys(const endpoint_definition& output, const CustomEndpointFactory& types, letter_path path) {
    std::vector<std::string> keys;
    const auto factory = types.find(output.type);
    if (makes_exact_copies(output, factory)) return keys;
    const bool stores_letters = path == letter_path::to_destination && output.nested.empty();
    if (stores_letters || !endpoint_traits(output, types).channel_option.empty()) {
        for (const std::string& type : types.names()) add_declared_expiry_keys(keys, types.find(type));
        const auto is_in_template = [&](const std::string& key) { return output.config.find("metadata:" + key) != std::string::npos; };
        std::erase_if(keys, is_in_template);
        std::erase(keys, timestamp_metadata_key);
    }
    add_declared_expiry_keys(keys, factory);
    return keys;
}

}  // namespace

// The readers of a replay rely on the time of the event, so only the output, which knows its retention, may replace that.
std::vector<std::string> expiry_keys_of(const endpoint_definition& output, const CustomEndpointFactory& types, letter_path path) {
    std::vector<std::string> keys = recorded_expiry_keys(output, types, path);
    if (path == letter_path::replay) std::erase(keys, timestamp_metadata_key);
    return keys;
}

std::vector<std::string> expiry_keys_within(const endpoint_definition& output, const CustomEndpointFactory& types, letter_path path) {
    std::vector<std::string> keys = recorded_expiry_keys(output, types, path);
    for (const nested_definition& part : output.nested) {
        if (part.store) continue;
        for (const std::string& key : expiry_keys_within(part.endpoint, types, path)) add_expiry_key(keys, key);
    }
    return keys;
}

counted_block with_expiry_recorded(const buffer& metadata, std::span<const std::string> keys, marked_headers headers) {
    std::vector<text_edit> originals;
    std::deque<std::string> record_keys;
    std::vector<text_edit> records;
    for (const std::string& key : keys) {
        if (!has_expiry_rule(metadata, key, headers)) continue;
        originals.push_back({key});
        record_keys.push_back(expiry_record_key(key));
        records.push_back({record_keys.back(), last_entry(metadata, key).value});
    }
    if (records.empty()) return {};
    counted_block block = edited(metadata, records);
    if (block.get().is_null()) return edited(metadata, originals);  // a full block loses the values, and not the message
    for (std::size_t i = 0; i < records.size(); ++i)
        set_entry_type(block, records[i].key, static_cast<std::uint8_t>(last_entry(metadata, originals[i].key).type));
    return block;
}

std::unique_ptr<publisher> recording_expiry(std::unique_ptr<publisher> output, std::vector<std::string> keys) {
    if (keys.empty()) return output;
    return std::make_unique<expiry_recorder>(std::move(output), std::move(keys));
}

std::unique_ptr<publisher> removing_recorded_expiry(std::unique_ptr<publisher> output, std::vector<std::string> keys) {
    if (keys.empty()) return output;
    return std::make_unique<expiry_remover>(std::move(output), std::move(keys));
}

}  // namespace mqb::core
