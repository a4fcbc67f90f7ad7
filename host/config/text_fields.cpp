#include "host/config/text_fields.hpp"

#include "host/config/field_effects.hpp"
#include "host/config/surface/option_tree.hpp"
#include "host/config/surface/rule_runner.hpp"

#include <algorithm>

namespace mqb::config {

namespace {

bool lies_inside(const std::string& field, const std::string& outer) { return (field + '.').starts_with(outer + '.'); }

// The rule sees the component's defaults here, so it can read a format that an extension has selected.
bool has_only_text(const typed_config& source) {
    if (!source.options || !source.options->appearance || source.is_refused) return false;
    return std::ranges::contains(rule_runner{source, *source.options, {source.side, {}, {}}}.facts(), "text_fields");
}

}  // namespace

text_fields::text_fields(const typed_config& source) : is_behind_text_(has_only_text(source)), lists_exceptions_(is_behind_text_) {
    if (const entry* const types = is_behind_text_ && source.config ? find_entry(*source.config, "csv.types") : nullptr)
        for (const entry& column : types->value->entries) declared_.insert(column.key);
    listed_ = declared_;
}

bool text_fields::has(const std::string& field) const {
    const auto contains_field = [&](const std::string& listed) { return lies_inside(field, listed); };
    return std::ranges::any_of(listed_, contains_field) != lists_exceptions_;
}

void text_fields::forget(const std::string& field) {
    if (lists_exceptions_)
        listed_.insert(field);
    else
        std::erase_if(listed_, [&](const std::string& listed) { return lies_inside(listed, field) || lies_inside(field, listed); });
}

text_fields text_fields::with_only(std::set<std::string> fields) const {
    text_fields result = *this;
    result.listed_ = std::move(fields);
    result.lists_exceptions_ = false;
    return result;
}

text_fields text_fields::behind_mapping(const typed_config& transform) const {
    const entry* const mapping = transform.config ? transform.config->find("mapping") : nullptr;
    if (!mapping || mapping->value->entries.empty()) return *this;
    std::set<std::string> copies;
    for (const entry& field : mapping->value->entries) {
        const entry* const long_form = field.value->find("path");
        const std::string& source = (long_form ? long_form->value : field.value)->text;
        if (source != "$" && has(source.substr(source.starts_with("$.") ? 2 : 0))) copies.insert(field.key);
    }
    return with_only(std::move(copies));
}

text_fields text_fields::behind(const typed_config& step, const core::component_traits& traits) const {
    if (traits.keeps_payload || traits.filters) return *this;
    if (!traits.transforms && !traits.enriches) return text_fields{step};
    if (!is_behind_text_) return *this;
    text_fields result = traits.transforms ? behind_mapping(step) : *this;
    for (const field_effect& effect : field_effects_of(step, traits)) {
        if (effect.option == "mapping") continue;
        if (traits.transforms && effect.rest != field_effect::others::kept) result = with_only({});
        for (const std::string& field : effect.written) result.forget(field);
    }
    return result;
}

}  // namespace mqb::config
