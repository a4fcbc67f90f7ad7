// Remembers what an input without a position has read under each path, so that other records at the same numbers get an epoch of their own.
#pragma once

#include "input/input_file.hpp"
#include "running_checksum.hpp"
#include "whole/journal.hpp"

#include <mqb/sdk/context.hpp>

#include <map>
#include <optional>
#include <vector>

namespace mqb::file {

struct known_content {
    // A record that was delivered before its end was seen, so that it can be longer in a later reading.
    struct open_record {
        std::uint64_t number = 0, checksum = 0, epoch = 0;
    };

    // The text is: EPOCH SIZE CHECKSUM (NUMBER CHECKSUM EPOCH)* :PATH
    static std::optional<std::pair<std::string, known_content>> parse(std::string_view text);
    [[nodiscard]] std::string text(const std::string& path) const;

    std::uint64_t epoch = 0;
    std::uint64_t size = 0, checksum = 0;   // of the bytes that have been read
    std::vector<open_record> open_records;  // the latest ones
};

// Invariants:
// - An entry is saved in the journal `contents` before the route gets the records that it describes.
// - The entries of deleted files are dropped in bulk. Any unknown path may then have been read before, so it gets a new epoch.
// Threads: one at a time.
class content_epochs {
public:
    static constexpr std::uint64_t no_epoch = 0;  // of the first content of a path

    // The context must have a directory. `trailer` has the bytes at the end of a file that appending may replace.
    content_epochs(const sdk::context& context, std::string_view trailer);

    // For a file that is read from its first byte. Returns the epoch of the earlier readings if the file still begins with what they
    // have read, and otherwise a new one of at least `unused_epoch`. `is_replaced`: the caller knows that the content is new.
    std::uint64_t begin_file(const input_file& input, bool is_replaced, std::uint64_t unused_epoch);
    void end_file() noexcept { current_ = nullptr; }

    // These do nothing without a file. `bytes` were just read, and end at the position of the input.
    void note_read(const input_file& input, std::string_view bytes);
    void note_open_record(std::uint64_t number, std::string_view payload);
    // The epoch of a record, which differs from that of its file if the record has grown.
    std::uint64_t epoch_of(std::uint64_t number, std::string_view payload, std::uint64_t file_epoch);

private:
    void load();
    void read_up_to(const input_file& input, std::uint64_t end);
    void save(bool syncs);
    void compact();

    sdk::host_ref host_;
    std::string journal_path_;
    std::string_view trailer_;
    std::optional<whole::journal> journal_;
    std::map<std::string, known_content> contents_;      // by absolute path; the empty path records that entries were dropped
    std::uint64_t records_ = 0, compacted_records_ = 0;  // of the journal
    bool is_loaded_ = false;
    std::string path_;
    known_content* current_ = nullptr;
    running_checksum read_;  // of the current file
};

}  // namespace mqb::file
