// The input is an Avro schema, a line break, and bytes that are tried as a record and as JSON. What decodes must be JSON, and what
// encodes must decode. A record that is encoded with its hints must decode as before. The bytes are also tried as hints.
// The whole input is also tried as a record of Kafka Connect.
#include "avro/connect.hpp"
#include "json_tree.hpp"

#include <cstdint>
#include <cstdlib>

namespace {

namespace registry = mqb::schema_registry;

template <class Work>
bool succeeds(const Work& work) {
    try {
        work();
        return true;
    } catch (const registry::invalid&) { return false; }
}

void check_round_trip(const registry::avro::type& root, std::string_view body) {
    std::string json, record, again;
    const registry::record_details details = decode(root, body, json);
    if (json.size() > 100'000) return;
    encode(root, json, record, {details.types, {}});
    decode(root, record, again);
    if (again != json) std::abort();
}

void check_connect_record(std::string_view text) {
    const registry::connect_envelope envelope = registry::split_envelope(text, "no envelope");
    const auto converter = registry::make_connect_codec({{"", registry::avro::from_connect_schema(envelope.schema).text}});
    std::string record, json;
    converter->encode(envelope.payload, record, {});
    converter->decode(record, json);
    if (!succeeds([&] { registry::split_envelope(json, "no envelope"); })) std::abort();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string_view whole{reinterpret_cast<const char*>(data), size};
    const std::size_t end = whole.find('\n');
    succeeds([&] { check_connect_record(whole); });
    succeeds([&] { registry::make_connect_codec({{"", std::string(whole.substr(0, end))}}); });
    std::optional<registry::avro::schema> schema;
    if (end == std::string_view::npos || !succeeds([&] { schema.emplace(registry::schema_set{{"", std::string(whole.substr(0, end))}}); }))
        return 0;
    const std::string_view rest = whole.substr(end + 1);
    succeeds([&] { check_round_trip(schema->root(), rest); });
    std::string hinted;
    succeeds([&] { encode(schema->root(), R"({"e":[{"id":"1"},2]})", hinted, {rest, {}}); });
    std::string json, record, again;
    if (succeeds([&] { decode(schema->root(), rest, json); }) && json.size() < 100'000 &&
        !succeeds([&] { registry::read_json_tree(json); }))
        std::abort();
    if (succeeds([&] { encode(schema->root(), rest, record); }) && record.size() < 500 &&
        !succeeds([&] { decode(schema->root(), record, again); }))
        std::abort();
    return 0;
}
