// Remembers outside the target what an output has committed, and so notices a target that was restored or has failed over.
#pragma once

#include <mqb/base/time_printer.hpp>
#include <mqb/sdk/mark_journal.hpp>
#include <mqb/sdk/position_options.hpp>

#include <functional>

namespace mqb::sdk {

// The target lacks the message of a mark.
struct mark_loss {
    log_position resume{};     // it lacks nothing up to here
    bool is_absent = false;    // it has no record of the log
    bool is_passed = false;    // it would skip the message
    bool is_unproven = false;  // it may have lost only its positions, and would then get the messages twice
    log_position top{};        // it has nothing above
};

inline constexpr std::string_view unproven_loss_obstacle = "the target has no stored positions, but may still have the data";

// Reads the target, and returns one result for each mark.
using mark_check = std::function<std::vector<std::optional<mark_loss>>(std::span<const commit_mark>)>;

// A mark is intact, lost, or awaited: the input has gone back, but the message has not been written again.
// Invariants: while a mark is lost, find() throws, so nothing is written. A mark that is not intact stays in the journal until the output
// has reached it or its loss is accepted, so a crash repeats the repair. Threads: one.
class position_witness {
public:
    static constexpr std::size_t max_marks = 10'000;

    // Marks count only for the same `identity`. Leave the server's address out of it, because a failover can change that.
    position_witness(const context& creation, std::string_view identity, std::string_view accept_loss_until)
        : position_witness(creation.host(), creation.directory(), join(creation.path(), ':', identity), accept_loss_until) {}

    position_witness(host_ref host, std::string_view directory, std::string_view identity, std::string_view accept_loss_until)
        : host_(host), output_(base::to_hex(view_of_hash(stamp_hash_of(identity)).substr(0, 8))),
          accepted_ms_(accepted_loss_ms(accept_loss_until)), journal_(host, directory.empty() ? "" : join(directory, "/marks.jsonl")) {
        for (const commit_mark& mark : journal_.read())
            if (mark.output == output_) entries_[key_of(mark)].mark = mark;
        if (!journal_.has_file()) adopt(exchange_marks_in_memory(output_, {}));
        trim();
    }

    // Unproven losses up to this RFC 3339 time count as proven.
    void read_again_until(std::string_view time) { read_again_ms_ = read_again_ms(time); }

    [[nodiscard]] bool is_empty() const noexcept { return entries_.empty(); }
    // Other writers of the target may not have noticed their losses yet.
    [[nodiscard]] bool is_in_doubt() const noexcept { return clock::now() < doubt_end_; }

    // After a commit, and before its messages are confirmed. It sets the mark's output and time.
    void note(commit_mark mark) {
        const auto [place, is_new] = entries_.try_emplace(key_of(mark));
        entry& known = place->second;
        if (known.loss) return;
        if (!is_new) mark.origin = std::min(mark.origin, known.mark.origin);
        if (known.is_awaited && mark.end < known.mark.end) {
            known.repair_mark = std::move(mark);
            return;
        }
        mark.output = output_;
        mark.time_ms = static_cast<std::uint64_t>(std::chrono::system_clock::now().time_since_epoch() / std::chrono::milliseconds(1));
        known.mark = std::move(mark);
        known.is_awaited = false;
        known.is_reported = false;
        known.is_adopted = false;
        if (!journal_.append(known.mark)) save();
        trim();
    }

    // Throws bad_config if the target has lost a mark.
    void require_intact() const {
        if (has_loss_) throw bad_config(loss_text(), "; the route recovers when it is restarted");
    }

    // The mark that a transaction must verify before it writes to this log, or null. Throws like require_intact().
    [[nodiscard]] const commit_mark* find(std::string_view log, std::string_view incarnation) const {
        require_intact();
        const auto found = entries_.find(key(log, incarnation));
        if (found == entries_.end()) return nullptr;
        const entry& known = found->second;
        if (!known.is_awaited) return &known.mark;
        return known.repair_mark ? &*known.repair_mark : nullptr;
    }

    // Where find() returns null: throws like report() if the target has lost more since the input went back.
    void verify_rewind(std::string_view log, std::string_view incarnation,
                       const std::function<std::optional<mark_loss>(const commit_mark&)>& check) {
        const auto found = entries_.find(key(log, incarnation));
        if (found == entries_.end() || !found->second.is_awaited) return;
        const entry& known = found->second;
        const std::optional<mark_loss> loss = check(known.mark);
        if (loss && std::max(loss->resume, known.mark.origin) < known.rewind_position) report(known.mark, *loss);
    }

    // A message up to here may come from the backup, so finding it again says nothing about later commits.
    [[nodiscard]] log_position restored_top(std::string_view log, std::string_view incarnation) const {
        const auto found = entries_.find(key(log, incarnation));
        return found == entries_.end() ? log_position() : found->second.restored_top;
    }

    // False: commits may have followed the last known one, because a source gets the marks later than the acknowledgements.
    [[nodiscard]] bool has_own_mark(std::string_view log, std::string_view incarnation) const {
        const auto found = entries_.find(key(log, incarnation));
        return found != entries_.end() && (!found->second.is_adopted || found->second.is_awaited);
    }

    // Without its own mark, the output cannot tell lost messages from filtered ones. `is_unusual`: the route has skipped none before.
    void report_unwritten(std::string_view log, log_position written, log_position reached, bool is_unusual) const {
        if (host_.raw() == nullptr) return;
        host_.log(is_unusual ? MQB_LOG_WARNING : MQB_LOG_INFO, "the target has ", detail::percent_encoded(log), " up to position ",
                  position_text(written), ", but the input continues at ", position_text(reached),
                  ". This host has no record of whether messages between were written; ",
                  "if the target was restored or has failed over, check that it has them");
    }

    // Also of an awaited mark.
    [[nodiscard]] std::optional<log_position> origin_of(std::string_view log, std::string_view incarnation) const {
        const auto found = entries_.find(key(log, incarnation));
        if (found == entries_.end()) return std::nullopt;
        return found->second.mark.origin;
    }

    // For a result of find(), which it invalidates. Throws bad_config unless the loss is accepted.
    void report(const commit_mark& mark, mark_loss loss) {
        record(key_of(mark), loss);
        save();
        require_intact();
    }

    // For marks that say nothing about the present target.
    void forget_if(const std::function<bool(const commit_mark&)>& is_void) {
        if (std::erase_if(entries_, [&](const auto& item) { return !item.second.loss && is_void(item.second.mark); }) != 0) save();
    }

    // For each new connection. It does nothing before the route has started.
    void reconnect(const mark_check& check) {
        if (!has_started_) return;
        doubt_end_ = clock::now() + doubt_period;
        for (auto& [name, known] : entries_) known.is_awaited = false;
        verify(check);
    }

    // Answers the control. An output that cannot read its target at any time calls the three functions below instead.
    std::string serve(std::string_view request_json, const mark_check& check) {
        constexpr std::size_t max_probed_marks = 256;
        const position_report request = decode_report(request_json).value_or(position_report());
        is_dry_run_ = request.is_dry_run;
        const bool has_adopted = adopt(request.marks);
        if (request.is_full_copy) forget_lost_marks(check);
        if (request.is_start || has_adopted)
            verify(check);
        else if (has_started_ && clock::now() >= next_probe_)
            verify(check, max_probed_marks);
        return respond(request);
    }

    // Takes the marks that the source has carried from other hosts. True: one of them was new.
    bool adopt(std::span<const commit_mark> marks) {
        bool has_adopted = false;
        for (const commit_mark& mark : marks) {
            if (mark.output != output_) continue;
            const auto [place, is_new] = entries_.try_emplace(key_of(mark));
            commit_mark& known = place->second.mark;
            const log_position origin = is_new ? mark.origin : std::min(known.origin, mark.origin);
            if (is_new || mark.end > known.end) {
                known = mark;
                place->second.is_adopted = true;
                has_adopted = true;
            }
            known.origin = origin;
        }
        return has_adopted;
    }

    // A target loses its last commits. If it has a much later one, an absent record was deleted on purpose.
    void verify(const mark_check& check, std::size_t max_count = SIZE_MAX) {
        constexpr std::uint64_t deletion_margin_ms = 60'000;
        next_probe_ = clock::now() + std::chrono::seconds(5);
        if (entries_.empty()) return;
        const std::vector<commit_mark> marks = newest_marks(max_count);
        const std::vector<std::optional<mark_loss>> losses = check(marks);
        std::uint64_t intact_ms = 0;
        bool is_changed = false;
        for (std::size_t i = 0; i < marks.size(); ++i) {
            const std::optional<mark_loss>& loss = losses.at(i);
            const key name = key_of(marks[i]);
            if (!loss) {
                intact_ms = std::max(intact_ms, marks[i].time_ms);
                continue;
            }
            const auto known = entries_.find(name);
            if (known == entries_.end() || known->second.mark != marks[i]) continue;  // the check has finished a transaction
            if (known->second.is_awaited && !loss->is_passed) continue;
            is_changed = true;
            if (loss->is_absent && !has_loss_ && marks[i].time_ms + deletion_margin_ms < intact_ms)
                entries_.erase(name);
            else
                record(name, *loss);
        }
        if (is_changed) save();
    }

    std::string respond(const position_report& request) {
        has_started_ = has_started_ || request.is_start;
        if (request.is_rewound) await_gaps();
        position_report response;
        if (has_loss_) describe_loss(response);
        for (auto& [name, known] : entries_)
            if (!request.is_start && !std::exchange(known.is_reported, true)) response.marks.push_back(known.mark);
        return encode_report(response);
    }

private:
    using clock = std::chrono::steady_clock;
    using key = std::pair<std::string, std::string>;
    static constexpr std::chrono::seconds doubt_period{60};

    struct entry {
        commit_mark mark;
        std::optional<mark_loss> loss;
        log_position rewind_position;            // while it is awaited: where the input has gone back to
        std::optional<commit_mark> repair_mark;  // and the last commit since
        log_position restored_top;
        bool is_awaited = false;
        bool is_reported = true;
        bool is_adopted = false;
    };

    static key key_of(const commit_mark& mark) { return {mark.log, mark.incarnation}; }

    static std::string range_text(const commit_mark& mark, const mark_loss& loss) {
        return join(detail::percent_encoded(mark.log), " after position ", position_text(loss.resume), " up to ", position_text(mark.end));
    }

    [[nodiscard]] std::vector<commit_mark> newest_marks(std::size_t max_count) const {
        std::vector<commit_mark> marks;
        marks.reserve(entries_.size());
        for (const auto& [name, known] : entries_) marks.push_back(known.mark);
        std::ranges::sort(marks, std::greater(), &commit_mark::time_ms);
        marks.resize(std::min(marks.size(), max_count));
        return marks;
    }

    void save() {
        if (is_dry_run_) return;
        journal_.replace(newest_marks(SIZE_MAX));
        if (!journal_.has_file()) exchange_marks_in_memory(output_, newest_marks(has_loss_ ? SIZE_MAX : 0));
    }

    void trim() {
        if (entries_.size() <= max_marks + max_marks / 10 || has_loss_) return;
        const std::vector<commit_mark> marks = newest_marks(SIZE_MAX);
        for (const commit_mark& mark : std::span(marks).subspan(max_marks)) entries_.erase(key_of(mark));
    }

    void record(const key& name, mark_loss loss) {
        entry& known = entries_.at(name);
        loss.resume = std::max(loss.resume, known.mark.origin);
        if (known.mark.time_ms > accepted_ms_) {
            known.loss = loss;
            if (has_started_ && !has_loss_ && host_.raw() != nullptr) host_.count("target_losses", 1);  // the host restarts the route
            has_loss_ = true;
            return;
        }
        host_.warning("accept_loss_until: continuing without the messages of ", range_text(known.mark, loss));
        entries_.erase(name);
    }

    // A full copy repairs every loss but that of a deletion. The source has dropped its marks, so it gets the intact ones again.
    void forget_lost_marks(const mark_check& check) {
        if (entries_.empty()) return;
        const std::vector<commit_mark> marks = newest_marks(SIZE_MAX);
        const std::vector<std::optional<mark_loss>> losses = check(marks);
        const auto is_absent = [](const std::optional<mark_loss>& loss) { return loss && loss->is_absent && !loss->is_unproven; };
        const bool is_new_target = std::ranges::all_of(losses, is_absent);
        for (std::size_t i = 0; i < marks.size(); ++i) {
            if (!losses.at(i)) continue;
            if (!is_new_target)
                host_.warning("the target lacks ", range_text(marks[i], *losses[i]),
                              "; the new copy does not remove what was deleted in that range, so it needs an empty target");
            entries_.erase(key_of(marks[i]));
        }
        for (auto& [name, known] : entries_) known.is_reported = false;
        save();
    }

    void await_gaps() {
        for (auto& [name, known] : entries_) {
            if (!known.loss) continue;
            known.is_awaited = true;
            known.rewind_position = known.loss->resume;
            known.restored_top = known.loss->top;
            known.repair_mark.reset();
            known.loss.reset();
        }
        has_loss_ = false;
        save();
        doubt_end_ = clock::now() + doubt_period;
    }

    [[nodiscard]] std::string loss_text() const {
        constexpr std::size_t max_ranges = 16;
        std::string text = "the target has lost commits, as after a restore or a failover: it lacks ";
        std::size_t count = 0;
        for (const auto& [name, known] : entries_) {
            if (!known.loss) continue;
            if (count < max_ranges) text += join(count == 0 ? "" : ", ", range_text(known.mark, *known.loss));
            ++count;
        }
        if (count > max_ranges) text += join(", and messages of ", count - max_ranges, " more logs");
        return text;
    }

    void describe_loss(position_report& response) const {
        std::uint64_t newest_ms = 0;
        bool is_unproven = false;
        for (const auto& [name, known] : entries_) {
            if (!known.loss) continue;
            response.gaps.push_back({known.mark.log, known.mark.incarnation, known.loss->resume, known.mark.end});
            newest_ms = std::max(newest_ms, known.mark.time_ms);
            if (known.loss->is_unproven && known.mark.time_ms > read_again_ms_) is_unproven = true;
            if (known.loss->is_passed) response.obstacle = "another writer has since stored later positions";
        }
        if (response.gaps.size() >= max_marks) response.obstacle = "more logs may be affected than the output remembers";
        std::string time;
        base::append_utc_time(time, static_cast<std::int64_t>(newest_ms / 1000), static_cast<std::uint32_t>(newest_ms % 1000) * 1'000'000);
        response.loss = loss_text();
        if (is_unproven && response.obstacle.empty()) {
            response.obstacle = unproven_loss_obstacle;
            response.remedy = join("If it has the data, set `accept_loss_until: \"", time, "\"` on the output to continue; ",
                                   "any of these messages that it lacks are then lost. ",
                                   "If it has none of these messages, set `read_again_until: \"", time, "\"` to write them again");
            return;
        }
        response.remedy = join("Restore a later state of the target, or set `accept_loss_until: \"", time,
                               "\"` on the output to continue without these messages");
    }

    host_ref host_;
    std::string output_;
    std::uint64_t accepted_ms_;
    std::uint64_t read_again_ms_ = 0;
    mark_journal journal_;
    std::map<key, entry> entries_;
    clock::time_point next_probe_;
    clock::time_point doubt_end_;
    bool has_loss_ = false;
    bool has_started_ = false;
    bool is_dry_run_ = false;
};

}  // namespace mqb::sdk
