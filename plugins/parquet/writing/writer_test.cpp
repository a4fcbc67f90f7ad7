#include "writing/writer.hpp"

#include <doctest/doctest.h>

namespace {

using namespace mqb;
using namespace mqb::parquet_format;

table table_with(std::string_view options) { return {sdk::parse_config<config>(options, MQB_SIDE_PUBLISHER), {}}; }

struct memory_file {
    explicit memory_file(table& destination, std::uint32_t flags = 0) { rows.emplace(destination, sdk::byte_sink(sink), flags); }

    static mqb_status write(void* self, const void* data, std::size_t size) {
        auto& file = *static_cast<memory_file*>(self);
        file.bytes.append(static_cast<const char*>(data), size);
        return file.status;
    }
    static mqb_status read_at(void* self, std::uint64_t offset, void* out, std::size_t size) {
        static_cast<memory_file*>(self)->bytes.copy(static_cast<char*>(out), size, offset);
        return MQB_OK;
    }

    std::string append(std::string_view payload, std::string_view notation = {}) {
        const sdk::append_result result = rows->append(payload, notation);
        if (result.outcome == MQB_FORMAT_REFUSED) return result.reason;
        return result.outcome == MQB_FORMAT_ACCEPTED ? "accepted" : "new file";
    }
    std::string append_value(std::string_view json) { return append(sdk::join("{\"v\":", json, "}")); }
    std::string append_typed(std::string_view json, std::string_view type) {
        return append(sdk::join("{\"v\":", json, "}"), sdk::join("{\"v\":\"", type, "\"}"));
    }

    std::string bytes;
    mqb_status status = MQB_OK;
    mqb_byte_sink sink{sizeof(mqb_byte_sink), 0, this, write};
    std::optional<writer> rows;
};

std::string inferred_type(std::initializer_list<std::string_view> values) {
    table destination = table_with("{}");
    memory_file file(destination);
    for (const std::string_view value : values) REQUIRE(file.append_value(value) == "accepted");
    return destination.freeze_types()->children.at(0).type.name();
}

TEST_CASE("inference picks the first type that holds every value") {
    CHECK(inferred_type({"null", "-9223372036854775808", "9223372036854775807"}) == "int64");
    CHECK(inferred_type({"1", "18446744073709551615"}) == "uint64");
    CHECK(inferred_type({"-1", "9223372036854775808"}) == "decimal(38,0)");
    CHECK(inferred_type({"1", "1.0"}) == "double");
    CHECK(inferred_type({"0.30000000000000004", "5e-324", "1.7976931348623157e308", "9007199254740992"}) == "double");
    CHECK(inferred_type({"0.5", "9007199254740993"}) == "decimal(38,1)");
    CHECK(inferred_type({"0.10000000000000001"}) == "decimal(38,17)");
    CHECK(inferred_type({R"("2024-01-02T03:04:05Z")", R"("1")"}) == "string");
    CHECK(inferred_type({"null"}) == "null");
    CHECK(inferred_type({"1", R"("NaN")", "0.5"}) == "double");
    CHECK(inferred_type({"{}"}) == "json");
}

TEST_CASE("a declared type refuses what it would change") {
    const std::array<std::string_view, 3> cases[] = {
        {"int8", "128", "is out of range"},
        {"int64", "-9223372036854775809", "is out of range"},
        {"uint64", "-1", "is out of range"},
        {"int64", "1e99999999999999999999", "is out of range"},
        {"int64", "1.5", "has a fraction"},
        {"int64", R"("1.000")", "is not an integer"},
        {"double", R"("1,5")", "is not a number"},
        {"double", R"(".")", "is not a number"},
        {"double", R"("1e999")", "is out of range"},
        {"decimal(4,2)", R"("inf")", "is not a number"},
        {"int64 NOT NULL", R"("")", "is null or empty"},
        {"decimal(4, 2)", "100", "is out of range"},
        {"decimal(4,2)", "1.239", "has too many decimal places"},
        {"double", "9007199254740993", "would lose digits"},
        {"double", "1e-400", "is out of range"},
        {"float", "0.123456789", "would lose digits"},
        {"string", "1", "is a number"},
        {"boolean", R"("yes")", "is not true or false"},
        {"binary", R"("a")", "is not base64"},
        {"uuid", R"("a")", "is not a UUID"},
        {"date", R"("2026-02-29")", "is not a date"},
        {"time", R"("24:00:01")", "is not a time of day"},
        {"timestamp", R"("2026-01-31T10:00:00")", "has no UTC offset"},
        {"timestamp", "1769853600000", "would be in early 1970"},
        {"timestamp(ms)", "1769853600000000", "is out of range"},
        {"timestamp(ms)", R"("2026-01-31T10:00:00.0001Z")", "has too many decimal places"},
        {"timestamp(ms)", "-315619200", "would be in late 1969"},
        {"timestamp(ms)", R"("202601311000")", "looks like a time without"},
        {"timestamp", R"("20260131100000")", "looks like a time without"},
        {"timestamp", "20260131100000123", "looks like a time without"},
        {"timestamp(ns)", R"("2263-01-01T00:00:00Z")", "is out of range"},
        {"local_timestamp", R"("2026-01-31T10:00:00Z")", "has a UTC offset"},
    };
    for (const auto& [type, value, problem] : cases) {
        table destination = table_with(sdk::join(R"({"schema":{"v":")", type, "\"}}"));
        const std::string expected = sdk::join("the field \"v\" ", problem);
        CHECK(memory_file(destination).append_value(value).substr(0, expected.size()) == expected);
    }
}

TEST_CASE("a refused row leaves no trace in the file or the schema") {
    table clean_table = table_with("{}");
    table tested_table = table_with("{}");
    memory_file clean(clean_table);
    memory_file tested(tested_table);
    const std::string deep = sdk::join("{\"d\":", std::string(5000, '['), std::string(5000, ']'), "}");
    for (const char* row :
         {R"({"n":0.5,"new":1,"l":[{"s":"x"},{"s":1}]})", R"({"n":2,"l":[{"s":"x"},{"s":1}]})", R"({"n":null,"n":1})", R"({"n":1e400})",
          R"({"n":1}{"n":2})", R"({"n":01})", R"({"n":nul})", R"({"n":{"a":1})", R"({"n":[})", "{\"\xff\":1}", "[1]", " ", deep.c_str()}) {
        for (memory_file* file : {&clean, &tested}) REQUIRE(file->append(R"({"n":1,"l":[{"s":"a"}]})") == "accepted");
        CHECK(tested.rows->append(row).outcome == MQB_FORMAT_REFUSED);
    }
    clean.rows->finish();
    tested.rows->finish();
    CHECK((clean.bytes == tested.bytes));
}

TEST_CASE("files that are open together get the same types") {
    table destination = table_with("{}");
    memory_file first(destination);
    memory_file second(destination);
    CHECK(first.append_value("1") == "accepted");
    CHECK(second.append_value("true").starts_with("the field \"v\" is a boolean"));
    CHECK(second.append_value("1.0") == "accepted");
    first.rows->finish();
    second.rows->finish();
    CHECK((first.bytes == second.bytes));
}

TEST_CASE("after the first row group only a rewritable file widens a type") {
    table series = table_with(R"({"row_group_bytes":1})");
    memory_file part(series);
    CHECK(part.append_value("1") == "accepted");
    CHECK(part.append_value("1.6").starts_with("the field \"v\" has a fraction, but its inferred type is int64"));
    CHECK(part.append(R"({"w":1})") == "new file");
    CHECK(part.append_value("-200") == "accepted");

    table single = table_with(R"({"row_group_bytes":1})");
    memory_file whole(single, MQB_FORMAT_REWRITABLE);
    CHECK(whole.append_value("1") == "accepted");
    CHECK(whole.append_value("-200") == "accepted");
    CHECK(whole.append_value("1.6") == "new file");
}

TEST_CASE("the saved state and a file both restore the schema") {
    const std::string state =
        R"x({"schema":{"v":"decimal(9,2)","l":[{"\\*":"timestamp(ns)"}],"m":{"*":["uint8"]},"j":"json","n":["null"]}})x";
    table loaded = table_with("{}");
    loaded.load_state(state);
    CHECK_THROWS_AS(loaded.load_state(R"({"schema":{"x":"text"}})"), sdk::failure);
    CHECK(loaded.save_state() == state);
    memory_file file(loaded);
    CHECK(file.append_value("1") == "accepted");
    file.rows->finish();
    const mqb_byte_source source{sizeof(mqb_byte_source), 0, &file, file.bytes.size(), memory_file::read_at};
    table learned = table_with("{}");
    learned.learn(sdk::byte_source(source));
    CHECK(learned.save_state() == state);
}

TEST_CASE("the first value of a null column starts a new file, and its type is saved once a file has it") {
    table series = table_with(R"({"row_group_bytes":1})");
    memory_file first(series);
    CHECK(first.append(R"({"s":{"n":null},"l":[]})") == "accepted");
    const std::string_view row = R"({"s":{"n":1.5},"l":[{"a":"x"}]})";
    CHECK(first.append(row) == "new file");
    first.rows->finish();
    CHECK(series.save_state() == R"({"schema":{"s":{"n":"null"},"l":["null"]}})");
    CHECK(memory_file(series).append(row) == "accepted");
    CHECK(series.save_state() == R"({"schema":{"s":{"n":"double"},"l":[{"a":"string"}]}})");
}

TEST_CASE("alternating types start one new file, whose column holds both") {
    const std::array<std::string_view, 4> cases[] = {
        {"int32", "int64", "1", "int64"},
        {"int8", "uint16", "1", "int32"},
        {"uint64", "int8", "1", "decimal(20,0)"},
        {"decimal(9,2)", "decimal(5,4)", "1", "decimal(11,4)"},
        {"int64", "float", "1", "double"},
        {"float", "double", "0.1", "double"},
        {"int64", "decimal", "1", "string"},
        {"boolean", "json", "true", "json"},
        {"binary(2)", "binary", R"("YWI=")", "binary"},
        {"time(ms)", "time(ns)", R"("10:00:00")", "time(ns)"},
    };
    for (const auto& [earlier, later, value, wider] : cases) {
        table series = table_with("{}");
        memory_file first(series);
        CHECK(first.append_typed(value, earlier) == "accepted");
        CHECK(first.append_typed(value, later) == "new file");
        first.rows->finish();
        memory_file second(series);
        for (const std::string_view type : {later, earlier, later}) CHECK(second.append_typed(value, type) == "accepted");
        CHECK(series.schema()->children.at(0).type.name() == std::string(wider));
    }
}

TEST_CASE("a rewritable file takes no type that one of its rows would not fit") {
    table numbers = table_with("{}");
    memory_file first(numbers, MQB_FORMAT_REWRITABLE);
    CHECK(first.append_typed("9007199254740993", "int64") == "accepted");
    CHECK(first.append_typed("0.5", "double")
              .starts_with("the field \"v\" of type double has a fraction, but its column has the type int64"));
    table times = table_with("{}");
    memory_file second(times, MQB_FORMAT_REWRITABLE);
    CHECK(second.append_typed(R"("9999-12-31T00:00:00Z")", "timestamp") == "accepted");
    CHECK(second.append_typed(R"("2026-01-31 00:00:00+00")", "timestamp(ns)") == "accepted");
}

TEST_CASE("a stated type refuses what it would change or guess, and then leaves no column") {
    const std::array<std::string_view, 3> cases[] = {
        {"int8", R"("x")", "is not"},
        {"float16", "2049", "would lose digits"},
        {"float16", "1e6", "is out of range"},
        {"decimal(40,0)", "1e40", "is out of range"},
        {"binary(3)", R"("YWI=")", "has 2 bytes"},
        {"interval", R"({"months":1,"days":-1,"milliseconds":0})", "is not an object of"},
        {"date", R"("+99999999-01-01")", "is out of range"},
        {"timestamp(ms)", "1769853600000", "is a number without a unit"},
    };
    table destination = table_with("{}");
    memory_file file(destination);
    for (const auto& [type, value, problem] : cases) {
        const std::string expected = sdk::join("the field \"v\" of type ", type, " ", problem);
        CHECK(file.append_typed(value, type).substr(0, expected.size()) == expected);
    }
    CHECK(file.append_typed("1", "text").starts_with("mqb.types.v: unknown type"));
    CHECK(destination.schema()->children.empty());
}

TEST_CASE("a declaration precedes stated types, which precede inference") {
    table destination = table_with(R"({"schema":{"a":"int64"},"on_unknown_field":"infer"})");
    memory_file file(destination);
    CHECK(file.append(R"({"a":1,"b":2,"c":3})", R"({"a":"date as days","c":"date as days","d":"int8 not null"})") == "accepted");
    file.rows->finish();
    CHECK(destination.save_state() == R"({"schema":{"a":"int64","b":"int64","c":"date","d":"int8"}})");
}

TEST_CASE("a column with NaN does not widen to a decimal") {
    table destination = table_with("{}");
    memory_file file(destination);
    CHECK(file.append_value("0.5") == "accepted");
    CHECK(file.append_value(R"("NaN")") == "accepted");
    CHECK(file.append_value("9007199254740993").starts_with("the field \"v\" would need a decimal"));
}

TEST_CASE("varying keys stop at the field limit") {
    table destination = table_with("{}");
    memory_file file(destination);
    std::string object = "{";
    for (std::size_t key = 1; key < max_fields; ++key) object += sdk::join("\"", key, "\":1,");
    object.back() = '}';
    CHECK(file.append_value(object) == "accepted");
    CHECK(file.append_value(R"({"x":1})").starts_with("the field \"v\" would give the schema more than 4096 fields"));
}

TEST_CASE("slices reach the sink only with their row group, also if the file is abandoned") {
    table destination = table_with(R"({"schema":{"v":"string"}})");
    memory_file file(destination);
    const std::string value = sdk::join("\"", std::string(300'000, 'x'), "\"");
    for (int row = 0; row < 5; ++row) CHECK(file.append_value(value) == "accepted");
    CHECK(file.rows->buffered() > 1'500'000);
    file.rows.reset();
    CHECK(file.bytes == "PAR1");
}

TEST_CASE("an abandoned file gets no footer, and a failed sink fails the file") {
    table destination = table_with(R"({"row_group_bytes":1})");
    memory_file abandoned(destination);
    abandoned.append_value("1");
    const std::size_t size = abandoned.bytes.size();
    abandoned.rows.reset();
    CHECK(abandoned.bytes.size() == size);

    memory_file failing(destination);
    failing.append_value("1");
    failing.status = MQB_DISCONNECTED;
    CHECK_THROWS_AS(failing.rows->finish(), sdk::failure);
}

}  // namespace
