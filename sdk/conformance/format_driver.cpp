#include "format_driver.hpp"

#include <boost/json/serialize.hpp>

#include <cstring>

namespace mqb::conformance {
namespace {

mqb_status read_memory(void* self, std::uint64_t offset, void* out, std::size_t size) {
    memory_file& file = *static_cast<memory_file*>(self);
    if (file.fails) return MQB_DISCONNECTED;
    if (offset > file.bytes.size() || size > file.bytes.size() - offset) {
        note(rules::format_source, "a read ends beyond the file");
        return MQB_REJECTED;
    }
    if (file.is_sequential && offset < file.read_end) note(rules::format_source, "a read goes back, but RANGED_READS is not declared");
    file.read_end = offset + size;
    if (size != 0) std::memcpy(out, file.bytes.data() + offset, size);
    return MQB_OK;
}

mqb_status write_memory(void* self, const void* data, std::size_t size) {
    memory_file& file = *static_cast<memory_file*>(self);
    if (file.fails) return MQB_DISCONNECTED;
    file.bytes.append(static_cast<const char*>(data), size);
    return MQB_OK;
}

// The records of one read.
struct record_collector {
    format_reading& reading;
    std::uint64_t max_bytes;
    std::uint64_t bytes = 0;
    std::uint32_t count = 0;

    static mqb_status put(void* self, const mqb_format_record* record) {
        record_collector& batch = *static_cast<record_collector*>(self);
        format_reading& reading = batch.reading;
        if (batch.max_bytes != 0 && batch.bytes >= batch.max_bytes) note(rules::format_read, "a read continues after max_bytes");
        const std::uint64_t previous = reading.positions.empty() ? 0 : reading.positions.back();
        if (record->position <= previous) note(rules::format_position, "a position is not above the previous one");
        reading.positions.push_back(record->position);
        reading.payloads.push_back(as_string(record->payload));
        if (record->rejection.size != 0) ++reading.rejections;
        batch.bytes += record->payload.size;
        ++batch.count;
        return MQB_OK;
    }
};

}  // namespace

mqb_byte_source memory_file::source() { return {sizeof(mqb_byte_source), 0, this, bytes.size(), read_memory}; }
mqb_byte_sink memory_file::sink() { return {sizeof(mqb_byte_sink), 0, this, write_memory}; }

mqb_format checked_format_table(stage& test) {
    const mqb_format table = as_known(find_format(test.plugin()));
    require(table.create && table.free, rules::format_table, "create or free is null");
    require(table.open || table.begin, rules::format_table, "open and begin are both null");
    require(!table.open || (table.read && table.free_reader), rules::format_table, "a function for reading is null");
    const bool can_write = table.append && table.buffered && table.finish && table.free_writer;
    require(!table.begin || can_write, rules::format_table, "a function for writing is null");
    return table;
}

mqb_text_sink format_driver::sink_into(std::string& text) {
    return {&text, [](void* self, mqb_text value) { *static_cast<std::string*>(self) = as_string(value); }};
}

format_driver::format_driver(stage& test, std::uint32_t side) : table(checked_format_table(test)), instance_(nullptr, table.free) {
    const bool reads = side == MQB_SIDE_CONSUMER;
    if ((test.about.sides & side) == 0) skip(reads ? "the format does not read" : "the format does not write");
    const std::string options = test.where.fill(boost::json::serialize(reads ? test.about.consumer : test.about.publisher));
    const mqb_format_settings settings{sizeof settings, side, {options.data(), options.size()}, {}, {}};
    void* created = nullptr;
    const mqb_status status = enter("format.create", [&] { return table.create(&settings, sink_into(reason), &created); });
    if (status == MQB_BAD_CONFIG && test.about.derived) skip("the format requires a configuration: " + reason);
    require(status == MQB_OK, rules::format_table, "create failed: " + reason);
    instance_.reset(created);
}

format_reading format_driver::read(memory_file file, std::uint64_t position, std::uint32_t max_records, std::uint64_t max_bytes) {
    file.is_sequential = (table.flags & MQB_FORMAT_RANGED_READS) == 0;
    const mqb_byte_source source = file.source();
    format_reading reading;
    reason.clear();
    void* reader = nullptr;
    reading.status = enter("format.open", [&] { return table.open(instance(), &source, position, sink_into(reason), &reader); });
    if (reading.status != MQB_OK) return reading;
    const owned_handle owner(reader, table.free_reader);
    while (reading.status == MQB_OK) {
        record_collector collector{reading, max_bytes};
        const mqb_format_batch batch{sizeof batch, max_records, max_bytes, &collector, record_collector::put, nullptr, nullptr};
        reading.status = enter("format.read", [&] { return table.read(reader, &batch, sink_into(reason)); });
        checkpoint();
        require(collector.count <= max_records, rules::format_read, "a read exceeds max_records");
        require(reading.status != MQB_OK || collector.count != 0, rules::format_read, "read returned OK without a record");
        require(reading.status != MQB_END || collector.count == 0, rules::format_read, "read returned END with records");
    }
    return reading;
}

mqb_status format_driver::append(void* writer, const std::string& record) {
    std::int32_t outcome = -1;
    reason.clear();
    const mqb_text payload{record.data(), record.size()};
    const mqb_status status = enter("format.append", [&] { return table.append(writer, payload, sink_into(reason), &outcome); });
    if (status != MQB_OK) return status;
    switch (outcome) {
        case MQB_FORMAT_ACCEPTED: accepted.push_back(record); break;
        case MQB_FORMAT_REFUSED: require(!reason.empty(), rules::format_append, "a record was refused without a reason"); break;
        case MQB_FORMAT_NEEDS_NEW_FILE: require(!accepted.empty(), rules::format_append, "the first record needs a new file"); break;
        default: fail(rules::format_append, "append set no valid outcome");
    }
    return MQB_OK;
}

mqb_status format_driver::write(memory_file& file, const std::vector<std::string>& records, bool finishes) {
    const mqb_byte_sink sink = file.sink();
    accepted.clear();
    void* writer = nullptr;
    mqb_status status = enter("format.begin", [&] { return table.begin(instance(), &sink, 0, sink_into(reason), &writer); });
    if (status != MQB_OK) return status;
    owned_handle owner(writer, table.free_writer);
    for (const std::string& record : records)
        if (status == MQB_OK) status = append(writer, record);
    if (status == MQB_OK && finishes) status = enter("format.finish", [&] { return table.finish(writer, sink_into(reason)); });
    const std::size_t size = file.bytes.size();
    enter("format.free_writer", [&] { owner.reset(); });
    require(file.bytes.size() == size, rules::format_finish, "free_writer wrote to the sink");
    return status;
}

}  // namespace mqb::conformance
