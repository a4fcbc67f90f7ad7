// Logs where an input starts to read, and why.
#pragma once

#include <mqb/sdk/host.hpp>

#include "config.hpp"

namespace mqb::file {

// `position` is a phrase such as "byte 12, the position".
inline void log_saved_start(sdk::host_ref host, const config& settings, std::string_view position) {
    const bool overrides_start = settings.start || settings.read_from_tail;
    const std::string_view option = settings.start ? "`start`" : "`read_from_tail`";
    const std::string note = overrides_start ? sdk::join("; this overrides ", option, " until `mqbridge checkpoint reset`") : "";
    host.info("file source '", settings.path, "': resumes at ", position, " of the group '", settings.group.value_or(""), "'", note);
}

// For an input without a saved position. A drain is expected to read the whole file, so that is only a debug line.
inline void log_new_start(sdk::host_ref host, const config& settings, bool drains) {
    if (settings.path == standard_input || settings.lacks_state_directory) return;
    const std::string subject = sdk::join("file source '", settings.path, "': starts at ");
    if (settings.is_group()) {
        const std::string_view place = settings.read_from_tail ? "the end" : "the beginning";
        host.info(subject, place, ", because the group '", settings.group.value_or(""), "' has no saved position");
        return;
    }
    if (settings.is_subscriber()) {
        host.info(subject, "the end and saves no position, so existing records are skipped");
        return;
    }
    const std::int32_t level = drains ? MQB_LOG_DEBUG : MQB_LOG_INFO;
    if (settings.remove) {
        host.log(level, subject, "the first unacknowledged record, because `delete` removes the others");
        return;
    }
    host.log(level, subject, "the beginning and saves no position, so each start repeats all records; set `resume: true` to save one");
}

}  // namespace mqb::file
