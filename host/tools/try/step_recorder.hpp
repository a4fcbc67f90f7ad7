// Sorts the events of a trial into the history of each message.
#pragma once

#include "host/runtime/scrubber.hpp"
#include "host/tools/test/trial.hpp"

#include <deque>
#include <mutex>

namespace mqb::host {

enum class step_result {
    received,
    created,
    held,
    replaced,
    routed,
    changed,
    unchanged,
    skipped,
    dropped,
    failed,
    failed_and_passed,
    delivered
};

// What one point has done with one message. It contains no secrets.
struct step_record {
    std::string path, name, type;
    step_result result = step_result::held;
    std::string reason = {};
    written_message before = {};
    std::optional<written_message> after = {};  // if it went on or was delivered
    std::vector<std::string> log = {};
    std::string source = {};  // FILE:LINE of a step
    std::vector<std::string> notes = {};
};

struct message_history {
    std::vector<std::size_t> number;  // {2} is the sample's second message, and {2, 1} the first that a step has made after getting it
    std::deque<step_record> steps = {};
    std::string outcome = {};  // as under `settled` in a test; empty for a message that a step has made
    std::size_t offspring = 0;
};

struct try_report {
    std::string route;
    std::deque<message_history> messages;
    std::vector<std::string> warnings;
    std::string error;  // why the route did not keep running

    [[nodiscard]] std::vector<step_record*> records_at(std::string_view path);
};

// Messages are told apart by their ids. Threads: any.
class step_recorder final : public trial_witness {
public:
    step_recorder(const test_case& test, const scrubber& secrets);
    // Once, after the trial.
    [[nodiscard]] try_report finish(const observations& seen);

private:
    using id_bytes = decltype(core::message::id);
    struct visit {
        message_history* history = nullptr;
        step_record* record = nullptr;
    };

    void on_event(const core::point_event& event) noexcept override;
    void on_stop() noexcept override;
    core::log_level lowest() const noexcept override { return core::log_level::debug; }
    void write(core::log_level level, std::string_view route, std::string_view path, std::string_view text) noexcept override;
    void write_uncollapsed(core::log_level level, std::string_view route, std::string_view path, std::string_view text) noexcept override;
    std::string without_secrets(std::string_view text) const override { return secrets_.clean(text); }

    void note_definitions(const core::endpoint_definition& endpoint);
    // These need the mutex.
    void note_input(const core::point_event& event);
    void note_entry(const core::point_event& event);
    void note_result(const core::point_event& event);
    void note_creation(const core::point_event& event);
    step_record& add_record(message_history& history, const core::point& where);

    const scrubber secrets_;
    std::map<std::string, std::string> endpoint_types_;  // by path, before they were mocked
    std::map<std::string, std::string> step_sources_;    // by path
    std::mutex mutex_;
    try_report report_;
    std::multimap<id_bytes, message_history*> unread_;
    std::map<id_bytes, message_history*> histories_;
    std::multimap<std::pair<const core::point*, id_bytes>, visit> open_;  // entered, and without a result so far
    std::map<std::string, visit, std::less<>> latest_;                    // the last entry, by path
    message_history* current_ = nullptr;                                  // the last that the input has read
    std::size_t bytes_ = 0;
    bool is_stopped_ = false;
};

}  // namespace mqb::host
