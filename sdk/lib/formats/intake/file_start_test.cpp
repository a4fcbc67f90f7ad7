#include "file_start.hpp"

#include <doctest/doctest.h>

using namespace mqb::formats;

TEST_CASE("a UTF-8 mark is skipped, whatever the pieces it comes in") {
    CHECK(look_at_start("\xef\xbb\xbfid,n", false, record_format::csv).skip == 3);
    CHECK(look_at_start("\xef\xbb\xbf", true, record_format::raw).skip == 3);
    CHECK(!look_at_start("", false, record_format::csv).known);
    CHECK(!look_at_start("\xef", false, record_format::csv).known);
    CHECK(!look_at_start("\xef\xbb", false, record_format::csv).known);
    CHECK(look_at_start("\xef\xbb", true, record_format::csv).known);
    CHECK(look_at_start("", true, record_format::csv).known);
    CHECK(look_at_start("a", false, record_format::raw).known);
    CHECK(look_at_start("a\n", false, record_format::csv).known);
    CHECK(look_at_start("\xef"
                        "a",
                        false, record_format::csv)
              .skip == 0);
}

TEST_CASE("a mark gives the encoding of every text format, whatever is configured") {
    using namespace std::string_view_literals;
    for (const record_format format : {record_format::csv, record_format::envelope, record_format::raw}) {
        CHECK(look_at_start("\xff\xfez\0"sv, false, format).encoding.name == "UTF-16LE");
        CHECK(look_at_start("\xfe\xff\0z"sv, false, format, "latin1").encoding.name == "UTF-16BE");
        CHECK(look_at_start("\xff\xfe\0\0"sv, false, format).encoding.name == "UTF-32LE");
        CHECK(!look_at_start("\xff\xfe\0"sv, false, format).known);
    }
    CHECK(!look_at_start("\xff\xfez\0"sv, false, record_format::fixed).encoding.is_stated());
}

TEST_CASE("the byte order of text without a mark is not guessed") {
    using namespace std::string_view_literals;
    CHECK(look_at_start("\0x\0y"sv, false, record_format::csv, "utf-16").problem.contains("`encoding: utf-16be`"));
    CHECK(look_at_start("x\0y\0"sv, false, record_format::csv).problem.contains("`encoding: utf-16le`"));
    CHECK(look_at_start("x\0\0\0"sv, false, record_format::jsonl).problem.contains("`encoding: utf-32le`"));
    CHECK(look_at_start("x\0y\0"sv, false, record_format::csv, "utf-16").problem.empty());
    CHECK(look_at_start("x\0y\0"sv, false, record_format::raw).problem.empty());
}

TEST_CASE("a compressed file is named") {
    CHECK(look_at_start("\x1f\x8b\x08\x01", false, record_format::raw).problem ==
          "begins with a gzip magic header but no `compression` is configured; `compression: gzip` reads it");
    CHECK(look_at_start("\x28\xb5\x2f\xfd", false, record_format::csv).problem.find("zstd") != std::string::npos);
    CHECK(look_at_start("\x04\x22\x4d\x18", true, record_format::envelope_json).problem.find("lz4") != std::string::npos);
    CHECK(!look_at_start("\x1f", false, record_format::raw).known);
}
