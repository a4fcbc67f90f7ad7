// Encodes any JSON as an Any, which reaches each built-in type. libprotobuf must be able to parse what the encoder accepts.
// It also prints the input as a serialized message.
#include "protobuf_json/encoder.hpp"
#include "protobuf_json/lenient_syntax.hpp"
#include "protobuf_json/printer.hpp"

#include <google/protobuf/any.pb.h>
#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/struct.pb.h>
#include <google/protobuf/type.pb.h>

#include <cstdlib>

namespace {

// The library must accept canonical bytes, and they must give the same JSON without it.
void check_canonical(mqb::protobuf_json::printer& printer, std::string_view bytes) {
    const google::protobuf::Descriptor& type = *google::protobuf::Type::descriptor();
    if (!mqb::protobuf_json::canonical_check().accepts(type, bytes)) return;
    const auto parsed = printer.print(*printer.parse(type, bytes), mqb::protobuf_json::json_style::standard);
    if (parsed.hidden_parts != 0 || parsed.omits_data) std::abort();
    if (parsed.json != printer.print(type, bytes, mqb::protobuf_json::json_style::standard).json) std::abort();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    namespace pb = google::protobuf;
    const pb::DescriptorPool& pool = *pb::DescriptorPool::generated_pool();
    static mqb::protobuf_json::printer printer(pool);
    const std::string_view text(reinterpret_cast<const char*>(data), size);
    try {
        const std::string json = mqb::protobuf_json::with_standard_syntax(text);
        mqb::protobuf_json::refuse_changed_values(pool, *pb::Any::descriptor(), mqb::sdk::parse_json(json));
    } catch (const std::runtime_error&) {
        // Only a crash is a failure here.
    }
    try {
        mqb::protobuf_json::refuse_changed_values_in_text(pool, *pb::Any::descriptor(), text);
    } catch (const std::runtime_error&) {
        // As above.
    }
    for (const pb::Descriptor* const type : {pb::Any::descriptor(), pb::Value::descriptor(), pb::FileDescriptorProto::descriptor()}) {
        try {
            mqb::protobuf_json::message_json(pool, *type, text, mqb::protobuf_json::json_style::complete);
        } catch (const std::runtime_error&) {
            // As above.
        }
    }
    check_canonical(printer, text);
    std::string bytes;
    try {
        mqb::protobuf_json::encode(pool, *pb::Any::descriptor(), mqb::sdk::parse_json(text), bytes);
    } catch (const std::runtime_error&) { return 0; }
    pb::Any any;
    if (!any.ParseFromString(bytes)) std::abort();
    const std::string name = any.type_url().substr(any.type_url().rfind('/') + 1);
    if (const pb::Descriptor* const type = pool.FindMessageTypeByName(name)) printer.parse(*type, any.value());
    try {
        printer.print(any, mqb::protobuf_json::json_style::standard);
    } catch (const std::runtime_error&) {
        // The limits on nesting differ.
    }
    return 0;
}
