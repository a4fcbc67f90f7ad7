#include "core/middlewares/types/declaration.hpp"

#include "core/json_pointer.hpp"

#include <algorithm>

namespace mqb::core::shapes {

namespace {

void add_declared(shape& object, std::string_view name, const shape& content) {
    shape* const existing = object.find(name);
    if (!existing) {
        object.put(name, content);
        return;
    }
    shape* earlier = existing;
    const shape* later = &content;
    while (earlier->is(type_kind::list) && later->is(type_kind::list)) {
        earlier = &earlier->children.back();
        later = &later->children.back();
    }
    if (!earlier->is(type_kind::object) || !later->is(type_kind::object))
        throw types::type_error(std::string{name} + " is declared twice; remove one declaration");
    for (const shape& member : later->children) add_declared(*earlier, member.name, member);
}

// path := name ("[]" | "[*]")* ["." path]. After a leading backslash, the key is one name.
void declare_at(shape& object, std::string_view path, shape content) {
    if (path.starts_with('\\')) return add_declared(object, path.substr(1), content);
    const auto levels = std::ranges::count(path, '.') + std::ranges::count(path, '[');
    if (levels >= types::max_depth) throw types::type_error("the path is nested too deeply; declare a parent as json");
    std::string_view name = path.substr(0, path.find('.'));
    if (name.size() != path.size()) {
        shape parent = empty_object(others::unlikely);
        declare_at(parent, path.substr(name.size() + 1), std::move(content));
        content = std::move(parent);
    }
    while (name.ends_with("[]") || name.ends_with("[*]")) {
        name = name.substr(0, name.rfind('['));
        content = list_of(std::move(content));
    }
    if (name.empty() || name == "$" || name.find_first_of("[*") != std::string_view::npos)
        throw types::type_error(R"(is not a path; write a, a.b or a[*].b, or put a backslash before a literal name)");
    add_declared(object, name, content);
}

bool is_timestamp(const shape& value) { return value.is(type_kind::timestamp) || value.is(type_kind::local_timestamp); }

// The payload keeps its form, so a declaration without an encoding takes that of the message.
shape redeclared(const shape& incoming, shape declared) {
    if (incoming.is_mixed()) return declared;
    if (declared.is(type_kind::json) && incoming.type == declared.type && incoming.is_required) declared.is_required = true;  // a JSON null
    const types::encoding form = incoming.type.form;
    const bool counts_time = is_timestamp(incoming) && is_timestamp(declared) && form != types::encoding::utc;
    if (declared.type.form != types::encoding::plain || (incoming.type.kind != declared.type.kind && !counts_time)) return declared;
    if (form == types::encoding::unscaled && incoming.type.scale != declared.type.scale)
        throw types::type_error(declared.name + " holds the unscaled digits of " + incoming.type.name() + ", so it cannot be " +
                                declared.type.name() + "; keep its scale");
    declared.type.form = form;
    return declared;
}

}  // namespace

shape read_declaration(std::string_view config, std::vector<failure>& mistakes) try {
    const sdk::json_value entries = sdk::parse_json(config);
    if (entries.members.empty())
        mistakes.push_back({status::bad_config, R"x(needs a field and its type, such as total: "decimal(18,2)")x"});
    shape declared = empty_object(others::unlikely);
    for (const sdk::json_member& entry : entries.members) {
        try {
            declare_at(declared, entry.name, from_field(types::parse_notation(entry.value, entry.name)));
        } catch (const types::type_error& error) {
            std::string text = error.what();
            if (text.starts_with(entry.name + ": ")) text.erase(0, entry.name.size() + 2);
            mistakes.push_back({status::bad_config, std::move(text), {}, pointer_step(entry.name)});
        }
    }
    return declared;
} catch (const sdk::json_error& error) {
    mistakes.push_back({status::bad_config, error.what()});
    return {};
}

shape with_declaration(shape incoming, const shape& declared) {
    if (declared.type.is_repeated()) {
        shape result = declared;
        if (incoming.type == declared.type) result.children.back() = with_declaration(incoming.children.back(), declared.children.back());
        return result;
    }
    if (!declared.is(type_kind::object)) return redeclared(incoming, declared);
    if (incoming.is(type_kind::list)) return list_of(with_declaration(incoming.children.back(), declared));
    if (!incoming.is(type_kind::object)) return declared;
    for (const shape& member : declared.children) incoming.put(member.name, with_declaration(member_of(incoming, member.name), member));
    return incoming;
}

}  // namespace mqb::core::shapes
