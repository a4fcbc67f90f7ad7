// Deletes or moves the acknowledged files of an inbox. Failures are thrown as sdk::failure.
//
// A producer can replace a file at any moment. So the file is first renamed to a hidden name, and is removed only if it is still the one
// that was delivered and has no writer. Otherwise, and after a crash, it gets its name back.
#pragma once

#include <mqb/sdk/host.hpp>

#include "config.hpp"
#include "progress/file_probe.hpp"

namespace mqb::file {

// On a network file system, nothing reveals a writer on another machine, so `delete` needs a stated `stable_for` or a marker.
// `volume_type` is the f_type of statfs. Returns a warning, or an empty text.
std::string check_remote_delete(const config& settings, std::uint32_t volume_type);

// Whether the path names this file, unchanged.
bool is_found_at(const listed_file& delivered, const std::string& path);

class file_remover {
public:
    // The settings must outlive it.
    file_remover(sdk::host_ref host, const config& settings) : host_(host), settings_(settings) {}

    // Checks that files can be removed.
    void prepare() const;
    // Restores the files that a crash has left hidden. A running route hides files in the same way.
    void recover_all(bool drains) const;
    // Moves the file to `directory`, or deletes it if there is none. Returns its new path, which is empty after a deletion, or no value
    // if it has to stay.
    [[nodiscard]] std::optional<std::string> remove(const listed_file& delivered, const std::optional<std::string>& directory) const;

private:
    void recover(const std::string& taken) const;
    void restore(const std::string& taken, const std::string& path) const;
    [[nodiscard]] std::optional<std::string> dispose_of(const std::string& taken, const listed_file& delivered,
                                                        const std::optional<std::string>& directory) const;

    const sdk::host_ref host_;
    const config& settings_;
};

}  // namespace mqb::file
