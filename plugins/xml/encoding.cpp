#include "encoding.hpp"

#include "xml/syntax.hpp"

#include <mqb/base/byte_order_mark.hpp>
#include <mqb/sdk/broker/destination.hpp>

#include <algorithm>

namespace mqb::xml {

bool has_ascii_markup(int page) {
    const bool is_utf16 = page >= ccsid::utf16_with_mark && page <= ccsid::utf16_little_endian;
    return !is_utf16 && !code_pages::is_ebcdic_ccsid(page);
}

transcoder::transcoder(const std::optional<std::string>& charset) {
    if (!charset) return;
    configured_ccsid_ = code_pages::ccsid_of_charset(*charset);
    if (!configured_ccsid_)
        throw sdk::bad_config("encoding: ", sdk::broker::quoted(*charset),
                              " is not known; use a name such as UTF-16, windows-1252 or IBM037");
}

bool transcoder::writes_utf8() const noexcept { return configured_ccsid_.value_or(ccsid::utf8) == ccsid::utf8; }

int transcoder::read_code_page(std::string_view& start) {
    const auto mark = base::find_byte_order_mark(start);
    if (!mark) return unmarked_code_page(start);
    start.remove_prefix(mark->bytes.size());
    if (mark == base::utf8_mark) return ccsid::utf8;
    if (mark == base::utf16le_mark) return ccsid::utf16_little_endian;
    if (mark == base::utf16be_mark) return ccsid::utf16_big_endian;
    throw sdk::rejected("the document has the encoding ", mark->encoding, ", which is not supported; convert it to UTF-8");
}

int transcoder::unmarked_code_page(std::string_view document) {
    using namespace std::string_view_literals;
    // A declaration in UTF-16 also gives the byte order.
    if (configured_ccsid_.value_or(ccsid::utf16_with_mark) == ccsid::utf16_with_mark) {
        if (document.starts_with("\0<\0?"sv)) return ccsid::utf16_big_endian;
        if (document.starts_with("<\0?\0"sv) || configured_ccsid_) return ccsid::utf16_little_endian;
    }
    if (document.substr(0, 2).contains('\0') && has_ascii_markup(configured_ccsid_.value_or(ccsid::utf8)))
        throw sdk::rejected(
            "the document starts with a NUL byte, as UTF-16 without a byte order mark does; set `encoding` to the real one");
    if (configured_ccsid_) return *configured_ccsid_;

    document.remove_prefix(std::min(document.find_first_not_of(whitespace), document.size()));
    const std::string charset = declared_charset(document);
    if (charset.empty()) return ccsid::utf8;
    if (charset != declared_charset_) {
        declared_ccsid_ = code_pages::ccsid_of_charset(charset);
        declared_charset_ = charset;
    }
    if (!declared_ccsid_) throw declaration_error(", which is not known");
    const int page = *declared_ccsid_;
    if (page == ccsid::utf8 || document.starts_with(ebcdic_declaration_start)) return page;
    // A broker or a string API may have converted the document to UTF-8 and left its declaration as it was.
    return has_ascii_markup(page) ? page : ccsid::utf8;
}

sdk::failure transcoder::declaration_error(std::string_view problem) const {
    return sdk::rejected("the document declares the encoding ", sdk::broker::quoted(declared_charset_), problem,
                         "; set `encoding` to the real one");
}

void transcoder::refuse_mislabelled(std::string_view text) const {
    const bool is_ascii = std::ranges::all_of(text, [](unsigned char byte) { return byte < 0x80; });
    if (!is_ascii && sdk::is_utf8(text)) throw declaration_error(", but looks like UTF-8");
}

std::string_view transcoder::part_to_utf8(std::string_view part, int page) {
    const auto text = tables_.convert(
        part, {.from = page, .to = ccsid::utf8, .newline = code_pages::ebcdic_newline::line_feed, .keeps_byte_order_mark = true});
    if (!text) throw sdk::rejected("the document is not valid in its encoding: ", tables_.error(), "; set `encoding` to the real one");
    return *text;
}

std::string_view transcoder::to_utf8(std::string_view document) {
    const int page = read_code_page(document);
    if (page == ccsid::utf8) return document;
    if (!configured_ccsid_ && has_ascii_markup(page)) refuse_mislabelled(document);
    return part_to_utf8(document, page);
}

void transcoder::from_utf8(std::string& document) {
    if (writes_utf8()) return;
    if (configured_ccsid_ == ccsid::utf16_with_mark) document.insert(0, base::utf8_mark.bytes);
    const auto bytes = tables_.convert(document, {.from = ccsid::utf8, .to = configured_ccsid_.value(), .requires_round_trip = true});
    if (!bytes) throw sdk::rejected("the document cannot be written in `encoding`: ", tables_.error());
    document = *bytes;
}

}  // namespace mqb::xml
