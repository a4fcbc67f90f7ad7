#include "host/state/journal_index.hpp"

#include "host/state/metadata_entry.hpp"

#include <array>

namespace mqb::state {

namespace {

// A bucket's id is the run's first block plus the high byte of its hashes. In a posting, the block's place in the run replaces that byte.
constexpr std::int64_t run_length = 256;
constexpr std::size_t posting_size = 4;
constexpr std::size_t high_byte = 3;

}  // namespace

bool journal_index::add(std::int64_t block, std::span<const std::uint32_t> hashes) {
    std::string bytes;
    for (const std::uint32_t hash : hashes)
        for (std::size_t i = 0; i < posting_size; ++i) bytes += static_cast<char>(hash >> (8 * i));
    if (!statement{file_, "INSERT INTO unindexed VALUES (?, ?)"}.bind(1, block).bind_bytes(2, bytes).run()) return false;
    return (block + 1) % run_length != 0 || close_run(block + 1 - run_length);
}

bool journal_index::close_run(std::int64_t first_block) {
    std::array<std::string, run_length> buckets;
    statement rows{file_, "SELECT block, hashes FROM unindexed"};
    statement::step step = rows.next();
    for (; step == statement::step::row; step = rows.next()) {
        const auto place = static_cast<char>(rows.number(0) % run_length);
        for (std::string_view rest = rows.bytes(1); rest.size() >= posting_size; rest.remove_prefix(posting_size)) {
            std::string& bucket = buckets[static_cast<std::uint8_t>(rest[high_byte])];
            bucket += rest.substr(0, high_byte);
            bucket += place;
        }
    }
    if (step == statement::step::fault) return false;
    statement insert{file_, "INSERT INTO postings VALUES (?, ?)"};
    std::int64_t id = first_block;
    for (const std::string& bucket : buckets) {
        if (!bucket.empty() && !insert.bind(1, id).bind_bytes(2, bucket).run()) return false;
        ++id;
    }
    return statement{file_, "INSERT INTO runs VALUES (?)"}.bind(1, first_block).run() && file_.run("DELETE FROM unindexed");
}

bool journal_index::remove_before(std::int64_t block) {
    const std::int64_t run = block - block % run_length;
    return statement{file_, "DELETE FROM unindexed WHERE block < ?"}.bind(1, block).run() &&
           statement{file_, "DELETE FROM runs WHERE first_block < ?"}.bind(1, run).run() &&
           statement{file_, "DELETE FROM postings WHERE bucket < ?"}.bind(1, run).run();
}

bool journal_index::find(std::uint32_t hash, std::set<std::int64_t>& blocks) {
    statement rows{file_,
                   "SELECT block, hashes, 0 FROM unindexed UNION ALL "
                   "SELECT first_block, hashes, 1 FROM runs CROSS JOIN postings ON bucket = first_block + ?"};
    rows.bind(1, hash >> 24);
    statement::step step = rows.next();
    for (; step == statement::step::row; step = rows.next()) {
        const bool is_run = rows.number(2) != 0;
        for (std::string_view rest = rows.bytes(1); rest.size() >= posting_size; rest.remove_prefix(posting_size)) {
            if (read_number(rest, high_byte) != (hash & 0xffffffU)) continue;
            const auto last = static_cast<std::uint8_t>(rest[high_byte]);
            if (is_run)
                blocks.insert(rows.number(0) | last);
            else if (last == hash >> 24)
                blocks.insert(rows.number(0));
        }
    }
    return step == statement::step::done;
}

}  // namespace mqb::state
