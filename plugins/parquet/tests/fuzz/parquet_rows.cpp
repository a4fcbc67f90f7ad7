// Reads the first line as the options of the Parquet format, and writes the other lines as rows, each with any types after a tab.
#include "writing/writer.hpp"

#include <cstdlib>
#include <sstream>

namespace {

std::int32_t append_line(mqb::parquet_format::writer& file, std::string_view line) {
    const std::size_t tab = line.find('\t');
    return file.append(line.substr(0, tab), tab == std::string_view::npos ? "" : line.substr(tab + 1)).outcome;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace mqb::parquet_format;
    std::istringstream lines(std::string(reinterpret_cast<const char*>(data), size));
    std::string line;
    std::getline(lines, line);
    std::optional<table> destination;
    try {
        destination.emplace(mqb::sdk::parse_config<config>(line, MQB_SIDE_PUBLISHER), mqb::sdk::format_settings{});
    } catch (const std::runtime_error&) { return 0; }

    const mqb_byte_sink sink{sizeof(mqb_byte_sink), 0, nullptr, [](void*, const void*, std::size_t) -> mqb_status { return MQB_OK; }};
    const std::uint32_t flags = size % 2 == 0 ? MQB_FORMAT_REWRITABLE : 0;
    std::optional<writer> file(std::in_place, *destination, mqb::sdk::byte_sink(sink), flags);
    std::vector<std::string> accepted;
    while (std::getline(lines, line))
        if (append_line(*file, line) != MQB_FORMAT_REFUSED) accepted.push_back(line);
    file->finish();

    // The final schema takes every row that was not refused, unless a series has widened a type.
    const bool takes_all = flags == MQB_FORMAT_REWRITABLE || destination->schema()->generation == 0;
    file.emplace(*destination, mqb::sdk::byte_sink(sink), flags);
    for (const std::string& row : accepted)
        if (append_line(*file, row) != MQB_FORMAT_ACCEPTED && takes_all) std::abort();
    file->finish();

    table restored(config{}, {});
    restored.load_state(destination->save_state());
    if (restored.save_state() != destination->save_state()) std::abort();
    return 0;
}
