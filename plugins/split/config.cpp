#include "config.hpp"

namespace mqb::splitting {

formats::format_options config::for_layer() const {
    formats::format_options layer = static_cast<const formats::format_options&>(*this);
    layer.max_record_bytes = decoded_limit();
    if (is_array()) layer.format = "json_array";
    return layer;
}

void config::check(std::uint32_t) const {
    const auto refuse = [this](bool is_set, std::string_view option) {
        if (is_set) throw sdk::bad_config(option, ": cannot be combined with format: ", format.name());
    };
    refuse(!is_array() && !path.empty(), "path");
    refuse(!formats::is_table(format) && has_csv_settings(), "csv");
    refuse(!decodes() && encoding.has_value(), "encoding");
    refuse(!decodes() && max_decoded_bytes.has_value(), "max_decoded_bytes");
    for_layer().check_format(MQB_SIDE_CONSUMER);
}

}  // namespace mqb::splitting
