// A locked log of records that survives a crash.
//
//   journal := block*
//   block   := size:u64 (size XOR "mqbjrnl1"):u64 checksum:u64 (record | types)*      little-endian; size and checksum cover the rest
//   record  := size:u64 bytes
//   types   := (size + 2^63):u64 bytes      the notation for the following records of this block
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "held_file.hpp"

namespace mqb::file::whole {

// Returns false to stop.
using record_visitor = std::function<bool(std::string_view record, std::string_view notation)>;

// Visits the records of the complete blocks and returns where the last visited block ends. Only the last block may be incomplete,
// as a crash leaves it; other damage throws bad_config.
std::uint64_t read_journal(int descriptor, std::uint64_t size, std::string_view path, const record_visitor& visit);

// Failures are thrown as sdk::failure. An empty journal is removed when it is destroyed.
class journal {
public:
    explicit journal(std::string path) : file_(std::move(path)) {}
    journal(const journal&) = delete;
    journal& operator=(const journal&) = delete;
    ~journal();

    // Takes the lock. Returns 0 or errno, which is EWOULDBLOCK if another holder has it.
    int open();
    // Removes an incomplete last block, and returns the number of bytes removed.
    std::uint64_t repair();
    bool is_empty() const noexcept { return size_ == 0; }
    const std::string& path() const noexcept { return file_.path(); }

    void add(std::string_view record, std::string_view notation = {});
    // Stores the added records, all or none.
    void commit(bool syncs);
    void roll_back() noexcept { block_.clear(); }
    // Visits the committed records and then the added ones. Returns false if the visitor stopped.
    bool replay(const record_visitor& visit) const;
    void clear();
    void remove() noexcept { file_.release(); }

private:
    void add_entry(std::string_view bytes, std::uint64_t flag);

    held_file file_;
    std::uint64_t size_ = 0;  // of the committed blocks
    std::string block_;       // empty, or room for a header followed by the added records
    std::string notation_;    // in force at the end of a `block_` that is not empty
};

// Closes `current`, replaces the file durably with these records, and opens it again. After a failure, `current` is empty.
void replace_journal(std::optional<journal>& current, const std::string& path, const std::vector<std::string>& records);

}  // namespace mqb::file::whole
