#include "pgoutput.hpp"

#include "tests/recorded.hpp"

#include <mqb/sdk/status.hpp>

#include <map>

using namespace mqb;
using namespace mqb::sqlx;

namespace {

using event_kind = replication_event::kind;

std::vector<std::string> recorded_messages() {
    const std::string bytes = recorded_bytes("pgoutput.bin");
    std::vector<std::string> messages;
    for (std::size_t at = 0; at < bytes.size(); at += 2 + messages.back().size())
        messages.push_back(bytes.substr(at + 2, static_cast<std::uint8_t>(bytes[at]) + 256U * static_cast<std::uint8_t>(bytes[at + 1])));
    return messages;
}

// As JSON, without the values that the server left out.
std::string tuple_text(const relation& table, const std::vector<tuple_cell>& cells) {
    if (cells.empty()) return "-";
    row_encoder encoder;
    std::string scratch;
    encoder.clear();
    for (std::size_t index = 0; index < cells.size(); ++index) {
        const relation_column& source = table.columns.at(index);
        if (cells[index].kind == tuple_cell::form::null) encoder.add(source.name, {});
        if (cells[index].kind == tuple_cell::form::text) encoder.add(source.name, postgres_value(source.kind, cells[index].text, scratch));
    }
    return std::string(encoder.finish());
}

// Empty for an event that is no change.
std::string change_text(const replication_event& event) {
    const auto row_change = [&](std::string_view verb) {
        const relation& table = *event.tables.at(0);
        return sdk::join(verb, ' ', table.name, ' ', tuple_text(table, event.old_row), ' ', tuple_text(table, event.new_row));
    };
    switch (event.what) {
        case event_kind::insert: return row_change("insert");
        case event_kind::update: return row_change("update");
        case event_kind::remove: return row_change("delete");
        case event_kind::truncate: return sdk::join("truncate ", event.tables.at(0)->name, ' ', event.tables.at(1)->name);
        case event_kind::message: return sdk::join("message ", event.prefix, ' ', event.content);
        default: return {};
    }
}

}  // namespace

TEST_CASE("pgoutput: the changes have the values that the statements wrote") {
    const std::string other_nulls = R"("name":null,"cost":null,"sold":null,"image":null,"notes":null})";
    const std::string entry = R"({"at":"2026-03-01 10:00:00+00","entry":{"a": [1]}})";
    const std::vector<std::string> expected{
        R"(insert items - {"id":1,"name":"Zoë","cost":12.50,"sold":true,"image":"AP8=","notes":null})",
        R"(update items {"id":1,)" + other_nulls + R"( {"id":2,"name":"","cost":12.50,"sold":true,"image":"AP8=","notes":null})",
        R"(update items - {"id":9,"name":null,"cost":null,"sold":false,"image":null})",
        R"(delete items {"id":2,)" + other_nulls + " -",
        "insert log - " + entry,
        "update log " + entry + R"( {"at":"2026-03-01 10:00:00+00","entry":null})",
        "message audit hello",
        "truncate items log"};
    pgoutput_decoder decoder;
    std::size_t count = 0;
    for (const std::string& message : recorded_messages())
        if (const std::string text = change_text(decoder.decode(message)); !text.empty()) CHECK(text == expected.at(count++));
    CHECK(count == expected.size());
}

TEST_CASE("pgoutput: a table has its key, or a full identity") {
    pgoutput_decoder decoder;
    std::map<std::string, relation> tables;
    for (const std::string& message : recorded_messages())
        if (const replication_event& event = decoder.decode(message); event.what == event_kind::relation)
            tables[event.tables.at(0)->name] = *event.tables.at(0);
    CHECK(tables.at("items").schema == "public");
    CHECK(tables.at("items").key == std::vector<std::size_t>{0});
    CHECK_FALSE(tables.at("items").has_full_identity);
    CHECK(tables.at("log").key.empty());
    CHECK(tables.at("log").has_full_identity);
}

TEST_CASE("pgoutput: a transaction has its id, its time since 1970, and the positions of its commit and its end") {
    const std::vector<std::string> messages = recorded_messages();
    pgoutput_decoder decoder;
    const replication_event keepalive = decoder.decode(messages.at(0));
    CHECK(keepalive.what == event_kind::keepalive);
    CHECK(lsn_text(keepalive.position) == "0/1530100");
    const replication_event begin = decoder.decode(messages.at(1));
    CHECK(begin.what == event_kind::begin);
    CHECK(begin.transaction == 0x2db);
    CHECK(begin.time_us == 0x306f0db85582b + 946'684'800'000'000);
    CHECK(lsn_text(begin.commit) == "0/1530190");
    const replication_event commit = decoder.decode(messages.at(5));
    CHECK(commit.what == event_kind::commit);
    CHECK(lsn_text(commit.position) == "0/15301C0");
}

TEST_CASE("pgoutput: a row that is cut short, or whose table is unknown, is refused") {
    const std::vector<std::string> messages = recorded_messages();
    const std::string& insert = messages.at(4);
    pgoutput_decoder decoder;
    CHECK_THROWS_AS(decoder.decode(insert), sdk::failure);
    decoder.decode(messages.at(3));
    CHECK(decoder.decode(insert).what == event_kind::insert);
    for (std::size_t size = 0; size < insert.size(); ++size) CHECK_THROWS_AS(decoder.decode(insert.substr(0, size)), sdk::failure);
}
