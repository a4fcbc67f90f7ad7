// The one listing of an input: the matching files, their rotations, and the known files wherever they are now.
#pragma once

#include <unordered_set>

#include "files/skipped_files.hpp"
#include "input_plan.hpp"
#include "open_file.hpp"
#include "path_pattern.hpp"

namespace mqb::file {

// Failures are thrown as sdk::failure. Threads: one at a time.
class file_lister {
public:
    // The plan and `skipped` must outlive it.
    file_lister(sdk::host_ref host, const input_plan& plan, files::skipped_files& skipped);

    file_listing list(const progress_table& table, const open_files& descriptors, bool is_wide, bool missing_is_final);
    [[nodiscard]] bool matches(const std::string& path) const;
    // Those of the last listing.
    [[nodiscard]] const std::set<std::string>& directories() const noexcept { return directories_; }

private:
    using name_list = std::vector<std::pair<std::string, file_id>>;

    // Returns false if a name has vanished meanwhile.
    bool scan(const progress_table& table, bool missing_is_final, file_listing& listing);
    bool add_matched(const std::vector<std::string>& paths, file_listing& listing);
    bool add_related(const std::string& directory, const std::vector<std::string>& matched, file_listing& listing) const;
    void add_known(const progress_table& table, file_listing& listing) const;
    void search(const progress_table& table, file_listing& listing) const;
    [[nodiscard]] std::optional<std::string> matching_original(const std::string& path, bool is_excluded) const;
    [[nodiscard]] selection kind_of(const std::string& path, selection unless_excluded) const;

    sdk::host_ref host_;
    const input_plan& plan_;
    const config& settings_;
    files::skipped_files& skipped_;
    const files::pattern pattern_;
    std::set<std::string> directories_;
    name_list unmatched_;                            // of the last scan
    std::unordered_set<std::uint64_t> passed_over_;  // the checksums of the paths that were reported
};

// The marker that shows this file to be complete, if it is there.
std::optional<std::string> find_marker(const config& settings, const std::string& path);

}  // namespace mqb::file
