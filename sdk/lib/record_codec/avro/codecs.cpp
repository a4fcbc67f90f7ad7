// The codecs for Avro records, to plain JSON and to the JSON of Kafka Connect.
#include "connect.hpp"
#include "to_types.hpp"
#include "wire.hpp"

#include "types/notation.hpp"

#include <utility>

namespace mqb::schema_registry {

namespace {

bool begins_with_its_length(std::string_view body) try {
    wire_reader reader(body);
    const std::int64_t length = reader.varint();
    return length == std::ssize(reader.rest());
} catch (const invalid&) { return false; }

// While `length_` is unknown, a record of the schema "bytes" has a length. The first record that lacks one settles the question.
class avro_codec : public codec {
public:
    avro_codec(const schema_set& schemas, avro::json_style style, bytes_length length)
        : schema_(schemas, style), length_(schema_.root().kind == avro::kind::bytes ? length : bytes_length::present) {}

    record_details decode(std::string_view body, std::string& to) override {
        if (length_ == bytes_length::unknown && !begins_with_its_length(body)) length_ = bytes_length::absent;
        if (length_ != bytes_length::absent) return decode_counted(body, to);
        std::string counted;
        append_varint(counted, std::ssize(body));
        counted += body;
        return decode_counted(counted, to);
    }

    std::string_view result_types() override { return types_.notation(root(), last_record_, last_json_); }
    std::string schema_types() const override { return types::notation_of(types_of(root())); }

    void encode(std::string_view json, std::string& to, const encoding_hints& hints) override {
        if (length_ != bytes_length::absent) return encoder_.encode(json, to, hints);
        std::string counted;
        encoder_.encode(json, counted, hints);
        wire_reader reader(counted);
        to += reader.bytes(reader.varint());
    }

    std::string_view take_warning() override {
        warning_ = types_.take_warning();
        if (!warning_.empty()) return warning_;
        if (last_record_.has_counts && !std::exchange(has_reported_counts_, true)) return avro::count_warning;
        if (length_ != bytes_length::unknown || std::exchange(has_warned_, true)) return {};
        return "records of the schema \"bytes\" are taken to begin with their length, which Confluent's clients treat as data; set "
               "avro_bytes_length to false for those clients, or else to true";
    }

protected:
    [[nodiscard]] const avro::type& root() const noexcept { return schema_.root(); }

private:
    record_details decode_counted(std::string_view body, std::string& to) {
        record_details details = avro::decode(root(), body, to);
        last_record_.branch = details.branch;
        last_record_.has_counts = details.has_counts;
        last_record_.mixed_union = details.mixed_union;
        last_record_.json_nulls = details.json_nulls;
        if (!details.json_nulls.empty()) last_json_ = to;
        return details;
    }

    avro::schema schema_;
    avro::typed_encoder encoder_{schema_.root()};
    avro::decoded_types types_;
    record_details last_record_;
    std::string last_json_;  // of the last record with JSON nulls
    std::string warning_;
    bytes_length length_;
    bool has_warned_ = false, has_reported_counts_ = false;
};

class connect_codec final : public avro_codec {
public:
    explicit connect_codec(const schema_set& schemas)
        : avro_codec(schemas, avro::json_style::connect, bytes_length::absent),
          prefix_(R"({"schema":)" + avro::to_connect_schema(root()) + R"(,"payload":)") {}

    record_details decode(std::string_view body, std::string& to) override {
        to += prefix_;
        record_details details = avro_codec::decode(body, to);
        to += '}';
        return details;
    }

    // The envelope states its types itself.
    std::string_view result_types() override { return {}; }

private:
    const std::string prefix_;
};

}  // namespace

std::unique_ptr<codec> make_avro_codec(const schema_set& schemas, bytes_length length) {
    return std::make_unique<avro_codec>(schemas, avro::json_style::plain, length);
}

std::unique_ptr<codec> make_connect_codec(const schema_set& schemas) { return std::make_unique<connect_codec>(schemas); }

}  // namespace mqb::schema_registry
