#include "protobuf_json/canonical_check.hpp"

#include "protobuf_json/printer.hpp"

#include <doctest/doctest.h>
#include <google/protobuf/any.pb.h>
#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/struct.pb.h>
#include <google/protobuf/text_format.h>
#include <google/protobuf/timestamp.pb.h>

#include <random>

namespace mqb::protobuf_json {
namespace {

constexpr const char* order_file = R"(name: 'order' syntax: 'proto3' dependency: 'google/protobuf/timestamp.proto'
    dependency: 'google/protobuf/struct.proto' dependency: 'google/protobuf/any.proto' dependency: 'google/protobuf/descriptor.proto'
    enum_type {name: 'Kind' value {name: 'A' number: 0}}
    message_type {name: 'Order' oneof_decl {name: 'choice'} oneof_decl {name: '_rank'}
        field {name: 'kind' number: 11 type_name: 'Kind'} field {name: 'rank' number: 12 type: TYPE_INT32 oneof_index: 1 proto3_optional: true}
        field {name: 'list' number: 13 type_name: '.google.protobuf.ListValue'} field {name: 'any' number: 14 type_name: '.google.protobuf.Any'}
        field {name: 'old' number: 15 type_name: '.google.protobuf.OneofDescriptorProto'}
        field {name: 'id' number: 1 type: TYPE_INT32} field {name: 'note' number: 2 type: TYPE_STRING}
        field {name: 'sizes' number: 3 type: TYPE_SINT64 label: LABEL_REPEATED}
        field {name: 'parts' number: 4 type_name: 'Order' label: LABEL_REPEATED}
        field {name: 'paid' number: 5 type: TYPE_BOOL oneof_index: 0} field {name: 'code' number: 6 type: TYPE_BYTES oneof_index: 0}
        field {name: 'weight' number: 7 type: TYPE_FLOAT} field {name: 'at' number: 8 type_name: '.google.protobuf.Timestamp'}
        field {name: 'counts' number: 9 type_name: 'CountsEntry' label: LABEL_REPEATED}
        nested_type {name: 'CountsEntry' options {map_entry: true}
            field {name: 'key' number: 1 type: TYPE_INT32} field {name: 'value' number: 2 type: TYPE_INT32}}})";

// Whole fields in any order, among them defaults, repeats, padded numbers, unknown and broken ones.
std::string random_order(std::mt19937& random) {
    using namespace std::string_view_literals;
    constexpr std::string_view fields[] = {"\x08\1"sv,
                                           "\x08\0"sv,
                                           "\x08\x80\x80\x80\x80\x10"sv,
                                           "\x88\x80\x80\x80\x80\0\1"sv,
                                           "\x12\2é"sv,
                                           "\x12\0"sv,
                                           "\x12\1\xff"sv,
                                           "\x12\x81\x80\x80\x80\x80\0a"sv,
                                           "\x18\3"sv,
                                           "\x1a\2\0\4"sv,
                                           "\x1a\0"sv,
                                           "\x1a\1\x80"sv,
                                           "\x22\0"sv,
                                           "\x22\2\x08\7"sv,
                                           "\x22\2\x08\0"sv,
                                           "\x20\1"sv,
                                           "\x28\0"sv,
                                           "\x32\1\xff"sv,
                                           "\x3d\0\0\x80\x3f"sv,
                                           "\x3d\0\0\0\0"sv,
                                           "\x42\2\x08\1"sv,
                                           "\x42\2\x10\1"sv,
                                           "\x4a\4\x08\1\x10\2"sv,
                                           "\x50\1"sv,
                                           "\x4a\2\x10\2"sv,
                                           "\x58\7"sv,
                                           "\x60\0"sv,
                                           "\x6a\0"sv,
                                           "\x6a\2\n\0"sv,
                                           "\x72\x0d\n\7a/Order\x12\2\x50\1"sv,
                                           "\x7a\0"sv,
                                           "\x0b\x0c"sv};
    std::string bytes;
    for (auto count = random() % 4; count > 0; --count) bytes += fields[random() % std::size(fields)];
    return bytes;
}

std::string printed_text(const auto& print) try {
    const printed_message printed = print();
    return printed.json + ' ' + std::to_string(printed.hidden_parts) + (printed.omits_data ? " omits" : "");
} catch (const error& refusal) { return refusal.what(); }

TEST_CASE("bytes give the same JSON and the same errors whether the library parses them or not") {
    for (const pb::Descriptor* const linked : {pb::Any::descriptor(), pb::ListValue::descriptor(), pb::Timestamp::descriptor()})
        REQUIRE(linked);
    pb::FileDescriptorProto file;
    REQUIRE(pb::TextFormat::ParseFromString(order_file, &file));
    pb::DescriptorPool pool(pb::DescriptorPool::generated_pool());
    const pb::Descriptor& type = *pool.BuildFile(file)->message_type(0);
    const log_silencer quiet;
    printer converter(pool);
    canonical_check check;
    std::mt19937 random(113);
    int accepted = 0;
    for (int round = 0; round < 10'000; ++round) {
        const std::string bytes = random_order(random);
        const json_style style = round % 2 == 0 ? json_style::standard : json_style::complete;
        accepted += !bytes.empty() && check.accepts(type, bytes) ? 1 : 0;
        REQUIRE(printed_text([&] { return converter.print(type, bytes, style); }) ==
                printed_text([&] { return converter.print(*converter.parse(type, bytes), style); }));
    }
    CHECK(accepted > 1000);
    CHECK(converter.print(*type.nested_type(0), "\x10\2", json_style::standard).json == R"({"key":0,"value":2})");
}

}  // namespace
}  // namespace mqb::protobuf_json
