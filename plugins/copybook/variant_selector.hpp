// Applies the option `variants`: chooses one definition of a redefined area by the content of a record.
#pragma once

#include "field_codec.hpp"
#include "record_cursor.hpp"

namespace mqb::copybook {

class variant_selector {
public:
    // Adds the tested fields to the control fields of the layout. Throws sdk::bad_config.
    variant_selector(layout& record, const std::vector<variant_rule>& rules, field_codec& codec);

    bool has_rules(const item& choice) const { return rules_.contains(choice.index); }
    bool can_select(const item& definition) const;
    // The cursor has entered the choice. Throws sdk::rejected if it has rules and none matches.
    const item& select(const item& choice, std::string_view record, const record_cursor& cursor) const;

private:
    struct rule {
        const item* definition = nullptr;
        const item* field = nullptr;  // null: the rule always matches
        std::vector<std::pair<std::string, std::string>> byte_ranges;
        std::vector<std::pair<decimal, decimal>> number_ranges;
        bool is_condition = false;

        bool lists(std::string_view bytes) const;
    };
    rule compile(layout& record, const variant_rule& source) const;
    void add_range(const value_range& range, rule& target) const;
    bool matches_without_padding(const rule& candidate, std::string_view bytes) const;
    bool matches(const rule& candidate, std::string_view bytes) const;

    field_codec& codec_;
    std::map<std::size_t, std::vector<rule>> rules_;  // by the index of the choice
};

// The first definition that is not only filler.
const item& default_definition(const item& choice) noexcept;

}  // namespace mqb::copybook
