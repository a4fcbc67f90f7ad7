// The `format_options` of the Parquet format.
#pragma once

#include <mqb/sdk/option.hpp>

namespace mqb::parquet_format {

enum class unknown_field_policy { reject, infer, ignore };

struct config {
    std::optional<sdk::json_value> schema;
    std::optional<unknown_field_policy> unknown_fields;
    std::optional<std::string> initial_state;
    bool infer_fractions = false;
    std::uint64_t row_group_bytes = 0;
    std::uint64_t max_row_group_bytes = 0;

    static constexpr auto options() {
        return sdk::options(
            sdk::option("schema", &config::schema)
                .publisher_only()
                .doc("Maps each column name to its type, such as `int64`, `decimal(18,2)` or `timestamp`. Without it, "
                     "the messages' types apply, or types are inferred."),
            sdk::option("on_unknown_field", &config::unknown_fields)
                .alias("unknown_fields")
                .publisher_only()
                .value("reject", unknown_field_policy::reject)
                .value("infer", unknown_field_policy::infer)
                .value("ignore", unknown_field_policy::ignore)
                .doc("Sets what happens to a field that `schema` does not name. `reject`, the default, rejects the row. "
                     "`infer` adds a column. `ignore` leaves the field out."),
            sdk::option("infer_fractions", &config::infer_fractions)
                .publisher_only()
                .by_default(false)
                .doc("Infers `double` for whole numbers too, so that a later fraction fits the column."),
            sdk::option("initial_state", &config::initial_state)
                .publisher_only()
                .doc("The saved column types that type inference starts from. If the source is a local Parquet file, `transfer` sets them "
                     "to that file's types."),
            sdk::option("row_group_bytes", &config::row_group_bytes)
                .publisher_only()
                .by_default(32 << 20)
                .size()
                .at_least(1)
                .at_most(512 << 20)
                .doc("The uncompressed size at which a row group is written. Each open file buffers up to this much."),
            sdk::option("max_row_group_bytes", &config::max_row_group_bytes)
                .consumer_only()
                .by_default(1 << 30)
                .size()
                .at_least(1)
                .doc("The maximum uncompressed size of a row group that an input reads. A file with a larger row group is refused."));
    }
};

}  // namespace mqb::parquet_format
