#include <mqb/base/text_decoding.hpp>

#include <doctest/doctest.h>

using namespace mqb::base;
using namespace std::string_view_literals;

TEST_CASE("a stream gives the same text wherever it is cut") {
    const std::string_view bytes = "a\0\x3d\xd8\x00\xde\x1c\x04"sv;
    for (std::size_t cut = 0; cut <= bytes.size(); ++cut) {
        auto decoder = encoding_converter::open_decoder("utf-16").value();
        std::string text;
        std::string_view rest = bytes.substr(0, cut);
        const conversion_status status = decoder.append(rest, text);
        CHECK(status == (rest.empty() ? conversion_status::complete : conversion_status::incomplete));
        rest = bytes.substr(cut - rest.size());
        CHECK(decoder.append(rest, text) == conversion_status::complete);
        CHECK(text == "a😀М");
    }
}

TEST_CASE("a conversion stops at the first byte that it cannot convert, in both directions") {
    std::string output;
    std::string_view rest = "\x80\x81z";
    CHECK(encoding_converter::open_decoder("Windows-1252").value().append(rest, output) == conversion_status::invalid);
    CHECK(output == "€");
    CHECK(rest == "\x81z");

    output.clear();
    rest = "é€";
    CHECK(encoding_converter::open("UTF-8", "ISO-8859-1").value().append(rest, output) == conversion_status::invalid);
    CHECK(output == "\xe9");
    CHECK(rest == "€");
}

TEST_CASE("a name that selects the locale or drops characters is unknown") {
    for (const std::string_view name : {""sv, " "sv, "UTF-8//IGNORE"sv, "UTF-8\0"sv, "klingon"sv})
        CHECK_FALSE(encoding_converter::open_decoder(name).has_value());
    CHECK(encoding_converter::open_decoder("latin-1").has_value());
}

TEST_CASE("a text grows as needed, and keeps a last letter that an accent could follow") {
    CHECK(decode_text(std::string(1 << 20, '\x80'), "windows-1252").value().size() == 3 << 20);
    CHECK(decode_text("a", "windows-1258").value() == "a");
}

TEST_CASE("a mark decides only when no longer one is possible") {
    CHECK(may_become_byte_order_mark("\xff\xfe"));
    CHECK_FALSE(may_become_byte_order_mark("\xff\xfez"));
    CHECK(find_byte_order_mark("\xff\xfez") == utf16le_mark);
    CHECK(find_byte_order_mark("\xff\xfe\0\0"sv) == utf32le_mark);
}

TEST_CASE("an invalid text is reported with its line and column") {
    const decoding_error error = decode_text("é\nab\xe9").error();
    CHECK(error.message() == "line 2: the text is not valid UTF-8; save the file as UTF-8");
    CHECK(error.column == 3);
}

TEST_CASE("a long run of codes for a letter with its accent is converted once") {
    std::string bytes = "a";
    std::string expected = "a";
    for (int count = 0; count < 300'000; ++count) {
        bytes += "\x82\xf5";
        expected += "\u304b\u309a";
    }
    CHECK((decode_text(bytes, "shift_jisx0213").value() == expected));
}
