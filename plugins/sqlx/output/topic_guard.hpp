// Notices that a mirror's records arrive from Kafka in an order that would leave it different from its source.
#pragma once

#include "options/config.hpp"
#include "outgoing.hpp"

#include <map>
#include <unordered_set>

namespace mqb::sqlx {

// Changes of different keys can be applied in any order. A barrier is a change that affects other rows too: a truncate, anything but an
// insert in a table without a key, or the removal of a MySQL key, which can cascade. No such row's change may cross it.
// The guard compares the `cdc.position` of the records that this process has read. It ignores all other messages. Threads: one.
class topic_guard {
public:
    // `options` must outlive it.
    explicit topic_guard(const config& options) : config_(options) {}

    // Throws bad_config unless the marker shares a partition with the rows of its table, and repeated records are skipped.
    void check_marker(const outgoing& item) const;
    // For a change that the table does not have yet. Returns why the route must stop and the fix, or an empty text.
    std::string check_change(const outgoing& item, bool has_key);

private:
    struct place {
        // An earlier position in the same partition is a repeat, which the later ones follow again.
        bool is_behind(const place& other) const { return partition != other.partition && position < other.position; }
        void raise_to(const place& other) {
            if (position < other.position) *this = other;
        }

        std::string position;
        std::size_t partition = 0;  // a hash, with the topic
    };
    // The latest of each that has arrived.
    struct ordering {
        bool admit(const place& record, bool is_barrier);

        place change;
        place barrier;
    };
    struct table {
        ordering rows;
        place removal;           // of a key
        place dependent_change;  // of a table to which it cascades
        std::string parent_names;
        std::vector<table*> parents;
        std::uint64_t visit = 0;
    };

    table& table_named(std::string_view source, std::string_view schema, std::string_view name);
    void read_parents(const outgoing& item, table& child);
    bool admit_cascades(const outgoing& item, table& subject);
    bool is_barrier(const outgoing& item, bool has_key) const;
    bool is_repeat(const outgoing& item);
    std::string_view problem_of(const outgoing& item, bool has_key);

    const config& config_;
    std::map<std::string, table> tables_;
    std::map<std::size_t, std::int64_t> next_offsets_;  // by partition
    std::unordered_set<std::size_t> recent_, earlier_;  // fingerprints of changes without a key
    place record_;
    std::string name_;
    std::uint64_t visits_ = 0;
};

}  // namespace mqb::sqlx
