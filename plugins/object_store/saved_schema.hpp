// Keeps a format's state, such as an inferred schema, in the store, so that the objects of the next run agree with those of this one.
#pragma once

#include "bucket.hpp"
#include "formats/format.hpp"

namespace mqb::object_store {

// Threads: one. Errors: as for bucket.
class saved_schema {
public:
    // `format` must outlive it. `extension` is that of the output's objects.
    saved_schema(const sdk::context& context, const config& options, formats::format& format, std::string extension);

    // While no writer is open. Without a saved state, the format learns from the newest object.
    void restore(bucket& store);
    // Before storing objects.
    void save(bucket& store);

private:
    void load(bucket& store);
    void learn(bucket& store);
    std::optional<object_info> newest_object(bucket& store) const;

    sdk::host_ref host_;
    formats::format& format_;
    const bool has_one_directory_;
    std::string extension_, directory_, key_, saved_;
    bool is_restored_ = false, is_denied_ = false;
};

}  // namespace mqb::object_store
