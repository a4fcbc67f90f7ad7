#include "core/expressions/embedded_null.hpp"

#include "core/expressions/functions.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

namespace mqb::core::expressions {

namespace {

// Both recursions are bounded by deepest_tree.
class null_search {
public:
    null_search(const code& program_code, const workspace& work) : code_(program_code), work_(work) {}

    [[nodiscard]] bool is_missing(const workspace::slot& slot) const { return slot.evaluation == work_.evaluation && slot.what.is_null(); }

    // `may_be_unused`: the term is part of a branch, a default or a variable, so its value may not have reached the result.
    embedded_null find(const node& term, embedding place, bool may_be_unused) {
        if (term.what == op::field || term.what == op::metadata) {
            const workspace::slot& slot = (term.what == op::field ? work_.fields : work_.metadata)[term.data];
            const bool is_embedded = place != embedding::none && is_missing(slot) && !(may_be_unused && is_tested(term));
            return is_embedded ? embedded_null{.field = &term, .place = place} : embedded_null{};
        }
        may_be_unused = may_be_unused || is_choice(term) || term.what == op::assign;
        embedded_null worst;
        const auto operands = code_.kids_of(term);
        for (std::size_t position = 0; position < operands.size(); ++position) {
            const std::optional<embedding> inner = place_of_operand(term, position, place);
            const embedded_null found = inner ? find(code_.nodes[operands[position]], *inner, may_be_unused) : embedded_null{};
            if (found.place == embedding::in_text) return found;
            if (worst.field == nullptr) worst = found;
        }
        return worst;
    }

private:
    // Its first operand decides which one gives the result.
    static bool is_choice(const node& term) { return term.what == op::conditional || term.what == op::coalesce; }

    // Nothing if a null inside that operand does not show in the value of `term`.
    static std::optional<embedding> place_of_operand(const node& term, std::size_t position, embedding outer) {
        switch (term.what) {
            case op::join: return embedding::in_text;
            case op::list:
            case op::object:
            case op::computed_object: return embedding::in_structure;
            case op::add:
            case op::assign:
            case op::sequence: return embedding::none;
            case op::coalesce: return position == 0 ? embedding::none : outer;
            case op::conditional: return position == 0 ? std::nullopt : std::optional{outer};
            case op::call: return place_of_argument(all_functions()[term.data].name);
            default: return std::nullopt;
        }
    }

    static std::optional<embedding> place_of_argument(std::string_view function_name) {
        if (function_name == "compact") return std::nullopt;
        if (function_name == "string") return embedding::in_text;
        return function_name == "toJson" ? embedding::in_structure : embedding::none;
    }

    // Whether the expression provides for the absence of this field, by a condition or a default.
    bool is_tested(const node& field) {
        if (!std::exchange(has_collected_, true)) collect_tested(code_.nodes[code_.start], false);
        return tested_.contains({field.what, field.data});
    }

    void collect_tested(const node& term, bool is_in_test) {
        if (is_in_test && (term.what == op::field || term.what == op::metadata)) tested_.emplace(term.what, term.data);
        const auto operands = code_.kids_of(term);
        for (std::size_t position = 0; position < operands.size(); ++position) {
            const node& operand = code_.nodes[operands[position]];
            const bool is_read = operand.what == op::field || operand.what == op::metadata;
            const bool is_test = position == 0 && (term.what == op::conditional || (term.what == op::coalesce && is_read));
            collect_tested(operand, is_in_test || is_test);
        }
    }

    const code& code_;
    const workspace& work_;
    bool has_collected_ = false;
    std::set<std::pair<op, std::uint32_t>> tested_;
};

}  // namespace

embedded_null find_embedded_null(const code& program_code, const workspace& work) {
    null_search search{program_code, work};
    const auto is_missing = [&search](const workspace::slot& slot) { return search.is_missing(slot); };
    if (std::ranges::none_of(work.fields, is_missing) && std::ranges::none_of(work.metadata, is_missing)) return {};
    return search.find(program_code.nodes[program_code.start], embedding::none, false);
}

}  // namespace mqb::core::expressions
