// The options of outputs that apply Debezium's events.
#pragma once

#include <mqb/sdk/option.hpp>

namespace mqb::changes {

inline constexpr std::string_view only_for_debezium =
    R"([{"is":"true","without":["format"],"text":"has no effect without format: debezium"}])";

constexpr auto flattened_option(auto member) {
    return sdk::option("flattened", member)
        .by_default(false)
        .publisher_only()
        .warns(only_for_debezium)
        .doc(
            "With `format: debezium`, also accepts rows without an envelope or a schema, as `ExtractNewRecordState` writes them. A field "
            "with Debezium's placeholder keeps its stored value.");
}

// For outputs of documents.
constexpr auto decode_values_option(auto member) {
    return sdk::option("decode_values", member)
        .by_default(false)
        .publisher_only()
        .warns(only_for_debezium)
        .doc(
            "With `format: debezium`, decodes the decimals, times and JSON of events from mqbridge's captures that have no schema. This "
            "also changes an id that consists of such a value.");
}

}  // namespace mqb::changes
