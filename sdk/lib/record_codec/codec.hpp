// Converts between JSON and the body of a record, which follows the magic byte and the schema id.
#pragma once

#include <memory>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

namespace mqb::schema_registry {

inline constexpr std::size_t max_json_bytes = 64 << 20;

// A record or a schema that can never be used. The text quotes no values.
class invalid : public std::runtime_error {
public:
    using runtime_error::runtime_error;
};

// A registered schema that cannot be compiled. No record is at fault.
class unusable_schema : public std::runtime_error {
public:
    using runtime_error::runtime_error;
};

struct schema_text {
    std::string name;  // by which other schemas refer to it
    std::string text;
};
// Each schema follows those that it refers to, so the main one is last.
using schema_set = std::vector<schema_text>;

// What the JSON form of a record does not express. Each part may be empty.
struct record_details {
    std::string_view name;                     // of the record's type; the codec owns it
    std::string types;                         // see type_hints.hpp
    std::string original;                      // Protobuf: the record, in a form that only this process reads
    std::size_t branch = 0;                    // Avro: of a union at the root
    bool has_counts = false;                   // Avro: a date or a time has no text form, and is its underlying integer
    std::vector<std::size_t> json_nulls = {};  // Avro: the offsets of the nulls that are the values of JSON fields
    std::string_view mixed_union = {};  // Avro: the name of a field whose value comes from a union of several types; the codec owns it
};

// They may come from another schema or format, or from a payload that has been edited since.
struct encoding_hints {
    std::string_view types, original;
    bool takes_first_record = false;  // of several branches of a union that fit
    std::string_view notation = {};   // of the message's types
    bool is_exact = false;            // takes every plain form of types/type.hpp, and rounds no number
    bool has_metadata = true;         // from which `types` can come
};

// The functions append to `to`, and throw invalid. Threads: one at a time.
class codec {
public:
    virtual ~codec() = default;
    virtual record_details decode(std::string_view body, std::string& to) = 0;
    // The notation (types/notation.hpp) of what the last `decode` gave, or empty. The codec owns it, and builds it on the first call.
    virtual std::string_view result_types() { return {}; }
    // The notation of an Avro schema itself, and otherwise empty.
    virtual std::string schema_types() const { return {}; }
    // Once, before the first encode.
    virtual void prepare_encoding() {}
    virtual void encode(std::string_view json, std::string& to, const encoding_hints& hints) = 0;
    // Returns each warning once, and otherwise nothing.
    virtual std::string_view take_warning() { return {}; }
};

// Whether a record of the Avro schema "bytes" begins with its length. Confluent's serializers write none.
enum class bytes_length { unknown, absent, present };

// These throw invalid.
std::unique_ptr<codec> make_avro_codec(const schema_set& schemas, bytes_length length);
// Avro in the JSON forms of Kafka Connect. It decodes to `schema` and `payload`, and encodes the payload alone.
std::unique_ptr<codec> make_connect_codec(const schema_set& schemas);
std::unique_ptr<codec> make_json_codec(const schema_set& schemas);

}  // namespace mqb::schema_registry
