#include "core/released_texts.hpp"

#include <algorithm>
#include <array>

namespace mqb::core::released {

bool means(std::string_view error, meaning code) noexcept {
    switch (code) {
        case meaning::unreadable_file_record: return error.starts_with("file source '") || error.starts_with("csv: file source '");
        case meaning::part_failed: return error.starts_with("one of the ");
        case meaning::route_crashed: return error.starts_with(route_crashed_prefix);
    }
    return false;
}

bool is_caller_credential(std::string_view metadata_key) noexcept { return metadata_key.starts_with("mqb.src.http_"); }

bool is_host_identity(std::string_view file_name) noexcept { return file_name == "transactional_id"; }

bool mentions_change_position(std::string_view source) noexcept {
    constexpr std::array keys{"cdc.position", "cdc.snapshot", ".lsn", ".gtid", ".old_row"};
    return std::ranges::any_of(keys, [source](std::string_view key) { return source.find(key) != std::string_view::npos; });
}

}  // namespace mqb::core::released
