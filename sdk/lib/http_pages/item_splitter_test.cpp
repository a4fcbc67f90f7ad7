#include "item_splitter.hpp"

#include <doctest/doctest.h>
#include <mqb/sdk/status.hpp>

#include <vector>

using mqb::http_pages::item;
using mqb::http_pages::item_format;
using mqb::http_pages::item_splitter;

namespace {

std::vector<item> split_in_pieces(item_format format, std::string_view body, std::size_t piece, std::uint64_t limit = 100) {
    item_splitter splitter(format, limit);
    std::vector<item> items;
    for (std::size_t at = 0; at <= body.size(); at += piece) {
        splitter.feed(body.substr(at, piece));
        if (at + piece > body.size()) splitter.finish();
        while (auto one = splitter.next()) items.push_back(*one);
    }
    return items;
}

}  // namespace

TEST_CASE("NDJSON gives each line that is not blank, wherever the body is cut") {
    const std::vector<item> expected{{"{\"a\":1}", {}, {}}, {"a\rb", {}, {}}, {" 3", {}, {}}};
    for (std::size_t piece = 1; piece < 40; ++piece)
        CHECK(split_in_pieces(item_format::ndjson, "\xEF\xBB\xBF{\"a\":1}\r\n\n \t\r\na\rb\n 3", piece) == expected);
}

TEST_CASE("an event stream takes every line ending, comments and fields without a value") {
    const std::string_view body =
        "\xEF\xBB\xBF"
        "data: a\r\ndata:  b\r\nid: 7\r\n\r\n: comment\n\nevent: tick\rdata\r\rid: 8\n\nother: x\ndata:c";
    const std::vector<item> expected{{"a\n b", "7", ""}, {"", {}, "tick"}, {"c", {}, ""}};
    for (std::size_t piece = 1; piece < 100; ++piece) CHECK(split_in_pieces(item_format::sse, body, piece) == expected);
}

TEST_CASE("only a number sets the reconnection time") {
    item_splitter splitter(item_format::sse, 100);
    splitter.feed("retry: 250\nretry: 1x\nretry: -1\nretry:\n");
    CHECK_FALSE(splitter.next());
    CHECK(splitter.retry_ms() == 250U);
}

TEST_CASE("an item may reach the limit but not exceed it") {
    CHECK(split_in_pieces(item_format::ndjson, "12345\r\n", 3, 5).size() == 1);
    CHECK(split_in_pieces(item_format::sse, "data: 12\ndata: 45\n\n", 3, 5).size() == 1);
    CHECK_THROWS_AS(split_in_pieces(item_format::ndjson, "123456\n", 3, 5), mqb::sdk::failure);
    CHECK_THROWS_AS(split_in_pieces(item_format::sse, "data: 12\ndata: 456\n\n", 3, 5), mqb::sdk::failure);

    item_splitter endless(item_format::sse, 5);
    endless.feed(std::string(100, ':'));
    CHECK_THROWS_AS(endless.next(), mqb::sdk::failure);
}
