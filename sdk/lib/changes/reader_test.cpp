#include "reader.hpp"

#include <mqb/sdk/metadata_writer.hpp>
#include <mqb/sdk/status.hpp>

#include <doctest/doctest.h>

#include <array>
#include <ostream>
#include <vector>

using namespace mqb;
using namespace mqb::changes;

namespace {

struct change_fixture {
    explicit change_fixture(format expected = format::debezium)
        : events(expected, [this](const std::string& text) { warnings.push_back(text); }) {}

    // An empty payload is a tombstone.
    const change& read(std::string_view text, std::initializer_list<std::pair<const char*, const char*>> entries = {}) {
        payload = text;
        metadata = {};
        for (const auto& [name, value] : entries) metadata.text(name, value);
        message.payload = text.empty() ? mqb_buffer{} : sdk::borrowed(payload);
        message.metadata = metadata.view().raw();
        return events.read(sdk::message_view(&message));
    }

    // The field `v`, or the error.
    std::string decoded(std::string_view column_type = {}, origin server = origin::postgres) try {
        const std::string_view row = events.values({[=](std::string_view) { return column_type; }, "v", server}).row;
        return std::string(row.substr(5, row.size() - 6));
    } catch (const sdk::failure& error) { return error.what(); }

    std::vector<std::string> warnings;
    std::string payload;
    sdk::metadata_block metadata;
    mqb_message message{};
    reader events;
};

std::string update_of(std::string_view value, std::string_view connector = "postgresql") {
    return sdk::join(R"({"op":"u","after":{"v":)", value, R"(},"source":{"db":"d","table":"t","connector":")", connector, "\"}}");
}

std::string with_schema(std::string_view type, std::string_view event) {
    return sdk::join(R"({"schema":{"type":"struct","fields":[{"field":"after","type":"struct","fields":[{"field":"v",)", type,
                     R"(}]}]},"payload":)", event, '}');
}

using examples = std::vector<std::array<std::string_view, 3>>;

}  // namespace

TEST_CASE_FIXTURE(change_fixture, "a Connect schema decides how a value is decoded") {
    for (const auto& example : examples{
             {"time.Date", "19724", R"("2024-01-02")"},
             {"time.Date", "-719163", R"("0001-12-31 BC")"},
             {"time.Date", "2145042905", R"("5874897-12-31")"},
             {"time.Date", "-2147472692", R"("infinity")"},
             {"time.Date", "2146033979", R"("infinity")"},
             {"data.geometry.Circle", R"({"center":{"x":1.0,"y":2.0},"radius":3.0})", R"("<(1.0,2.0),3.0>")"},
             {"time.IsoDate", R"("2024-01-02Z")", R"("2024-01-02")"},
             {"time.Time", "86400000", R"("24:00:00")"},
             {"time.MicroTime", "-3020399000010", R"("-838:59:59.00001")"},
             {"time.NanoTime", "1", R"("00:00:00.000000001")"},
             {"time.Timestamp", "-1", R"("1969-12-31 23:59:59.999")"},
             {"time.MicroTimestamp", "1704164645120000", R"("2024-01-02 03:04:05.12")"},
             {"time.MicroTimestamp", "9223372036854775807", R"("infinity")"},
             {"time.MicroTimestamp", "-9223372036832400000", R"("-infinity")"},
             {"time.ZonedTimestamp", R"("2024-01-02T01:04:05.120000Z")", R"("2024-01-02T01:04:05.120000Z")"},
             {"time.ZonedTimestamp", R"("-0043-03-15T00:00:00Z")", R"("0044-03-15T00:00:00Z BC")"},
             {"time.MicroDuration", "-9223372036854775808", R"("-2562047788:00:54.775808")"},
             {"time.Year", "2024", "2024"},
             {"data.VariableScaleDecimal", R"({"scale":3,"value":"MDk="})", "12.345"},
             {"data.VariableScaleDecimal", R"({"scale":3,"value":"/w=="})", "-0.001"},
             {"data.VariableScaleDecimal", R"({"scale":-2,"value":"AQ=="})", "100"},
             {"data.VariableScaleDecimal", R"({"scale":0,"value":"gAAAAAAAAAAAAAAAAAAAAA=="})", "-170141183460469231731687303715884105728"},
             {"data.Json", R"("{\"a\": 1e999}")", R"({"a": 1e999})"},
             {"data.Bits", R"("AQI=")", R"("1000000001")"},
             {"data.geometry.Point", R"({"x":1.0,"y":2.5,"wkb":"","srid":null})", "\"(1.0,2.5)\""},
             {"data.geometry.Geometry", R"({"wkb":"Af8=","srid":null})", R"("01FF")"},
         }) {
        read(with_schema(sdk::join(R"("type":"int32","name":"io.debezium.)", example[0], '"'), update_of(example[1])));
        CHECK(decoded() == example[2]);
    }
    CHECK(warnings.empty());
}

TEST_CASE_FIXTURE(change_fixture, "a Connect schema describes the columns, and overrides the target's scale") {
    const std::string_view type = R"("type":"array","default":["AQ=="],"items":{"type":"bytes",
        "name":"org.apache.kafka.connect.data.Decimal","parameters":{"scale":"2","connect.decimal.precision":"10"}})";
    const change& event = read(with_schema(type, update_of(R"(["BNI=",null,"+y4="])")));
    REQUIRE(event.columns.size() == 1);
    CHECK(event.columns[0] == column{"v", "numeric(10,2)[]", "[0.01]", false});
    CHECK(event.schema == "d");
    CHECK(event.table == "t");
    CHECK(decoded("numeric(12,4)[]") == "[12.34,null,-12.34]");
}

TEST_CASE_FIXTURE(change_fixture, "without a schema the column decides, and each kind of assumption is reported once") {
    for (const auto& example : examples{
             {"numeric(10,2)", R"("BNI=")", "12.34"},
             {"numeric(10,2)", R"("1.25")", "1.25"},
             {"money", R"("+y4=")", "-12.34"},
             {"text", R"("BNI=")", R"("BNI=")"},
             {"text", R"({"scale":3,"value":"MDk="})", "12.345"},
             {"timestamp(3) without time zone", "1000", R"("1970-01-01 00:00:01")"},
             {"timestamp without time zone", "1000", R"("1970-01-01 00:00:00.001")"},
             {"date[]", "[[0],[null]]", R"([["1970-01-01"],[null]])"},
             {"bit(4)", R"("BQ==")", R"("0101")"},
             {"bit(1)", "true", R"("1")"},
             {"public.hstore", R"("{\"a\":\"b\",\"c\":null}")", R"("\"a\"=>\"b\", \"c\"=>NULL")"},
         }) {
        read(update_of(example[1]));
        CHECK(decoded(example[0]) == example[2]);
    }
    for (const auto& example : examples{
             {"bigint(20) unsigned", "-1", "18446744073709551615"},
             {"datetime", "1000", R"("1970-01-01 00:00:01")"},
             {"time", "1000000", R"("00:00:01")"},
             {"bit(10)", R"("AQI=")", R"("AgE=")"},
             {"geometry", R"({"wkb":"Af8=","srid":1})", R"("AQAAAAH/")"},
             {"vector(1)", "[1.0]", R"("AACAPw==")"},
         }) {
        read(update_of(example[1], "mariadb"));
        CHECK(decoded(example[0], origin::mysql) == example[2]);
    }
    CHECK(warnings.size() == 2);
}

TEST_CASE_FIXTURE(change_fixture, "the metadata of a capture supplies types and exact values") {
    read(update_of(R"("BNI=")"), {{"cdc.columns", R"j({"dialect":"postgres","columns":[{"name":"v","type":"numeric(9,1)"}]})j"}});
    CHECK(decoded("numeric(12,4)") == "123.4");
    read(update_of("null"), {{"cdc.exact", R"({"v":"NaN"})"}});
    CHECK(decoded("numeric") == R"("NaN")");
    read(update_of("null"), {{"cdc.unchanged", R"(["w"])"}});
    CHECK(events.values().unchanged.size() == 1);
    CHECK(read(R"({"op":"t","source":{}})", {{"postgres.partition", "true"}}).is_partition_truncate);
    CHECK(warnings.empty());
}

TEST_CASE_FIXTURE(change_fixture, "a capture's encodings override the column, unless that holds the encoded form") {
    for (const auto& example : std::vector<std::array<std::string_view, 4>>{
             {"timestamp(3)", "1704164645000", "timestamp", R"("2024-01-02 03:04:05")"},
             {"timestamp(3)", "1704164645000", "bigint", "1704164645000"},
             {"decimal(-2)[]", R"(["DA=="])", "numeric[]", "[1200]"},
             {"plain", R"("1234")", "numeric(9,2)", "1234"},
             {"hex", R"("00ff")", "bytea", R"("AP8=")"},
             {"hex", R"("00ff")", "text", R"("00ff")"},
             {"json", R"("[1]")", "jsonb", "[1]"},
             {"json", R"("null")", "text", R"("null")"},
         }) {
        read(update_of(example[1]), {{"cdc.encodings", sdk::join(R"({"v":")", example[0], "\"}").c_str()}});
        CHECK(decoded(example[2]) == example[3]);
    }
    CHECK(warnings.empty());
    for (const char* name : {"cdc.encodings", "mqb.types"})
        for (const char* text : {"{", "[]", R"j({"v":"time(99)"})j"}) CHECK_THROWS_AS(read(update_of("1"), {{name, text}}), sdk::failure);
}

TEST_CASE_FIXTURE(change_fixture, "a declaration decodes a row and the key of its tombstone") {
    for (const auto& example : examples{
             {"local_timestamp(ms) as ms", "1000", R"("1970-01-01 00:00:01")"},
             {"timestamp as s", "1", R"("1970-01-01T00:00:01Z")"},
             {"decimal(9,1) as unscaled", R"("BNI=")", "123.4"},
             {"binary as hex", R"("00ff")", R"("AP8=")"},
         }) {
        const std::string declaration = sdk::join(R"({"after":{"v":")", example[0], "\"}}");
        const std::string key = sdk::join(R"({"v":)", example[1], '}');
        for (const std::string& text : {update_of(example[1]), std::string()}) {
            read(text, {{"mqb.types", declaration.c_str()}, {"key", key.c_str()}});
            CHECK(decoded() == example[2]);
        }
    }
    CHECK(warnings.empty());
}

TEST_CASE_FIXTURE(change_fixture, "a value that cannot be decoded is rejected with its field") {
    for (const auto& example : examples{
             {"numeric", R"("BNI=")", "the scale of the decimal is unknown"},
             {"numeric", R"({"scale":2000000000,"value":"AQ=="})", "a decimal of 1 bytes"},
             {"numeric(4,2)", R"("?")", "expected a base64 string"},
             {"date", "1704164645120", "expected a number of 32 bits"},
             {"datetime", "1704164645120000", "1704164645120000 milliseconds are after"},
             {"jsonb", R"("1,\"id\":2")", "expected a string that contains JSON"},
             {"jsonb", R"("1],[2")", "expected a string that contains JSON"},
             {"jsonb", R"("{[1}")", "expected a string that contains JSON"},
             {"jsonb", R"("[,1]]")", "expected a string that contains JSON"},
         }) {
        read(update_of(example[1]));
        CHECK(decoded(example[0]).starts_with(sdk::join("the field \"v\": ", example[2])));
    }
}

TEST_CASE_FIXTURE(change_fixture, "each form of the placeholder leaves its column unchanged") {
    for (const char* form : {
             R"("__debezium_unavailable_value")",
             R"("X19kZWJleml1bV91bmF2YWlsYWJsZV92YWx1ZQ==")",
             R"(["__debezium_unavailable_value"])",
             R"(["X19kZWJleml1bV91bmF2YWlsYWJsZV92YWx1ZQ=="])",
             R"(["b68a35a7-17ad-35b3-af2a-ae46edb4545a"])",
             R"({"__debezium_unavailable_value":"__debezium_unavailable_value"})",
             R"("{\"__debezium_unavailable_value\":\"__debezium_unavailable_value\"}")",
             "[95,95,100,101,98,101,122,105,117,109,95,117,110,97,118,97,105,108,97,98,108,101,95,118,97,108,117,101]",
         }) {
        read(update_of(form));
        const row_values& values = events.values();
        CHECK(values.row == "{}");
        REQUIRE(values.unchanged.size() == 1);
        CHECK(values.unchanged[0] == "v");
    }
}

TEST_CASE_FIXTURE(change_fixture, "the JSON value null differs from NULL") {
    read(with_schema(R"("name":"io.debezium.data.Json")", update_of(R"("null")")));
    CHECK(events.values().json_nulls.size() == 1);
    read(with_schema(R"("name":"io.debezium.data.Json")", update_of("null")));
    CHECK(events.values().json_nulls.empty());
}

TEST_CASE_FIXTURE(change_fixture, "a string from MariaDB is JSON if its column is") {
    read(with_schema(R"("type":"string")", update_of(R"("[1]")", "mariadb")));
    CHECK(decoded("jsonb") == "[1]");
    CHECK(decoded("text") == R"("[1]")");
}

TEST_CASE_FIXTURE(change_fixture, "the parts of a key change name each other, and a delete has no invented values") {
    const std::string_view deletion = R"({"op":"d","before":{"id":1,"version":0},"source":{"connector":"postgresql"}})";
    CHECK(read(deletion, {{"key", R"({"id":1})"}, {"__debezium.newkey", R"({"id":2})"}}).is_key_change_delete);
    CHECK(events.values().row == R"({"id":1})");
    CHECK(events.values().new_key == R"({"id":2})");
    CHECK(read(R"({"op":"c","after":{"id":2}})", {{"__debezium.oldkey", R"({"id":1})"}}).is_old_key_deleted);
    CHECK(events.values().old_key == R"({"id":1})");
    read(R"({"op":"c","after":{"id":2}})", {{"__debezium.oldkey", "{\"a\":\"\t\",\"b\":2024-01-02T03:04:05.120Z}"}});
    const std::string_view repaired = R"({"a":"\u0009","b":"2024-01-02T03:04:05.120Z"})";
    CHECK(events.values().old_key == repaired);
}

TEST_CASE_FIXTURE(change_fixture, "other records are told from changes") {
    CHECK(read(R"({"op":"t","source":{}})").action == operation::truncate);
    CHECK(read(R"({"op":"m","source":{}})").action == operation::none);
    CHECK(read("", {{"mqb.marker", "{}"}, {"key", "1"}}).action == operation::none);
    CHECK(read(R"({"ts_ms":1})").action == operation::none);
    CHECK(read(R"({"status":"END","data_collections":[]})").action == operation::none);
    CHECK(read(R"({"source":{},"ddl":"DROP TABLE t"})").ddl == "DROP TABLE t");
    CHECK(read(R"({"schema":null,"payload":null})").action == operation::tombstone);
    CHECK(read(R"({"schema":{"type":"struct","name":"io.debezium.connector.common.Heartbeat"},"payload":{}})").action == operation::none);
    CHECK(read(R"({"schema":{"type":"struct","fields":[{"field":"ts_ms","type":"int64"}]},"payload":{"ts_ms":1}})").action ==
          operation::record);
    CHECK(events.values().row == R"({"ts_ms":1})");
    for (const char* text : {R"({"op":"x","source":{}})", R"({"id":1})", "[]", "{", R"({"ts_ms":1} 2)"})
        CHECK_THROWS_AS(read(text), sdk::failure);
}

TEST_CASE("a tombstone's key is an object, a Connect record or a single value") {
    change_fixture rows(format::row);
    for (const char* key : {R"({"v":"a"})", R"({"schema":{"type":"string"},"payload":"a"})", R"("a")", "a"}) {
        CHECK(rows.read("", {{"key", key}}).action == operation::tombstone);
        CHECK(rows.decoded() == R"("a")");
    }
    rows.read("", {{"key", "{tenant}:{id}"}});
    CHECK(rows.decoded() == R"("{tenant}:{id}")");
    rows.read("", {{"key", R"({"v":01})"}});
    CHECK(rows.decoded() == "the key is not valid JSON: it has a syntax error at byte 6");
    rows.read("");
    CHECK(rows.decoded().starts_with("the tombstone identifies no row"));
}

TEST_CASE("the row format takes the change from the metadata of any capture") {
    change_fixture rows(format::row);
    CHECK(rows.read("{}").action == operation::record);
    CHECK(rows.read("{}", {{"postgres.operation", "truncate"}, {"postgres.partition", "true"}}).is_partition_truncate);
    CHECK(rows.read("{}", {{"mongodb.operation", "delete"}, {"mongodb.document_id", "1"}}).action == operation::remove);
    CHECK(rows.events.values().key == R"({"_id":1})");
    CHECK(rows.read("{}", {{"mysql.operation", "update"}, {"mysql.table", "t"}, {"mysql.old_key", R"({"id":1})"}}).table == "t");
    CHECK(rows.events.values().old_key == R"({"id":1})");
}
