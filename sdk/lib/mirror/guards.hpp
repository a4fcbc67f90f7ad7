// Decides what a repair may do to a table.
#pragma once

#include "mirror/pass_rows.hpp"
#include "mirror/table_record.hpp"

namespace mqb::mirror {

// Follows "run". Each message that recommends the command names what it removes.
inline constexpr std::string_view repair_command =
    "`mqbridge verify --repair`, which deletes or overwrites the rows of the target that differ from the source";

// From the output's options.
struct repair_policy {
    bool repairs = false;
    bool saves_rows = true;
    bool ignores_deletes = false;
    bool archives = false;  // truncates are ignored, or partitions are kept
    bool drops_tables = false;
    std::string reset_advice = {};                // how an operator makes the mirror forget a table's source, as an imperative
    std::string resume_advice = {};               // likewise for a cut-over
    std::vector<std::string> other_writers = {};  // each is ROUTE:TABLE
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

// A repair always adds the missing rows.
struct repair_plan {
    bool deletes = false;
    bool overwrites = false;
    bool saves_extra = false;
    bool saves_different = false;
};

struct repair_decision {
    std::optional<repair_plan> plan = {};  // nothing: the table stays as it is
    std::string reason = {};               // why the table stays different, and the fix
    bool wants_pass = false;
};

bool has_cause(const marker& pass, pass_cause cause);
// Whether the pass follows a statement that may have changed the values of rows.
bool follows_rewrite(const marker& pass);
// Whether the table has its own rows, and the route has yet to write to it.
bool awaits_first_copy(const table_record& record, const table_survey& survey);
// Whether the marker follows a break in the stream, and nothing shows that the source has only moved forward since.
bool suggests_rewind(const repair_policy& policy, const table_record& record, const marker& notice, const table_survey& survey);
// The route that also writes to the target, or an empty text.
std::string_view other_writer_of(const repair_policy& policy, std::string_view target);
// For `check`. Empty if no other route writes to the target.
std::string other_writer_warning(const repair_policy& policy, std::string_view target);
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
