// What a mirror stores in its target about each table.
#pragma once

#include "mirror/marker.hpp"
#include "mirror/report.hpp"

#include <map>

namespace mqb::mirror {

// Where a table's rows come from.
enum class provenance : std::uint8_t {
    unknown,   // it has not been looked at
    mirror,    // it was empty, or had no extra rows in a comparison
    unproven,  // the route had written to it before it kept a record
    foreign,   // it held rows before the mirror
    mixed,     // it had extra rows although it was in step, or another route writes to it
};

struct table_record {
    [[nodiscard]] table_state state() const noexcept;

    std::string schema = {};  // in the source, as is `table`
    std::string table = {};
    std::string target = {};
    std::string origin = {};   // of the source that has filled it
    std::string refusal = {};  // why the source of its last marker must not repair it
    provenance rows = provenance::unknown;
    bool is_announced = false;    // its source sends markers without a request
    bool is_fresh = false;        // it was empty, and its first copy has not ended
    bool is_shared = false;       // another origin has sent it too
    bool is_dropped = false;      // by the source
    bool may_be_archive = false;  // its source has or may have been truncated, or lost a partition

    // Each names a table with saved rows.
    std::uint64_t found_rows_ms = 0;  // when the mirror found rows in it that it had not written; 0 once a copy with markers has ended
    std::uint64_t truncated_ms = 0;   // of the last truncate that has deleted rows

    table_identity identity = {};  // of the source's table, when the copy was last known to follow it
    std::string row_filter = {};   // under which the source has had all its rows

    std::vector<std::string> migrations = {};  // hashes of the last markers that have altered or dropped it

    // These last until the table is equal.
    std::string doubt = {};
    std::string obstacle = {};  // why it is set aside
    bool wants_pass = false;
    bool is_rewound = false;       // nothing shows that its source has only moved forward, so it may have the only copy of any row
    std::uint64_t rewound_ms = 0;  // when that was noticed; it names the table in which changes save the rows that they replace
    bool is_replaced = false;
    bool is_migrated = false;           // its columns may await their types
    bool may_lack_deletes = false;      // it has or may have missed changes
    bool has_seen_removal = false;      // a statement that removes rows, which was not applied
    bool has_seen_rewrite = false;      // a statement that changes values without logging them
    bool has_seen_cascade = false;      // a statement that can do either to any of its rows
    std::uint64_t skipped_deletes = 0;  // at least

    std::string pass = {};  // the open one
    std::string lane = {};  // of its `begin`, or else of the last marker
    pass_purpose purpose = pass_purpose::copy;
    std::uint64_t pass_ms = 0;  // when it began; it names the table in which its repair saves rows
    bool has_work_table = false;
    std::uint64_t pass_rows = 0;  // up to this number, all have arrived
    bool is_filtered = false;
    bool has_late_doubt = false;  // since `begin`, so the work table may share the fault
    std::string last_pass = {};
    std::optional<pass_result> result = {};  // of the last pass that was no plain copy
    std::uint64_t revision = 0;              // rises with each doubt and each result
};

// What `verify` has found. It runs in another process, so it leaves the record to the route.
struct table_verdict {
    std::string schema = {};
    std::string table = {};
    std::string difference = {};  // empty if the table is equal
    std::uint64_t revision = 0;   // of the record when the comparison began
    bool has_kept_rows = false;
    bool has_extra_rows = false;
};

// An output has at most one `cut_over`, which only an operator removes.
enum class entry_kind : std::uint8_t { record, verdict, cut_over };

// The entries of one output of one route. A key is 32 hex digits, and an entry is JSON of a few kilobytes at most.
class record_store {
public:
    virtual std::vector<std::string> load(entry_kind kind) = 0;
    // Replaces the entry with this kind and key, durably.
    virtual void save(entry_kind kind, const std::string& key, const std::string& json) = 0;
    virtual void erase(entry_kind kind, const std::string& key) = 0;

protected:
    ~record_store() = default;
};

std::string key_of(std::string_view schema, std::string_view table);
std::string encode_record(const table_record& record);
// These throw sdk::rejected.
table_record decode_record(std::string_view json);
table_verdict decode_verdict(std::string_view json);
// "3 missing, 0 extra and 1 different rows"
std::string counts_text(const pass_result& result);

// The part that the output of a comparison has in the tables' states. Errors: those of the store.
class verdict_writer {
public:
    // Create it before the first table is compared.
    explicit verdict_writer(record_store& store);

    // Null if the route has stored nothing about the table.
    [[nodiscard]] const table_record* find(std::string_view schema, std::string_view table) const;
    // Ignores an unknown outcome.
    void write(record_store& store, std::string_view schema, std::string_view table, const pass_result& result) const;

private:
    std::map<std::string, table_record> records_;
};

}  // namespace mqb::mirror
