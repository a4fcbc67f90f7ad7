// Random messages with every kind of field give the JSON of libprotobuf 3.21, whichever version is linked.
// The exception is an unset field of proto2, for which that version writes a default.
#include "protobuf_json/message_json.hpp"

#include "protobuf_json/printer.hpp"

#include <doctest/doctest.h>
#include <google/protobuf/any.pb.h>
#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/duration.pb.h>
#include <google/protobuf/field_mask.pb.h>
#include <google/protobuf/struct.pb.h>
#include <google/protobuf/text_format.h>
#include <google/protobuf/timestamp.pb.h>
#include <google/protobuf/util/json_util.h>
#include <google/protobuf/wrappers.pb.h>

#include <bit>
#include <random>

namespace mqb::protobuf_json {
namespace {

using namespace std::string_literals;
using field_proto = pb::FieldDescriptorProto;

// The file NAME has the message NAME.All with a single, a repeated, a map and a oneof field of each type, not in the order of their numbers.
class schema_builder {
public:
    explicit schema_builder(const std::string& syntax) : message_(*file_.add_message_type()) {
        file_.set_name(syntax);
        file_.set_package(syntax);
        file_.set_syntax(syntax);
        message_.set_name("All");
        message_.add_oneof_decl()->set_name("choice");
        REQUIRE(
            pb::TextFormat::ParseFromString("name: 'Kind' value {name: 'A' number: 0} value {name: 'B' number: 1}", file_.add_enum_type()));
        for (const pb::Descriptor* const type : {pb::Any::descriptor(), pb::Duration::descriptor(), pb::FieldMask::descriptor(),
                                                 pb::Struct::descriptor(), pb::Timestamp::descriptor(), pb::BoolValue::descriptor()})
            file_.add_dependency(name_of(*type->file()));
        for_each_type([&](const field_proto& field) { add_plain_fields(field); });
        for_each_type([&](const field_proto& field) { add_field(field, "one_of").set_oneof_index(0); });
    }

    const pb::Descriptor& build(pb::DescriptorPool& pool) const {
        first_error error;
        const pb::FileDescriptor* const file = pool.BuildFileCollectingErrors(file_, &error);
        REQUIRE_MESSAGE(file, error.text());
        return *file->message_type(0);
    }

private:
    static void for_each_type(const auto& visit) {
        field_proto field;
        field.set_label(field_proto::LABEL_OPTIONAL);
        for (const int type : {1, 2, 3, 4, 5, 6, 7, 8, 9, 12, 13, 15, 16, 17, 18}) {
            field.set_type(static_cast<field_proto::Type>(type));
            visit(field);
        }
        field.clear_type();
        for (const std::string name :
             {"Kind", "All", "NullValue", "Any", "Duration", "FieldMask", "Struct", "Value", "ListValue", "Timestamp", "BoolValue",
              "BytesValue", "DoubleValue", "FloatValue", "Int32Value", "StringValue", "UInt64Value"}) {
            field.set_type_name(name == "Kind" || name == "All" ? name : ".google.protobuf." + name);
            visit(field);
        }
    }

    field_proto& add_field(const field_proto& type, const std::string& prefix) {
        field_proto& field = *message_.add_field();
        field = type;
        field.set_number(message_.field_size() * 37 % 211);
        field.set_name(prefix + std::to_string(field.number()));
        return field;
    }

    void add_plain_fields(const field_proto& type) {
        add_field(type, "single_field");
        add_field(type, "list").set_label(field_proto::LABEL_REPEATED);
        const bool has_default = file_.syntax() == "proto2" && (!type.has_type_name() || type.type_name() == "Kind");
        if (has_default) add_field(type, "preset").set_default_value(default_of(type));

        field_proto& map = add_field({}, "map");
        pb::DescriptorProto& entry = *message_.add_nested_type();
        entry.set_name("Map" + std::to_string(map.number()) + "Entry");
        entry.mutable_options()->set_map_entry(true);
        map.set_label(field_proto::LABEL_REPEATED);
        map.set_type_name(entry.name());
        constexpr field_proto::Type key_types[] = {field_proto::TYPE_STRING, field_proto::TYPE_SINT32, field_proto::TYPE_UINT64,
                                                   field_proto::TYPE_BOOL, field_proto::TYPE_SFIXED64};
        field_proto& key = *entry.add_field();
        REQUIRE(pb::TextFormat::ParseFromString("name: 'key' number: 1 label: LABEL_OPTIONAL", &key));
        key.set_type(key_types[message_.nested_type_size() % 5]);
        field_proto& value = *entry.add_field();
        value = type;
        value.set_name("value");
        value.set_number(2);
    }

    static const char* default_of(const field_proto& type) {
        if (type.has_type_name()) return "B";
        return type.type() == field_proto::TYPE_BOOL ? "true" : "7";
    }

    pb::FileDescriptorProto file_;
    pb::DescriptorProto& message_;
};

// Writes the wire format itself, so that the input does not depend on the library's version.
class message_generator {
public:
    std::string message(const pb::Descriptor& type, int depth) {
        switch (type.well_known_type()) {
            case pb::Descriptor::WELLKNOWNTYPE_TIMESTAMP: return time(below(315'537'897'600) - 62'135'596'800, 1);
            case pb::Descriptor::WELLKNOWNTYPE_DURATION: {
                // Two statements, because compilers evaluate operands in different orders.
                const std::string replacement = below(2) == 0 ? "" : time(0 - 5ULL, -1);
                return time(below(2) * 315'576'000'000, 1) + replacement;
            }
            case pb::Descriptor::WELLKNOWNTYPE_FIELDMASK: return below(2) == 0 ? "" : delimited(1, "a_b.long_name") + delimited(1, "c");
            case pb::Descriptor::WELLKNOWNTYPE_VALUE: return below(9) == 0 ? "" : field(*type.field(static_cast<int>(below(6))), depth);
            case pb::Descriptor::WELLKNOWNTYPE_ANY: return any(depth);
            default: break;
        }
        if (type.field_count() > 2) packed_type_ = &type;
        std::string bytes;
        for (int i = 0; i < type.field_count() && depth < 5; ++i) {
            const bool is_set = type.options().map_entry() || below(type.field_count() > 2 ? 9U << (2 * depth) : 1) == 0;
            const std::uint64_t count = type.field(i)->is_repeated() && !type.field(i)->is_map() ? 1 + below(3) : 1;
            for (std::uint64_t k = 0; is_set && k < count; ++k) bytes += field(*type.field(i), depth);
        }
        return bytes;
    }

private:
    std::uint64_t below(std::uint64_t limit) { return random_() % limit; }

    static std::string varint(std::uint64_t number) {
        std::string bytes;
        for (; number >= 0x80; number >>= 7) bytes += static_cast<char>(number | 0x80);
        return bytes + static_cast<char>(number);
    }
    static std::string tag(int number, unsigned type) { return varint(static_cast<unsigned>(number) << 3 | type); }
    static std::string delimited(int number, const std::string& bytes) { return tag(number, 2) + varint(bytes.size()) + bytes; }
    static std::string fixed(std::uint64_t bits, int size) {
        std::string bytes;
        for (int place = 0; place < size; ++place) bytes += static_cast<char>(bits >> (8 * place));
        return bytes;
    }

    std::string time(std::uint64_t seconds, std::int64_t sign) {
        constexpr std::int64_t nanos[] = {0, 1, 120'000, 500'000'000, 999'999'999};
        return tag(1, 0) + varint(seconds) + tag(2, 0) + varint(static_cast<std::uint64_t>(sign * nanos[below(5)]));
    }

    std::string any(int depth) {
        const pb::Descriptor* const types[] = {packed_type_, pb::Timestamp::descriptor(), pb::Int32Value::descriptor(),
                                               pb::Any::descriptor()};
        const pb::Descriptor& type = *types[below(depth < 3 ? 4 : 3)];
        return delimited(1, "example.com/" + full_name_of(type)) + delimited(2, message(type, depth + 1));
    }

    std::string field(const pb::FieldDescriptor& field, int depth) {
        constexpr double reals[] = {0, -0.0, 0.1, 1e21, 123456789, 1e-5, 1e-42, 5e-324, HUGE_VAL, -HUGE_VAL};
        const int number = field.number();
        const std::uint64_t shift = below(64);
        const std::uint64_t bits = random_() >> shift;
        const double real = reals[below(10)];
        switch (field.type()) {
            case pb::FieldDescriptor::TYPE_MESSAGE: return delimited(number, message(*field.message_type(), depth + 1));
            case pb::FieldDescriptor::TYPE_STRING: return delimited(number, shift < 16 ? "" : "<\"é\n\\\x7f\u2028😀" + std::to_string(bits));
            case pb::FieldDescriptor::TYPE_BYTES: return delimited(number, fixed(bits, static_cast<int>(shift % 8)));
            case pb::FieldDescriptor::TYPE_DOUBLE:
                return tag(number, 1) + fixed(shift < 32 ? random_() : std::bit_cast<std::uint64_t>(real), 8);
            case pb::FieldDescriptor::TYPE_FLOAT:
                return tag(number, 5) + fixed(shift < 32 ? bits : std::bit_cast<std::uint32_t>(static_cast<float>(real)), 4);
            case pb::FieldDescriptor::TYPE_FIXED64:
            case pb::FieldDescriptor::TYPE_SFIXED64: return tag(number, 1) + fixed(~bits, 8);
            case pb::FieldDescriptor::TYPE_FIXED32:
            case pb::FieldDescriptor::TYPE_SFIXED32: return tag(number, 5) + fixed(bits, 4);
            case pb::FieldDescriptor::TYPE_BOOL: return tag(number, 0) + varint(bits % 2);
            case pb::FieldDescriptor::TYPE_ENUM: {
                // For an undeclared number in a proto2 map, libprotobuf 3.21 writes the key twice.
                const int count = field.enum_type()->value_count() + (field.containing_type()->options().map_entry() ? 0 : 1);
                return tag(number, 0) + varint(bits % static_cast<unsigned>(count));
            }
            default: return tag(number, 0) + varint(bits);
        }
    }

    std::mt19937_64 random_{67};
    const pb::Descriptor* packed_type_ = nullptr;
};

struct schemas {
    pb::DescriptorPool pool{pb::DescriptorPool::generated_pool()};
    const pb::Descriptor& proto2 = schema_builder("proto2").build(pool);
    const pb::Descriptor& proto3 = schema_builder("proto3").build(pool);
    printer converter{pool};
    std::uint64_t digest = 0;  // of all results

    std::string json_of(const pb::Descriptor& type, const std::string& bytes, json_style style) {
        const std::unique_ptr<pb::Message> message = converter.parse(type, bytes);
        std::string json = "refused";
        try {
            json = converter.print(*message, style).json;
        } catch (const error&) {
            // The library must refuse it too.
        }
#if !MQB_PROTOBUF_HAS_ABSEIL
        pb::util::JsonPrintOptions options;
        options.preserve_proto_field_names = style == json_style::complete;
        options.always_print_primitive_fields = style == json_style::complete;
        std::string expected;
        if (!pb::util::BinaryToJsonString(converter.resolver(), printer::url_of(type), message->SerializeAsString(), &expected, options)
                 .ok())
            expected = "refused";
        const auto difference = static_cast<std::size_t>(std::ranges::mismatch(json, expected).in1 - json.begin());
        const std::size_t start = difference - std::min<std::size_t>(difference, 150);
        const bool invents_proto2_fields = &type == &proto2 && style == json_style::complete;
        if (!invents_proto2_fields) CHECK(json.substr(start, 300) == expected.substr(start, 300));
#endif
        for (const char character : json) digest = digest * 1'000'003 + static_cast<unsigned char>(character);
        return json;
    }
};

TEST_CASE_FIXTURE(schemas, "random messages give the same JSON with every version of the library") {
    message_generator generator;
    for (int round = 0; round < 1000; ++round) {
        const pb::Descriptor& type = round % 2 == 0 ? proto2 : proto3;
        const std::string bytes = generator.message(type, 0);
        for (const json_style style : {json_style::standard, json_style::complete}) CHECK(json_of(type, bytes, style) != "refused");
    }
    CHECK(digest == 17193612594985355063U);
}

TEST_CASE_FIXTURE(schemas, "each character has the same escape with every version of the library") {
    pb::StringValue text;
    std::string& bytes = *text.mutable_value();
    for (unsigned code = 0; code <= 0x10ffff; code = code == 0xd7ff ? 0xe000 : code + 1) {
        const int extra = (code >= 0x80) + (code >= 0x800) + (code >= 0x10000);
        constexpr unsigned leads[] = {0, 0xc0, 0xe0, 0xf0};
        bytes += static_cast<char>(leads[extra] | code >> (6 * extra));
        for (int place = extra - 1; place >= 0; --place) bytes += static_cast<char>(0x80 | (code >> (6 * place) & 0x3f));
    }
    CHECK(json_of(*text.GetDescriptor(), text.SerializeAsString(), json_style::standard).starts_with(R"("\u0000\u0001)"));
    CHECK(digest == 13683000965517394355U);
}

TEST_CASE_FIXTURE(schemas, "nesting ends after 64 levels") {
    pb::Value root;
    pb::Value* innermost = &root;
    for (int level = 0; level < 32; ++level) innermost = innermost->mutable_list_value()->add_values();
    innermost->set_bool_value(true);
    CHECK(json_of(*root.GetDescriptor(), root.SerializeAsString(), json_style::standard).find("[true]") == 31);
    innermost->mutable_list_value();
    CHECK(json_of(*root.GetDescriptor(), root.SerializeAsString(), json_style::standard) == "refused");
}

TEST_CASE_FIXTURE(schemas, "times out of range and an Any of an unknown type are refused") {
    const std::string minus_one = "\xff\xff\xff\xff\xff\xff\xff\xff\xff\1";
    for (const std::string& bytes : {"\x08\x80\x80\x80\x80\x80\x10"s, "\x10\x80\x94\xeb\xdc\3"s, "\x08" + minus_one + "\x10\1"}) {
        const bool is_timestamp = bytes.size() > 12;
        CHECK(json_of(*pb::Duration::descriptor(), bytes, json_style::standard) == "refused");
        CHECK((json_of(*pb::Timestamp::descriptor(), bytes, json_style::standard) != "refused") == is_timestamp);
    }
    CHECK(json_of(*pb::Any::descriptor(), "\n\3a/B\x12\2\x08\1", json_style::standard) == "refused");
    CHECK(json_of(*pb::Any::descriptor(), "\n\3a/B", json_style::standard) == R"({"@type":"a/B"})");
}

TEST_CASE("the fields of a group do not appear as those of its message") {
    pb::FileDescriptorProto file;
    const char* const text = R"(name: 'f' message_type {name: 'M'
        field {name: 'id' number: 1 type: TYPE_INT32} field {name: 'g' number: 2 type: TYPE_GROUP type_name: 'G'}
        nested_type {name: 'G' field {name: 'n' number: 1 type: TYPE_INT32}}})";
    REQUIRE(pb::TextFormat::ParseFromString(text, &file));
    pb::DescriptorPool pool;
    const pb::Descriptor& type = *pool.BuildFile(file)->message_type(0);
    CHECK(message_json(pool, type, "\x08\1\x13\x08\2\x14", json_style::standard) == R"({"id":1})");
    CHECK(message_json(pool, type, "\x08\1\x13\x08\2\x14", json_style::complete) == R"({"id":1})");
    CHECK_THROWS_WITH(message_json(pool, type, "\x13\x08", json_style::standard), "the record is truncated");
}

}  // namespace
}  // namespace mqb::protobuf_json
