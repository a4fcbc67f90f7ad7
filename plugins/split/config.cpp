#include "config.hpp"

#include "support/json_of.hpp"

#include <mqb/sdk/stamp_hash.hpp>

namespace mqb::splitting {

formats::format_options config::for_layer() const {
    formats::format_options layer = static_cast<const formats::format_options&>(*this);
    layer.max_record_bytes = decoded_limit();
    return layer;
}

std::uint32_t config::numbering() const {
    const std::string of_plugin = plugin_options.members.empty() ? "" : support::json_of(plugin_options);
    const std::string of_frames = sdk::join(record_bytes.value_or(0), ' ', length_includes_rdw, ' ', encoding.value_or(""));
    const std::string of_rows = sdk::join(csv.separator.value_or(""), ' ', csv.quote, ' ', csv.header, ' ', csv.skip_rows.value_or(0), ' ',
                                          csv.trim, ' ', csv.drop_empty);
    const std::string all = sdk::join(format.name(), '\n', path, '\n', of_plugin, '\n', of_frames, '\n', of_rows);
    return static_cast<std::uint32_t>(mqb_get_le(sdk::stamp_hash_of(all).data(), 4));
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
