#include "config.hpp"

#include "line_writer.hpp"

#include <algorithm>

namespace mqb::line_protocol {

std::optional<field_type> field_type_named(std::string_view name) noexcept {
    if (name == "float") return field_type::floating;
    if (name == "integer") return field_type::integer;
    if (name == "unsigned") return field_type::unsigned_integer;
    if (name == "string") return field_type::string;
    if (name == "boolean") return field_type::boolean;
    return std::nullopt;
}

bool config::is_flat() const noexcept {
    const bool selects_keys = measurement || measurement_key || !tags.empty();
    return flat.value_or(to == conversion::direction::from_json && selects_keys);
}

void config::check(std::uint32_t) const {
    if (measurement && measurement_key) throw sdk::bad_config("measurement and measurement_key cannot be combined");
    if (measurement && measurement->find("${") != std::string::npos)
        throw sdk::bad_config("measurement: is not a template; set measurement_key to take it from the payload");
    if (flat == false && !tags.empty())
        throw sdk::bad_config("tags: selects keys of flat JSON, so it cannot be combined with `flat: false`");
    const std::string point_keys[] = {measurement_key.value_or("measurement"), time_key.value_or("time")};
    if (point_keys[0] == point_keys[1]) throw sdk::bad_config("measurement_key and time_key must differ");
    for (const std::string& key : point_keys) {
        const bool is_section = key == "tags" || key == "fields" || key == "types";
        if (is_section && !is_flat()) throw sdk::bad_config("measurement_key and time_key cannot be `", key, "` unless `flat` is true");
    }
    for (const auto& [field, type] : types) {
        if (!field_type_named(type)) throw sdk::bad_config("types: the type of ", field, " must be ", field_type_names);
        if (std::ranges::find(tags, field) != tags.end()) throw sdk::bad_config("types: ", field, " is a tag, and tags are always strings");
    }
    try {
        std::string line;
        if (measurement) append_measurement(line, *measurement);
    } catch (const sdk::failure& failure) { throw sdk::bad_config("measurement: ", failure.what()); }
}

std::unique_ptr<conversion::converter> config::make_converter() const {
    return to == conversion::direction::to_json ? make_decoder(*this) : make_encoder(*this);
}

}  // namespace mqb::line_protocol
