// What the table of progress knows of the file system: a listing, and questions about the listed files.
#pragma once

#include <compare>
#include <expected>
#include <memory>
#include <optional>
#include <vector>

#include "fingerprint.hpp"

namespace mqb::file {

struct file_id {
    std::uint64_t inode = 0;
    std::uint64_t born = 0;  // in ns since 1970; 0 if the file system does not tell, and a reused inode is then known only by its content
    std::uint64_t device = 0;
    std::uint64_t name = 0;  // a checksum, if the name is part of the message, so that another name makes another file

    auto operator<=>(const file_id&) const = default;
};

enum class selection {
    matched,    // by `path`
    related,    // beside the matched files, under a name that rotation or compression can have given to one of them
    elsewhere,  // a known file under any other name, or a related name in a subdirectory
    excluded,
    detached,  // only an open descriptor leads to it; `path` is the last one that it had
};

struct listed_file {
    std::string path;
    file_id id;
    std::uint64_t size = 0;
    std::int64_t changed = 0;  // in ns since 1970
    selection kind = selection::matched;
};

struct file_listing {
    std::vector<listed_file> files;  // the matched ones first, in the order of their names
    bool is_wide = false;            // it has also searched the subdirectories, and all names, for the files that are sought
};

// Both in ns.
struct moment {
    std::int64_t steady = 0, wall = 0;
};

enum class writer_state {
    absent,    // no process has the file open for writing
    closed,    // the last one that wrote has closed it
    unclosed,  // it has changed, and no closing has followed; a change by its path, such as a truncation, has none
    present,   // a process has it open for writing
    unknown,
};

class probed_file : public readable_bytes {
public:
    virtual std::uint64_t size() = 0;
    virtual std::int64_t changed() = 0;
    virtual bool is_packed(std::string_view first_bytes) = 0;  // compressed or encrypted
    // The end of the last complete record before `size`.
    virtual std::uint64_t end_of_records(std::uint64_t size) = 0;
    virtual writer_state writers() = 0;
    // Fills `empty` with the text, which ends at any damage. No value: that takes longer, so ask again after a later listing.
    virtual std::optional<text_outline> outline(const text_outline& empty, bool unpacks) = 0;
};

enum class probe_failure {
    moved,  // its path no longer names it
    denied,
};

// Its functions may throw. The table stays valid, and the next listing repeats the step.
class file_probe {
public:
    virtual ~file_probe() = default;

    virtual std::expected<std::unique_ptr<probed_file>, probe_failure> open(const listed_file& file) = 0;
    virtual bool is_at_its_path(const listed_file& file) = 0;
    // Whether a file with this path would be matched.
    virtual bool matches(const std::string& path) = 0;
};

}  // namespace mqb::file
