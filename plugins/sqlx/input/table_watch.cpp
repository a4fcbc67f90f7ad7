#include "table_watch.hpp"

#include "checkpoint.hpp"

#include <mqb/sdk/broker/url.hpp>

#include <cmath>
#include <iomanip>
#include <sstream>

namespace mqb::sqlx {

namespace {

std::string fingerprint_of(std::string_view text) { return broker::hex_of(content_id(text).data()); }

// A long double holds every signed and unsigned 64-bit number. The absence of a row ranks below them all.
long double rank_of(const std::string& number) { return number.empty() ? -HUGE_VALL : std::strtold(number.c_str(), nullptr); }

}  // namespace

table_watch::table_watch(const support::checkpoint_context& context, const config& settings) : settings_(settings) {
    if (!settings.group || context.directory.empty()) return;
    const std::string key = sdk::join(settings.table, ':', *settings.group);
    auto file = std::make_unique<support::checkpoint_file>(context.directory + "/tables.json", key);
    record_.emplace(context, key, std::move(file), support::checkpoint_source{"sqlx:" + settings.table});
}

void table_watch::open(connection& database, std::string table, std::string cursor) {
    if (record_ && database_ == nullptr) {
        std::istringstream fields(record_->load().value_or(""));
        fields >> std::quoted(saved_.generation);
        for (row_sample* row : {&saved_.last, &saved_.first}) fields >> std::quoted(row->number) >> std::quoted(row->cells);
        fields >> saved_.has_vacancy >> std::quoted(saved_.vacant_after);
        known_ = saved_;
    }
    database_ = &database;
    table_ = std::move(table);
    cursor_ = std::move(cursor);
}

void table_watch::save() {
    if (!record_ || known_ == saved_) return;
    std::ostringstream fields;
    fields << std::quoted(known_.generation) << ' ';
    for (const row_sample* row : {&known_.last, &known_.first}) fields << std::quoted(row->number) << ' ' << std::quoted(row->cells) << ' ';
    fields << known_.has_vacancy << ' ' << std::quoted(known_.vacant_after);
    record_->save(fields.str());
    saved_ = known_;
}

void table_watch::remove_saved() const {
    if (record_) record_->handle({sdk::checkpoint_action::reset, {}, {}});
}

std::string table_watch::generation() const {
    const std::optional<table_generation> found = database_->language.generation_of(*database_, table_id::parse(settings_.table), table_);
    if (!found) return fingerprint_of("");
    // A cursor that is saved beside the rows follows them to any server.
    if (is_checkpoint_in_source(settings_)) return fingerprint_of(found->table);
    return fingerprint_of(sdk::join(found->table, ' ', found->server));
}

table_watch::row_sample table_watch::sample(statement condition, std::string_view direction) const {
    condition.sql.insert(0, sdk::join("SELECT t.", cursor_, ", t.* FROM ", table_, " t WHERE t.", cursor_));
    condition << " ORDER BY t." << cursor_ << " " << direction << " LIMIT 1";
    row_sample seen;
    database_->query(condition, [&](columns names, values row) {
        constexpr std::size_t hash_size = 8;
        if (const values printed = database_->library_row(); !printed.empty()) row = printed;
        seen.number = row.front().data;
        for (std::size_t i = 1; i < row.size(); ++i)
            seen.cells +=
                sdk::join(',', fingerprint_of(names[i].name).substr(0, hash_size), '=', fingerprint_of(row[i].data).substr(0, hash_size));
    });
    return seen;
}

table_watch::row_sample table_watch::last_row_up_to(const std::string& number) const {
    return sample(database_->sql(" <= ") << value{type::integer, number}, "DESC");
}

bool table_watch::row_sample::contradicts(const row_sample& other) const {
    if (number != other.number) return false;
    return std::ranges::any_of(broker::split(cells, ','), [&](const std::string& cell) {
        const std::string name = cell.substr(0, cell.find('=') + 1);
        return other.cells.find(name) != std::string::npos && other.cells.find(cell) == std::string::npos;
    });
}

bool table_watch::begins_differently(const observation& present) const {
    if (present.first.number.empty()) return false;
    return rank_of(present.first.number) < rank_of(known_.first.number) || present.first.contradicts(known_.first);
}

// `survivor` is the highest row that is not beyond the remembered last row.
std::optional<table_watch::renumbering> table_watch::compare(const observation& present, const row_sample& survivor,
                                                             const std::string& position) const {
    if (survivor == known_.last) return {};
    const bool is_new_generation = present.generation != known_.generation;
    if (known_.has_vacancy && rank_of(known_.vacant_after) < std::min(rank_of(survivor.number), rank_of(position))) {
        // The rows below the vacancy may have been new ones already.
        const bool is_gap = !known_.vacant_after.empty() && (is_new_generation || begins_differently(present));
        return renumbering{known_.vacant_after, is_gap};
    }
    const bool is_last_gone = survivor.number != known_.last.number;
    const bool was_last_unread = rank_of(position) < rank_of(known_.last.number);
    const bool has_other_rows = is_last_gone ? begins_differently(present) || was_last_unread : survivor.contradicts(known_.last);
    if (!is_new_generation || !has_other_rows) return {};
    const bool ends_before_old_rows = !present.last.number.empty() && rank_of(present.last.number) < rank_of(known_.first.number);
    if (ends_before_old_rows || (is_last_gone && present.first.contradicts(known_.first))) return renumbering{{}, true};
    // The rows below the cursor may be restored ones that were delivered, so it goes back only to the highest of them.
    return renumbering{last_row_up_to(position).number, true};
}

// The rows are read before the generation, so that a row of a new table is never remembered with the old generation.
std::optional<table_watch::renumbering> table_watch::check(const std::string& position) {
    observation present;
    present.last = sample(database_->sql(" IS NOT NULL"), "DESC");
    present.first = sample(database_->sql(" IS NOT NULL"), "ASC");
    present.generation = generation();
    const bool has_shrunk = rank_of(present.last.number) < rank_of(known_.last.number);
    const bool has_changed = has_shrunk || known_.has_vacancy || present.generation != known_.generation;
    saw_plain_deletion_ = has_shrunk && present.generation == known_.generation && !begins_differently(present);
    if (has_changed && !position.empty() && !known_.last.number.empty()) {
        const row_sample survivor = has_shrunk ? present.last : last_row_up_to(known_.last.number);
        if (auto change = compare(present, survivor, position)) return change;
    }
    if (has_shrunk && rank_of(present.last.number) < rank_of(position)) {
        known_.has_vacancy = true;
        known_.vacant_after = present.last.number;
    } else {
        known_ = std::move(present);
    }
    return {};
}

}  // namespace mqb::sqlx
