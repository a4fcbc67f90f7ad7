// The messages by which a capture tells a mirror about a whole table. docs/decisions/0041-a-repair-is-a-snapshot.md gives the reasons.
#pragma once

#include <mqb/sdk/message.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace mqb::mirror {

// A marker has no payload and this entry. Like a change, it has `cdc.schema`, `cdc.table`, `cdc.source` and its own `cdc.position`.
// It has `cdc.columns` whenever the table exists.
inline constexpr std::string_view marker_key = "mqb.marker";
// The id of its pass, on each row of a pass that is not a copy.
inline constexpr std::string_view pass_key = "cdc.pass";

// A pass is a snapshot of one table between `begin` and `end`.
// Invariant: the table's rows and changes between the two, applied in order to an empty table, give the source's table at `end`.
// A `begin` with another id abandons the table's open pass. A resumed pass keeps its id and sends no second `begin`.
enum class marker_kind : std::uint8_t {
    define,  // the table exists with this definition, after `edits`
    begin,
    end,
    drop,       // the source no longer has the table
    set_aside,  // the capture cannot follow the table until its next pass
    doubt,      // the copy may differ; in a comparison, differences may be changes in flight. With a cause, it announces a gap.
    digest,     // only in a comparison: of the rows in one range
    finish,     // only in a comparison: all changes that were in flight have been sent
};

enum class pass_purpose : std::uint8_t {
    copy,     // the first snapshot, which is written directly
    compare,  // differences are only reported
    repair,
};

enum class pass_cause : std::uint8_t {
    request,            // by an operator
    schedule,           // or by the output
    changed_rows,       // a statement has changed or added rows without logging them
    replaced_table,     // also for a new key; the changes that follow may not fit the copy
    removed_partition,  // an archive keeps its rows
    lost_changes,       // a gap in the log, or a lost position
    rewound_source,     // the source went back in time
    missed_changes,     // as changed_rows, but rows may also have been deleted, as by a cascade
};

struct column_edit {
    enum class kind : std::uint8_t { add, rename, drop };

    kind action = kind::add;
    std::string column = {};
    std::string former_name = {};
    std::string value = {};  // that existing rows have in an added column, as JSON of the row format; empty for NULL
};

// The keys in (after, last], as the server prints their columns. An empty bound is open.
struct key_span {
    std::vector<std::string> after = {};
    std::vector<std::string> last = {};
};

// The evidence by which a mirror tells whether a table is still the one that it has followed. An empty member is unknown.
struct table_identity {
    std::string instance = {};    // changes when the table or its database is created again, as by the restore of a dump
    std::string server_run = {};  // changes when the server starts, as it does after a physical restore
};

// What an operator has allowed a repair to do.
struct repair_consent {
    bool allows_mass_delete = false;
    bool skips_saving = false;
};

struct marker {
    marker_kind kind = marker_kind::define;
    std::string pass = {};  // unique among the passes of a table
    pass_purpose purpose = pass_purpose::copy;
    std::vector<pass_cause> causes = {};  // also those of the passes that it has replaced; `end` repeats all members of `begin`
    std::string reason = {};              // for the operator
    std::string origin = {};              // the source database; the same for every slot and route, and after a failover
    std::vector<column_edit> edits = {};
    std::vector<key_span> spans = {};  // to which the pass or the digest is limited; none for the whole table
    std::string digest = {};           // names its method, so that another kind of server never matches it
    std::uint64_t rows = 0;            // an estimate at `begin`, and exact in a digest
    repair_consent consent = {};
    table_identity identity = {};
    std::string row_filter = {};  // a hash of the condition by which the source leaves rows out; empty if it has none
};

// Precedes a table's first change after a gap in the log. The cause is `lost_changes` or `rewound_source`.
marker gap_notice(pass_cause cause);

std::string encode_marker(const marker& content);
// Throws sdk::rejected.
marker decode_marker(std::string_view json);
// Nothing for any other message. Throws sdk::rejected.
std::optional<marker> marker_of(sdk::message_view message);

}  // namespace mqb::mirror
