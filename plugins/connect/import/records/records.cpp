// Turns converters, transforms and predicates into the steps `schema_registry` and `connect`, where a route needs them.
#include <algorithm>

#include "../translators.hpp"
#include "converters.hpp"
#include "transforms.hpp"

#include <mqb/base/text.hpp>

namespace mqb::connect_import {
namespace {

namespace access = connect::access;
using transform_list = std::vector<imported_transform>;

constexpr std::string_view null_defaults_key = "value.converter.replace.null.with.default";

const char* form_name(record_form form) {
    if (form == record_form::json_with_schema) return "connect_json";
    if (form == record_form::json) return "json";
    return form == record_form::string ? "string" : "bytes";
}

bool is_raw(record_form form) { return form == record_form::string || form == record_form::bytes; }

bool has_required_strings(const connector& subject) {
    const auto name = simple_name(subject.class_name);
    return name.starts_with("FileStreamSource") || name.starts_with("MongoSource");
}

bool uses(const transform_list& transforms, unsigned parts) {
    return std::ranges::any_of(transforms, [parts](const auto& transform) { return (transform.step.uses & parts) != 0; });
}

const char* parts_name(bool has_key, bool has_value) {
    if (!has_key) return "value";
    return has_value ? "both" : "key";
}

// Renames a fixed topic now, if no other transform looks at it.
void apply_plain_routers(transform_list& transforms, std::string& topic) {
    if (topic.find('$') != std::string::npos) return;
    connect::record sample;
    sample.topic = topic;
    for (const auto& transform : transforms) {
        if (transform.is_plain_router)
            transform.step.apply(sample);
        else if ((transform.step.uses & access::reads_topic) != 0)
            return;
    }
    topic = literal(sample.topic);
    std::erase_if(transforms, [](const auto& transform) { return transform.is_plain_router; });
}

class record_translator {
public:
    explicit record_translator(connector& subject) : subject_(subject), transforms_(take_transforms(subject)) {
        const bool has_key = std::ranges::any_of(subject.routes, [](const route& item) { return item.key != record_form::none; });
        key_ = take_converter(subject, "key", has_key || uses(transforms_, access::key));
        value_ = take_converter(subject, "value", true);
        take_header_converter(subject);
    }

    void translate(route& target) {
        if (subject_.is_sink) add_registry_steps(target.input, "");
        node options;
        add_forms(options, key_, target.key, access::key);
        add_forms(options, value_, target.value, access::value);
        add_decimal_format(options, target);
        if (target.named_map_entries && arrives_with_schema(target)) options["named_map_entries"] = true;
        add_null_handling(options, target);
        add_transforms(options, target);
        // The position lets an error name its record.
        const bool converts = !options.empty() || !key_.registry.empty() || !value_.registry.empty();
        if (subject_.is_sink && converts) target.input["kafka"]["source_metadata"] = true;
        if (!options.empty()) target.input["steps"].append(node::map({{"connect", options}}));
        if (!subject_.is_sink) add_registry_steps(target.output, target.topic);
    }

private:
    void add_forms(node& options, const converter& kafka, record_form endpoint, unsigned part) {
        const bool is_absent = endpoint == record_form::none;
        if (is_absent || endpoint == record_form::converted) endpoint = kafka.form;
        const record_form from = subject_.is_sink ? kafka.form : endpoint;
        record_form to = subject_.is_sink ? endpoint : kafka.form;
        if (from == record_form::json && kafka.kind == converter_kind::avro)
            subject_.config.refuse(kafka.property(), "needs a schema, which the records of this source do not have");
        if (!uses(transforms_, part)) {
            if (from == to || (is_raw(from) && is_raw(to))) return;
            if (to == record_form::bytes)
                subject_.config.refuse(kafka.property(), "does not fit the connector: only one of them has raw bytes");
        }
        if (is_absent && subject_.is_sink) to = record_form::json;  // any value can be written so
        const bool is_line = !is_absent && from == record_form::string && has_required_strings(subject_);
        options[kafka.part] = is_line ? "line" : form_name(from);
        if (from != to) options[kafka.part + "_to"] = form_name(to);
    }

    [[nodiscard]] bool arrives_with_schema(const route& target) const {
        return (subject_.is_sink ? value_.form : target.value) == record_form::json_with_schema;
    }

    void add_decimal_format(node& options, const route& target) const {
        const bool in_key =
            !subject_.is_sink && key_.numeric_decimals && (target.key == record_form::json_with_schema || options.find("key"));
        const bool in_value = arrives_with_schema(target) && (subject_.is_sink ? target.numeric_decimals : value_.numeric_decimals);
        if (in_key && options.find("key") == nullptr) options["key"] = "connect_json";
        if (in_value) options["value"] = "connect_json";
        if (in_key || in_value) options["numeric_decimals"] = parts_name(in_key, in_value);
    }

    // JsonConverter's default alone does not add the step, which would then run only to overwrite nulls.
    void add_null_handling(node& options, const route& target) {
        const bool edits_json_key = key_.kind == converter_kind::json && uses(transforms_, access::key);
        const bool edits_json_value = value_.kind == converter_kind::json && uses(transforms_, access::value);
        if (!subject_.is_sink && (edits_json_key || edits_json_value)) options["typed_nulls"] = true;
        const auto setting = base::lower_case(subject_.config.peek(null_defaults_key));
        if (value_.kind != converter_kind::json || setting == "false") return;
        if (arrives_with_schema(target) && (setting == "true" || options.find("value") != nullptr)) {
            options["value"] = "connect_json";
            options["fill_defaults"] = subject_.is_sink ? "before" : "after";
        } else if (subject_.is_sink ? arrives_with_schema(target) : subject_.class_name.starts_with("io.debezium.")) {
            subject_.note("A NULL stays null, where JsonConverter uses the column's default. For that, import with " +
                          std::string(null_defaults_key) + "=true.");
        }
    }

    void add_transforms(node& options, route& target) const {
        transform_list transforms = transforms_;
        apply_plain_routers(transforms, target.topic);
        if (uses(transforms, access::reads_topic)) options["topic"] = target.topic;
        if (uses(transforms, access::writes_topic)) target.topic = "${metadata:mqb.src.connect_topic}";
        for (const auto& transform : transforms) options["transforms"].append(transform.entry);
    }

    void add_registry_steps(node& endpoint, const std::string& topic) const {
        const auto add = [&](node options, const char* parts) {
            if (options.empty()) return;
            if (!topic.empty()) options["topic"] = topic;
            if (parts != nullptr) options["parts"] = parts;
            if (subject_.is_sink && options.find("connect_schema") == nullptr)
                override_default(options, "int64_numbers", false, "Protobuf's 64-bit integers are numbers");
            endpoint["kafka"];  // printed above its steps
            endpoint["steps"].append(node::map({{"schema_registry", options}}));
        };
        const bool is_shared = key_.registry.yaml() == value_.registry.yaml();
        add(key_.registry, is_shared ? "both" : "key");
        if (!is_shared) add(value_.registry, nullptr);
    }

    connector& subject_;
    transform_list transforms_;
    converter key_;
    converter value_;
};

}  // namespace

void translate_records(connector& subject) {
    if (std::exchange(subject.has_translated_records, true)) return;
    record_translator translator(subject);
    for (auto& target : subject.routes) translator.translate(target);
}

bool converter_has_schema(const connector& subject, std::string_view part) {
    return peek_converter(subject.config, part).form == record_form::json_with_schema;
}

bool source_needs_schemas(const connector& subject) {
    for (const auto* part : {"key", "value"}) {
        const auto kafka = peek_converter(subject.config, part);
        if (kafka.form != record_form::json || kafka.numeric_decimals) return true;
    }
    connector trial = subject;
    return base::lower_case(subject.config.peek(null_defaults_key)) == "true" || uses(take_transforms(trial), access::key | access::value);
}

}  // namespace mqb::connect_import
