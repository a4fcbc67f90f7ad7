#include "mirror/table_record.hpp"

#include "mirror/pass_forms.hpp"

#include <mqb/base/hex.hpp>
#include <mqb/sdk/stamp.hpp>

namespace mqb::mirror {

template <>
struct json_form<provenance> {
    static constexpr std::array names{"unknown", "mirror", "unproven", "foreign", "mixed"};
};

template <>
struct json_form<table_record> {
    static void members(auto& value, const auto& visit) {
        visit("schema", value.schema);
        visit("table", value.table);
        visit("target", value.target);
        visit("origin", value.origin);
        visit("refusal", value.refusal);
        visit("rows", value.rows);
        visit("is_announced", value.is_announced);
        visit("is_fresh", value.is_fresh);
        visit("is_shared", value.is_shared);
        visit("is_dropped", value.is_dropped);
        visit("may_be_archive", value.may_be_archive);
        visit("found_rows_ms", value.found_rows_ms);
        visit("truncated_ms", value.truncated_ms);
        json_form<table_identity>::members(value.identity, visit);
        visit("row_filter", value.row_filter);
        visit("migrations", value.migrations);
        visit("doubt", value.doubt);
        visit("obstacle", value.obstacle);
        visit("wants_pass", value.wants_pass);
        visit("is_rewound", value.is_rewound);
        visit("rewound_ms", value.rewound_ms);
        visit("is_replaced", value.is_replaced);
        visit("is_migrated", value.is_migrated);
        visit("may_lack_deletes", value.may_lack_deletes);
        visit("has_seen_removal", value.has_seen_removal);
        visit("has_seen_rewrite", value.has_seen_rewrite);
        visit("has_seen_cascade", value.has_seen_cascade);
        visit("skipped_deletes", value.skipped_deletes);
        visit("pass", value.pass);
        visit("lane", value.lane);
        visit("purpose", value.purpose);
        visit("pass_ms", value.pass_ms);
        visit("has_work_table", value.has_work_table);
        visit("pass_rows", value.pass_rows);
        visit("is_filtered", value.is_filtered);
        visit("has_late_doubt", value.has_late_doubt);
        visit("last_pass", value.last_pass);
        visit("result", value.result);
        visit("revision", value.revision);
    }
};

template <>
struct json_form<table_verdict> {
    static void members(auto& value, const auto& visit) {
        visit("schema", value.schema);
        visit("table", value.table);
        visit("difference", value.difference);
        visit("revision", value.revision);
        visit("has_kept_rows", value.has_kept_rows);
        visit("has_extra_rows", value.has_extra_rows);
    }
};

table_state table_record::state() const noexcept {
    if (!pass.empty() && (purpose == pass_purpose::repair || (purpose == pass_purpose::copy && obstacle.empty())))
        return table_state::copying;
    if (!obstacle.empty()) return table_state::set_aside;
    return doubt.empty() ? table_state::in_step : table_state::in_doubt;
}

std::string key_of(std::string_view schema, std::string_view table) {
    return base::to_hex(sdk::view_of_hash(sdk::stamp_hash_of(sdk::join(schema.size(), ' ', schema, table))));
}

std::string encode_record(const table_record& record) { return to_json_form(record); }

table_record decode_record(std::string_view json) { return from_json_form<table_record>(json, "the stored state of a table"); }

table_verdict decode_verdict(std::string_view json) { return from_json_form<table_verdict>(json, "the stored result of a comparison"); }

std::string counts_text(const pass_result& result) {
    return sdk::join(result.missing, " missing, ", result.extra, " extra and ", result.different, " different rows");
}

verdict_writer::verdict_writer(record_store& store) {
    for (const std::string& json : store.load(entry_kind::record)) {
        const table_record record = decode_record(json);
        records_[key_of(record.schema, record.table)] = record;
    }
}

const table_record* verdict_writer::find(std::string_view schema, std::string_view table) const {
    const auto found = records_.find(key_of(schema, table));
    return found == records_.end() ? nullptr : &found->second;
}

void verdict_writer::write(record_store& store, std::string_view schema, std::string_view table, const pass_result& result) const {
    if (result.outcome == verdict::unknown) return;
    table_verdict entry{.schema = std::string(schema), .table = std::string(table), .has_kept_rows = result.kept != 0};
    entry.has_extra_rows = result.extra != 0;
    if (result.outcome == verdict::different)
        entry.difference = result.reason.empty() ? "a comparison has found " + counts_text(result) : result.reason;
    if (const table_record* const record = find(schema, table)) entry.revision = record->revision;
    store.save(entry_kind::verdict, key_of(schema, table), to_json_form(entry));
}

}  // namespace mqb::mirror
