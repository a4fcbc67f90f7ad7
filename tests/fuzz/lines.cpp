// Reads the bytes behind the first two as a file of lines, each an envelope or none: lines are the same in one piece and in many; the short way
// for plain envelopes says what the long one says; nothing is written beyond the promised room, and metadata are a block.
#include "formats/chunk16.hpp"
#include "formats/envelope_reader.hpp"
#include "formats/line_splitter.hpp"
#include "tests/fuzz/check.hpp"
#include "tests/fuzz/padded.hpp"

#include <mqb/sdk/metadata.hpp>

#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <memory>
#include <string>
#include <vector>

using namespace mqb::formats;

namespace {

struct line {
    found what;
    std::size_t begin, size;
    std::string text;
    friend bool operator==(const line&, const line&) = default;
};

std::vector<line> lines_of(std::string_view text, std::size_t piece, std::size_t longest, bool keep_return) {
    line_splitter splitter('\n', longest, keep_return);
    std::vector<line> all;
    std::string unread;
    std::size_t position = 0;
    for (;;) {
        const bool is_last = text.empty();
        const padded block(unread);
        const look seen = splitter.next(block.text(), is_last);
        check(seen.taken <= unread.size());
        if (seen.what == found::record)
            all.push_back({seen.what, position + seen.begin, seen.size, unread.substr(seen.begin, seen.size)});
        else if (is_broken(seen.what))
            all.push_back({seen.what, position + seen.begin - seen.earlier, seen.size, {}});
        check(seen.what != found::record || seen.size <= longest);
        unread.erase(0, seen.taken);
        position += seen.taken;
        if (seen.what != found::more && seen.what != found::too_much) continue;
        if (is_last) return all;
        unread += text.substr(0, piece);
        text.remove_prefix(std::min(piece, text.size()));
        check(unread.size() <= longest + piece + 1);
    }
}

std::string said(const envelope& e) {
    std::string all(e.id.begin(), e.id.end());
    return all.append("|").append(e.payload).append("|").append(e.metadata).append("|").append(e.why_raw);
}

void check_envelope(std::string_view text) {
    const padded one(text);
    for (const record_format of : {record_format::envelope, record_format::envelope_json, record_format::envelope_text}) {
        envelope_reader reader(of);
        const std::unique_ptr<char[]> to(new char[envelope_reader::most_room(text.size())]);
        const std::unique_ptr<char[]> to_any(new char[envelope_reader::most_room(text.size())]);
        const envelope e = reader.read(one.text(), to.get());
        check(said(e) == said(reader.read_any(one.text(), to_any.get())));
        if (!e.why_raw.empty()) check(e.payload == text);
        const mqb_buffer block{reinterpret_cast<const std::uint8_t*>(e.metadata.data()), e.metadata.size(), nullptr};
        check(mqb::sdk::metadata_view(block).is_valid());
    }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    if (size < 2) return 0;
    const std::string_view text{reinterpret_cast<const char*>(data) + 2, size - 2};
    const std::size_t piece = 1 + data[0] % 32;
    const std::size_t longest = data[1] < 128 ? 1 << 20 : data[1] - 127;
    for (const bool keep_return : {false, true}) {
        const std::vector<line> whole = lines_of(text, size, longest, keep_return);
        check(whole == lines_of(text, piece, longest, keep_return));
        if (keep_return) continue;
        for (const line& one : whole)
            if (one.what == found::record) check_envelope(one.text);
    }
    return 0;
}
