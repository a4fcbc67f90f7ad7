// The options and the schema that all files of one endpoint share.
#pragma once

#include "writing/shredder.hpp"

#include <mqb/sdk/format.hpp>

#include <mutex>

namespace mqb::parquet_format {

// A schema is immutable, and is replaced by one that takes every row that it took. A writer can therefore collect rows under an older
// schema without a lock, and adopt the current one before it writes. Threads: any.
class table {
public:
    // Throws bad_config.
    table(const config& options, sdk::format_settings settings);

    shared_schema schema() const;
    // Returns a schema that takes the row, or throws misfit and changes nothing.
    shared_schema widen_for(const json::node& row);
    // Returns the schema for a file whose types later files must keep.
    shared_schema freeze_types();
    // Whether a file can fix its layout without collecting a whole row group to infer types from.
    bool has_settled_types() const;

    std::string save_state() const;
    // Both require that no writer is open.
    void load_state(std::string_view state);
    void learn(sdk::byte_source file);

    const std::string& compression() const noexcept { return settings_.compression; }
    std::uint64_t row_group_bytes() const noexcept { return row_group_bytes_; }
    unknown_field_policy unknown_fields() const noexcept { return unknown_fields_; }

private:
    void start_from(std::string_view state);
    void warn_of_changed_types(const field& earlier) const;
    void continue_from(const field& earlier);

    sdk::format_settings settings_;
    std::uint64_t row_group_bytes_;
    unknown_field_policy unknown_fields_;
    mutable std::mutex mutex_;
    shared_schema schema_;
    bool has_earlier_file_ = false;
};

}  // namespace mqb::parquet_format
