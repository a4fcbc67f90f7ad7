#include "host/server/state/letter_space.hpp"

#include "host/state/database.hpp"
#include "host/state/letter_limits.hpp"
#include "host/state/server_letters.hpp"

#include <sys/statvfs.h>

#include <algorithm>

namespace mqb::host {

bool has_space_for_letters(const state::letter_location& location, const std::string& route, std::uint64_t max_bytes) {
    const auto is_within_limit = [max_bytes](std::int64_t bytes) {
        return max_bytes == 0 || static_cast<std::uint64_t>(bytes) <= max_bytes / 5 * 4;
    };
    if (location.server) {
        const auto bytes = state::server_letters{*location.server}.bytes_of(route);
        return bytes && is_within_limit(*bytes);
    }
    const std::filesystem::path& file = location.file;
    constexpr std::uint64_t min_free_bytes = 64 << 10;
    struct statvfs disk {};
    if (::statvfs(file.parent_path().c_str(), &disk) != 0 || (disk.f_flag & ST_RDONLY) != 0) return false;
    const std::uint64_t free_bytes = disk.f_bavail * disk.f_frsize;
    if (free_bytes < min_free_bytes) return false;
    const std::uint64_t reserve = std::min<std::uint64_t>(state::letter_limits{}.keep_free, disk.f_blocks * disk.f_frsize / 20);
    const bool can_grow = free_bytes >= reserve + min_free_bytes;
    if (std::error_code ignored; !std::filesystem::exists(file, ignored)) return can_grow;

    const auto store = state::database::open(file, std::chrono::seconds{1});
    if (!store) return false;
    if ((*store)->number("SELECT count(*) FROM sqlite_schema") == 0) return can_grow;  // it was created on a full disk
    const bool has_free_pages = (*store)->number("PRAGMA freelist_count").value_or(0) > 0;
    if (!can_grow && !has_free_pages) return false;
    state::statement usage{**store, "SELECT coalesce(max(taken), 0) FROM totals WHERE route = ?1"};
    if (usage.bind_text(1, route).next() != state::statement::step::row) return false;
    return is_within_limit(usage.number(0));
}

}  // namespace mqb::host
