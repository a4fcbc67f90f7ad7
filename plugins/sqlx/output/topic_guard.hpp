// Notices that a mirror's records arrive from Kafka in an order that would leave it different from its source.
#pragma once

#include "mirror/json_form.hpp"
#include "mirror_records.hpp"
#include "options/config.hpp"
#include "outgoing.hpp"

#include <map>
#include <set>
#include <unordered_set>

namespace mqb::sqlx {

// Changes of different rows can be applied in any order. A barrier is a change that affects other rows too: a truncate, the first
// snapshot row of a table without a key, or the removal of a MySQL key, which can cascade. A change that crosses one can be harmless, so
// the route stops only for a row that is known to be lost.
// The guard compares the `cdc.position` of the records from Kafka, and ignores all other messages.
// Invariant: the stored places of a table are never behind its committed rows. Threads: one.
class topic_guard {
public:
    struct finding {
        std::string doubt = {};  // with the fix; empty if the change is in order
        bool stops_route = false;
    };

    // `options` must outlive it.
    explicit topic_guard(const config& options) : config_(options) {}

    // Throws bad_config unless the marker shares a partition with the rows of its table, and repeated records are skipped.
    void check_marker(const outgoing& item) const;
    // For a change that the table does not have yet.
    finding check_change(const outgoing& item, bool has_key);

    // For each connection.
    void open(mirror_records& records);
    // Adds the changed places to a transaction. The statements are valid until the next call.
    void stage(const mirror_records& records, std::vector<statement>& statements);
    // That transaction is committed.
    void confirm() noexcept { staged_.clear(); }

private:
    template <class Value>
    friend struct mirror::json_form;

    struct place {
        // An earlier position in the same partition is a repeat, which the later ones follow again.
        bool is_behind(const place& other) const { return partition != other.partition && position < other.position; }
        bool empty() const noexcept { return position.empty(); }
        void raise_to(const place& other) {
            if (position < other.position) *this = other;
        }

        std::string position;
        std::uint64_t partition = 0;  // a hash, with the topic
    };
    // The latest of each that has arrived.
    struct ordering {
        bool admit(const place& record, bool is_barrier);

        place change;
        place barrier;
    };
    // Of a change without a key.
    struct arrival {
        std::uint64_t fingerprint = 0;
        std::uint64_t partition = 0;
    };
    struct table {
        std::string name;
        ordering rows;
        std::vector<arrival> latest;    // the last ones that raised `rows.change`
        std::vector<arrival> restored;  // those before this process
        place insertion;                // of a row that is known to exist, so it is not stored
        place removal;                  // of a key
        place dependent_change;         // of a table to which it cascades
        std::string parent_names;
        std::vector<table*> parents;
        std::uint64_t visit = 0;
    };

    table& table_named(std::string_view source, std::string_view schema, std::string_view name);
    void read_parents(const outgoing& item, table& child);
    bool admit_cascades(const outgoing& item, table& subject);
    bool is_barrier(const outgoing& item, bool has_key) const;
    bool is_repeat(std::uint64_t fingerprint);
    std::string_view repetition_of(const outgoing& item, table& subject);
    bool can_cascade(const outgoing& item) const;
    std::string_view damage_of(const outgoing& item, table& subject, bool has_key);
    std::string_view risk_of(const outgoing& item, table& subject, bool has_key);

    const config& config_;
    std::map<std::string, table> tables_;
    std::map<std::uint64_t, std::int64_t> next_offsets_;  // by partition
    std::unordered_set<std::uint64_t> recent_, earlier_;  // fingerprints of changes without a key
    std::set<const table*> changed_, staged_;
    std::map<std::string, std::string> staged_rows_;  // entries by their ids, in the order of locking
    place record_;
    std::string name_;
    std::uint64_t visits_ = 0;
    bool is_loaded_ = false;
};

}  // namespace mqb::sqlx
