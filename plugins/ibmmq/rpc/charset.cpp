#include "charset.hpp"

#include "xml/syntax.hpp"

namespace mqb::ibmmq::rpc {

namespace {

using xml::declaration_start;
using xml::ebcdic_declaration_start;

bool is_utf16_ccsid(int ccsid) { return (ccsid >= 1200 && ccsid <= 1205) || ccsid == 13488 || ccsid == 17584; }

bool is_ascii_text(std::string_view text) {
    return std::ranges::all_of(text, [](unsigned char byte) { return byte < 0x80; });
}

}  // namespace

ebcdic_newline newline_rule(const config& options) { return options.newline.value_or(ebcdic_newline::line_feed); }

std::string_view to_utf8(const encoded_text& text, const config& options, converter& tables) {
    if (text.ccsid == ccsid_utf8 && sdk::is_utf8(text.bytes)) return text.bytes;
    const auto converted = tables.convert(text.bytes, {text.ccsid, ccsid_utf8, text.is_little_endian, newline_rule(options)});
    if (!converted) throw sdk::rejected("the message is not text: ", tables.error());
    if (!sdk::is_utf8(*converted)) throw sdk::rejected("the message is not text in the code page ", text.ccsid);
    return *converted;
}

encoded_text without_byte_order_mark(encoded_text text) {
    constexpr int ccsid_utf16_of_either_order = 1200;
    const bool is_little_endian = text.bytes.starts_with("\xff\xfe");
    const bool has_mark = is_little_endian || text.bytes.starts_with("\xfe\xff");
    if (!is_utf16_ccsid(text.ccsid) || !has_mark) return text;
    return {text.bytes.substr(2), ccsid_utf16_of_either_order, is_little_endian};
}

int ccsid_of_unformatted(const encoded_text& body) {
    if (!sdk::is_utf8(body.bytes)) return body.ccsid;
    if (is_utf16_ccsid(body.ccsid) && body.bytes.find('\0') != std::string_view::npos) return body.ccsid;
    if (is_ascii_text(body.bytes) || !is_ebcdic_ccsid(body.ccsid)) return ccsid_utf8;
    // A few short EBCDIC words, such as "Ok", are valid UTF-8 too.
    converter tables;
    const auto text = tables.convert(body.bytes, {body.ccsid, ccsid_utf8, true, ebcdic_newline::line_feed});
    return text && is_ascii_text(*text) ? body.ccsid : ccsid_utf8;
}

std::optional<int> ccsid_of_unformatted_xml(const encoded_text& body) {
    const bool has_wide_units = body.bytes.substr(0, 4).find('\0') != std::string_view::npos;
    if (has_wide_units || body.bytes.starts_with("\xef\xbb\xbf")) return {};
    const std::string charset = xml::declared_charset(body.bytes);
    if (charset.empty()) return ccsid_of_unformatted(body);
    const std::optional<int> declared = ccsid_of_charset(charset);
    converter tables;
    if (declared && tables.convert(body.bytes, *declared, ccsid_utf8).value_or("").starts_with(declaration_start)) return declared;
    // The document was converted after it was written, so its declaration is out of date.
    if (sdk::is_utf8(body.bytes)) return ccsid_utf8;
    if (body.bytes.starts_with(ebcdic_declaration_start) && is_ebcdic_ccsid(body.ccsid)) return body.ccsid;
    throw sdk::rejected("the XML document declares the encoding ", broker::quoted(charset),
                        declared ? ", but is not valid in it" : ", which is not known");
}

}  // namespace mqb::ibmmq::rpc
