// Where an input keeps its progress between runs: a file, or an object.
#pragma once

#include "aws/signature.hpp"
#include "bucket.hpp"
#include "support/checkpoint_file.hpp"

namespace mqb::object_store {

// Threads: one. Errors: as for bucket.
class saved_position {
public:
    // Requires `cursor_id`. `with` and `state` must outlive it.
    saved_position(sdk::host_ref host, const config& with, const std::string& state_directory, aws::endpoint_state& state)
        : name_(sdk::join(with.url, ':', with.cursor_id.value_or(""))) {
        if (!with.checkpoint_store && state_directory.empty())
            throw sdk::bad_config("cursor_id: needs checkpoint_store, or a state directory such as that of `copy --state-dir`");
        const std::string place = with.checkpoint_store.value_or(state_directory + "/positions.json");
        if (const auto path = support::checkpoint_path(place))
            file_.emplace(*path, name_);
        else
            bucket_ = open_bucket(host, with, location("checkpoint_store", place), state);
    }

    std::optional<std::string> load() const { return file_ ? file_->load() : bucket_->get(key()); }
    void save(std::string text) const {
        file_ ? file_->save(text) : bucket_->put(key(), std::make_shared<const std::string>(std::move(text)));
    }

private:
    std::string key() const { return sdk::join("cursor-", aws::sha256_hex(name_).substr(0, 32), ".json"); }

    const std::string name_;
    std::optional<support::checkpoint_file> file_;
    std::unique_ptr<bucket> bucket_;
};

}  // namespace mqb::object_store
