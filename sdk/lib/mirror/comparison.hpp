// The output's side of `verify`, for any kind of target.
#pragma once

#include "marker.hpp"
#include "report.hpp"

#include <map>
#include <memory>

namespace mqb::mirror {

struct target_facts {
    std::string name = {};
    std::string obstacle = {};  // why it cannot be compared, and the fix: another origin, several sources or hidden rows
    bool exists = true;
    bool keeps_extra_rows = false;  // because an option says so
    bool takes_digests = false;
};

// A target table in one comparison. The calls come in the order of their declarations, and only record() follows an obstacle or a missing
// table. Errors: sdk::failure, which makes the table's outcome unknown.
class compared_table {
public:
    virtual ~compared_table() = default;

    virtual target_facts facts() = 0;
    // Whether the target has the marker's digest in its span. Nothing: it needs the whole table after all.
    virtual std::optional<bool> has_digest(const marker& /*digest*/) { return {}; }

    // A further pass keeps only the suspects that remained from the last.
    // Rows and changes may be buffered until the next call of another function.
    virtual void begin(const marker& start) = 0;
    virtual void add_row(sdk::message_view row) = 0;
    // Keeps the rows that differ as suspects, and returns their number: missing, extra and different ones.
    virtual std::uint64_t find_suspects(const marker& end) = 0;
    // Only if there are suspects: clears those with the old or new key of a change, or all for a truncate.
    virtual void excuse(sdk::message_view change) = 0;
    // Only after a pass. Sets `missing`, `extra`, `different` and `listed` for the remaining suspects; kept rows count as extra, but are not
    // listed. A `reason` is a difference too, such as a missing column.
    virtual pass_result remaining() = 0;

    virtual std::vector<saved_table> saved_tables() = 0;

    // Stores the table's state after the outcome `equal` or `different`.
    virtual void record(const pass_result& result) = 0;
};

class comparison_target {
public:
    // For the first marker of a table, and for a pass with other columns. Errors: as for compared_table.
    virtual std::unique_ptr<compared_table> open_table(sdk::message_view message, const marker& first) = 0;

protected:
    ~comparison_target() = default;
};

// A table goes through digests, rounds of a pass and the changes in flight, and `finish`; all but the last are optional.
// Invariant: a table with a result has no compared_table, and ignores all further messages. Threads: one.
class comparison {
public:
    explicit comparison(comparison_target& target) : target_(target) {}

    // Takes every message of the route, which can then be acknowledged. Throws rejected for a malformed marker, and passes on
    // `disconnected`.
    void take(sdk::message_view message);
    // Call it before the connection closes. The tables that were open become unknown.
    void abandon();
    // The response to the control `tables`.
    report status() const;

private:
    enum class stage : std::uint8_t { digests, pass, changes };
    struct progress {
        table_report shown;
        std::unique_ptr<compared_table> table;
        target_facts facts;
        stage current = stage::digests;
        std::string definition;
        std::string pass;
        std::string doubt;
        std::uint64_t digested_rows = 0;  // in the equal spans
        std::uint64_t rows = 0;           // of the pass
        std::uint64_t suspects = 0;
        bool is_reshaped = false;
    };

    void open(progress& entry, sdk::message_view message, const marker& first);
    static void take_marker(progress& entry, const marker& content);
    static void take_digest(progress& entry, const marker& content);
    static void take_row(progress& entry, sdk::message_view message);
    static void finish(progress& entry);
    static void conclude(progress& entry, pass_result result);

    comparison_target& target_;
    std::map<std::pair<std::string, std::string>, progress> tables_;  // by the source's schema and table
};

}  // namespace mqb::mirror
