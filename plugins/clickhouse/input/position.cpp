#include "position.hpp"

#include <mqb/sdk/json.hpp>
#include <mqb/sdk/text.hpp>

#include <array>

namespace mqb::clickhouse {

namespace {

constexpr std::size_t max_seen_rows = 200'000;
constexpr std::size_t max_saved_rows = 1000;
constexpr std::array<std::pair<std::string_view, std::uint64_t row_mark::*>, 6> saved_numbers = {{{"hash", &row_mark::hash},
                                                                                                  {"copies", &row_mark::copies},
                                                                                                  {"rows", &row_mark::rows},
                                                                                                  {"hash_sum", &row_mark::hash_sum},
                                                                                                  {"table", &row_mark::table},
                                                                                                  {"columns", &row_mark::columns}}};

std::uint64_t saved_number(const sdk::json_value* field, std::string_view name) {
    const auto number = field == nullptr ? std::nullopt : field->as_integer<std::uint64_t>();
    if (!number) throw std::runtime_error(sdk::join('"', name, "\" is not a number"));
    return number.value();
}

}  // namespace

void row_mark::advance(const std::optional<std::string>& row_value, std::uint64_t row_hash) {
    if (value != row_value) {
        if (!value) rows_below = 0;
        if (rows_below) rows_below.value() += rows;
        value = row_value;
        skips_group = false;
        rewind_group();
    }
    copies = row_hash == hash ? copies + 1 : 1;
    hash = row_hash;
    hash_sum += row_hash;
    ++rows;
}

void row_mark::rewind_group() noexcept { hash = copies = rows = hash_sum = 0; }

bool position::move_to(const row_mark& next) {
    const bool is_new_group = next.value != mark_.value || next.table != mark_.table;
    // clear() would keep the buckets of a large group, and wipe them for every later row.
    if (is_new_group && seen_.size() > 1) std::unordered_set<std::uint64_t>().swap(seen_);
    if (is_new_group) seen_.clear();
    mark_ = next;
    const std::uint64_t key = next.hash + next.copies;
    return seen_.size() < max_seen_rows ? seen_.insert(key).second : !seen_.contains(key);
}

position position::parse(const std::string& text) {
    position parsed;
    if (text.starts_with("int:") || text.starts_with("uint:") || text.starts_with("str:")) {
        parsed.mark_.value = text.substr(text.find(':') + 1);
        parsed.mark_.skips_group = true;
        return parsed;
    }
    if (!text.starts_with('{')) throw std::runtime_error("write it as int:NUMBER or str:TEXT");
    const sdk::json_value fields = sdk::parse_json(text);
    for (const auto& [name, member] : saved_numbers) parsed.mark_.*member = saved_number(fields.find(name), name);
    if (const sdk::json_value* const value = fields.find("value")) parsed.mark_.value = value->text;
    if (const sdk::json_value* const rows = fields.find("rows_below")) parsed.mark_.rows_below = saved_number(rows, "rows_below");
    if (const sdk::json_value* const seen = fields.find("seen"))
        for (const sdk::json_value& key : seen->items) parsed.seen_.insert(saved_number(&key, "seen"));
    return parsed;
}

std::string position::text() const {
    if (mark_.skips_group) return "str:" + mark_.value.value();
    std::string json = "{";
    if (mark_.value) {
        json += R"("value":)";
        sdk::append_json_text(json, mark_.value.value());
        json += ',';
    }
    if (mark_.rows_below) json += sdk::join(R"("rows_below":)", mark_.rows_below.value(), ',');
    for (const auto& [name, member] : saved_numbers) json += sdk::join('"', name, "\":", mark_.*member, ',');
    json += R"("seen":[)";
    std::size_t count = 0;
    for (const std::uint64_t key : seen_) {
        json += sdk::join(count == 0 ? "" : ",", key);
        if (++count == max_saved_rows) break;
    }
    return json + "]}";
}

}  // namespace mqb::clickhouse
