// A file that the input has open, for one entry of its table.
#pragma once

#include <map>
#include <memory>

#include "checkpoint/shared_front.hpp"
#include "file_look.hpp"
#include "format_layer.hpp"
#include "formats/packing.hpp"
#include "input_file.hpp"
#include "progress/progress_table.hpp"

namespace mqb::file {

struct open_file {
    explicit open_file(std::string path) : bytes(std::move(path)) {}
    open_file(const open_file&) = delete;
    open_file& operator=(const open_file&) = delete;
    ~open_file() {
        if (front) front->leave(this);
    }

    input_file bytes;
    std::uint64_t number = 0;  // of the entry
    file_id id;
    std::uint64_t last_use = 0;
    bool is_released = false;  // the entry no longer uses it

    // The reader begins anew with these whenever `reading` changes.
    std::uint64_t reading = 0;
    std::string origin;
    read_progress start;
    std::uint64_t earlier_size = 0;  // of a complete file that has grown since it was read
    file_look look;
    packing stored;
    bool is_matched = true;
    bool is_first_of_path = false;  // no other content was read under its path in this run, nor this one

    // Where acknowledged records are deleted, the reader's positions also count the bytes that were removed.
    std::shared_ptr<shared_front> front;
    std::uint64_t removed = 0;
};

using open_files = std::map<std::uint64_t, std::shared_ptr<open_file>>;  // by entry

inline file_id id_of(const file_look& look) noexcept { return {look.inode, look.born, look.device}; }
inline bool is_same_inode(const file_id& first, const file_id& second) noexcept {
    return first.inode == second.inode && first.born == second.born && first.device == second.device;
}

class descriptor_bytes final : public readable_bytes {
public:
    explicit descriptor_bytes(int descriptor) noexcept : descriptor_(descriptor) {}
    std::string read(std::uint64_t offset, std::size_t size) override { return bytes_at(descriptor_, offset, size); }

private:
    int descriptor_;
};

}  // namespace mqb::file
