#include "host/server/admin/stage_notes.hpp"

#include "host/config/document.hpp"
#include "host/config/field_effects.hpp"
#include "host/state/utf8.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace mqb::host::admin {

namespace {

config::node_ptr stage_options(const std::string& text) {
    config::findings ignored;
    return config::read_document("options.json", text, ignored);
}

void note_dropped_fields(const core::middleware_definition& middleware, const core::CustomMiddlewareFactory& types,
                         std::vector<std::string>& notes) {
    const config::typed_config step{middleware.type, {}, stage_options(middleware.config), middleware.path};
    for (const config::field_effect& effect : config::field_effects_of(step, core::step_traits(middleware, types))) {
        if (effect.rest == config::field_effect::others::removed)
            notes.push_back(effect.written.empty() ? "drops all fields"
                                                   : fmt::format("drops all fields but {}", fmt::join(effect.written, ", ")));
        if (!effect.omitted.empty()) notes.push_back(fmt::format("drops {}", fmt::join(effect.omitted, ", ")));
    }
}

void note_stages(const core::endpoint_definition& endpoint, const core::CustomMiddlewareFactory& types, stage_notes& notes) {
    const config::node_ptr options = stage_options(endpoint.config);
    for (const char* name : {"table", "stream"}) {
        const config::entry* const option = options ? options->find(name) : nullptr;
        if (option && option->value->what == config::shape::scalar && !option->value->text.empty())
            notes[endpoint.path].push_back(fmt::format("{} {}", name, option->value->text));
    }
    for (const core::nested_definition& child : endpoint.nested) note_stages(child.endpoint, types, notes);
    for (const core::middleware_definition& middleware : endpoint.middlewares) {
        note_dropped_fields(middleware, types, notes[middleware.path]);
        for (const core::nested_definition& child : middleware.nested) note_stages(child.endpoint, types, notes);
    }
}

}  // namespace

stage_notes notes_of_stages(const core::route_definition& route, const core::CustomMiddlewareFactory& types, const scrubber& clean) {
    stage_notes notes;
    note_stages(route.input, types, notes);
    note_stages(route.output, types, notes);
    if (route.dead_letters.endpoint) note_stages(*route.dead_letters.endpoint, types, notes);
    for (auto& stage : notes)
        for (std::string& note : stage.second) note = state::storable_text(clean.clean(note), 300);
    return notes;
}

}  // namespace mqb::host::admin
