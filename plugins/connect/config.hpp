// The options of the step connect.
#pragma once

#include "chain.hpp"
#include "connect/converter.hpp"
#include "payload/part_consumer.hpp"

namespace mqb::connect {

enum class fill_stage { never, before, after };
enum class record_parts { none, key, value, both };

struct config {
    form key = form::bytes;
    form value = form::bytes;
    std::optional<form> key_to, value_to;
    std::vector<json_value> transforms;
    sdk::name_field topic;
    fill_stage fill_defaults = fill_stage::never;
    record_parts numeric_decimals = record_parts::none;
    bool named_map_entries = false;
    bool typed_nulls = false;
    bool source_types = false;
    payload::on_error policy = payload::on_error::fail;

    static constexpr auto form_option(std::string_view name, auto member) {
        return sdk::option(name, member)
            .value("bytes", form::bytes)
            .value("string", form::string)
            .value("json", form::json)
            .value("connect_json", form::connect_json);
    }

    static constexpr auto options() {
        return sdk::options(
            form_option("key", &config::key)
                .value("line", form::line)
                .by_default("bytes")
                .doc("The form in which the metadata `key` arrives. It corresponds to Kafka Connect's `key.converter`."),
            form_option("value", &config::value)
                .value("line", form::line)
                .by_default("bytes")
                .doc("The form in which the payload arrives. It corresponds to Kafka Connect's `value.converter`."),
            form_option("key_to", &config::key_to)
                .doc("The form in which the step writes the key. By default, it is the form in the option `key`."),
            form_option("value_to", &config::value_to)
                .doc("The form in which the step writes the payload. By default, it is the form in the option `value`."),
            sdk::option("transforms", &config::transforms)
                .doc("Kafka Connect's single message transforms, in the order in which they apply. Each has `type`, its Connect "
                     "properties, and optionally a predicate in `when` or `unless`."),
            sdk::option("topic", &config::topic).doc("The record's topic, as a name or a template, for transforms that read it."),
            sdk::option("fill_defaults", &config::fill_defaults)
                .by_default("never")
                .value("never", fill_stage::never)
                .value("before", fill_stage::before)
                .value("after", fill_stage::after)
                .doc("Replaces nulls in the value with their schema's default, before or after the transforms."),
            sdk::option("numeric_decimals", &config::numeric_decimals)
                .by_default("none")
                .value("none", record_parts::none)
                .value("key", record_parts::key)
                .value("value", record_parts::value)
                .value("both", record_parts::both)
                .doc("In which parts of a record a Kafka Connect Decimal is written as a JSON number instead of base64."),
            sdk::option("named_map_entries", &config::named_map_entries)
                .by_default(false)
                .doc("For a map in the payload whose keys are not strings, writes each entry as an object with `key` and `value`, instead "
                     "of as a pair."),
            sdk::option("typed_nulls", &config::typed_nulls)
                .by_default(false)
                .doc("If a null key or value has a schema, writes it as JSON, as JsonConverter does, instead of as Kafka's null."),
            sdk::option("source_types", &config::source_types)
                .by_default(false)
                .doc("If the payload has a schema, puts its types into the metadata `mqb.types`, for outputs that store types."),
            sdk::option("on_error", &config::policy)
                .by_default("fail")
                .value("fail", payload::on_error::fail)
                .value("drop", payload::on_error::drop)
                .doc("What happens to a message that cannot be converted or transformed. `fail` applies the route's error policy. `drop` "
                     "discards and counts it."));
    }

    void check(std::uint32_t) const {
        if (named_map_entries && (value != form::connect_json || value_to != form::json))
            throw sdk::bad_config("named_map_entries needs `value: connect_json` and `value_to: json`");
        if (chain(transforms).uses(access::reads_topic) && !topic.is_set())
            throw sdk::bad_config("a transform or predicate reads the record's topic; set `topic`");
    }
};

}  // namespace mqb::connect
