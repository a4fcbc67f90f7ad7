// Checks the parsers that see a file before its records are known. After the first two bytes, which choose the options:
// a known CSV layout does not change when the text grows; array elements and decoded text do not depend on how the input is divided;
// and each line of decoded text maps back to the bytes that produce it.
#include "formats/csv/csv_directive.hpp"
#include "formats/csv/csv_layout.hpp"
#include "formats/intake/decoded_text.hpp"
#include "formats/json/json_array_splitter.hpp"
#include "formats/json/json_check.hpp"
#include "tests/fuzz/check.hpp"

#include <mqb/base/utf8.hpp>

#include <algorithm>
#include <array>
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
    if ((options & 48) == 16) dialect.comment = "#";
    if ((options & 48) == 48) detect.skip_rows = options >> 6;
    const csv_layout whole = detect_layout(text, true, dialect, detect);
    check(whole.is_known && whole.skip <= text.size());
    for (std::size_t size = 0; size < std::min<std::size_t>(text.size(), 8 * piece); size += piece) {
        const csv_layout part = detect_layout(text.substr(0, size), false, dialect, detect);
        check(part.skip <= size && part.preamble <= size);
        const auto result = [](const csv_layout& layout) {
            return std::tie(layout.skip, layout.separator, layout.cr_line_ends, layout.titles, layout.directive, layout.problem);
        };
        if (part.is_known) check(result(part) == result(whole));
    }
}

void check_directives(std::string_view text, std::size_t piece) {
    directive_finder at_once('\n'), in_pieces('\n');
    at_once.append(text);
    for (std::size_t at = 0; at < text.size(); at += piece) in_pieces.append(text.substr(at, piece));
    check(at_once.last() == in_pieces.last());
    if (at_once.last().empty()) return;
    for (const std::string& name : fields_of_directive(at_once.last(), separator_of_log(at_once.last(), text))) check(!name.empty());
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

decoded_text decode(std::string_view bytes, const char* encoding, std::size_t piece) {
    decoded_text text(256);
    text.set_encoding({encoding}, 0);
    for (std::size_t at = 0; at < bytes.size(); at += piece) text.append(bytes.substr(at, piece));
    text.finish();
    return text;
}

void check_decoder(std::string_view bytes, const char* encoding, std::size_t piece) {
    decoded_text text = decode(bytes, encoding, piece);
    check(text.unread() == decode(bytes, encoding, bytes.size()).unread());
    for (int line = 0; line < 4 && text.unread().contains('\n'); ++line) {
        const std::size_t size = text.unread().find('\n') + 1;
        const std::string_view original = text.original_bytes(0, size);
        check(original == bytes.substr(text.offset(), original.size()));
        check(decode(original, encoding, original.size()).unread() == text.unread().substr(0, size));
        text.drop(size);
    }
    check(text.offset_of(text.unread().size()) == bytes.size());
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    if (size < 2) return 0;
    const std::string_view text{reinterpret_cast<const char*>(data) + 2, size - 2};
    const std::size_t piece = 1 + data[1] % 16, longest = data[1] < 128 ? 1 << 20 : data[1] - 127;
    check_layout(text, data[0], piece);
    check_directives(text, piece);
    check(elements_of(text, size, longest) == elements_of(text, piece, longest));
    constexpr std::array encodings{"windows-1252", "utf-16le", "utf-16be", "utf-32le", "shift_jis", "gb18030", "euc-jp", "cp949"};
    check_decoder(text, encodings.at(data[0] % encodings.size()), piece);
    if (!is_json(text)) check(!why_not_json(text).empty());
    return 0;
}
