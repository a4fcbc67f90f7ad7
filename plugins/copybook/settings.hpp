// The facts about a record that its copybook does not state.
#pragma once

#include <mqb/sdk/option.hpp>

namespace mqb::copybook {

inline constexpr std::size_t max_record_size = 16 << 20;

enum class compiler { ibm, gnucobol };
enum class float_format { hex, ieee };
enum class table_storage { compact, padded };
enum class unknown_field_policy { reject, ignore };

struct variant_rule {
    std::string use;
    std::optional<std::string> when;
    sdk::json_value values;

    static constexpr auto options() {
        return sdk::options(
            sdk::option("use", &variant_rule::use)
                .required()
                .doc("The definition that applies if this rule matches: an item that redefines or is redefined, or one of several level-01 "
                     "records."),
            sdk::option("when", &variant_rule::when)
                .doc("The field that is compared with `is`, or a level-88 condition name. A rule without it always matches."),
            sdk::option("is", &variant_rule::values)
                .schema(R"("type":["string","number","array"])")
                .doc("The value, or a list of values, that the field in `when` must have for this rule to match."));
    }
};

struct record_settings {
    compiler dialect = compiler::ibm;
    std::optional<std::string> encoding;
    std::optional<float_format> floats;
    std::optional<table_storage> variable_tables;
    std::optional<std::string> record;
    std::vector<variant_rule> variants;
    std::optional<std::uint64_t> record_bytes;
    bool trim = true;
    bool blank_as_null = false;
    bool padded_numbers = false;
    bool source_types = false;
    bool decimal_comma = false;
    bool pad_short_records = false;
    unknown_field_policy on_unknown_field = unknown_field_policy::reject;
};

}  // namespace mqb::copybook
