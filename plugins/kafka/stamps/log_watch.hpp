// Relates stamps to the logs in the state topic: under which reader a log is stored, and whether the topic still has its last commit.
#pragma once

#include "../config.hpp"
#include "state.hpp"

#include <mqb/sdk/log_overlap.hpp>
#include <mqb/sdk/stamp_marks.hpp>

namespace mqb::kafka::stamps {

// A mark names its set by the state topic's id, a space and the stored log. The marks of another topic id are void: the records
// usually outlive a deleted state topic, so going back would repeat them all. Threads: one.
class log_watch {
public:
    // `stored` must outlive it.
    log_watch(const sdk::context& context, const config& settings, std::string_view state_topic, state& stored)
        : host_(context.host()), state_(stored), policy_(settings.on_new_reader),
          witness_(context, state_topic, settings.accept_loss_until.value_or("")) {}

    [[nodiscard]] sdk::position_witness& witness() noexcept { return witness_; }
    void note_lost_records() noexcept { has_lost_records_ = true; }

    // After each takeover, when the state is complete.
    void verify(const std::string& topic_id) {
        stored_logs_.clear();
        name_prefix_ = topic_id + ' ';
        const bool may_be_recreated = topic_id.find_first_not_of('A') == std::string::npos && !state_.has_logs();
        witness_.forget_if([&](const sdk::commit_mark& mark) { return may_be_recreated || !mark.note.starts_with(name_prefix_); });
        const auto check = [this](std::span<const sdk::commit_mark> marks) { return losses_of(marks); };
        if (std::exchange(has_lost_records_, false)) witness_.reconnect(check);
        witness_.verify(check);
    }

    // The stamp with the log under which its source is stored. Throws bad_config at a new reader, as on_new_reader says.
    sdk::stamp resolve(sdk::stamp stamp) {
        if (stamp.is_id() || (!has_reader(stamp) && !sdk::log_overlap::is_possible(stamp))) return stamp;
        auto found = stored_logs_.find(key_of(stamp));
        if (found == stored_logs_.end()) found = stored_logs_.emplace(key_, admit_reader(stamp)).first;
        stamp.log = found->second;
        return stamp;
    }

    // For a resolved stamp. Null for an id or a replay.
    sdk::log_progress* progress_of(const sdk::stamp& stamp) {
        if (stamp.is_id() || stamp.is_replay()) return nullptr;
        if (const auto found = pending_.find(key_of(stamp)); found != pending_.end()) return &found->second;
        const sdk::committed_set empty;
        const sdk::committed_set* const written = state_.find_written(stamp);
        sdk::log_progress progress(witness_, sdk::source_of(stamp), stamp.incarnation, written != nullptr ? *written : empty,
                                   sdk::join(name_prefix_, stamp.log));
        return &pending_.emplace(key_, std::move(progress)).first->second;
    }
    void commit() {
        for (auto& [key, progress] : pending_) progress.confirm();
        pending_.clear();
    }
    void roll_back() noexcept { pending_.clear(); }

private:
    static bool has_reader(const sdk::stamp& stamp) noexcept { return sdk::source_of(stamp).size() != stamp.log.size(); }

    // An empty set records that its reader began after everything that was written, so that it did not mean to write the source again.
    std::string admit_reader(const sdk::stamp& stamp) {
        std::string log = has_reader(stamp) ? state_.stored_log_of(stamp) : std::string(stamp.log);
        if (log == stamp.log) check_overlap(stamp);
        if (log == stamp.log || policy_ == sdk::new_reader_policy::skip || stamp.is_replay() || state_.find_written(stamp)) return log;
        sdk::stamp stored = stamp;
        stored.log = log;
        const sdk::committed_set* const written = state_.find_written(stored);
        if (written != nullptr && stamp.end <= written->top()) throw sdk::bad_config(sdk::new_reader_error(stamp.log, log));
        state_.add_reader(stamp);
        return log;
    }

    void check_overlap(const sdk::stamp& stamp) {
        if (!sdk::log_overlap::is_possible(stamp) || state_.find_written(stamp) != nullptr) return;
        const sdk::log_overlap overlap(stamp);
        for (const auto& [log, incarnation] : state_.logs_of(overlap.family())) {
            const sdk::committed_set* const written = state_.find_written(sdk::position_stamp(log, incarnation, {}, {}, {}));
            if (written != nullptr) overlap.check(host_, log, incarnation, *written);
        }
    }

    const std::string& key_of(const sdk::stamp& stamp) {
        key_.assign(stamp.log);
        key_.push_back('\0');
        return key_.append(stamp.incarnation);
    }

    std::vector<std::optional<sdk::mark_loss>> losses_of(std::span<const sdk::commit_mark> marks) {
        std::vector<std::optional<sdk::mark_loss>> losses;
        losses.reserve(marks.size());
        for (const sdk::commit_mark& mark : marks) {
            const std::string_view name = sdk::set_name_of(mark);
            sdk::stamp stamp;
            stamp.log = name.substr(name.find(' ') + 1);
            stamp.incarnation = mark.incarnation;
            losses.push_back(sdk::loss_of(mark, state_.find_written(stamp)));
        }
        return losses;
    }

    sdk::host_ref host_;
    state& state_;
    sdk::new_reader_policy policy_;
    sdk::position_witness witness_;
    std::map<std::string, std::string> stored_logs_;
    std::map<std::string, sdk::log_progress> pending_;  // of the open transaction
    std::string name_prefix_;
    std::string key_;
    bool has_lost_records_ = false;
};

}  // namespace mqb::kafka::stamps
