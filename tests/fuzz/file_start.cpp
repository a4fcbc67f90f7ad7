// Checks the parsers that see a file before its records are known. After the first two bytes, which choose the options:
// a settled CSV layout does not change when the text grows; array elements and decoded text do not depend on how the input is divided;
// and decoded text is UTF-8 that maps back to the size of its source.
#include "formats/csv/csv_layout.hpp"
#include "formats/json/json_array_splitter.hpp"
#include "formats/json/json_check.hpp"
#include "formats/text_decoder.hpp"
#include "tests/fuzz/check.hpp"

#include <mqb/base/utf8.hpp>

#include <algorithm>
#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

using namespace mqb::formats;

namespace {

void check_layout(std::string_view text, std::uint8_t options, std::size_t piece) {
    csv_dialect dialect;
    dialect.trim = (options & 1) != 0;
    csv_detection detect{true, (options & 2) == 0, (options & 12) == 12, {}};
    if ((options & 48) == 48) detect.skip_rows = options >> 6;
    const csv_layout whole = detect_layout(text, true, dialect, detect);
    check(whole.state == csv_layout::certainty::settled && whole.skip <= text.size());
    for (std::size_t size = 0; size < std::min<std::size_t>(text.size(), 8 * piece); size += piece) {
        const csv_layout part = detect_layout(text.substr(0, size), false, dialect, detect);
        check(part.skip <= size);
        if (part.state == csv_layout::certainty::settled)
            check(part.skip == whole.skip && part.separator == whole.separator && part.cr_line_ends == whole.cr_line_ends);
    }
}

auto elements_of(std::string_view text, std::size_t piece, std::size_t longest) {
    std::vector<std::tuple<found, std::size_t, std::size_t>> all;
    json_array_splitter splitter(longest);
    for (std::size_t position = 0, end = 0;;) {
        const look seen = splitter.next(text.substr(position, end - position), end == text.size());
        check(position + seen.taken <= end);
        if (seen.what == found::record || is_broken(seen.what))
            all.emplace_back(seen.what, position + seen.begin - seen.earlier, seen.size);
        position += seen.taken;
        if (seen.what != found::more && seen.what != found::too_much) continue;
        if (end == text.size()) return all;
        end = std::min(end + piece, text.size());
    }
}

template <class Encoding>
void check_decoder(std::string_view bytes, const Encoding& encoding, std::size_t piece) {
    text_decoder at_once(encoding), in_pieces(encoding);
    std::string whole, joined;
    at_once.append(bytes, whole);
    for (std::size_t at = 0; at < bytes.size(); at += piece) in_pieces.append(bytes.substr(at, piece), joined);
    check(whole == joined && mqb::base::is_utf8(whole) && at_once.source_size(whole) + at_once.held_back() == bytes.size());
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    if (size < 2) return 0;
    const std::string_view text{reinterpret_cast<const char*>(data) + 2, size - 2};
    const std::size_t piece = 1 + data[1] % 16, longest = data[1] < 128 ? 1 << 20 : data[1] - 127;
    check_layout(text, data[0], piece);
    check(elements_of(text, size, longest) == elements_of(text, piece, longest));
    for (const text_encoding encoding : {text_encoding::windows_1252, text_encoding::utf16le, text_encoding::utf16be})
        check_decoder(text, encoding, piece);
    if (data[0] % 16 == 0) check_decoder(text, std::string(data[0] < 128 ? "shift_jis" : "gb18030"), piece);
    if (!is_json(text)) check(!why_not_json(text).empty());
    return 0;
}
