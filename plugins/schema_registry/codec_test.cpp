// Decoding a record and encoding it with the same schema keeps every value, in each format.
#include "avro/connect.hpp"
#include "protobuf_codec.hpp"
#include "protobuf_json/library.hpp"
#include "record_metadata.hpp"
#include "type_hints.hpp"
#include "wire.hpp"

#include <doctest/doctest.h>

namespace mqb::schema_registry {
namespace {

using namespace std::string_literals;

constexpr const char* events = R"([{"type":"record","name":"Created","fields":[{"name":"id","type":"string"}]},
                                   {"type":"record","name":"Cancelled","fields":[{"name":"id","type":"string"}]}])";

std::string avro_of(const std::string& schema, std::string_view json, const encoding_hints& hints = {}) try {
    std::string record;
    avro::encode(avro::schema(schema_set{{"", schema}}).root(), json, record, hints);
    return record;
} catch (const invalid& error) { return error.what(); }

// `edited` replaces the decoded JSON.
std::string avro_again(const std::string& schema, const std::string& record, const char* edited = nullptr) {
    std::string json;
    const std::string types = avro::decode(avro::schema(schema_set{{"", schema}}).root(), record, json).types;
    return avro_of(schema, edited ? edited : json, {types, {}});
}

std::string protobuf_again(const std::string& schema, const std::string& record, const char* edited = nullptr, const char* name = "") {
    std::string json, result;
    const auto decoder = make_protobuf_codec({{"", schema}}, "");
    const record_details details = decoder->decode(record, json);
    make_protobuf_codec({{"", schema}}, name)->encode(edited ? edited : json, result, {details.types, details.original});
    return result;
}

TEST_CASE("each Avro branch survives, also inside maps and arrays") {
    const std::string scalars = R"(["string","bytes","long","double","int","float",{"type":"enum","name":"E","symbols":["A"]},
        {"type":"fixed","name":"F","size":1},{"type":"fixed","name":"D","size":1,"logicalType":"decimal","precision":2},
        {"type":"map","values":"int"},{"type":"record","name":"Empty","fields":[]},"null"])";
    for (const std::string& record :
         {"\0\2A"s, "\2\4\xff\0"s, "\4\4"s, "\6\0\0\0\0\0\0\0\x40"s, "\6\0\0\0\0\0\0\0\x80"s, "\6\0\0\0\0\0\0\xf0\x7f"s,
          "\6\1\0\0\0\0\0\0\0"s, "\x08\4"s, "\x0a\xcd\xcc\xcc\x3d"s, "\x0c\0"s, "\x0e\1"s, "\x10\1"s, "\x12\0"s, "\x14"s, "\x16"s}) {
        CHECK(avro_again(scalars, record) == record);
        const std::string nested = "\2\4/~\4\x16"s + record + "\0\0"s;
        CHECK(avro_again(R"({"type":"map","values":{"type":"array","items":)" + scalars + "}}", nested) == nested);
    }
    CHECK(avro_again(events, "\0\2x"s) == "\0\2x"s);
    CHECK(avro_again(events, "\2\2x", R"({"id":"y"})") == "\2\2y");
}

TEST_CASE("a string with a plus sign takes the decimal branch of an Avro union only if no other fits") {
    const std::string decimal = R"({"type":"bytes","logicalType":"decimal","precision":15})";
    const std::string decimal_or_string = '[' + decimal + R"(,"string"])";
    const std::string decimal_or_null = '[' + decimal + R"(,"null"])";
    CHECK(avro_of(decimal_or_string, R"("+4930123")") == "\2\x10+4930123");
    CHECK(avro_of(decimal_or_string, R"("49")") == "\0\2\x31"s);
    CHECK(avro_of(decimal_or_string, R"("-49")") == "\0\2\xcf"s);
    CHECK(avro_of(decimal_or_null, R"("+49")") == "\0\2\x31"s);
}

TEST_CASE("a nullable Avro value needs no hint") {
    std::string json;
    CHECK(avro::decode(avro::schema(schema_set{{"", R"(["null","string","long"])"}}).root(), "\4\2", json).types.empty());
}

TEST_CASE("an object that fits several records is refused unless its type is named") {
    CHECK(avro_of(events, R"({"id":"x"})").starts_with(R"(the value at "" fits both Created and Cancelled)"));
    CHECK(avro_of(events, R"({"id":"x"})", {R"({"":"Cancelled"})", {}}) == "\2\2x");
    CHECK(avro_of(events, R"({"id":"x"})", {{}, {}, true}) == "\0\2x"s);
    CHECK(avro_of(events, R"({"id":"x"})", {"Cancelled", {}}).starts_with("the metadata schema_registry.types must be"));
    const std::string wider =
        R"([{"type":"record","name":"A","fields":[]},{"type":"record","name":"B","fields":[{"name":"n","type":"null"}]}])";
    CHECK(avro_of(wider, "{}") == "\0"s);
}

TEST_CASE("a hint applies neither to a reordered array nor to a number that it would round") {
    const std::string list = R"({"type":"array","items":)"s + events + '}';
    const std::string record = "\4\0\2x\2\2y\0"s;
    CHECK(avro_again(list, record, R"([ {"id": "x"}, {"id": "y"} ])") == record);
    CHECK(avro_again(list, record, R"([{"id":"y"},{"id":"x"}])").starts_with(R"(the value at "/0" fits both)"));
    CHECK(avro_again(R"(["float","long"])", "\0\0\0\0\0"s, "16777217") == "\2\x82\x80\x80\x10");
}

TEST_CASE("a record with too many hints decodes, and is not encoded") {
    constexpr std::size_t count = 300'000;
    std::string record;
    append_varint(record, count);
    record.append(2 * count, '\2').append(1, '\0');
    CHECK(avro_again(R"({"type":"array","items":["int","long"]})", record).starts_with("the decoded record needed more than 4 MiB"));
}

TEST_CASE("a Protobuf record keeps its message type") {
    const std::string schema = R"(syntax = "proto3"; message Created { string id = 1; int32 n = 2; } message Cancelled { string id = 1; })";
    CHECK(protobuf_again(schema, "\2\2\n\1x") == "\2\2\n\1x");
    CHECK(protobuf_again(schema, "\2\2\n\1x", R"({"id":"y"})") == "\2\2\n\1y");
    CHECK(protobuf_again(schema, "\2\2\n\1x", R"({"n":1})") == "\0\x10\1"s);
    CHECK(protobuf_again(schema, "\2\2\n\1x", R"({"id":"x"})", "Created") == "\0\n\1x"s);
}

TEST_CASE("Protobuf keeps absent and unknown fields, but not those of an edited message") {
    const std::string schema = R"(syntax = "proto2";
        message M { optional string id = 1; optional int32 n = 2 [default = 7]; repeated Part parts = 3; oneof o { int32 a = 4; int32 b = 5; } }
        message Part { optional int32 p = 1; })";
    const std::string record = "\0\n\1x\x1a\2\x78\1\x20\1\x78\2"s;
    CHECK(protobuf_again(schema, record) == record);
    CHECK(protobuf_again(schema, record, R"({"a": 1, "id": "x", "parts": [{}]})") == record);
    CHECK(protobuf_again(schema, record, R"({"id":"y","parts":[{}],"b":2})") == "\0\n\1y\x1a\2\x78\1\x28\2"s);
    CHECK(protobuf_again(schema, record, R"({"n":8,"parts":[{"p":1}]})") == "\0\x10\x08\x1a\2\x08\1"s);
}

TEST_CASE("Protobuf refuses a value that it would change, and keeps accepting lenient forms") {
    const std::string schema = R"(syntax = "proto3"; import "google/protobuf/struct.proto";
        message M { int64 id = 1; repeated string tags = 2; google.protobuf.Struct extra = 3; })";
    for (const char* json : {R"({"id":9007199254740993.0})", R"({"tags":["a",null]})", R"({"extra":{"id":9007199254740993}})"})
        CHECK_THROWS_AS(protobuf_again(schema, "\0"s, json), invalid);
    CHECK(protobuf_again(schema, "\0"s, R"({"tags":"x"})") == "\0\x12\1x"s);
}

TEST_CASE("Protobuf checks the values inside and after lenient forms") {
    const std::string schema = R"(syntax = "proto3"; import "google/protobuf/wrappers.proto"; import "google/protobuf/struct.proto";
        message M { int64 id = 1; repeated int64 ids = 2; bool flag = 3; repeated M parts = 4; map<string, M> named = 5; string text = 6;
                    google.protobuf.Int64Value boxed = 7; repeated double rates = 8; repeated google.protobuf.ListValue rows = 9; })";
    for (const std::string form : {R"({"flag":"true","id":#.0})", R"({"ids":1,"id":#.0})", R"({"ids":#.0})", R"({"ids":[[1],[#.0]]})",
                                   R"({"id":1,"id":#.0})", R"({"parts":[{"flag":"true"},{"id":#.0}]})", R"({"parts":{"id":#.0}})",
                                   R"({"named":{"a":{"ids":1},"b":{"id":#.0}}})", R"({"boxed":{"value":#.0}})", R"({"rows":[[null,#]]})",
                                   R"({flag : true, 'ids':[0,], id:#.0,})", R"({flag : true, 'ids':[0,], id:#.,})",
                                   R"({"rates":[-.5,01.5,1.e2],"id":#.0})", "{text:'\"\\'\\q\\v\\n\\\\\t',\f'\\u0069d':#.0}"}) {
        CAPTURE(form);
        const auto encode_with = [&](const char* number) {
            const std::string json = std::string(form).replace(form.find('#'), 1, number);
            return protobuf_again(schema, "\0"s, json.c_str());
        };
        // Current versions of the library refuse these departures from JSON.
        const bool needs_old_library = form.find("#.,") != form.npos || form.find("-.5") != form.npos || form.find("\\q") != form.npos;
        if (needs_old_library && MQB_PROTOBUF_HAS_ABSEIL)
            CHECK_THROWS_AS(encode_with("7"), invalid);
        else
            CHECK_NOTHROW(encode_with("7"));
        CHECK_THROWS_AS(encode_with("9007199254740993"), invalid);
    }
}

TEST_CASE("Protobuf checks the values of very large and very deep payloads") {
    const std::string schema = R"(syntax = "proto3"; import "google/protobuf/struct.proto";
        message M { repeated int64 ids = 1; repeated M parts = 2; google.protobuf.Value extra = 3; })";
    const auto encode = [&](const std::string& json) {
        std::string record;
        make_protobuf_codec({{"", schema}}, "")->encode(json, record, {});
        return record;
    };
    const auto repeat = [](std::string_view text, int count) {
        std::string result;
        for (int i = 0; i < count; ++i) result += text;
        return result;
    };
    const std::string large = R"({"parts":[{"extra":"]\"["},{"ids":[)" + repeat("1,", 1'000'000);
    CHECK(encode(large + "7]}]}").ends_with('\7'));
    CHECK_THROWS_WITH(encode(large + "null]}]}"), "the payload is not a valid M: /parts/1/ids/1000000: a list or map cannot hold null");

    constexpr int parts = MQB_PROTOBUF_HAS_ABSEIL ? 40 : 70;  // current versions of the library refuse the latter depth
    const auto in_parts = [&](const char* json) { return repeat(R"({"parts":[)", parts) + json + repeat("]}", parts); };
    CHECK(encode(in_parts(R"({"ids":[7]})")).ends_with('\7'));
    CHECK_THROWS_AS(encode(in_parts(R"({"ids":[9007199254740993.0]})")), invalid);

    const auto in_lists = [&](const char* json, int depth) {
        return R"({"extra":)" + repeat("[", depth) + json + repeat("]", depth) + '}';
    };
    CHECK_NOTHROW(encode(in_lists("7", 60)));
    CHECK_THROWS_AS(encode(in_lists("9007199254740993", 60)), invalid);
    CHECK_THROWS_AS(encode(in_lists("9007199254740993", 300)), invalid);
}

TEST_CASE("JSON Schema keeps the text, and its title names the type") {
    const auto converter = make_json_codec({{"", R"({"title":"Order","type":"object"})"}});
    converter->prepare_encoding();
    const std::string record = R"({"n": 2.0, "big": 123456789012345678901234567890, "z": -0})";
    std::string json, result;
    CHECK(std::string(converter->decode(record, json).name) == "Order");
    converter->encode(json, result, {});
    CHECK(result == record);
}

TEST_CASE("details replace those that a message brings, and long hints are not published") {
    sdk::metadata_block incoming, result;
    incoming.text("schema_registry.types", "stale").text("trace", "1");
    const std::string types(3000, 'x');
    write_details(incoming.view(), 7, {"Order", types, {}}, result);
    CHECK(result.view().get("trace").has_value());
    CHECK(!result.view().get("schema_registry.types").has_value());
    CHECK(std::string(read_hints(result.view()).types) == types);
}

TEST_CASE("other forms of a value are accepted if nothing is lost") {
    const std::string time = R"(["null",{"type":"long","logicalType":"timestamp-millis"}])";
    for (const char* json : {R"("1970-01-01 00:00:00.001+00")", R"("1970-01-01T01:30:00.001+0130")",
                             R"("1969-12-31 22:00:00.001000 -0200")", "1.0", "10e-1", R"({"long":1})"})
        CHECK(avro_of(time, json) == "\2\2");
    CHECK(avro_of(R"("long")", "-9007199254740993.0") == avro_of(R"("long")", "-9007199254740993"));
    CHECK(avro_of(events, R"({"Cancelled":{"id":"x"}})") == "\2\2x");
    CHECK(avro_of(R"(["string","bytes"])", R"({"bytes":"abc\u00ff"})") == "\2\10abc\xff");
    CHECK(avro_of(time, R"("2026-01-02T03:04:05.000001Z")").ends_with("more than 3 decimal places, and would be rounded"));
    CHECK(avro_of(time, R"("2026-01-02T03:04:05")").ends_with("no offset from UTC, such as Z or +02:00"));
    CHECK(avro_of(time, "1.5").ends_with("it has a fraction"));
    CHECK(avro_of(time, "9223372036854775808").ends_with("signed 64-bit integer"));
    CHECK(avro_of(R"("int")", "3e9").ends_with("signed 32-bit integer"));
}

TEST_CASE("a lenient form changes neither the branch nor the bytes of another value") {
    const std::string list = R"({"type":"array","items":["long","float","bytes"]})";
    CHECK(avro_of(list, R"([2.0,{"long":1}])") == "\4\2\0\0\0\x40\0\2\0"s);
    CHECK(avro_of(list, R"(["abcd",{"long":1}])").ends_with("write unions as plain values"));
    CHECK(avro_of(R"(["int",{"type":"map","values":"int"}])", R"({"int":1})") == "\2\2\6int\2\0"s);
}

std::string json_of(codec& converter, const std::string& record) {
    std::string json;
    converter.decode(record, json);
    return json;
}

TEST_CASE("bytes have a length, with a warning, until a record has none") {
    const auto converter = make_avro_codec({{"", R"("bytes")"}}, bytes_length::unknown);
    CHECK(json_of(*converter, "\2x") == R"("eA==")");
    CHECK(!converter->take_warning().empty());
    CHECK(converter->take_warning().empty());
    CHECK(json_of(*converter, "x") == R"("eA==")");
    CHECK(json_of(*converter, "\2x") == R"("Ang=")");
}

TEST_CASE("an edition keeps presence, packing and open enums") {
    const std::string schema = R"(// comment
        edition = "2023"; option features.utf8_validation = VERIFY; enum E { A = 0; }
        message M { int32 a = 1 [default = -1]; int32 b = 2 [features.field_presence = IMPLICIT]; repeated int32 c = 3; E e = 5;
                    repeated int32 d = 4 [features = {repeated_field_encoding: EXPANDED}]; reserved x, y; reserved 9 to max; })";
    const auto converter = make_protobuf_codec({{"", schema}}, "");
    CHECK(json_of(*converter, "\0\x28\7"s) == R"({"b":0,"c":[],"d":[],"e":7})");
    CHECK(protobuf_again(schema, "\0"s, R"({"a":0,"d":[1,2]})") == "\0\x08\0\x20\1\x20\2"s);
    CHECK_THROWS_WITH(make_protobuf_codec({{"", R"(edition = "2023"; option features.message_encoding = DELIMITED;)"}}, ""),
                      "the feature value DELIMITED is not supported");
}

TEST_CASE("an edition in a file descriptor keeps its presence with every version of Protobuf") {
    // edition = "2023"; option features.field_presence = IMPLICIT; enum E { option features.enum_type = OPEN; A = 0; }
    // message M { int32 a = 1 [features.field_presence = EXPLICIT]; int32 b = 2; E e = 3; }
    const std::string descriptor =
        "CgdlLnByb3RvIjgKAU0SEwoBYRgBIAEoBUIFqgECCAFSAWESDAoBYhgCIAEoBVIBYhIQCgFlGAMgASgOMgIuRVIBZSoQ"
        "CgFFEgUKAUEQABoEOgIQAUIFkgMCCAJiCGVkaXRpb25zcOgH";
    CHECK(json_of(*make_protobuf_codec({{"", descriptor}}, ""), "\0"s) == R"({"b":0,"e":"A"})");
}

TEST_CASE("every version of Protobuf refuses a time that does not exist") {
    const std::string schema =
        R"(syntax = "proto3"; import "google/protobuf/timestamp.proto"; message M { google.protobuf.Timestamp at = 1; })";
    const auto encode = [&](const std::string& time) { return protobuf_again(schema, "\0"s, (R"({"at":")" + time + "\"}").c_str()); };
    CHECK(encode("1970-01-01T01:00:01+01:00") == "\0\n\4\x08\1\x10\0"s);
    for (const char* time : {"2026-02-30T10:00:00Z", "2026-13-01T10:00:00Z", "2026-01-31T24:00:00Z", "2026-01-31T10:00:60Z"})
        CHECK_THROWS_AS(encode(time), invalid);
}

TEST_CASE("Confluent's options need no reference") {
    const auto converter = make_protobuf_codec({{"", R"(syntax = "proto3"; import "confluent/meta.proto";
        message M { int32 n = 1 [(confluent.field_meta) = {params: [{key: "connect.type", value: "int16"}]}]; })"}},
                                               "");
    CHECK(json_of(*converter, "\0\x08\1"s) == R"({"n":1})");
}

TEST_CASE("a Connect schema becomes the Avro schema of Confluent's converter") {
    const avro::derived_schema schema = avro::from_connect_schema(R"({"type":"struct","name":"shop.Key","fields":[
        {"type":"int16","optional":true,"field":"n"}, {"type":"bytes","optional":true,"name":"org.apache.kafka.connect.data.Decimal",
         "version":1,"parameters":{"scale":"2"},"default":"/w==","field":"d"}]})");
    CHECK(schema.record_name == "shop.Key");
    CHECK(schema.text ==
          R"({"type":"record","name":"Key","namespace":"shop","fields":[)"
          R"({"name":"n","type":["null",{"type":"int","connect.type":"int16"}],"default":null},{"name":"d","type":[{"type":"bytes",)"
          R"("scale":2,"precision":64,"connect.version":1,"connect.parameters":{"scale":"2"},"connect.default":"ÿ","connect.name":)"
          R"("org.apache.kafka.connect.data.Decimal","logicalType":"decimal"},"null"],"default":"ÿ"}],"connect.name":"shop.Key"})");
    CHECK_THROWS_AS(avro::from_connect_schema(R"({"type":"struct","fields":[{"type":"int8","field":"a b"}]})"), invalid);
    CHECK_THROWS_AS(make_connect_codec({{"", R"({"type":"record","name":"R","fields":[{"name":"r","type":["null","R"]}]})"}}), invalid);
}

TEST_CASE("Connect's unions and maps with other keys survive Avro") {
    const std::string schema = R"({"type":"map","keys":{"type":"int8","optional":false},"values":{"type":"struct","fields":[)"
                               R"({"type":"int32","optional":true,"field":"int"},{"type":"int64","optional":true,"field":"long"}],)"
                               R"("optional":true,"name":"io.confluent.connect.avro.Union"},"optional":false})";
    const std::string payload = R"([[1,{"int":null,"long":3}],[2,null]])";
    const auto converter = make_connect_codec({{"", avro::from_connect_schema(schema).text}});
    std::string record;
    converter->encode(payload, record, {});
    CHECK(record == "\4\2\4\6\4\0\0"s);
    CHECK(json_of(*converter, record) == R"({"schema":)" + schema + R"(,"payload":)" + payload + '}');
}

}  // namespace
}  // namespace mqb::schema_registry
