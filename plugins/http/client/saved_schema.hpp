// Keeps a format's state, such as an inferred schema, in the state directory, so that the bodies of the next run agree with this one's.
#pragma once

#include "formats/format.hpp"
#include "support/checkpoint_file.hpp"

namespace mqb::http {

// Threads: one at a time.
class saved_schema {
public:
    // Restores the state of `format`, which must outlive it. Throws bad_config.
    saved_schema(const sdk::context& context, formats::format& format);

    // Before sending a body.
    void save();

private:
    void restore(const support::checkpoint_file& file);

    sdk::host_ref host_;
    formats::format& format_;
    std::optional<support::checkpoint_file> file_;  // none without a state directory
    std::string state_;
    bool has_warned_ = false;
};

}  // namespace mqb::http
