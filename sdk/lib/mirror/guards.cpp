#include "mirror/guards.hpp"

#include <mqb/sdk/status.hpp>

#include <algorithm>

namespace mqb::mirror {

namespace {

// A statement that rewrites rows without a key, or their keys, leaves as many missing rows as extra ones.
bool is_mass_delete(const table_record& record, const marker& end, const difference_counts& counts) {
    if (record.has_seen_removal || end.allows_mass_delete) return false;
    const std::uint64_t rewritten = follows_rewrite(end) ? counts.missing : 0;
    const std::uint64_t explained = std::min(counts.extra, record.skipped_deletes + rewritten);
    return counts.extra - explained > counts.target_rows / 2;
}

bool lacks_pass_rows(const table_record& record, const marker& end) {
    return record.purpose != pass_purpose::copy && record.pass_rows < end.rows;
}

std::string_view pass_refusal(const repair_policy& policy, const table_record& record, const marker& end) {
    if (has_cause(end, pass_cause::request)) return {};
    if (lacks_pass_rows(record, end)) return "rows that a filter drops cannot be told from lost ones";
    return deletion_refusal(policy, record);
}

}  // namespace

bool has_cause(const marker& pass, pass_cause cause) { return std::ranges::count(pass.causes, cause) != 0; }

bool follows_rewrite(const marker& pass) {
    return has_cause(pass, pass_cause::changed_rows) || has_cause(pass, pass_cause::missed_changes);
}

bool is_foreign(const table_record& record, std::string_view origin) {
    return !record.origin.empty() && !origin.empty() && record.origin != origin;
}

std::string source_refusal(const repair_policy& policy, const table_record& record, const table_survey& survey, std::string_view origin) {
    if (!survey.disorder.empty()) return survey.disorder;
    if (!survey.has_rows) return {};
    if (is_foreign(record, origin))
        return sdk::join("it was filled from another source (", record.origin, ", not ", origin,
                         "); correct the input, or if the source has moved, ", policy.reset_advice);
    if (!survey.rival.empty()) return survey.rival;
    if (record.is_shared) return "several sources have filled it; if only this one remains, " + policy.reset_advice;
    return {};
}

// Only a capture with `repair` tells of every removal.
bool keeps_extra_rows(const repair_policy& policy, const table_record& record) {
    if (policy.ignores_deletes) return true;
    const bool is_watched = policy.repairs && record.is_announced;
    return policy.archives && (!is_watched || record.may_be_archive || record.has_seen_removal);
}

bool has_lost_rows(const table_record& record, const marker& end) {
    return lacks_pass_rows(record, end) && !record.is_filtered && !end.allows_mass_delete;
}

// A rewrite of keys, or of rows without one, keeps the number of rows.
bool explains_extra_rows(const table_record& record, const difference_counts& counts) {
    return record.may_lack_deletes || record.has_seen_removal || record.skipped_deletes != 0 || counts.extra == counts.missing;
}

std::string_view deletion_refusal(const repair_policy& policy, const table_record& record) {
    if (!policy.repairs) return "the output does not have the option repair";
    if (policy.ignores_deletes || policy.archives) return "on_delete, on_truncate or on_partition_drop keeps removed rows";
    if (record.rows == provenance::mixed) return "another writer may have added rows to the table";
    if (record.is_rewound) return "the source went back in time";
    if (record.rows == provenance::foreign) return "the table held rows before the mirror";
    if (record.rows != provenance::mirror) return "the table may have held rows before the mirror";
    return {};
}

repair_decision decide_repair(const repair_policy& policy, const table_record& record, const marker& end, const difference_counts& counts) {
    const bool is_repair = end.purpose == pass_purpose::repair;
    const bool may_duplicate = !counts.has_key && counts.extra != 0 && counts.missing != 0 && !end.allows_mass_delete;
    const repair_scope without_deletes = may_duplicate ? repair_scope::nothing : repair_scope::without_deletes;
    if (has_lost_rows(record, end))
        return {is_repair ? without_deletes : repair_scope::nothing,
                "rows of a pass have not arrived, so nothing was deleted; check the dead letters and the topic's retention, then run "
                "`mqbridge verify --repair`, with --allow-mass-delete if a step drops rows on purpose"};
    if (!is_repair) return {};
    if (keeps_extra_rows(policy, record) && may_duplicate)
        return {repair_scope::nothing,
                sdk::join("it has no key, so its ", counts.missing,
                          " missing rows may be changed versions of rows that it keeps; "
                          "make the same change in the target, or add them with `mqbridge verify --repair --allow-mass-delete`")};
    if (keeps_extra_rows(policy, record) || counts.extra == 0) return {repair_scope::without_deletes};
    const std::string_view refusal = pass_refusal(policy, record, end);
    if (!refusal.empty())
        return {without_deletes, sdk::join(counts.extra, " rows that the source lacks were kept, because ", refusal,
                                           "; to delete them, run `mqbridge verify --repair`")};
    if (is_mass_delete(record, end, counts))
        return {repair_scope::nothing, sdk::join("a repair would delete ", counts.extra, " of its ", counts.target_rows,
                                                 " rows; if the source is right, run `mqbridge verify --repair --allow-mass-delete`")};
    return {repair_scope::everything};
}

}  // namespace mqb::mirror
