// Converts a JSON object to a record.
#pragma once

#include "variant_selector.hpp"

#include "conversion/converter.hpp"
#include "json/tree.hpp"

namespace mqb::copybook {

class encoder final : public conversion::converter {
public:
    // Throws source_error or sdk::bad_config.
    encoder(std::string_view source, record_settings settings);

    void convert(std::string_view payload, std::string& record) override;

private:
    // A null pointer to a value or an object means that the JSON lacks it.
    void write_item(const item& entry);
    void write_table(const item& table, const sdk::json_value* array);
    void write_occurrence(const item& entry, std::size_t occurrence, const sdk::json_value* value);
    void set_counter(const item& table, std::size_t count);
    std::size_t occurrences_of(const item& entry);
    void collect_members(const item& group, const sdk::json_value* object);
    void report_ignored_keys(const item& group, const sdk::json_value& object);
    const item& given_definition(const item& choice) const;
    std::string_view given_key(const item& entry) const;
    void check_variants(const item& entry, std::size_t& next_definition);
    std::span<char> bytes_at(std::size_t offset, std::size_t size);

    record_settings settings_;
    field_codec codec_;
    layout layout_;
    variant_selector variants_;
    record_cursor cursor_;
    json::tree_reader reader_;

    struct item_state {
        std::map<std::string_view, std::size_t> members;  // of a JSON object: the index of the item for each key
        bool has_group_value = false;                     // an enclosing group has a VALUE
        const sdk::json_value* value = nullptr;           // in the object that is being written
        bool is_unset = false;                            // a counter that the length of its table may set
    };
    std::vector<item_state> states_;        // by item::index
    std::vector<const item*> definitions_;  // those that were written, in order
    std::string record_;
    bool is_first_ = true;
    bool has_reported_keys_ = false;
};

}  // namespace mqb::copybook
