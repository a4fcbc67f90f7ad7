// Keeps a format's state, such as an inferred schema, in the store, so that the objects of all runs and replicas agree.
#pragma once

#include "bucket.hpp"
#include "object_writer.hpp"

namespace mqb::object_store {

// Each change is a new, numbered version that only one output can create, and only after loading the one before.
// Threads: one. Errors: as for bucket.
class saved_schema {
public:
    // `writer` must outlive it.
    saved_schema(const sdk::context& context, const config& options, object_writer& writer);

    // While no writer is open. Without a saved state, the format learns from the newest object.
    void restore(bucket& store);
    // Before storing objects. Throws disconnected if another output has changed the state; discard the objects then, and restore.
    void save(bucket& store);

private:
    std::string key_of(std::uint64_t version) const;
    std::uint64_t newest_version(bucket& store) const;
    void load(bucket& store);
    void learn(bucket& store);
    std::optional<object_info> newest_object(bucket& store) const;

    sdk::host_ref host_;
    object_writer& writer_;
    const bool has_one_directory_;
    std::string directory_, key_, saved_;
    std::uint64_t next_version_ = 0;
    bool is_restored_ = false, is_denied_ = false;
};

}  // namespace mqb::object_store
