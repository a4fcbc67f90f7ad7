#include "charset.hpp"

#include "xml/syntax.hpp"

#include <mqb/base/byte_order_mark.hpp>
#include <mqb/base/text.hpp>
#include <mqb/base/utf8.hpp>

#include <algorithm>

namespace mqb::ibmmq::rpc {

namespace {

constexpr int ccsid_utf16_of_either_order = 1200;

bool is_utf16_ccsid(int ccsid) { return (ccsid >= 1200 && ccsid <= 1205) || ccsid == 13488 || ccsid == 17584; }

// None without a declaration, and for one that is not written in the kind of code page that it names: a queue manager or a string API has
// converted that document since.
std::optional<int> declared_ccsid(std::string_view document) {
    const std::string charset = xml::declared_charset(document);
    if (charset.empty()) return std::nullopt;
    const std::optional<int> ccsid = ccsid_of_charset(charset);
    if (!ccsid)
        throw sdk::rejected("the XML document declares the encoding ", broker::quoted(charset),
                            ", which is not known; set unformatted_ccsid");
    const bool is_outdated = is_utf16_ccsid(*ccsid) || is_ebcdic_ccsid(*ccsid) != document.starts_with(xml::ebcdic_declaration_start);
    return is_outdated ? std::nullopt : ccsid;
}

// A program that sets no format often leaves the queue manager's CCSID on UTF-8.
void refuse_two_readings(const encoded_text& body) {
    if (body.ccsid == ccsid_utf8 || is_utf16_ccsid(body.ccsid) || !base::is_utf8(body.bytes)) return;
    // Blanks and short words in EBCDIC, such as "Ok", are valid UTF-8 too, but without an ASCII letter or digit.
    if (is_ebcdic_ccsid(body.ccsid) ? std::ranges::none_of(body.bytes, base::is_alphanumeric) : base::is_ascii(body.bytes)) return;
    throw sdk::rejected("the message has no format and names the code page ", body.ccsid,
                        ", but is also valid UTF-8; set unformatted_ccsid to ", ccsid_utf8, " for UTF-8, or to ", body.ccsid);
}

}  // namespace

ebcdic_newline newline_rule(const config& options) { return options.newline.value_or(ebcdic_newline::line_feed); }

std::string_view to_utf8(const encoded_text& text, const config& options, converter& tables) {
    if (text.ccsid == ccsid_utf8 && sdk::is_utf8(text.bytes)) return text.bytes;
    const auto converted = tables.convert(text.bytes, {text.ccsid, ccsid_utf8, text.is_little_endian, newline_rule(options)});
    if (!converted) throw sdk::rejected("the message is not text: ", tables.error(), "; if it has no format, set unformatted_ccsid");
    if (!sdk::is_utf8(*converted)) throw sdk::rejected("the message is not text in the code page ", text.ccsid);
    return *converted;
}

encoded_text unformatted_text(encoded_text body, std::optional<int> configured_ccsid, bool is_xml) {
    if (const auto mark = base::find_byte_order_mark(body.bytes)) {
        const std::string_view rest = body.bytes.substr(mark->bytes.size());
        if (mark == base::utf8_mark) return {rest, ccsid_utf8};
        if (mark == base::utf16le_mark || mark == base::utf16be_mark)
            return {rest, ccsid_utf16_of_either_order, mark == base::utf16le_mark};
        throw sdk::rejected("the message has the encoding ", mark->encoding, ", which is not supported");
    }
    if (configured_ccsid) return {body.bytes, *configured_ccsid, body.is_little_endian};
    if (is_xml) body.ccsid = declared_ccsid(body.bytes).value_or(body.ccsid);
    refuse_two_readings(body);
    return body;
}

encoded_text without_utf16_mark(encoded_text text) {
    const bool is_little_endian = text.bytes.starts_with(base::utf16le_mark.bytes);
    const bool has_mark = is_little_endian || text.bytes.starts_with(base::utf16be_mark.bytes);
    if (!is_utf16_ccsid(text.ccsid) || !has_mark) return text;
    return {text.bytes.substr(2), ccsid_utf16_of_either_order, is_little_endian};
}

}  // namespace mqb::ibmmq::rpc
