#include "host/config/field_warnings.hpp"

#include "host/config/field_effects.hpp"
#include "host/config/near_match.hpp"

#include <algorithm>

namespace mqb::config {

namespace {

std::string dotted_prefix(const std::string& path) { return path.substr(0, path.find('[')) + '.'; }

// Whether `field` is one of `paths` or lies inside one.
bool is_within(const std::string& field, const std::vector<std::string>& paths) {
    return std::ranges::any_of(paths, [&](const std::string& path) { return dotted_prefix(field).starts_with(dotted_prefix(path)); });
}

bool overlaps(const std::string& field, const std::vector<std::string>& paths) {
    const auto is_inside_field = [&](const std::string& path) { return dotted_prefix(path).starts_with(dotted_prefix(field)); };
    return is_within(field, paths) || std::ranges::any_of(paths, is_inside_field);
}

class field_flow {
public:
    field_flow(const std::vector<typed_config>& steps, const core::CustomMiddlewareFactory& types) : steps_(steps) {
        for (const typed_config& step : steps) {
            const core::component_traits traits = core::step_traits(step.type, types);
            if (step.keys.when) changes_.push_back({&step, effect_of_condition(*step.keys.when), true, true});
            for (field_effect& effect : field_effects_of(step, traits)) changes_.push_back({&step, std::move(effect), traits.filters});
        }
    }

    void warn(findings& to) const {
        std::size_t budget = max_fields;
        for (std::size_t reader = 0; reader < changes_.size(); ++reader) {
            const auto& [step, effect, filters, is_condition] = changes_[reader];
            if (!filters) continue;
            for (const std::string& field : effect.read) {
                if (--budget == 0) return;
                const std::string problem = problem_with(field, reader);
                if (problem.empty()) continue;
                std::string text = "reads the field \"" + field + "\", ";
                text += problem;
                to.warning(step->at, is_condition ? joined(step->place, "when") : step->path, std::move(text));
                break;
            }
        }
    }

private:
    static constexpr std::size_t max_fields = 1000;  // each one is compared with every step

    struct change {
        const typed_config* step;
        field_effect effect;
        bool filters;
        bool is_condition = false;
    };

    [[nodiscard]] std::string problem_with(const std::string& field, std::size_t reader) const {
        if (field.starts_with('$')) return {};
        const auto writes_field = [&](const change& earlier) { return overlaps(field, earlier.effect.written); };
        const bool is_condition = changes_[reader].is_condition;
        const bool was_written = std::any_of(changes_.data(), changes_.data() + reader, writes_field);

        if (const change* remover = remover_before(field, reader)) {
            const bool is_known = was_written || overlaps(field, remover->effect.read) || is_within(field, remover->effect.omitted);
            const std::string hint = is_known || !is_condition ? std::string{} : did_you_mean(field, remover->effect.written);
            if (!hint.empty()) return "which is not in the result of " + remover->step->path + hint;
            return "which the " + std::string{remover->effect.option} + " of " + remover->step->path + " has already removed. " + order() +
                   ". Run the " + (is_condition ? "step" : "filter") + " before the transform, or keep the field";
        }
        if (was_written || is_condition || changes_[reader].effect.tests_for_null) return {};
        if (const change* creator = creator_after(field, reader))
            return "which " + creator->step->path + " creates later. " + order() +
                   ". Unless messages arrive with this field, run the filter after the " + creator->step->type;
        return {};
    }

    [[nodiscard]] const change* remover_before(const std::string& field, std::size_t reader) const {
        for (std::size_t index = reader; index > 0; --index) {
            const change& earlier = changes_[index - 1];
            if (overlaps(field, earlier.effect.written)) break;
            if (earlier.effect.rest == field_effect::others::removed || is_within(field, earlier.effect.omitted)) return &earlier;
            if (earlier.effect.rest == field_effect::others::unknown) break;
        }
        return nullptr;
    }

    // A transform that reads or omits the field shows that messages already have it.
    [[nodiscard]] const change* creator_after(const std::string& field, std::size_t reader) const {
        for (std::size_t index = reader + 1; index < changes_.size(); ++index) {
            const change& later = changes_[index];
            if (!later.filters && overlaps(field, later.effect.read)) break;
            if (is_within(field, later.effect.computed)) return &later;
            if (overlaps(field, later.effect.omitted)) break;
        }
        return nullptr;
    }

    [[nodiscard]] std::string order() const {
        std::string types;
        for (const typed_config& step : steps_) types += (types.empty() ? "" : " -> ") + step.type;
        return "The order is " + types;
    }

    const std::vector<typed_config>& steps_;
    std::vector<change> changes_;
};

}  // namespace

void warn_of_missing_fields(const std::vector<typed_config>& steps, const core::CustomMiddlewareFactory& types, findings& to) {
    field_flow{steps, types}.warn(to);
}

}  // namespace mqb::config
