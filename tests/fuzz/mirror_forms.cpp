// Parses any bytes as a marker, a report of tables and a stored record. What is accepted must survive being written and read.
#include "mirror/marker.hpp"
#include "mirror/report.hpp"
#include "mirror/table_record.hpp"

#include <mqb/sdk/status.hpp>

#include <cstdlib>

namespace {

void check_round_trip(std::string_view text, auto decode, auto encode) {
    std::string written;
    try {
        written = encode(decode(text));
    } catch (const mqb::sdk::failure&) { return; }
    if (encode(decode(written)) != written) std::abort();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string_view text(reinterpret_cast<const char*>(data), size);
    check_round_trip(text, mqb::mirror::decode_marker, mqb::mirror::encode_marker);
    check_round_trip(text, mqb::mirror::decode_report, mqb::mirror::encode_report);
    check_round_trip(text, mqb::mirror::decode_record, mqb::mirror::encode_record);
    return 0;
}
