#include "progress.hpp"

#include "mirror/json_form.hpp"

#include <mqb/sdk/broker/headers.hpp>
#include <mqb/sdk/broker/identity.hpp>
#include <mqb/sdk/broker/values.hpp>

namespace mqb::mirror {

template <>
struct json_form<clickhouse::mirroring::cascade> {
    static void members(auto& value, const auto& visit) {
        visit("schema", value.schema);
        visit("table", value.table);
        visit("referenced", value.referenced);
        visit("on_delete", value.on_delete);
        visit("on_update", value.on_update);
    }
};

template <>
struct json_form<clickhouse::mirroring::stream_position> {
    static void members(auto& value, const auto& visit) {
        visit("partition", value.partition);
        visit("source", value.source);
        visit("position", value.position);
        visit("message_id", value.message_id);
        visit("newest_time_ms", value.newest_time_ms);
    }
};

template <>
struct json_form<clickhouse::mirroring::table_progress> {
    static void members(auto& value, const auto& visit) {
        visit("route", value.route);
        visit("schema", value.schema);
        visit("table", value.table);
        visit("target", value.target);
        visit("cascades", value.cascades);
        visit("positions", value.positions);
        visit("earlier_positions", value.earlier_positions);
        visit("witness", value.witness);
        visit("witness_version", value.witness_version);
        visit("has_moved_values", value.has_moved_values);
        visit("has_table", value.has_table);
        visit("has_removed_keys", value.has_removed_keys);
    }
};

}  // namespace mqb::mirror

namespace mqb::clickhouse::mirroring {

namespace {

std::string sortable_number(sdk::metadata_entry entry) {
    const std::string digits = std::to_string(sdk::broker::number_of(entry).value_or(0));
    return std::string(20 - digits.size(), '0') + digits;
}

}  // namespace

std::optional<stream_position> position_of(sdk::message_view message, const changes::change& change) {
    stream_position place;
    std::string_view topic;
    std::string parts;
    bool is_direct = false;
    for (const sdk::metadata_entry entry : message.metadata()) {
        const std::string_view key = entry.key();
        if (key == "mqb.src.cdc") is_direct = true;
        if (key == "mqb.src.kafka_topic") topic = entry.value();
        if (key == "mqb.src.kafka_partition") place.partition = sdk::text_form(entry);
        if (key == "mqb.src.kafka_offset") place.position = sortable_number(entry);
        if (key == "mqb.src.split_index") parts += sortable_number(entry);
        if (key != sdk::broker::keys::timestamp) continue;
        if (const auto time = sdk::broker::time_of(entry)) place.newest_time_ms = time->seconds * 1000 + time->nanoseconds / 1'000'000;
    }
    if (place.partition.empty()) {
        if (!is_direct || place.newest_time_ms == 0) return std::nullopt;
        place.source = change.source;
        place.position = change.position;
    } else {
        place.partition = sdk::join(topic, '/', place.partition);
    }
    place.position += parts;
    place.message_id = sdk::broker::hex_of(message.id().data());
    return place;
}

bool table_progress::covers(const stream_position& message) const {
    const auto last = std::ranges::find(positions, message.partition, &stream_position::partition);
    if (last == positions.end() || last->source != message.source || message.newest_time_ms > last->newest_time_ms) return false;
    return message.position < last->position || (message.position == last->position && message.message_id == last->message_id);
}

void table_progress::advance(stream_position message) {
    const auto last = std::ranges::find(positions, message.partition, &stream_position::partition);
    if (last == positions.end()) return positions.push_back(std::move(message));
    if (last->source == message.source) message.newest_time_ms = std::max(message.newest_time_ms, last->newest_time_ms);
    *last = std::move(message);
}

bool table_progress::is_past(const changes::change& change) const {
    return std::ranges::any_of(positions, [&](const stream_position& last) {
        return last.partition.empty() && last.source == change.source && last.position > change.position;
    });
}

bool table_progress::is_ahead_of(const changes::change& change) const {
    const std::size_t timeline_digits = change.source.starts_with("postgres/") ? 8 : 0;
    const auto without_timeline = [&](std::string_view position) { return position.substr(std::min(timeline_digits, position.size())); };
    return std::ranges::any_of(positions, [&](const stream_position& last) {
        return last.partition.empty() && last.source == change.source &&
               without_timeline(last.position) > without_timeline(change.position);
    });
}

std::string encode_progress(const table_progress& progress) { return mirror::to_json_form(progress); }

table_progress decode_progress(std::string_view json) {
    return mirror::from_json_form<table_progress>(json, "a row of mqb_mirror_positions", {.bytes = json.size(), .values = 1U << 20U});
}

}  // namespace mqb::clickhouse::mirroring
