#include "mirror/guards.hpp"

#include <mqb/base/text.hpp>
#include <mqb/sdk/status.hpp>

#include <algorithm>

namespace mqb::mirror {

namespace {

constexpr std::string_view rewind_refusal = "the source may have gone back in time";

std::string lost_rows_text() {
    return sdk::join("rows of a pass have not arrived, so nothing was deleted; check the dead letters and the topic's retention, then run ",
                     repair_command, ". If a step drops rows on purpose, add --allow-mass-delete to delete those too");
}

// A statement that rewrites rows without a key, or their keys, leaves as many missing rows as extra ones.
bool is_mass_delete(const table_record& record, const marker& end, const difference_counts& counts) {
    if (record.has_seen_removal || end.consent.allows_mass_delete) return false;
    const std::uint64_t rewritten = follows_rewrite(end) ? counts.missing : 0;
    const std::uint64_t explained = std::min(counts.extra, record.skipped_deletes + rewritten);
    return counts.extra - explained > counts.target_rows / 2;
}

bool lacks_pass_rows(const table_record& record, const marker& end) {
    return record.purpose != pass_purpose::copy && record.pass_rows < end.rows;
}

// A record without an identity is from version 0.4.0, which stored no filter. A new filter is one of the causes of a pass.
bool may_have_new_row_filter(const table_record& record, const marker& end) {
    const bool is_filter_unknown = record.identity.instance.empty() && record.row_filter.empty();
    if (is_filter_unknown && end.causes == std::vector{pass_cause::removed_partition}) return false;
    return !end.row_filter.empty() && end.row_filter != record.row_filter;
}

std::string_view pass_refusal(const repair_policy& policy, const table_record& record, const marker& end) {
    if (has_cause(end, pass_cause::request)) return {};
    if (lacks_pass_rows(record, end)) return "rows that a filter drops cannot be told from lost ones";
    if (may_have_new_row_filter(record, end)) return "the source's row filter may have hidden them";
    return deletion_refusal(policy, record);
}

// Why only an operator may overwrite the rows that differ. Empty if the route may.
std::string_view overwrite_refusal(const repair_policy& policy, const table_record& record, const marker& end) {
    if (has_cause(end, pass_cause::request)) return {};
    if (record.is_rewound) return rewind_refusal;
    const bool follows_statement = record.has_seen_rewrite || record.has_seen_cascade || record.is_replaced;
    const bool has_other_writer = record.rows == provenance::mixed || !other_writer_of(policy, record.target).empty();
    return has_other_writer && !follows_statement ? "another writer may have changed the table" : "";
}

// The marker does not say which rows a statement has rewritten. One that leaves most rows equal, such as VACUUM FULL, explains nothing.
void plan_saving(repair_plan& plan, const table_record& record, const difference_counts& counts) {
    const bool has_seen_all = record.rows == provenance::mirror && !record.may_lack_deletes && !record.is_rewound;
    const std::uint64_t rewritten = counts.different + std::min(counts.extra, counts.missing);
    const bool is_rewrite = record.has_seen_rewrite && rewritten > counts.source_rows / 2;
    const bool explains_extra = has_seen_all && (record.has_seen_removal || (is_rewrite && counts.extra <= counts.missing));
    const bool explains_different = has_seen_all && (record.has_seen_cascade || is_rewrite);
    plan.saves_extra = plan.deletes && !explains_extra;
    plan.saves_different = plan.overwrites && !explains_different;
}

// It leaves the rows that differ to decide_repair().
repair_decision decide_deletes(const repair_policy& policy, const table_record& record, const marker& end,
                               const difference_counts& counts) {
    const bool may_duplicate = !counts.has_key && counts.extra != 0 && counts.missing != 0 && !end.consent.allows_mass_delete;
    const std::optional<repair_plan> without_deletes = may_duplicate ? std::nullopt : std::optional(repair_plan{});
    if (has_lost_rows(record, end)) return {without_deletes, lost_rows_text()};
    if (keeps_extra_rows(policy, record) && may_duplicate)
        return {std::nullopt,
                sdk::join("it has no key, so its ", counts.missing,
                          " missing rows may be changed versions of rows that it keeps; make the same change in the target, or "
                          "keep both versions with `mqbridge verify --repair --allow-mass-delete`")};
    if (keeps_extra_rows(policy, record) || counts.extra == 0) return {repair_plan{}};
    const std::string_view refusal = pass_refusal(policy, record, end);
    if (!refusal.empty())
        return {without_deletes, sdk::join(counts.extra, " rows that the source lacks were kept, because ", refusal,
                                           "; to delete them, run `mqbridge verify --repair`")};
    // The rows of a copy have no numbers, so it could have lost some. A table that gets no changes cannot wait for another pass.
    if (record.purpose == pass_purpose::copy && counts.has_key && !record.is_replaced && record.obstacle.empty())
        return {repair_plan{}, "a new copy does not remove the rows that its source has deleted since the last one", true};
    if (is_mass_delete(record, end, counts))
        return {std::nullopt, sdk::join("a repair would delete ", counts.extra, " of its ", counts.target_rows,
                                        " rows; if the source is right, run `mqbridge verify --repair --allow-mass-delete`")};
    return {repair_plan{.deletes = true}};
}

// The schema, which may be empty, and the name, both in lower case and without quotes.
std::pair<std::string, std::string> name_parts(std::string_view table) {
    std::string name = base::lower_case(table);
    std::erase(name, '"');
    const std::size_t dot = name.find('.');
    if (dot == std::string::npos) return {"", name};
    return {name.substr(0, dot), name.substr(dot + 1)};
}

bool may_be_same_table(std::string_view first, std::string_view second) {
    const auto [first_schema, first_name] = name_parts(first);
    const auto [second_schema, second_name] = name_parts(second);
    return first_name == second_name && (first_schema.empty() || second_schema.empty() || first_schema == second_schema);
}

}  // namespace

bool has_cause(const marker& pass, pass_cause cause) { return std::ranges::count(pass.causes, cause) != 0; }

bool follows_rewrite(const marker& pass) {
    return has_cause(pass, pass_cause::changed_rows) || has_cause(pass, pass_cause::missed_changes);
}

bool awaits_first_copy(const table_record& record, const table_survey& survey) {
    return record.rows == provenance::foreign && !survey.was_mirrored;
}

// A capture that has kept its checkpoint notices a physical restore itself. One that copies a table again has lost its checkpoint.
bool suggests_rewind(const repair_policy& policy, const table_record& record, const marker& notice, const table_survey& survey) {
    if (!survey.has_rows) return false;
    if (has_cause(notice, pass_cause::rewound_source)) return true;
    const table_identity& known = record.identity;
    const bool is_same_table = !known.instance.empty() && known.instance == notice.identity.instance;
    if (notice.kind == marker_kind::doubt) return has_cause(notice, pass_cause::lost_changes) && !is_same_table;
    const bool is_copy = notice.kind == marker_kind::begin && notice.purpose == pass_purpose::copy;
    if (!is_copy || record.is_fresh) return false;
    if (survey.is_ahead) return true;
    if (!policy.repairs || awaits_first_copy(record, survey)) return false;
    const bool is_same_run = !known.server_run.empty() && known.server_run == notice.identity.server_run;
    return !is_same_table || !is_same_run;
}

std::string_view other_writer_of(const repair_policy& policy, std::string_view target) {
    for (const std::string_view writer : policy.other_writers) {
        const std::size_t colon = writer.rfind(':');
        if (may_be_same_table(writer.substr(colon + 1), target)) return writer.substr(0, colon);
    }
    return {};
}

std::string other_writer_warning(const repair_policy& policy, std::string_view target) {
    const std::string_view route = other_writer_of(policy, target);
    if (route.empty()) return {};
    return sdk::join("the route ", route, " also writes to its target, so `verify --repair` would delete that route's rows, and ",
                     "an automatic repair leaves the table in doubt; give that route another table");
}

bool is_foreign(const table_record& record, std::string_view origin) {
    return !record.origin.empty() && !origin.empty() && record.origin != origin;
}

std::string source_refusal(const repair_policy& policy, const table_record& record, const table_survey& survey, std::string_view origin) {
    constexpr std::string_view reset_effect = ". This source's rows then replace those that the table has, so copy the table first";
    if (!survey.disorder.empty()) return survey.disorder;
    if (!survey.has_rows) return {};
    if (is_foreign(record, origin))
        return sdk::join("it was filled from another source (", record.origin, ", not ", origin,
                         "); correct the input, or if the source has moved, ", policy.reset_advice, reset_effect);
    if (!survey.rival.empty()) return survey.rival;
    if (record.is_shared) return sdk::join("several sources have filled it; if only this one remains, ", policy.reset_advice, reset_effect);
    return {};
}

// Only a capture with `repair` tells of every removal.
bool keeps_extra_rows(const repair_policy& policy, const table_record& record) {
    if (policy.ignores_deletes) return true;
    const bool is_watched = policy.repairs && record.is_announced;
    return policy.archives && (!is_watched || record.may_be_archive || record.has_seen_removal);
}

bool has_lost_rows(const table_record& record, const marker& end) {
    return lacks_pass_rows(record, end) && !record.is_filtered && !end.consent.allows_mass_delete;
}

// A rewrite of keys, or of rows without one, keeps the number of rows.
bool explains_extra_rows(const table_record& record, const difference_counts& counts) {
    return record.may_lack_deletes || record.has_seen_removal || record.skipped_deletes != 0 || counts.extra == counts.missing;
}

std::string_view deletion_refusal(const repair_policy& policy, const table_record& record) {
    if (!policy.repairs) return "the output does not have the option repair";
    if (policy.ignores_deletes || policy.archives) return "on_delete, on_truncate or on_partition_drop keeps removed rows";
    if (record.rows == provenance::mixed) return "another writer may have added rows to the table";
    if (record.is_rewound) return rewind_refusal;
    if (record.rows == provenance::foreign) return "the table held rows before the mirror";
    if (record.rows != provenance::mirror) return "the table may have held rows before the mirror";
    return {};
}

repair_decision decide_repair(const repair_policy& policy, const table_record& record, const marker& end, const difference_counts& counts) {
    if (end.purpose != pass_purpose::repair) return {std::nullopt, has_lost_rows(record, end) ? lost_rows_text() : ""};
    repair_decision decision = decide_deletes(policy, record, end, counts);
    if (!decision.plan) return decision;
    repair_plan& plan = *decision.plan;
    const std::string_view refusal = counts.different == 0 ? "" : overwrite_refusal(policy, record, end);
    plan.overwrites = counts.different != 0 && refusal.empty();
    if (!refusal.empty()) {
        const std::uint64_t extra = keeps_extra_rows(policy, record) ? 0 : counts.extra;
        decision.reason =
            sdk::join(extra, " rows that the source lacks and ", counts.different, " rows with other values were kept, because ", refusal,
                      "; to delete and overwrite them, run `mqbridge verify --repair`");
    }
    if (!policy.saves_rows || end.consent.skips_saving) return decision;
    plan_saving(plan, record, counts);
    // The doubt ends although an archive keeps its extra rows, and a restored source uses their keys again.
    if (record.is_rewound && counts.extra != 0 && decision.reason.empty()) plan.saves_extra = true;
    return decision;
}

}  // namespace mqb::mirror
