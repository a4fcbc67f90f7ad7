// The options of the avro middleware, which converts single records.
#pragma once

#include "declared_schema.hpp"

#include "conversion/middleware.hpp"

namespace mqb::avro_format {

struct step_config : conversion::common_config {
    static constexpr std::string_view name = "avro";
    static constexpr std::string_view content_type = "application/avro";

    std::string schema_file;
    union_rule ambiguous_union = union_rule::fail;
    bool source_types = false;

    static constexpr auto options() {
        using sdk::option;
        const auto own_options = sdk::options(option("schema_file", &step_config::schema_file)
                                                  .required()
                                                  .not_empty()
                                                  .doc("The `.avsc` file with the schema with which the records are written."),
                                              ambiguous_union_option(&step_config::ambiguous_union)
                                                  .warns(R"([{"with":{"to":"json"},"text":"has no effect with `to: json`"}])"),
                                              option("source_types", &step_config::source_types)
                                                  .by_default(false)
                                                  .warns(R"([{"with":{"to":"avro"},"text":"has no effect with `to: avro`"}])")
                                                  .doc("Gives each decoded message the types of the schema, in the metadata `mqb.types`."));
        return direction_option(name) + own_options + limit_options();
    }

    // Both throw bad_config.
    void check(std::uint32_t /*side*/) const { make_converter(); }
    void read_files() { loaded_schema = load_schema(); }
    std::shared_ptr<const declared_schema> load_schema() const;
    std::unique_ptr<conversion::converter> make_converter() const;

    std::shared_ptr<const declared_schema> loaded_schema;  // set by read_files
};

}  // namespace mqb::avro_format
