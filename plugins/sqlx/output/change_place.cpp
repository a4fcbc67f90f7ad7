#include "change_place.hpp"

#include "sql/source_lineage.hpp"
#include "sql/statement.hpp"

namespace mqb::sqlx {

namespace {

std::string_view take_place_field(std::string_view& text) {
    const std::string_view field = text.substr(0, text.find(' '));
    text.remove_prefix(std::min(text.size(), field.size() + 1));
    return field;
}

// A position begins with the timeline and the LSN of the commit.
std::optional<std::uint64_t> commit_lsn_in(std::string_view position) {
    constexpr std::size_t timeline_digits = 8, lsn_digits = 16;
    if (position.size() < timeline_digits + lsn_digits) return {};
    return broker::number_in<std::uint64_t>(position.substr(timeline_digits, lsn_digits), 16);
}

}  // namespace

sdk::stamp change_place::extent::as_stamp() const noexcept {
    sdk::stamp stamp = sdk::position_stamp({}, {}, begin, end, {});
    stamp.parts = parts;
    return stamp;
}

bool change_place::read_binlog(std::string_view description, std::string_view position, std::uint64_t id) {
    const std::string_view origin = take_place_field(description);
    const auto first = broker::number_in<std::uint64_t>(take_place_field(description));
    const auto number = broker::number_in<std::uint64_t>(take_place_field(description));
    const auto seconds = broker::number_in<std::uint64_t>(take_place_field(description));
    const auto captured_id = broker::number_in<std::uint64_t>(description);
    const auto message = broker::number_in<std::int64_t>(position.substr(position.find('c') + 1)).value_or(-1);
    if (!first || !number || !seconds || message < 0 || first > number) return false;
    log.assign(binlog_prefix).append(origin);
    span.begin = {first > 1U ? first.value() : 0, 0};
    span.end = {number.value(), static_cast<std::uint64_t>(message) + 1};
    span.seconds = seconds.value();
    if (span.parts.empty() && captured_id != id) sdk::detail::append_le(span.parts, id ^ (id >> 32U), sdk::stamp_part_size);
    return true;
}

bool change_place::read(const outgoing& item) {
    std::string_view topic, description;
    std::int64_t partition = -1, offset = -1;
    span = {};
    for (const sdk::metadata_entry entry : item.message.metadata()) {
        const std::string_view key = entry.key();
        if (key == "mqb.src.kafka_topic") topic = entry.value();
        if (key == "mqb.src.kafka_partition") partition = broker::number_of(entry).value_or(-1);
        if (key == "mqb.src.kafka_offset") offset = broker::number_of(entry).value_or(-1);
        if (key == binlog_change_key) description = entry.value();
        if (key == "mqb.src.split_index")
            sdk::detail::append_le(span.parts, static_cast<std::uint64_t>(broker::number_of(entry).value_or(0)), sdk::stamp_part_size);
    }
    if (partition >= 0 && offset >= 0) {
        log.assign("kafka:").append(topic).append("/").append(std::to_string(partition));
        incarnation.clear();
        span.end = static_cast<std::uint64_t>(offset) + 1;
        return true;
    }
    if (!item.is_direct()) return false;
    incarnation = lineage_of(item.change.source);
    if (!description.empty()) return read_binlog(description, item.change.position, folded_id(item.message.id().data()));
    span.parts.clear();
    log = item.change.is_snapshot ? snapshot_log : "postgres_cdc";
    const std::optional<std::uint64_t> commit = item.change.is_snapshot ? 0 : commit_lsn_in(item.change.position);
    span.end = {commit.value_or(0), 0};
    return commit.has_value();
}

}  // namespace mqb::sqlx
