// Deletes or moves the acknowledged files of an inbox. Failures are thrown as sdk::failure.
//
// A producer can replace a file at any moment. So the file is first renamed to a hidden name, and is removed only if it is still the one
// that was delivered and has no writer. Otherwise, and after a crash, it gets its name back.
#pragma once

#include "late_writes.hpp"

namespace mqb::file::whole {

// On a network file system, nothing reveals a writer on another machine, so `delete` needs a stated `stable_for`.
// `volume_type` is the f_type of statfs. Returns a warning, or an empty text.
std::string check_remote_delete(const config& settings, std::uint32_t volume_type);

class file_remover {
public:
    // The settings must outlive it.
    file_remover(sdk::host_ref host, const config& settings) : host_(host), settings_(settings), late_writes_(host) {}

    // Checks that files can be removed.
    void prepare(bool drains) const;
    // Restores the files that a crash has left hidden. A running route hides files in the same way.
    void recover_all(bool drains) const;
    void remove(const listed_file& delivered);
    void report_late_writes() { late_writes_.report(); }

private:
    void recover(const std::string& taken) const;
    void restore(const std::string& taken, const std::string& path) const;
    // Returns false if the file has to stay.
    bool dispose_of(const std::string& taken, const listed_file& delivered);

    const sdk::host_ref host_;
    const config& settings_;
    late_writes late_writes_;
};

}  // namespace mqb::file::whole
