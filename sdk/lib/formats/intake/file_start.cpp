#include "file_start.hpp"

#include <algorithm>
#include <array>

#include <mqb/base/byte_order_mark.hpp>
#include <mqb/base/encoding_converter.hpp>
#include <mqb/sdk/text.hpp>

#include "formats/packing.hpp"

namespace mqb::formats {
namespace {

using namespace std::string_view_literals;

struct magic {
    std::string_view bytes, name;
};
constexpr std::array compressed{magic{"\x1f\x8b"sv, "gzip"}, magic{"\x28\xb5\x2f\xfd"sv, "zstd"}, magic{"\x04\x22\x4d\x18"sv, "lz4"}};
constexpr std::array not_text{magic{"PK\x03\x04"sv, "a ZIP archive (such as an .xlsx or .ods spreadsheet)"},
                              magic{"\xd0\xcf\x11\xe0"sv, "a binary Office file (such as an .xls spreadsheet)"}};
constexpr std::array other_archives{magic{"\xfd\x37zXZ\0"sv, "xz"}, magic{"7z\xbc\xaf\x27\x1c"sv, "7-Zip"}};

// As much of `text` as is there agrees with the beginning of `bytes`.
bool may_begin(std::string_view text, std::string_view bytes) { return bytes.starts_with(text.substr(0, bytes.size())); }

// Empty if there is none. Text can start with bzip2's "BZh", so the signature of its first block must match too.
std::string_view unsupported_compression(std::string_view bytes) {
    if (bytes.size() >= 10 && bytes.starts_with("BZh") && bytes.substr(4, 6) == "1AY&SY") return "bzip2";
    const auto archive = std::ranges::find_if(other_archives, [bytes](const magic& kind) { return bytes.starts_with(kind.bytes); });
    return archive == other_archives.end() ? "" : archive->name;
}

// Latin text in UTF-16 or UTF-32 is also valid UTF-8, and valid in the other byte order, so no record would be rejected.
std::string wide_text_problem(std::string_view bytes, const text_encoding& configured) {
    const std::string_view apparent = apparent_wide_encoding(bytes);
    const std::string name = base::comparable_encoding_name(configured.name);
    const bool lacks_order = name == "utf16" || name == "utf32";  // these mean little-endian
    const bool is_misread = !configured.is_stated() || (lacks_order && apparent.ends_with("be"));
    if (apparent.empty() || !is_misread) return {};
    return sdk::join("looks like UTF-", apparent.substr(4, 2), " without a byte order mark; set `encoding: ", apparent, "` to read it");
}

file_start look_at_text(std::string_view bytes, const text_encoding& configured) {
    for (const magic& m : not_text)
        if (bytes.starts_with(m.bytes)) return {true, 0, "is " + std::string(m.name) + ", not text; unpack it or export it as CSV"};
    return {true, 0, wide_text_problem(bytes, configured), configured};
}

}  // namespace

std::string_view apparent_wide_encoding(std::string_view bytes) {
    constexpr std::pair<std::string_view, std::string_view> patterns[] = {{"x0x0", "utf-16le"}, {"0x0x", "utf-16be"}, {"x000", "utf-32le"},
                                                                          {"xx00", "utf-32le"}, {"000x", "utf-32be"}, {"00xx", "utf-32be"}};
    std::string zeros;
    for (const char byte : bytes.substr(0, 4)) zeros += byte == 0 ? '0' : 'x';
    for (const auto& [pattern, name] : patterns)
        if (zeros == pattern) return name;
    return {};
}

file_start look_at_start(std::string_view bytes, bool at_end, record_format format, const std::optional<std::string>& configured) {
    const bool is_sealed = looks_sealed(bytes);
    if (is_sealed && bytes.size() < longest_beginning && !at_end) return {};
    const bool is_text = (format != record_format::raw && !is_binary(format)) || configured;  // raw records may be of any encoding
    if (bytes.size() < 4 && !at_end) {
        const auto undecided = [bytes](const magic& m) { return may_begin(bytes, m.bytes); };
        if (base::may_become_byte_order_mark(bytes) || std::ranges::any_of(compressed, undecided)) return {};
        if (is_text && (bytes.size() == 1 || bytes.contains('\0') || std::ranges::any_of(not_text, undecided))) return {};
    }
    // A binary record can start with gzip's two bytes, so the method byte must match too.
    if (is_binary(format) && bytes.starts_with("\x1f\x8b") && !bytes.starts_with("\x1f\x8b\x08")) return {true, 0, {}};
    for (const magic& m : compressed)
        if (bytes.starts_with(m.bytes))
            return {true, 0,
                    "begins with a " + std::string(m.name) +
                        " magic header but no `compression` is configured; `compression: " + std::string(m.name) + "` reads it"};
    if (is_sealed && bytes.size() >= longest_beginning) return {true, 0, "looks encrypted but no `encryption` is configured"};
    if (const std::string_view name = unsupported_compression(bytes); !name.empty())
        return {true, 0, "is compressed with " + std::string(name) + ", which is not supported; unpack it, or use gzip, zstd or lz4"};
    if (is_binary(format)) return {true, 0, {}};
    // Text can start with PAR1, so the first byte of a page header must match too.
    if (bytes.starts_with("PAR1\x15")) return {true, 0, "is a Parquet file, not text; set `format: parquet`"};
    if (const std::optional<base::byte_order_mark> mark = base::find_byte_order_mark(bytes))
        return {true, mark->bytes.size(), {}, {std::string(mark->encoding), true}};
    return is_text ? look_at_text(bytes, {configured.value_or("")}) : file_start{true, 0, {}};
}

}  // namespace mqb::formats
