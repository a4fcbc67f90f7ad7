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

private:
    void require_rules(const item& entry) const;
    void read_item(const item& entry, std::string& json);
    void read_occurrence(const item& entry, std::size_t occurrence, std::string& json);
    void check_remainder() const;

    record_settings settings_;
    field_codec codec_;
    layout layout_;
    variant_selector variants_;
    record_cursor cursor_;
    std::string_view record_;
    std::string padded_;
    bool is_all_text_ = true;
};

}  // namespace mqb::copybook
