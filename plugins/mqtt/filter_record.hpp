// The filters to which an input has subscribed its session. MQTT cannot list them, so a later run needs this to unsubscribe.
#pragma once

#include <mqb/sdk/context.hpp>

#include <string>
#include <vector>

namespace mqb::mqtt {

// Two files in the state directory for each session and server, with one filter on each line. A missing file is an empty one.
//
//   filters-…  Gains a filter before the input subscribes, and loses it after the broker has confirmed its removal.
//   former-…   Gains a removed filter before that, and keeps it, because the session can have its messages for any time.
//
// Threads: one.
class filter_record {
public:
    filter_record(const sdk::context& creation, std::vector<std::string> filters);

    // Before connecting: adds the route's filters, and returns the recorded ones that the route no longer has.
    std::vector<std::string> open(std::string_view client_id, std::string_view address);
    // After the broker has confirmed that the session has none of those.
    void forget_removed() { save(path_, filters_); }
    // All that this or an earlier run has removed.
    const std::vector<std::string>& former() const noexcept { return former_; }

private:
    void add_former(const std::string& path, const std::vector<std::string>& removed);
    void save(const std::string& path, const std::vector<std::string>& filters);

    const sdk::host_ref host_;
    const std::string directory_;       // empty: nothing is stored
    std::vector<std::string> filters_;  // sorted
    std::vector<std::string> former_;
    std::string path_;
    bool has_warned_ = false;
};

}  // namespace mqb::mqtt
