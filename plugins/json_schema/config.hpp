// The options of the json_schema middleware.
#pragma once

#include "payload/stateless_middleware.hpp"

#include <mqb/sdk/option.hpp>

#include <optional>
#include <string>

namespace mqb::json_schema {

struct config {
    sdk::json_value schema;
    std::optional<std::string> schema_file;
    bool decoded_content;
    payload::on_error policy;

    static constexpr auto about = sdk::about("Rejects messages that do not match a JSON Schema.");

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(
            option("schema", &config::schema)
                .schema(R"("type":"object","additionalProperties":{})")
                .example(R"({"type": "object", "required": ["id"]})")
                .doc("The JSON Schema that each payload must match."),
            option("schema_file", &config::schema_file)
                .common()
                .doc("The path of a JSON file that contains the schema. It cannot be combined with `schema`."),
            option("decoded_content", &config::decoded_content)
                .by_default(false)
                .doc("Set it if a `transform` step has already replaced the strings that have `contentMediaType: application/json` with "
                     "the JSON that they contain. That JSON must then match `contentSchema`."),
            option("on_error", &config::policy)
                .by_default("fail")
                .common()
                .value("fail", payload::on_error::fail)
                .value("drop", payload::on_error::drop)
                .doc("What happens to an invalid message. `fail` applies the route's error policy. `drop` discards and counts it."));
    }

    void check(std::uint32_t) const { (void)make_factory()({}); }
    // It and the factory throw sdk::bad_config.
    [[nodiscard]] payload::step_factory make_factory() const;
};

}  // namespace mqb::json_schema
