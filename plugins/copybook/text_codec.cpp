#include "text_codec.hpp"

#include "lexer.hpp"

#include <mqb/sdk/status.hpp>

namespace mqb::copybook {

namespace {

constexpr int ccsid_utf8 = 1208;
constexpr int ccsid_utf16be = 1201;
constexpr int ccsid_us_ebcdic = 37;

}  // namespace

text_codec::text_codec(const std::string& encoding) {
    const std::optional<int> ccsid = code_pages::ccsid_of_charset(is_digits(encoding) ? "ibm" + encoding : encoding);
    if (!ccsid) throw sdk::bad_config("encoding: \"", encoding, "\" is not known; use a name such as ibm037, ibm1047, latin1 or utf-8");
    ccsid_ = *ccsid;
    is_ebcdic_ = code_pages::is_ebcdic_ccsid(ccsid_);
    const auto zero = converter_.convert("0", ccsid_utf8, ccsid_);
    if (!zero) throw sdk::bad_config("encoding: ", converter_.error());
    if (zero->size() != 1) throw sdk::bad_config("encoding: ", encoding, " has no one-byte digits; declare UTF-16 fields as PIC N");
    fill_tables(ccsid_, to_ascii_, from_ascii_);
    fill_tables(is_ebcdic_ ? ccsid_us_ebcdic : ccsid_utf8, symbols_, symbol_bytes_);
}

bool text_codec::is_utf8() const noexcept { return ccsid_ == ccsid_utf8; }

void text_codec::fill_tables(int ccsid, byte_table& to_ascii, byte_table& from_ascii) {
    for (unsigned code = ' '; code <= '~'; ++code) {
        const std::string letter(1, static_cast<char>(code));
        const std::string bytes(converter_.convert(letter, ccsid_utf8, ccsid).value_or(""));
        if (bytes.size() != 1 || converter_.convert(bytes, ccsid, ccsid_utf8) != letter) continue;
        from_ascii[code] = bytes.front();
        to_ascii[static_cast<unsigned char>(bytes.front())] = letter.front();
    }
}

bool text_codec::translate(std::string_view input, const byte_table& table) {
    translated_ = input;
    for (char& byte : translated_) {
        byte = table[static_cast<unsigned char>(byte)];
        if (byte == 0) return false;
    }
    return true;
}

std::string_view text_codec::convert(std::string_view input, int from, int to) {
    const auto result = converter_.convert(input, {.from = from, .to = to, .keeps_byte_order_mark = true, .requires_round_trip = true});
    if (!result) throw sdk::rejected(converter_.error());
    return *result;
}

std::string_view text_codec::decode(std::string_view bytes, bool is_national) {
    if (!is_national && translate(bytes, to_ascii_)) return translated_;
    return convert(bytes, is_national ? ccsid_utf16be : ccsid_, ccsid_utf8);
}

std::string_view text_codec::encode(std::string_view text, bool is_national) {
    if (!is_national && translate(text, from_ascii_)) return translated_;
    return convert(text, ccsid_utf8, is_national ? ccsid_utf16be : ccsid_);
}

}  // namespace mqb::copybook
