// The `format_options` of the avro format.
#pragma once

#include "declared_schema.hpp"

namespace mqb::avro_format {

struct format_config {
    std::optional<std::string> schema_file, record_name;
    std::optional<bool> connect_schema, infer_schema;
    union_rule ambiguous_union = union_rule::fail;
    bool sanitize_names = false;
    std::uint64_t max_block_bytes = 0;

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(
            option("schema_file", &format_config::schema_file)
                .publisher_only()
                .doc("The `.avsc` file with the schema to write. Without it, the schema is derived from the messages."),
            ambiguous_union_option(&format_config::ambiguous_union).publisher_only(),
            option("record_name", &format_config::record_name)
                .publisher_only()
                .doc("The full name of the Avro record, if the schema is derived from the messages. The default is `Record`."),
            option("sanitize_names", &format_config::sanitize_names)
                .by_default(false)
                .publisher_only()
                .doc("Writes `_` for each character that Avro does not allow in the name of a derived field, instead of "
                     "rejecting the message."),
            option("connect_schema", &format_config::connect_schema)
                .publisher_only()
                .doc("Whether messages are Kafka Connect's JSON with `schema` and `payload`. If unset, the output detects this at the "
                     "first message that has this form."),
            option("infer_schema", &format_config::infer_schema)
                .publisher_only()
                .doc("Infers a schema for plain JSON that has no types, instead of rejecting it. `record_name`, `sanitize_names` and "
                     "`connect_schema: false` turn it on. It is also on if `file` or `object_store` has no `format_options`."),
            option("max_block_bytes", &format_config::max_block_bytes)
                .by_default(256 << 20)
                .size()
                .at_least(1)
                .at_most(1 << 30)
                .consumer_only()
                .doc("The maximum uncompressed size of a block that an input reads. At a larger block, the input refuses the rest of the "
                     "file."));
    }

    [[nodiscard]] bool infers_schema() const noexcept {
        return infer_schema.value_or(record_name || sanitize_names || connect_schema == false);
    }

    void check(std::uint32_t /*side*/) const {
        if (schema_file && connect_schema == true) throw sdk::bad_config("connect_schema: derives the schema, so remove schema_file");
        if ((schema_file || connect_schema == true) && (record_name || sanitize_names || infer_schema == true))
            throw sdk::bad_config("record_name, sanitize_names and infer_schema cannot be combined with schema_file or connect_schema");
    }
};

}  // namespace mqb::avro_format
