// Reads the input as a container file: every record is JSON, its types are valid, and a reader that resumes gets the same records.
// Then writes its lines, each a payload with an optional tab and types, to one file, which must take the accepted ones again.
#include "reader.hpp"
#include "writer.hpp"

#include "tests/fuzz/check.hpp"

#include <sstream>

namespace {

using namespace mqb;
using records = std::map<std::uint64_t, std::string>;
constexpr std::size_t max_records = 100;

mqb_status copy_range(void* file, std::uint64_t offset, void* to, std::size_t size) {
    static_cast<std::string*>(file)->copy(static_cast<char*>(to), size, offset);
    return MQB_OK;
}

mqb_status append_bytes(void* file, const void* bytes, std::size_t size) {
    static_cast<std::string*>(file)->append(static_cast<const char*>(bytes), size);
    return MQB_OK;
}

mqb_status keep_record(void* result, const mqb_format_record* record) {
    if (record->rejection.size != 0) return MQB_OK;
    check(json::document().try_read(sdk::view(record->payload)).exists());
    check(static_cast<records*>(result)->emplace(record->position, sdk::view(record->payload)).second);
    return MQB_OK;
}

mqb_status check_types(void* /*result*/, mqb_text notation) {
    if (notation.size != 0) types::parse_notation(sdk::view(notation), "types");
    return MQB_OK;
}

records read_file(std::string file, std::uint64_t position) {
    records result;
    const mqb_byte_source source{sizeof(mqb_byte_source), 0, &file, file.size(), copy_range};
    const mqb_format_batch target{sizeof(mqb_format_batch), max_records, 0, &result, keep_record, check_types, nullptr};
    try {
        sdk::format_batch batch(target);
        avro_format::reader(sdk::byte_source(source), position, 1 << 24).read(batch);
    } catch (const sdk::failure& error) { check(error.answer == sdk::status::rejected); }
    return result;
}

std::int32_t append_line(avro_format::writer& file, std::string_view line) {
    const std::size_t tab = line.find('\t');
    return file.append(line.substr(0, tab), tab == std::string_view::npos ? "" : line.substr(tab + 1)).outcome;
}

void check_writing(const std::string& text) {
    std::string bytes;
    const mqb_byte_sink sink{sizeof(mqb_byte_sink), 0, &bytes, append_bytes};
    avro_format::format_config options;
    options.infer_schema = true;
    avro_format::format output(options, {});
    avro_format::writer trial(output, sdk::byte_sink(sink), MQB_FORMAT_REWRITABLE);
    std::vector<std::string> accepted;
    std::istringstream lines(text);
    for (std::string line; accepted.size() < max_records && std::getline(lines, line);)
        if (append_line(trial, line) != MQB_FORMAT_REFUSED) accepted.push_back(line);

    bytes.clear();
    avro_format::writer file(output, sdk::byte_sink(sink), MQB_FORMAT_REWRITABLE);
    for (const std::string& line : accepted) check(append_line(file, line) == MQB_FORMAT_ACCEPTED);
    file.finish();
    check(read_file(bytes, 0).size() == accepted.size());
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string input(data, data + size);
    const records whole = read_file(input, 0);
    if (!whole.empty()) {
        const auto& [position, payload] = *whole.rbegin();
        check(read_file(input, position - 1)[position] == payload);
    }
    check_writing(input);
    return 0;
}
