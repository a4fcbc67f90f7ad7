// Reads any bytes as XML and as JSON. What is read survives a round trip, and what is written is well-formed.
// The format finds the same root element as the parser, and resumes behind a record.
#include "tests/fuzz/check.hpp"
#include "tests/fuzz/conversion.hpp"

#include "json/tree.hpp"
#include "plugins/xml/config.hpp"
#include "plugins/xml/records/reader.hpp"

namespace {

using record_list = std::vector<std::pair<std::uint64_t, std::string>>;

mqb::xml::record_format format_with(std::string_view options) {
    return {mqb::sdk::parse_config<mqb::xml::format_config>(options, MQB_SIDE_CONSUMER), {MQB_SIDE_CONSUMER, {}, {}}};
}

mqb_status read_range(void* file, std::uint64_t offset, void* out, std::size_t size) {
    static_cast<std::string_view*>(file)->copy(static_cast<char*>(out), size, offset);
    return MQB_OK;
}

// A rejected record has an empty payload.
mqb_status keep_record(void* records, const mqb_format_record* record) {
    static_cast<record_list*>(records)->emplace_back(record->position, record->rejection.size == 0 ? mqb::sdk::view(record->payload) : "");
    return MQB_OK;
}

record_list read_records(mqb::xml::record_format& format, std::string_view file, std::uint64_t position = 0) {
    record_list records;
    const mqb_byte_source source{sizeof(mqb_byte_source), 0, &file, file.size(), read_range};
    const mqb_format_batch target{sizeof(mqb_format_batch), UINT32_MAX, 0, &records, keep_record, nullptr, nullptr};
    mqb::sdk::format_batch batch(target);
    try {
        mqb::xml::record_reader(format, mqb::sdk::byte_source(source), position).read(batch);
    } catch (const mqb::sdk::failure&) {
        // The records before the damage count.
    }
    return records;
}

void check_root_record(std::string_view document, std::string_view json) {
    static auto format = format_with(R"({"record":"/*","mixed_content":"keep"})");
    const record_list records = read_records(format, document);
    check(records.size() == 1);
    if (json.ends_with("}}")) check(json.ends_with(':' + records.front().second + '}'));
}

void check_resumption(std::string_view document) {
    static auto format = format_with(R"({"max_bytes":40,"ignore_doctype":true,"objects":["a/b"]})");
    const record_list records = read_records(format, document);
    if (!records.empty()) check(read_records(format, document, records.front().first).size() == records.size() - 1);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using converter = configured_converter<mqb::xml::config>;
    static const converter decode(R"({"to":"json","mixed_content":"keep"})");
    static const converter simplify(
        R"({"to":"json","mixed_content":"group","namespaces":"strip","trim":true,"ignore_doctype":true,"arrays":["a/b"]})");
    static const converter encode(R"({"to":"xml"})");
    static mqb::json::tree_reader reader;
    const std::string_view payload(reinterpret_cast<const char*>(data), size);

    if (const auto json = decode(payload)) {
        check(decode(encode(*json).value()) == json);
        if (mqb::sdk::is_utf8(payload)) check_root_record(payload, *json);
    }
    check_resumption(payload);
    if (const auto json = simplify(payload)) check(reader.read(*json).members.size() == 1);
    if (const auto document = encode(payload)) check(decode(*document).has_value());
    return 0;
}
