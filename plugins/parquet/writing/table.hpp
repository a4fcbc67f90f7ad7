// The options and the schema that all files of one endpoint share.
#pragma once

#include "types/schema_cache.hpp"
#include "writing/shredder.hpp"
#include "writing/stated_types.hpp"

#include <mqb/sdk/format.hpp>

#include <mutex>

namespace mqb::parquet_format {

// A schema is immutable. Within a generation, it is replaced by one that takes every row that it took. A writer can therefore collect rows
// under an older schema without a lock, and adopt the current one before it writes. Threads: any.
class table {
public:
    // Throws bad_config.
    table(const config& options, sdk::format_settings settings);

    shared_schema schema() const;
    // Returns a schema that takes the row, or throws misfit and changes nothing.
    shared_schema widen_for(const json::node& row);
    // Throws types::type_error.
    std::shared_ptr<stated_types> types_of(std::string_view notation);
    // Returns a schema that includes the types. If they are new and the row does not fit, it throws misfit and changes nothing.
    shared_schema include(stated_types& stated, const json::node& row, bool repeats_rows);
    // Returns the schema for a file whose types later files must keep.
    shared_schema freeze_types();
    // Whether a file can fix its layout without collecting a whole row group to infer types from.
    bool has_settled_types() const;

    std::string save_state() const;
    // Both require that no writer is open.
    void load_state(std::string_view state);
    void learn(sdk::byte_source file);

    void warn(std::string_view text) const { settings_.warn(text); }
    const std::string& compression() const noexcept { return settings_.compression; }
    std::uint64_t row_group_bytes() const noexcept { return row_group_bytes_; }
    unknown_field_policy unknown_fields() const noexcept { return unknown_fields_; }

private:
    void replace_schema(const std::shared_ptr<field>& candidate, const json::node& row);
    void start_from(std::string_view state);
    void warn_of_changed_types(const field& earlier) const;
    void continue_from(const field& earlier);

    sdk::format_settings settings_;
    std::uint64_t row_group_bytes_;
    unknown_field_policy unknown_fields_;
    bool infers_fractions_;
    mutable std::mutex mutex_;
    shared_schema schema_;
    types::schema_cache<stated_types> stated_;
    bool has_earlier_file_ = false;
};

}  // namespace mqb::parquet_format
