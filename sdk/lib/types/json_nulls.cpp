#include "types/json_nulls.hpp"

#include "json/document.hpp"
#include "types/notation.hpp"

#include <mqb/sdk/status.hpp>

#include <map>

namespace mqb::types {

namespace {

struct null_usage {
    std::string_view name;  // of the nearest member of an object
    bool has_json_null = false;
    bool has_missing_value = false;
    bool has_written_null = false;
};

using null_usages = std::map<field*, null_usage>;

void collect_nulls(field& described, std::string_view name, const json::node& value, const json_nulls& nulls, null_usages& usages) {
    if (described.type.kind == type_kind::json && value.is_null()) {
        null_usage& usage = usages[&described];
        usage.name = name;
        if (value.exists()) usage.has_written_null = true;
        if (nulls.contains(value.raw))
            usage.has_json_null = true;
        else
            usage.has_missing_value = true;
    } else if (described.type.is_repeated()) {
        for (const json::node element : value) collect_nulls(described.children.back(), name, element, nulls, usages);
    } else if (value.is_object()) {
        for (field& member : described.children)
            if (member.type.is_nested() || member.type.kind == type_kind::json)
                collect_nulls(member, member.name, value[member.name], nulls, usages);
    }
}

}  // namespace

std::string mark_json_nulls(field& root, const json_nulls& nulls) {
    json::document parsed;
    null_usages usages;
    collect_nulls(root, "$", parsed.try_read(nulls.payload), nulls, usages);
    std::string warning;
    for (const auto& [described, usage] : usages) {
        described->is_required = !usage.has_missing_value;
        if (usage.has_json_null && usage.has_missing_value)
            warning = sdk::join("the field \"", usage.name, "\" has both a JSON null and NULL within one list or map, so both become NULL");
    }
    return warning;
}

std::string_view with_all_nulls_marked(std::string_view notation, std::string_view payload, std::string& scratch) try {
    if (payload.find("null") == std::string_view::npos || notation.find("\"json\"") == std::string_view::npos) return notation;
    field root = parse_passing_notation(notation, metadata_key);
    json::document parsed;
    null_usages usages;
    collect_nulls(root, "$", parsed.try_read(payload), {}, usages);
    for (const auto& [described, usage] : usages) described->is_required = usage.has_written_null;
    scratch = notation_of(root);
    return scratch;
} catch (const type_error&) { return notation; }  // the output reports it

}  // namespace mqb::types
