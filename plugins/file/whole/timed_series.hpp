// Writes files that are named by their path, which may be a template, and by the time at which they were finished.
#pragma once

#include "file_series.hpp"
#include "output/rolled_files.hpp"
#include "staged_file.hpp"

namespace mqb::file::whole {

class timed_series final : public file_series {
public:
    // The state directory may be empty.
    timed_series(output_context& context, std::string_view state_directory);

    void open() override;

private:
    bool find_key(const record& entry, std::string& path) override;
    std::size_t write_file(const std::string& path, std::span<const record> records) override;
    void create_directories_of(const std::string& path) const;
    void select_path(const std::string& path);
    void publish(staged_file& file);

    // For a template, this file names the newest output, because a new path has no earlier file to take the schema from.
    std::string newest_note_;
    bool has_schema_ = false;
    std::string path_;
    std::optional<rolled_files> files_;  // of path_
};

}  // namespace mqb::file::whole
