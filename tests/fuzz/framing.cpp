// Every framing finds the same records in one piece and in many, and holds a bounded number of bytes.
#include "formats/framing/counted_splitter.hpp"
#include "formats/framing/text_splitter.hpp"
#include "tests/fuzz/check.hpp"

using namespace mqb::formats;

namespace {

template <class Splitter>
std::vector<std::pair<found, std::string>> records_of(const format_options& options, std::string_view text, std::size_t piece) {
    Splitter splitter(options);
    std::vector<std::pair<found, std::string>> records;
    std::string unread, record;
    for (;;) {
        const look seen = splitter.next(unread, text.empty(), false);
        check(seen.taken <= unread.size());
        if (seen.what == found::wrong_type) return records;
        record += unread.substr(seen.begin, seen.size - seen.earlier);
        unread.erase(0, seen.taken);
        if (seen.what == found::record || is_broken(seen.what)) {
            records.emplace_back(seen.what, std::exchange(record, {}));
            continue;
        }
        if (text.empty()) return records;
        check(unread.size() <= options.max_record_bytes + text_splitter::matched_bytes + 16);
        unread += text.substr(0, piece);
        text.remove_prefix(std::min(piece, text.size()));
    }
}

template <class Splitter>
void compare_pieces(const format_options& options, std::string_view text, std::size_t piece) {
    check(records_of<Splitter>(options, text, text.size()) == records_of<Splitter>(options, text, piece));
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    if (size < 2) return 0;
    const std::string_view text{reinterpret_cast<const char*>(data) + 2, size - 2};
    const std::size_t piece = 1U + data[0] % 16U;
    format_options options;
    options.max_record_bytes = 1U + data[1];
    compare_pieces<counted_splitter>(options, text, piece);
    options.delimiter = "||";
    compare_pieces<text_splitter>(options, text, piece);
    options.record_start = "^[0-9]+ ";
    compare_pieces<text_splitter>(options, text, piece);
    options.format = "rdw";
    options.length_prefix = prefix_kind::uint16;
    compare_pieces<counted_splitter>(options, text, piece);
    return 0;
}
