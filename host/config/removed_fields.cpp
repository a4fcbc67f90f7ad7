#include "host/config/removed_fields.hpp"

#include "core/expressions/program.hpp"

#include <algorithm>
#include <array>

namespace mqb::config {

namespace {

// Any other middleware may add fields, so nothing is known about the payload after it.
bool keeps_payload(std::string_view type) {
    constexpr std::array types{"buffer", "deduplication", "delay",    "dlq",     "echo_guard", "filter", "hop_limit",
                               "id",     "limiter",       "metadata", "metrics", "otel",       "retry",  "timeout"};
    return std::ranges::find(types, type) != types.end();
}

const node* value_at(const node* map, std::string_view key) {
    const entry* found = map ? map->find(key) : nullptr;
    return found && found->value->what != shape::null ? found->value.get() : nullptr;
}

// The fields that the payload can have. Nothing is known while `mapping` is null.
struct mapped_fields {
    const typed_config* mapping = nullptr;
    std::vector<std::string> paths;

    void pass_transform(const typed_config& step) {
        const node* options = step.config.get();
        const node* on_error = value_at(options, "on_error");
        if (const node* keys = value_at(options, "mapping"); keys && !keys->entries.empty()) {
            *this = {&step, {}};
            add_keys(*keys);
        }
        if (const node* properties = value_at(value_at(options, "schema"), "properties")) add_keys(*properties);  // they may have defaults
        if (value_at(options, "expression") || value_at(options, "schema_file") || (on_error && on_error->text == "pass_through"))
            mapping = nullptr;
    }

    void add_keys(const node& map) {
        for (const entry& one : map.entries) paths.push_back(one.key);
    }

    [[nodiscard]] bool may_have(const std::string& field) const {
        const std::string wanted = field.substr(0, field.find('[')) + '.';
        return field.starts_with("$root") || std::ranges::any_of(paths, [&](const std::string& path) {
                   return wanted.starts_with(path + '.') || path.starts_with(wanted);
               });
    }
};

std::vector<std::string> fields_read_by(const typed_config& filter) {
    const node* source =
        filter.config && filter.config->what == shape::map ? value_at(filter.config.get(), "expression") : filter.config.get();
    if (!source || source->is_secret) return {};
    const auto program = core::expressions::compile(source->text, core::expressions::purpose::filter);
    return program ? program->payload_paths() : std::vector<std::string>{};
}

std::string order_of(const std::vector<typed_config>& steps) {
    std::string out;
    for (const typed_config& step : steps) out += (out.empty() ? "" : " -> ") + step.type;
    return out;
}

}  // namespace

void warn_of_removed_fields(const std::vector<typed_config>& steps, findings& to) {
    mapped_fields known;
    for (const typed_config& step : steps) {
        if (step.type == "transform")
            known.pass_transform(step);
        else if (!keeps_payload(step.type))
            known.mapping = nullptr;
        if (step.type != "filter" || !known.mapping) continue;
        const std::vector<std::string> fields = fields_read_by(step);
        const auto removed = std::ranges::find_if(fields, [&](const std::string& field) { return !known.may_have(field); });
        if (removed == fields.end()) continue;
        to.warning(step.at, step.path,
                   "reads the field \"" + *removed + "\", which the mapping of " + known.mapping->path +
                       " has already removed. Each list of middlewares runs from last to first, so the order is " + order_of(steps) +
                       ". Run the filter before the transform, or add the field to the mapping");
    }
}

}  // namespace mqb::config
