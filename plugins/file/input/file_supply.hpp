// Gives an input the files to read, and takes its reports about them.
#pragma once

#include "open_file.hpp"
#include "progress/completeness.hpp"

namespace mqb::file {

// Positions are those of the reader. Failures are thrown as sdk::failure. Threads: one at a time.
class file_supply {
public:
    virtual ~file_supply() = default;

    virtual void connect() = 0;
    // The file that has something to read, or null. Call it only when the previous file is at its end or was given up.
    virtual std::shared_ptr<open_file> next(bool drains) = 0;
    // After next() has returned null: whether that is final.
    [[nodiscard]] virtual bool is_exhausted(bool drains) const = 0;
    // After next() has returned null: how long there will be nothing, in ns.
    [[nodiscard]] virtual std::int64_t idle_time() const = 0;

    // Whether the reader should treat the file as ended although it has grown, so that the other files are read too.
    [[nodiscard]] virtual bool is_turn_over(const open_file& /*file*/) const { return false; }
    // The reader has read all bytes that are there.
    virtual ending judge_end(open_file& file) = 0;
    virtual void note_given(open_file& file, std::uint32_t messages, const read_progress& progress) = 0;
    virtual void note_end(open_file& file, const read_progress& progress, bool has_rest) = 0;
    virtual void note_cut(open_file& /*file*/) {}
    virtual void note_damage(open_file& /*file*/) {}
    virtual void note_cut_record(open_file& /*file*/) {}
    // The file has changed while it was read, so nothing of this reading is given.
    [[nodiscard]] virtual bool discard_if_changed(open_file& /*file*/) { return false; }

    // `progress.dead_letters` counts only these messages. It cannot fail; save() completes it.
    virtual void settle(std::uint64_t /*number*/, std::uint32_t /*messages*/, const read_progress& /*progress*/) {}
    virtual void save() {}
    virtual void rewind() {}
    // The bytes that are left to read, if `reading` is at `position`. No value: that is unknown.
    virtual std::optional<std::uint64_t> lag(const open_file* reading, std::uint64_t position) = 0;
};

}  // namespace mqb::file
