#include "writer.hpp"

#include "avro/connect.hpp"
#include "json_tree.hpp"

namespace mqb::avro_format {

namespace avro = schema_registry::avro;
using schema_registry::invalid;

struct record_schema {
    explicit record_schema(std::string text)
        : connect_text(std::move(text)), avro_text(avro::from_connect_schema(connect_text).text),
          types({{"", avro_text}}, avro::json_style::connect) {}

    std::string connect_text;
    std::string avro_text;
    avro::schema types;
};

namespace {

schema_registry::connect_envelope envelope_of(std::string_view payload) {
    return schema_registry::split_envelope(
        payload, "an Avro file needs JSON with only `schema` and `payload`; set connect_schema on the input or its schema_registry");
}

}  // namespace

shared_schema format::schema_for(const std::string& connect_text) {
    const std::scoped_lock lock(mutex_);
    if (!latest_ || latest_->connect_text != connect_text) latest_ = std::make_shared<const record_schema>(connect_text);
    return latest_;
}

sdk::append_result writer::append(std::string_view payload) try {
    const auto envelope = envelope_of(payload);
    const bool is_known = schema_ && schema_->connect_text == envelope.schema;
    const shared_schema schema = is_known ? schema_ : format_.schema_for(envelope.schema);
    std::string record;
    avro::encode(schema->types.root(), envelope.payload, record);
    return add(schema, record);
} catch (const invalid& error) { return sdk::append_result::refused(error.what()); }

sdk::append_result writer::add(const shared_schema& schema, std::string_view record) {
    if (!file_) {
        file_.emplace(sink_, format_.codec(), schema->avro_text, record);
        schema_ = schema;
    }
    if (schema != schema_ && schema->avro_text != schema_->avro_text) {
        if (!is_only_file_) return sdk::append_result::needs_new_file();
        return sdk::append_result::refused("the schema has changed, and an Avro file has only one; write rolling files or objects");
    }
    file_->add(record);
    return sdk::append_result::accepted();
}

void writer::finish() {
    if (!file_) file_.emplace(sink_, format_.codec(), R"({"type":"record","name":"Empty","fields":[]})", "");
    file_->end_block();
}

}  // namespace mqb::avro_format
