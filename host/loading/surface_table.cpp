#include "host/loading/surface_table.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>

namespace mqb::loading {

namespace {

// The schema is a valid JSON object.
std::string schema_with_surface(std::string_view schema, const boost::json::value& surface) {
    std::string text{schema.substr(0, schema.rfind('}'))};
    if (text.find('"') != std::string::npos) text += ',';
    return text + R"("x-mqb-surface":)" + boost::json::serialize(surface) + '}';
}

}  // namespace

core::result<void> add_surfaces(const char* table, std::vector<checked_factory>& factories) {
    // A plugin with one table of another kind may return that for any id.
    if (table == nullptr || *table != '{') return {};
    boost::system::error_code invalid;
    const boost::json::value surfaces = boost::json::parse(table, invalid);
    if (invalid) return core::failure{core::status::bad_config, "its surface is not JSON: " + invalid.message()};
    for (const auto& surface : surfaces.get_object()) {
        const std::string name{surface.key()};
        const auto named = std::ranges::find_if(factories, [&](const checked_factory& factory) {
            const bool is_selected = factory.what.kind == offer_kind::middleware && "middleware:" + factory.what.name == name;
            return (is_selected || factory.what.name == name) && factory.what.kind != offer_kind::store && !factory.schema.empty();
        });
        if (named == factories.end()) return core::failure{core::status::bad_config, "its surface describes the unknown component " + name};
        named->extended_schema = std::make_shared<const std::string>(schema_with_surface(named->schema, surface.value()));
        for (checked_factory& alias : factories)
            if (!alias.extended_schema && alias.what.kind == named->what.kind && alias.schema == named->schema)
                alias.extended_schema = named->extended_schema;
    }
    return {};
}

}  // namespace mqb::loading
