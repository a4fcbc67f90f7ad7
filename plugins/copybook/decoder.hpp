// Converts a record to a JSON object.
#pragma once

#include "variant_selector.hpp"

#include "conversion/converter.hpp"

namespace mqb::copybook {

class decoder final : public conversion::converter {
public:
    // Throws source_error or sdk::bad_config.
    decoder(std::string_view source, record_settings settings);

    void convert(std::string_view payload, std::string& json) override;
    std::string_view result_types() const override { return notation_; }

private:
    void require_rules(const item& entry) const;
    void read_item(const item& entry, std::string& json);
    void read_occurrence(const item& entry, std::size_t occurrence, std::string& json);
    void read_field(const item& field, std::size_t start, std::string& json);
    bool has_blank_remainder() const;
    void check_table_storage();
    void check_remainder() const;
    void check_default_encoding();
    void report_multibyte_text();

    record_settings settings_;
    field_codec codec_;
    layout layout_;
    variant_selector variants_;
    record_cursor cursor_;
    std::string_view payload_;
    std::string_view record_;  // the payload with any padding
    std::string padded_;
    std::string notation_;
    bool is_all_text_ = true;
    bool has_short_table_ = false;       // so far in this record
    const item* moved_field_ = nullptr;  // the first one after such a table
    bool is_first_ = true;
    bool has_seen_ebcdic_ = false;
    bool has_reported_tables_ = false;
    bool has_reported_multibyte_ = false;
};

}  // namespace mqb::copybook
