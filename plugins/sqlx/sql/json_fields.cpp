#include "json_fields.hpp"

#include <mqb/sdk/status.hpp>

#include <simdjson.h>

namespace mqb::sqlx {

namespace {

namespace ondemand = simdjson::ondemand;

std::string_view without_trailing_space(std::string_view text) noexcept {
    while (!text.empty() && static_cast<unsigned char>(text.back()) <= ' ') text.remove_suffix(1);
    return text;
}

json_field field_of(std::string_view name, ondemand::value member) {
    const ondemand::json_type kind = member.type();
    if (kind == ondemand::json_type::object || kind == ondemand::json_type::array) {
        const std::string_view raw = without_trailing_space(simdjson::to_json_string(member));
        return {name, {type::json, raw}, raw};
    }
    const std::string_view raw = without_trailing_space(member.raw_json_token());
    if (kind == ondemand::json_type::string) return {name, {type::text, member.get_string()}, raw};
    if (is_json_number(raw)) return {name, {type::number, raw}, raw};
    if (raw == "true" || raw == "false") return {name, {type::boolean, raw}, raw};
    if (raw != "null") throw simdjson::simdjson_error(simdjson::TAPE_ERROR);
    return {name, {}, raw};
}

}  // namespace

struct json_fields::parser {
    ondemand::parser state;
    std::string padded;
};

json_fields::json_fields() = default;
json_fields::~json_fields() = default;

std::span<const json_field> json_fields::read(std::string_view json) {
    constexpr std::size_t max_kept_capacity = 1 << 20;
    if (!parser_ || parser_->padded.capacity() > std::max(max_kept_capacity, 4 * json.size())) parser_ = std::make_unique<parser>();
    std::string& padded = parser_->padded;
    padded.assign(json).append(simdjson::SIMDJSON_PADDING, ' ');
    fields_.clear();
    try {
        ondemand::document document = parser_->state.iterate(padded.data(), json.size(), padded.size());
        const ondemand::json_type kind = document.type();
        is_object_ = kind == ondemand::json_type::object;
        if (is_object_) {
            for (ondemand::field member : document.get_object()) {
                const std::string_view name = member.unescaped_key();
                fields_.push_back(field_of(name, member.value()));
            }
        } else if (kind == ondemand::json_type::array) {
            for (const ondemand::value element : document.get_array()) fields_.push_back(field_of({}, element));
        } else {
            throw sdk::rejected("the payload is not a JSON object");
        }
        if (document.current_location().error() == simdjson::SUCCESS) throw sdk::rejected("the payload has more text after its JSON value");
    } catch (const simdjson::simdjson_error& error) { throw sdk::rejected("the payload is not a JSON object: ", error.what()); }
    return fields_;
}

std::span<const json_field> json_fields::read_object(std::string_view json) {
    read(json);
    if (!is_object_) throw sdk::rejected("the payload is a JSON array; the `split` middleware makes a message of each element");
    return fields_;
}

}  // namespace mqb::sqlx
