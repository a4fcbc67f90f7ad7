// The format of a backup: the line "mqbridge-backup 1", records, and the SHA-256 sum of all that in 64 hexadecimal digits.
// A record is its kind, three little-endian 64-bit integers (its number and the sizes of its key and value), its key and its value.
#pragma once

#include "core/sha256_sum.hpp"
#include "host/unique_fd.hpp"

#include <cstdint>
#include <istream>
#include <optional>
#include <string>
#include <string_view>

namespace mqb::host::state_tools {

// An upper-case kind begins a section, which the records after it fill.
enum class record_kind : char {
    deployment = 'D',  // the backup is of a state server; key: the deployment
    table = 'T',       // key: a table of the server
    store = 'S',       // key: the name of an embedded store's table; number: 1 if the store exists
    path = 'P',        // key: a path as a route file has it, or empty for the state directory
    entry = 'e',       // number: its expiry in nanoseconds since 1970, or 0
    block = 'b',       // key: what the file's name adds to the path; value: its next bytes
};

struct backup_record {
    record_kind kind = record_kind::entry;
    std::string key;
    std::string value;
    std::uint64_t number = 0;
};

// The file gets its name only when it is complete. Errors: std::runtime_error.
class backup_writer {
public:
    explicit backup_writer(std::string path);
    ~backup_writer();

    void add(record_kind kind, std::string_view key, std::string_view value = {}, std::uint64_t number = 0);
    void finish();

private:
    void flush();
    void check(int error) const;

    std::string path_;
    std::string staged_;
    std::string buffer_;
    core::sha256_sum sum_;
    unique_fd file_;
};

// Throws std::runtime_error for a damaged backup.
class backup_reader {
public:
    // Begins at the start of the stream.
    explicit backup_reader(std::istream& stream);

    // Compares the checksum, and leaves no record to read.
    void verify();
    // An entry or a block is in a section of its kind, and a block does not leave its path.
    [[nodiscard]] std::optional<backup_record> next();

private:
    std::string take(std::uint64_t size);
    std::uint64_t take_number();

    std::istream& stream_;
    std::uint64_t remaining_ = 0;  // before the checksum
    record_kind section_ = record_kind::deployment;
};

}  // namespace mqb::host::state_tools
