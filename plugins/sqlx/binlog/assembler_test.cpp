#include "assembler.hpp"

#include "rows.hpp"
#include "tests/recorded.hpp"

#include <functional>

using namespace mqb;
using namespace mqb::sqlx;

namespace {

struct all_but_skipped final : binlog::capture_scope {
    bool selects(const binlog::table_name& name) const override { return name.table != "skipped"; }
    void convert_to_utf8(binlog::query_event& /*query*/) override {}
};

std::vector<binlog::transaction> transactions_in(std::string_view file) {
    constexpr std::size_t magic_size = 4;
    all_but_skipped scope;
    binlog::event_parser parser;
    binlog::assembler collector(scope, {});
    std::vector<binlog::transaction> all;
    for (file.remove_prefix(magic_size); !file.empty();) {
        const std::string_view bytes = file.substr(0, binlog::event_header::parse(file).size);
        file.remove_prefix(bytes.size());
        if (std::optional<binlog::transaction> completed = collector.add(parser.parse(bytes))) all.push_back(std::move(*completed));
    }
    return all;
}

// NAME=VALUE for each cell that is not NULL, with binary data as base64.
std::string image_text(const binlog::table_map& table, const binlog::row_image& image) {
    std::string text;
    for (std::size_t index = 0; index < image.cells.size(); ++index)
        if (!image.cells[index].is_null()) text += sdk::join(table.columns.at(index).name, '=', printable(image.cells[index]), ';');
    return text;
}

// A line for each row, with its images before and after.
std::string rows_text(binlog::transaction& source, bool is_mariadb) {
    std::string text;
    binlog::table_map table;
    binlog::row_image before, after;
    while (const std::optional<binlog::event> next = source.rows.next()) {
        if (next->type == binlog::event_type::table_map) {
            table = binlog::table_map::parse(next->body, is_mariadb);
            CHECK(table.key == std::vector<std::size_t>{0});
            continue;
        }
        for (binlog::row_reader rows(*next, table); rows.next(before, after);)
            text += sdk::join(table.name.text(), ' ', image_text(table, before), '>', image_text(table, after), '\n');
    }
    return text;
}

void for_both_logs(const std::function<void(std::vector<binlog::transaction>&, bool is_mariadb)>& check) {
    for (const std::string server : {"mysql", "mariadb"}) {
        INFO(server);
        std::vector<binlog::transaction> all = transactions_in(recorded_bytes(server + ".binlog"));
        REQUIRE(all.size() == 6);
        check(all, server == "mariadb");
    }
}

}  // namespace

TEST_CASE("binlog: each type has the value that the statement wrote, and a TIMESTAMP is in UTC") {
    for_both_logs([](auto& all, bool is_mariadb) {
        CHECK(rows_text(all[0], is_mariadb) ==
              "shop.types >id=1;tiny=-128;huge=18446744073709551615;medium=-8388608;amount=-12345678901234567890.0123456789;single=0.1;"
              "wide=1e15;day=2026-03-01;span=-838:59:58.125;moment=9999-12-31 23:59:59.000001;instant=2024-02-29 23:30:00.25;era=2155;"
              R"(name=Zoë;code=ab;image=AP8=;flags=AgE=;size=m;tags=a,c;document={"a": [1, 2.5, "\u0001"], "b": null};)"
              "\n");
    });
}

TEST_CASE("binlog: zero dates and days that the calendar lacks keep their text") {
    for_both_logs([](auto& all, bool is_mariadb) {
        CHECK(rows_text(all[1], is_mariadb) ==
              "shop.types >id=2;day=2026-02-30;moment=0000-00-00 00:00:00.000000;instant=0000-00-00 00:00:00.00;\n");
    });
}

TEST_CASE("binlog: a transaction has the changes of the selected tables in their order") {
    for_both_logs([](auto& all, bool is_mariadb) {
        CHECK(all[2].result == binlog::outcome::committed);
        CHECK(all[2].start.id.number == all[1].start.id.number + 1);
        CHECK(rows_text(all[2], is_mariadb) ==
              "shop.items >id=1;stock=10;\nshop.items >id=2;stock=20;\nshop.items id=2;stock=20;>id=3;\nshop.items id=1;stock=10;>\n");
    });
}

TEST_CASE("binlog: the rows of a prepared transaction and its rollback have the same XA id") {
    for_both_logs([](auto& all, bool is_mariadb) {
        CHECK(all[3].result == binlog::outcome::xa_prepared);
        CHECK(rows_text(all[3], is_mariadb) == "shop.items >id=4;stock=40;\n");
        CHECK(all[4].result == binlog::outcome::xa_rolled_back);
        CHECK_FALSE(all[3].xa_id.empty());
        CHECK(all[4].xa_id == all[3].xa_id);
    });
}

TEST_CASE("binlog: a TRUNCATE is an effect on its table") {
    for_both_logs([](auto& all, bool /*is_mariadb*/) {
        REQUIRE(all[5].effects.size() == 1);
        CHECK(all[5].effects[0].name.text() == "shop.items");
        CHECK(all[5].effects[0].what == binlog::effect::truncated);
    });
}

TEST_CASE("binlog: a changed byte in a row fails its checksum") {
    for (const std::string server : {"mysql", "mariadb"}) {
        std::string file = recorded_bytes(server + ".binlog");
        file.at(file.rfind("Zoë")) = 'z';
        CHECK_THROWS_AS(transactions_in(file), binlog::unreadable);
    }
}
