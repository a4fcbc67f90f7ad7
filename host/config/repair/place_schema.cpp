#include "host/config/repair/place_schema.hpp"

#include "host/config/route_options.hpp"
#include "host/config/surface/vocabulary.hpp"

#include <algorithm>

namespace mqb::config::repair {

namespace {

const schema* schema_of_type(const std::string& name, bool is_step, const known_types& types) {
    std::string_view text;
    if (const auto step = is_step ? types.middlewares.find(name) : nullptr) text = step->schema();
    if (const auto endpoint = is_step ? nullptr : types.endpoints.find(name)) text = endpoint->schema();
    if (text.empty()) return nullptr;
    const auto read = read_schema(text);
    return read ? read->get() : nullptr;
}

const schema* schema_inside(const schema& outer, const member_place& member) {
    if (member.is_item()) return outer.items.get();
    const property* const option = outer.find(member.key());
    return option != nullptr ? &option->what : outer.others.get();
}

}  // namespace

const schema* schema_at(std::span<const member_place> way, const known_types& types) {
    const schema* current = &route_schema();
    for (std::size_t i = 0; i < way.size(); ++i) {
        const bool is_step = i >= 2 && way[i - 1].is_item() && way[i - 2].key() == "steps";
        const bool is_type = is_step || current == nullptr || current->is_endpoint;
        const schema* const type = is_type ? schema_of_type(std::string{way[i].key()}, is_step, types) : nullptr;
        if (i == 1 && way.front().key() == "routes")
            current = &route_schema();
        else if (type != nullptr || current == nullptr)
            current = type;
        else
            current = schema_inside(*current, way[i]);
    }
    return current;
}

std::vector<std::string> main_options(const schema& options, std::string_view key) {
    std::vector<std::string> names;
    if (options.appearance && !options.appearance->shorthand.empty()) names.push_back(options.appearance->shorthand);
    if (options.find(key) != nullptr) names.emplace_back(key);
    for (const property& option : options.properties)
        if (option.is_required && !std::ranges::contains(names, option.name)) names.push_back(option.name);
    const std::vector<std::string> preferred = preferred_names(options, 3);
    if (names.empty() && !preferred.empty()) names.push_back(preferred.front());
    return names;
}

}  // namespace mqb::config::repair
