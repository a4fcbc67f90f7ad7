// The schema of the option `schema_file`, for the format and the step.
#pragma once

#include "avro/schema.hpp"
#include "types/schema_file.hpp"

#include <mqb/sdk/option.hpp>
#include <mqb/sdk/status.hpp>

namespace mqb::avro_format {

namespace avro = schema_registry::avro;

enum class union_rule { fail, first };

template <class Config>
constexpr auto ambiguous_union_option(union_rule Config::*member) {
    return sdk::option("ambiguous_union", member)
        .by_default("fail")
        .value("fail", union_rule::fail)
        .value("first", union_rule::first)
        .doc(
            "What happens to an object that fits several records of a union in `schema_file`. `fail` rejects the message. `first` writes "
            "the first record that fits.");
}

struct declared_schema {
    // Throws bad_config.
    declared_schema(const std::string& path, union_rule rule) try
        : text(types::read_schema_text(path)), parsed({{"", text}}, avro::json_style::any_year), ambiguous_union(rule) {
    } catch (const schema_registry::invalid& error) {
        throw sdk::bad_config("schema_file: ", path, ": is not an Avro schema: ", error.what());
    }

    [[nodiscard]] schema_registry::encoding_hints hints_for(std::string_view notation) const noexcept {
        return {.types = {},
                .original = {},
                .takes_first_record = ambiguous_union == union_rule::first,
                .notation = notation,
                .is_exact = true,
                .has_metadata = false};
    }

    std::string text;
    avro::schema parsed;
    union_rule ambiguous_union;
};

}  // namespace mqb::avro_format
