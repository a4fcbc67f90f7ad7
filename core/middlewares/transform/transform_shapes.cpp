// The shapes of what a mapping and a schema write.
#include "core/middlewares/transform/transform_mapping.hpp"
#include "core/middlewares/transform/transform_schema.hpp"
#include "core/middlewares/types/path_shapes.hpp"

namespace mqb::core {

shapes::shape transform_mapping::result_shape(const shapes::shape& payload) const { return result_shape(top_, payload, fields()); }

shapes::shape transform_mapping::result_shape(const node& target, const shapes::shape& payload,
                                              const std::vector<expressions::path>& sources) const {
    if (target.what) {
        const shapes::shape source = shapes::read_at(payload, sources[static_cast<std::size_t>(target.what - fields_.data())]);
        return target.what->standard.empty() ? source : shapes::either(source, shapes::from_literal(target.what->standard));
    }
    shapes::shape object = shapes::empty_object(shapes::others::none);
    for (const node& member : target.members) object.put(member.name, result_shape(member, payload, sources));
    return object;
}

shapes::shape transform_schema::result_shape(const shapes::shape& payload) const { return result_shape(top_.get(), payload); }

// The JSON types that hold a value of this shape without a coercion that changes its meaning.
std::uint32_t transform_schema::json_types_of(const shapes::shape& value) {
    using types::encoding;
    using types::type_kind;
    const encoding form = value.type.form;
    const bool is_numeric = value.type.is_integer() || value.is(type_kind::floating) || value.is(type_kind::decimal);
    if (value.is(type_kind::unknown)) return 0;
    if (form == encoding::number || form >= encoding::days || (is_numeric && form == encoding::plain)) return is_integer | is_number;
    if (value.is(type_kind::null)) return is_null;
    if (value.is(type_kind::boolean)) return is_bool;
    if (value.is(type_kind::list)) return is_list;
    if (value.is_any_json()) return is_list | is_object;
    return value.type.is_nested() || value.is(type_kind::interval) ? is_object : is_string;
}

shapes::shape transform_schema::result_shape(const rule* applied, shapes::shape value) const {
    using types::type_kind;
    if (!applied || (value.rest == shapes::others::typed && value.children.empty())) return value;
    if (applied->is_json && !value.type.is_nested()) return value.is(type_kind::json) ? shapes::computed(type_kind::json) : shapes::shape{};
    if (applied->types != 0 && (applied->types & json_types_of(value)) == 0) {
        const std::uint32_t wanted = applied->types & ~std::uint32_t{is_null};
        if (wanted == is_string) return shapes::computed(type_kind::string);
        return wanted == is_bool ? shapes::computed(type_kind::boolean) : shapes::shape{};
    }
    if (value.is(type_kind::list)) value.children.back() = result_shape(applied->items.get(), value.children.back());
    for (const property& member : applied->properties) {
        if (value.is(type_kind::interval)) return {};
        if (!value.is(type_kind::map) && !value.find(member.name)) continue;
        shapes::shape content = result_shape(member.what.get(), shapes::member_of(value, member.name));
        if (how_.adds_defaults && !member.standard.empty()) content = shapes::either(content, shapes::from_literal(member.standard));
        if (value.is(type_kind::map))
            value.children.back() = shapes::either(value.children.back(), content);
        else
            value.put(member.name, std::move(content));
    }
    return value;
}

}  // namespace mqb::core
