// Decides what a repair may do to a table.
#pragma once

#include "mirror/pass_rows.hpp"
#include "mirror/table_record.hpp"

namespace mqb::mirror {

// From the output's options.
struct repair_policy {
    bool repairs = false;
    bool ignores_deletes = false;
    bool archives = false;  // truncates are ignored, or partitions are kept
    bool drops_tables = false;
    std::string reset_advice = {};   // how an operator makes the mirror forget a table's source, as an imperative
    std::string resume_advice = {};  // likewise for a cut-over
};

// What the target knows about a table, apart from its record.
struct table_survey {
    bool has_rows = false;      // false also if it does not exist
    bool has_key = true;        // otherwise a copy would have to empty it
    bool was_mirrored = false;  // this route has written to it
    bool is_ahead = false;      // it has changes from a later place in the same log than the marker
    bool is_filtered = false;   // the marker has filtered_key
    std::string lane = {};      // the partition of the marker, if it has come through a broker
    std::string rival = {};     // another source database or table that has written to it, with the fix
    std::string disorder = {};  // why its messages may arrive out of order, with the fix
};

// Between a table and its work table.
struct difference_counts {
    std::uint64_t source_rows = 0;
    std::uint64_t target_rows = 0;
    std::uint64_t missing = 0;
    std::uint64_t extra = 0;
    std::uint64_t different = 0;
    bool has_key = true;  // otherwise a changed row is one missing and one extra row
};

enum class repair_scope : std::uint8_t { nothing, without_deletes, everything };

struct repair_decision {
    repair_scope scope = repair_scope::nothing;
    std::string reason = {};  // why the table stays different, and the fix
};

bool has_cause(const marker& pass, pass_cause cause);
// Whether the pass follows a statement that may have changed the values of rows.
bool follows_rewrite(const marker& pass);
bool is_foreign(const table_record& record, std::string_view origin);
// Why a source with this origin must not repair, alter or drop the table. Empty if it may.
std::string source_refusal(const repair_policy& policy, const table_record& record, const table_survey& survey, std::string_view origin);
// Whether the table may hold rows that an option keeps. They cannot be told from other extra rows, so all count as `kept`.
bool keeps_extra_rows(const repair_policy& policy, const table_record& record);
// Whether rows of the open pass have not arrived, and neither a filter nor the operator accounts for them.
bool has_lost_rows(const table_record& record, const marker& end);
// Whether something that the route has seen can have left the extra rows. Otherwise they are from another writer.
bool explains_extra_rows(const table_record& record, const difference_counts& counts);
// Why only an operator may delete the table's rows. Empty if the route may.
std::string_view deletion_refusal(const repair_policy& policy, const table_record& record);
// For a pass from a source that is not refused.
repair_decision decide_repair(const repair_policy& policy, const table_record& record, const marker& end, const difference_counts& counts);

}  // namespace mqb::mirror
