// A store can complete an upload after its sender has given up or died. If the keys were listed in between, the same positions are
// written again with other boundaries, and so under another key.
#pragma once

#include "uploader.hpp"

#include <map>

namespace mqb::object_store {

// Prevents that for the uploads of this process, and reports it for those of another. Threads: one.
class late_uploads {
public:
    // `objects` must outlive it.
    late_uploads(sdk::host_ref host, uploader& objects) : host_(host), uploader_(objects) {}

    // The upload has failed, but may still complete.
    void add_uncertain(const upload& object) { uncertain_.push_back({object.key, object.content}); }
    // Before listing. A late completion then only replaces an object with itself. Errors: as for bucket.
    void repeat_uncertain();

    // The object continues where another process stopped, so that process's last upload would begin at the same position.
    // `created_ms` is the time of its first record.
    void watch(const std::string& key, std::size_t stem_size, std::int64_t created_ms);
    void check_due();
    void check_all() noexcept;

private:
    struct watched_object {
        std::string key, key_start;
        std::int64_t created_ms;
        std::chrono::seconds delay{1};
    };

    bool report_overlap(const watched_object& object);

    sdk::host_ref host_;
    uploader& uploader_;
    std::vector<upload> uncertain_;
    std::multimap<broker::clock::time_point, watched_object> watched_;  // by the time of the next check
};

}  // namespace mqb::object_store
