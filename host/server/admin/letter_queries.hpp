// Reads and changes the dead-letter store for requests, on a thread of its own, so that a slow disk does not block the supervisor.
#pragma once

#include "host/runtime/scrubber.hpp"
#include "host/server/admin/letter_search.hpp"
#include "host/server/admin/server.hpp"
#include "host/server/state/wait_for_idle.hpp"
#include "host/state/waiting_archive.hpp"

#include <boost/asio/steady_timer.hpp>

namespace mqb::host::admin {

// Callbacks run on the thread of `control`.
class letter_queries {
public:
    using usage = std::vector<state::letter_archive::usage>;

    letter_queries(boost::asio::io_context& control, state::letter_location location, const scrubber& clean)
        : control_(control), location_(std::move(location)), clean_(clean) {}

    // Passes null if the store cannot be read, or if a state server takes more than two seconds.
    void read_usage(std::function<void(const usage*)> then);
    // As the latest read_usage found them. None if that failed.
    [[nodiscard]] const std::optional<std::vector<state::waiting_usage>>& waiting() const noexcept { return waiting_; }
    void list(const letter_search& search, requests::answer give);
    void group(const letter_search& search, const std::string& error_part, requests::answer give);
    // The preview of the message, with its `record`, whether the preview is `editable`, the `version` of its payload, and the preview
    // of the `original` if it was edited.
    void show(std::int64_t id, requests::answer give);
    // These two are refused if the payload no longer has `version`, unless that is empty.
    void edit(std::int64_t id, const std::string& payload, const std::string& version, requests::answer give);
    void restore(std::int64_t id, const std::string& version, requests::answer give);
    // {"deleted": COUNT}
    void remove(const state::letter_filter& filter, requests::answer give);
    // As state::first_replay_pass.
    void choose_replay_pass(const state::letter_filter& which, std::function<void(state::letter_filter)> then);
    // Searches the journal, whose entries refer to dead letters.
    void trace(const std::string& value, const std::string& route, requests::answer give);
    // False if the destructor would block.
    [[nodiscard]] bool finish_io() { return wait_for_idle(thread_) && (!trace_thread_ || wait_for_idle(*trace_thread_)); }

private:
    void report_usage(const usage* found);
    void respond(std::function<core::result<std::string>(state::letter_archive&)> query, requests::answer give);

    boost::asio::io_context& control_;
    const state::letter_location location_;
    const scrubber& clean_;
    std::vector<std::function<void(const usage*)>> usage_waiters_;
    std::optional<std::vector<state::waiting_usage>> waiting_;
    bool is_reading_usage_ = false;
    boost::asio::steady_timer usage_timer_{control_};
    std::optional<state::task_thread> trace_thread_;  // a search waits for the writers, which must not delay the metrics
    state::task_thread thread_;                       // the last member, so that it ends first
};

}  // namespace mqb::host::admin
