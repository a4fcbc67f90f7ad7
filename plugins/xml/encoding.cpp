#include "encoding.hpp"

#include "xml/syntax.hpp"

#include <mqb/sdk/broker/destination.hpp>

#include <algorithm>

namespace mqb::xml {

namespace {

constexpr int utf16_with_mark = 1200;
constexpr int utf16_big_endian = 1201;
constexpr int utf16_little_endian = 1202;
constexpr int utf8 = 1208;
constexpr std::string_view utf8_mark = "\xef\xbb\xbf";

}  // namespace

transcoder::transcoder(const std::optional<std::string>& charset) {
    if (!charset) return;
    configured_ccsid_ = code_pages::ccsid_of_charset(*charset);
    if (!configured_ccsid_)
        throw sdk::bad_config("encoding: ", sdk::broker::quoted(*charset),
                              " is not known; use a name such as UTF-16, windows-1252 or IBM037");
}

bool transcoder::writes_utf8() const noexcept { return configured_ccsid_.value_or(utf8) == utf8; }

int transcoder::detect(std::string_view document) {
    if (document.starts_with("\xff\xfe") || document.starts_with("\xfe\xff")) return utf16_with_mark;
    if (document.size() > 1 && document[0] == '\0') return utf16_big_endian;
    if (document.size() > 1 && document[1] == '\0') return utf16_little_endian;
    if (configured_ccsid_) return *configured_ccsid_;

    document.remove_prefix(std::min(document.find_first_not_of(whitespace), document.size()));
    const std::string charset = declared_charset(document);
    if (charset.empty()) return utf8;
    if (charset != declared_charset_) {
        declared_ccsid_ = code_pages::ccsid_of_charset(charset);
        declared_charset_ = charset;
    }
    const auto error = [&](std::string_view problem) {
        return sdk::rejected("the document declares the encoding ", sdk::broker::quoted(charset), problem,
                             "; set `encoding` to the real one");
    };
    if (!declared_ccsid_) throw error(", which is not known");
    const int ccsid = *declared_ccsid_;
    if (ccsid == utf8 || document.starts_with(ebcdic_declaration_start)) return ccsid;

    // A broker or a string API may have converted the document to UTF-8 and left its declaration as it was.
    const bool is_utf16 = ccsid >= utf16_with_mark && ccsid <= utf16_little_endian;
    if (is_utf16 || code_pages::is_ebcdic_ccsid(ccsid)) return utf8;
    const bool is_ascii = std::ranges::all_of(document, [](unsigned char byte) { return byte < 0x80; });
    if (!is_ascii && sdk::is_utf8(document)) throw error(", but looks like UTF-8");
    return ccsid;
}

std::string_view transcoder::to_utf8(std::string_view document) {
    if (document.starts_with(utf8_mark)) return document.substr(utf8_mark.size());
    const int ccsid = detect(document);
    if (ccsid == utf8) return document;
    const auto text = tables_.convert(document, {.from = ccsid, .to = utf8, .newline = code_pages::ebcdic_newline::line_feed});
    if (!text) throw sdk::rejected("the document is not valid in its encoding: ", tables_.error());
    return *text;
}

void transcoder::from_utf8(std::string& document) {
    if (writes_utf8()) return;
    if (configured_ccsid_ == utf16_with_mark) document.insert(0, utf8_mark);
    const auto bytes = tables_.convert(document, {.from = utf8, .to = configured_ccsid_.value(), .requires_round_trip = true});
    if (!bytes) throw sdk::rejected("the document cannot be written in `encoding`: ", tables_.error());
    document = *bytes;
}

}  // namespace mqb::xml
