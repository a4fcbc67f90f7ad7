#include "mirror/saved_table.hpp"

#include "mirror/table_record.hpp"

#include <mqb/base/time_printer.hpp>
#include <mqb/sdk/status.hpp>

#include <algorithm>
#include <functional>

namespace mqb::mirror {

namespace {

constexpr std::size_t time_digits = 14;
constexpr std::size_t hash_digits = 4;

bool is_plain_letter(char letter) { return (letter >= 'a' && letter <= 'z') || (letter >= '0' && letter <= '9') || letter == '_'; }

// A name that must be shortened or respelled gets a hash, so that two tables do not share a prefix.
std::string saved_prefix(std::string_view table) {
    constexpr std::size_t max_stem_size = 32;
    constexpr std::size_t stem_hash_digits = 8;
    std::string stem(table);
    if (stem.size() > max_stem_size || !std::ranges::all_of(stem, is_plain_letter)) {
        stem = base::lower_case(table.substr(0, max_stem_size - stem_hash_digits));
        std::ranges::replace_if(stem, std::not_fn(is_plain_letter), '_');
        stem += key_of({}, table).substr(0, stem_hash_digits);
    }
    return sdk::join("mqb_saved_", stem, '_');
}

}  // namespace

std::string saved_table_name(std::string_view table, std::uint64_t time_ms, std::string_view columns) {
    std::string time;
    base::append_date_time(time, static_cast<std::int64_t>(time_ms / 1000), 'T', base::time_style::compact);
    std::erase(time, 'T');
    const std::string hash = key_of(std::to_string(time_ms), columns).substr(0, hash_digits);
    return sdk::join(saved_prefix(table), time, '_', hash);
}

bool is_saved_table_of(std::string_view table, std::string_view name) {
    const std::string prefix = saved_prefix(table);
    return name.starts_with(prefix) && name.size() == prefix.size() + time_digits + 1 + hash_digits;
}

std::string repair_saving_text(std::string_view target, const saved_table& saved) {
    return sdk::join("a repair of ", target, " has saved ", saved.rows, " rows in ", saved.table, ". To put them back, run `",
                     saved.restore, "`. To discard them, run `", saved.remove, '`');
}

std::string change_saving_text(std::string_view target, const saved_table& saved) {
    return sdk::join(target, " may have the only copy of some rows, so the rows that its source replaces are saved in ", saved.table, ". ",
                     "Some of those changes are valid, so put back only the rows that you need. To discard them all, run `", saved.remove,
                     "` once the table is in step");
}

std::string truncate_saving_text(std::string_view target, const saved_table& saved) {
    return sdk::join("the source of ", target, " was truncated, and the mirror has saved its ", saved.rows, " rows in ", saved.table,
                     ". To put them back, run `", saved.restore, "`. To discard them, run `", saved.remove, '`');
}

std::string change_saving_failure_text(std::string_view target, std::string_view error) {
    return sdk::join("cannot save the rows that the changes of ", target, " replace: ", error,
                     "; give the target's user the CREATE privilege in that table's schema, or lose those rows with save_rows: false");
}

std::string saving_failure_text(std::string_view error) {
    return sdk::join("nothing was repaired, because the rows that would be deleted or overwritten cannot be saved: ", error,
                     "; free space or let the user create tables, or lose these rows with `mqbridge verify --repair --no-save-rows`");
}

}  // namespace mqb::mirror
