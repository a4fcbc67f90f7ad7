// Derives a row_layout from a schema and one row.
#include "core/expressions/json_text.hpp"
#include "core/middlewares/transform/row_layout.hpp"
#include "core/middlewares/transform/transform_schema.hpp"

#include <algorithm>
#include <utility>

namespace mqb::core {

std::unique_ptr<row_layout> transform_schema::layout_of(const expressions::json_document& row, expressions::arena& memory) const {
    const std::string_view whole = row.raw(0);
    if (!top_ || !top_->choices.empty() || !row.is_object(0) || whole.size() > row_layout::max_row_bytes) return nullptr;
    if (row.has_repeated_keys(0, memory)) return nullptr;
    std::vector<std::pair<std::uint32_t, std::string_view>> members;
    row.each_member(0, [&](std::uint32_t key, std::uint32_t value) { members.emplace_back(key, row.raw(value)); });
    if (members.empty()) return nullptr;

    auto layout = std::make_unique<row_layout>();
    const char* rest = whole.data();
    for (const auto& member : members) {
        const std::string_view cell = member.second;
        if (cell.front() != '"') return nullptr;
        const auto named = std::ranges::find_if(top_->properties, [&](const property& one) { return row.is_key(member.first, one.name); });
        const rule* const applied = named == top_->properties.end() ? nullptr : named->what.get();
        if (!add_column(*layout, {rest, cell.data() + 1}, applied)) return nullptr;
        rest = cell.data() + cell.size();
    }

    const std::string_view suffix{rest, whole.data() + whole.size()};
    std::string ending{suffix.substr(0, suffix.size() - 1)};
    for (const property& one : top_->properties) {
        if (!how_.adds_defaults || one.standard.empty() || row.place_of_member(0, one.name) != 0) continue;
        ending += ',';
        expressions::append_json(ending, one.name);
        ending += ':';
        ending += one.standard;
    }
    ending += '}';
    if (ending.size() > row_layout::max_row_bytes) return nullptr;
    layout->set_ending(suffix, ending);
    return layout;
}

bool transform_schema::add_column(row_layout& layout, std::string_view prefix, const rule* applied) const {
    if (applied == nullptr) {
        layout.add_column(prefix, {}, {});
        return true;
    }
    if (applied->is_json) return false;
    row_layout::conversion target;
    if (applied->types != 0 && (applied->types & is_string) == 0) {
        target.to_integer = (applied->types & is_integer) != 0;
        target.to_number = (applied->types & is_number) != 0;
        target.to_boolean = (applied->types & is_bool) != 0;
        target.empty_to_null = how_.empty_is_null && (applied->types & is_null) != 0;
        if (!how_.coerces || !target.has_type()) return false;
    }
    std::vector<std::string> choices;
    choices.reserve(applied->choices.size());
    for (const auto& one : applied->choices) choices.push_back(one->text);
    layout.add_column(prefix, target, std::move(choices));
    return true;
}

}  // namespace mqb::core
