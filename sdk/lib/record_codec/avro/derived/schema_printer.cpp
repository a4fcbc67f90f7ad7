#include "schema_printer.hpp"

#include "json/text.hpp"

#include <mqb/base/text.hpp>
#include <mqb/base/utf8.hpp>
#include <mqb/sdk/broker/destination.hpp>

#include <map>

namespace mqb::schema_registry::avro {

namespace {

using types::type_kind;

std::string sanitized_name(std::string_view name) {
    std::string result = name.empty() || base::is_digit(name.front()) ? "_" : "";
    for (const char byte : name) {
        if (!base::is_utf8_continuation(byte)) result += base::is_alphanumeric(byte) ? byte : '_';
    }
    return result;
}

std::string logical_schema(std::string_view underlying, std::string_view logical, int scale = 0) {
    constexpr std::string_view units[] = {"", "-millis", "-micros", "-nanos"};
    return sdk::join(R"({"type":")", underlying, R"(","logicalType":")", logical, units[scale / 3], "\"}");
}

std::string scalar_schema(const types::value_type& scalar, std::string_view name) {
    switch (scalar.kind) {
        case type_kind::unknown: return R"("null")";
        case type_kind::boolean: return R"("boolean")";
        case type_kind::signed_integer: return scalar.width == 32 ? R"("int")" : R"("long")";
        case type_kind::floating: return scalar.width == 32 ? R"("float")" : R"("double")";
        case type_kind::decimal:
            return sdk::join(R"({"type":"bytes","logicalType":"decimal","precision":)", scalar.width, R"(,"scale":)", scalar.scale, '}');
        case type_kind::json: return R"({"type":"string","sqlType":"JSON","mqb.type":"json"})";
        case type_kind::binary:
            if (scalar.width == 0) return R"("bytes")";
            return sdk::join(R"({"type":"fixed","name":")", name, R"(","size":)", scalar.width, '}');
        case type_kind::uuid: return logical_schema("string", "uuid");
        case type_kind::date: return logical_schema("int", "date");
        case type_kind::time: return logical_schema(scalar.scale == 3 ? "int" : "long", "time", scalar.scale);
        case type_kind::timestamp: return logical_schema("long", "timestamp", scalar.scale);
        case type_kind::local_timestamp: return logical_schema("long", "local-timestamp", scalar.scale);
        default: return R"("string")";
    }
}

class schema_printer {
public:
    schema_printer(std::string& to, const naming& names) noexcept : to_(to), names_(names) {}

    void print(const column& described, const std::string& path) {
        constexpr std::size_t max_bytes = 4 << 20;
        const bool is_union = !described.is_required && described.type.kind != type_kind::unknown;
        if (is_union) to_ += R"(["null",)";
        if (described.type.kind == type_kind::object) {
            print_record(described, path);
        } else if (described.type.is_repeated()) {
            to_ += described.type.kind == type_kind::list ? R"({"type":"array","items":)" : R"({"type":"map","values":)";
            print(described.children.front(), path);
            to_ += '}';
        } else {
            to_ += scalar_schema(described.type, type_name(path));
        }
        if (is_union) to_ += ']';
        if (to_.size() > max_bytes) throw invalid("the schema would exceed 4 MiB; declare its large objects as json in a `types` step");
    }

private:
    // The suffix keeps a field such as `long` from redefining a primitive type.
    std::string type_name(const std::string& path) const { return path == names_.record_name ? path : path + "_type"; }

    void print_record(const column& record, const std::string& path) {
        std::map<std::string, std::string_view> originals;
        to_ += sdk::join(R"({"type":"record","name":")", type_name(path), R"(","fields":[)");
        for (const column& member : record.children) {
            const std::string name = sanitized_name(member.name);
            if (name != member.name && !names_.sanitizes)
                throw invalid(sdk::join("Avro does not allow the field name ", sdk::broker::quoted(member.name),
                                        "; rename the field, or set sanitize_names to write it as ", sdk::broker::quoted(name)));
            if (const auto [first, is_unique] = originals.emplace(name, member.name); !is_unique)
                throw invalid(sdk::join("the fields ", sdk::broker::quoted(first->second), " and ", sdk::broker::quoted(member.name),
                                        " would have the same name in Avro; rename one"));
            json::begin_element(to_);
            to_ += sdk::join(R"({"name":")", name, R"(","type":)");
            print(member, sdk::join(path, '.', name));
            if (name != member.name) to_ += sdk::join(R"(,"doc":)", json::string_of(member.name));
            to_ += member.is_required ? "}" : R"(,"default":null})";
        }
        to_ += "]}";
    }

    std::string& to_;
    const naming& names_;
};

}  // namespace

naming::naming(const std::optional<std::string>& name, bool sanitize_names)
    : record_name(name.value_or("Record")), sanitizes(sanitize_names) {
    for (std::size_t start = 0; start <= record_name.size();) {
        const std::string part = record_name.substr(start, record_name.find('.', start) - start);
        if (sanitized_name(part) != part) throw sdk::bad_config("record_name: must be a valid Avro name, such as shop.Order");
        start += part.size() + 1;
    }
}

std::string print_schema(const column& root, const naming& names) {
    std::string text;
    schema_printer(text, names).print(root, names.record_name);
    return text;
}

}  // namespace mqb::schema_registry::avro
