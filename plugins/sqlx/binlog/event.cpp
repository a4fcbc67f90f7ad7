#include "event.hpp"

#include "compression.hpp"

#include <zlib.h>
#include <bit>

namespace mqb::sqlx::binlog {

namespace {

constexpr std::size_t checksum_size = 4;

std::uint64_t crc_of(std::string_view bytes, std::uint32_t seed = 0) {
    return crc32_z(seed, reinterpret_cast<const Bytef*>(bytes.data()), bytes.size());
}

// MySQL's newer serialization: the trailing one bits of the first byte count the bytes that follow.
std::uint64_t read_serialized(byte_reader& input) {
    const std::uint8_t first = input.byte();
    const auto following = static_cast<std::size_t>(std::countr_one(first));
    const std::uint64_t high = input.little(following);
    return following == 8 ? high : (high << 8 | first) >> (following + 1);
}

gtid read_tagged_gtid(byte_reader input) {
    const auto begin_field = [&](std::uint64_t id) { require_valid(read_serialized(input) == id, "tagged GTID"); };
    for (int i = 0; i < 3; ++i) read_serialized(input);  // version, size and the last required field
    begin_field(0);
    read_serialized(input);
    begin_field(1);
    std::string uuid(16, '\0');
    for (char& byte : uuid) byte = static_cast<char>(read_serialized(input));
    begin_field(2);
    const std::uint64_t number = read_serialized(input) >> 1;  // the lowest bit is the sign
    begin_field(3);
    return {sdk::join(uuid_text(uuid), ':', input.bytes(read_serialized(input))), number, {}};
}

// The variables have no lengths, but those up to the character sets always come first.
void read_status_variables(byte_reader input, query_event& query) {
    enum : std::uint8_t { flags = 0, sql_mode = 1, auto_increment = 3, character_sets = 4, catalog = 6 };
    constexpr std::uint64_t relaxed_unique_checks = 1U << 27;
    while (!input.empty()) {
        switch (input.byte()) {
            case flags: query.skips_unique_checks = (input.little(4) & relaxed_unique_checks) != 0; break;
            case auto_increment: input.bytes(4); break;
            case sql_mode: query.sql_mode = input.little(8); break;
            case catalog: input.bytes(input.byte()); break;
            case character_sets: query.collation = input.little(2); return;
            default: return;
        }
    }
}

}  // namespace

event_header event_header::parse(std::string_view bytes) {
    byte_reader input(bytes);
    event_header header;
    header.seconds = static_cast<std::uint32_t>(input.little(4));
    header.type = static_cast<event_type>(input.byte());
    header.server_id = static_cast<std::uint32_t>(input.little(4));
    header.size = static_cast<std::uint32_t>(input.little(4));
    header.end_offset = static_cast<std::uint32_t>(input.little(4));
    require_valid(header.size >= encoded_size, "size");
    return header;
}

event event_parser::parse(std::string_view bytes) {
    const event_header header = event_header::parse(bytes);
    require_valid(header.size == bytes.size(), "size");
    std::string_view body = bytes.substr(event_header::encoded_size);
    if (header.type == event_type::format_description) {
        require_valid(body.size() > checksum_size, "size");
        has_checksums_ = body[body.size() - checksum_size - 1] == 1;
    } else if (has_checksums_) {
        require_valid(body.size() >= checksum_size, "size");
        const std::size_t end = bytes.size() - checksum_size;
        require_valid(crc_of(bytes.substr(0, end)) == byte_reader(bytes.substr(end)).little(checksum_size), "checksum");
        body.remove_suffix(checksum_size);
    }
    return {header, body};
}

std::uint64_t fingerprint(const event& source) { return crc_of(source.body, source.seconds); }

transaction_start transaction_start::parse(const event& source) {
    byte_reader input(source.body);
    transaction_start start;
    start.time_us = std::int64_t{source.seconds} * 1'000'000;
    if (source.type == event_type::tagged_gtid) {
        start.id = read_tagged_gtid(input);
    } else if (source.type == event_type::mariadb_gtid) {
        constexpr std::uint8_t standalone = 1;
        start.id.number = input.little(8);
        start.id.origin = std::to_string(input.little(4));
        start.id.server_id = source.server_id;
        start.implies_begin = (input.byte() & standalone) == 0;
    } else {
        constexpr std::uint64_t has_original_time = std::uint64_t{1} << 55;
        input.byte();  // flags
        start.id.origin = uuid_text(input.bytes(16));
        start.id.number = input.little(8);
        input.bytes(17);  // the logical clock
        const std::uint64_t local_time = input.little(7);
        start.time_us = static_cast<std::int64_t>((local_time & has_original_time) != 0 ? input.little(7) : local_time);
    }
    return start;
}

query_event query_event::parse(const event& source) {
    byte_reader input(source.body);
    query_event query;
    input.bytes(8);  // the thread and the duration
    const std::size_t database_size = input.byte();
    input.bytes(2);  // the error code
    const std::size_t variables_size = input.little(2);
    if (source.type == event_type::execute_load) input.bytes(13);
    read_status_variables(byte_reader(input.bytes(variables_size)), query);
    query.database = input.bytes(database_size);
    input.byte();
    query.text = source.type == event_type::compressed_query ? inflate_block(input.rest()) : std::string(input.rest());
    return query;
}

}  // namespace mqb::sqlx::binlog
