#include "mirror/guards.hpp"

#include <mqb/sdk/status.hpp>

#include <algorithm>

namespace mqb::mirror {

namespace {

// A statement that rewrites rows without a key, or their keys, leaves as many missing rows as extra ones.
bool is_mass_delete(const table_record& record, const marker& end, const difference_counts& counts) {
    if (record.has_seen_removal || end.allows_mass_delete) return false;
    const std::uint64_t rewritten = has_cause(end, pass_cause::changed_rows) ? counts.missing : 0;
    const std::uint64_t explained = std::min(counts.extra, record.skipped_deletes + rewritten);
    return counts.extra - explained > counts.target_rows / 2;
}

}  // namespace

bool has_cause(const marker& pass, pass_cause cause) { return std::ranges::count(pass.causes, cause) != 0; }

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

std::string_view deletion_refusal(const repair_policy& policy, const table_record& record) {
    if (!policy.repairs) return "the output does not have the option repair";
    if (record.is_rewound) return "the source went back in time";
    if (record.rows == provenance::foreign) return "the table held rows before the mirror";
    if (record.rows != provenance::mirror) return "the table may have held rows before the mirror";
    return {};
}

repair_decision decide_repair(const repair_policy& policy, const table_record& record, const marker& end, const difference_counts& counts) {
    if (end.purpose != pass_purpose::repair) return {};
    if (policy.keeps_extra_rows || counts.extra == 0) return {repair_scope::without_deletes};
    const std::string_view refusal = has_cause(end, pass_cause::request) ? "" : deletion_refusal(policy, record);
    if (!refusal.empty())
        return {repair_scope::without_deletes, sdk::join(counts.extra, " rows that the source lacks were kept, because ", refusal,
                                                         "; to delete them, run `mqbridge verify --repair`")};
    if (is_mass_delete(record, end, counts))
        return {repair_scope::nothing, sdk::join("a repair would delete ", counts.extra, " of its ", counts.target_rows,
                                                 " rows; if the source is right, run `mqbridge verify --repair --allow-mass-delete`")};
    return {repair_scope::everything};
}

}  // namespace mqb::mirror
