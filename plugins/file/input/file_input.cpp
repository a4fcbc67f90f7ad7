#include "file_input.hpp"

#include "checkpoint/position_command.hpp"
#include "gap_finder.hpp"
#include "stream_supply.hpp"
#include "streamed_reader.hpp"
#include "whole_reader.hpp"

namespace mqb::file {

file_input::file_input(const sdk::context& context, config settings, std::function<bool()> should_stop)
    : host_(context.host()), plan_(context, std::move(settings)), skipped_(host_) {
    const config& chosen = plan_.settings;
    std::unique_ptr<format> file_format = chosen.reads_complete_files() ? make_input_format(context, plan_) : nullptr;
    if (plan_.gives_stamps) stamps_ = std::make_unique<record_stamps>(context, chosen);
    if (stamps_ && chosen.is_group()) marks_.emplace(chosen, stamps_->directory());
    if (chosen.path == standard_input) {
        supply_ = std::make_unique<stream_supply>(host_, plan_);
    } else {
        mqb_publisher* const target = chosen.report_to ? context.publisher_child(chosen.report_to.path) : nullptr;
        auto files = std::make_unique<tracked_files>(host_, plan_, skipped_, outcome_report(host_, target, std::move(should_stop)));
        files_ = files.get();
        supply_ = std::move(files);
    }
    if (file_format)
        reader_ = std::make_unique<whole_reader>(host_, plan_, std::move(file_format), *supply_, skipped_);
    else
        reader_ = std::make_unique<streamed_reader>(context, plan_, *supply_, skipped_, stamps_.get());
    for (const std::string& text : chosen.warnings()) host_.warning("file source '", chosen.path, "': ", text);
}

// Without a group the position is not saved: after a restart everything comes again, what was settled included. To a subscriber nothing
// does: the next one begins at the end.
sdk::promises file_input::promise(const config& settings) {
    const config chosen = normalized(settings, MQB_SIDE_CONSUMER);
    sdk::promises kept;
    kept.acknowledges(sdk::settles::prefix);
    if (chosen.is_subscriber()) kept.clear(MQB_ACKNOWLEDGES);
    if (chosen.is_group() || chosen.remove || chosen.move_to) kept.keeps_position();
    if (chosen.path == standard_input) kept.finite();
    if (record_stamps::are_possible(chosen)) kept.set(MQB_GIVES_STAMPS);
    return kept;
}

std::optional<sdk::status> file_input::receive(sdk::receive_call& call) {
    plan_.require_state_directory();
    if (stamps_) stamps_->require_intact();
    is_busy_ = false;
    if (!postponed_ && !has_ended_) {
        auto batch = batches_.open();
        try {
            fill(*batch, batch->extra, call);
        } catch (const sdk::failure& failed) { postponed_ = failed; }
        if (batch->size() > 0) {
            reader_->finish_batch(*batch, batch->extra);
            return batches_.give(batch, call);
        }
    }
    // A failed route drops what it has not sent, so a drain first gets a provisional end and delivers the records before the fault.
    if (postponed_ && postponed_->answer == sdk::status::bad_config && call.drains() && batches_.has_outstanding()) return sdk::status::end;
    if (postponed_) throw *std::exchange(postponed_, {});
    if (is_busy_) return std::nullopt;
    batches_.trim();
    if (!file_) reader_->rest();
    if (!has_ended_) {
        note_waiting(call);
        return std::nullopt;
    }
    const bool is_provisional = call.drains() && batches_.has_outstanding();
    skipped_.require_none_at_end(is_provisional);
    if (files_ != nullptr && !is_provisional) files_->require_all_removed();
    return sdk::status::end;
}

// With the messages of one file.
void file_input::fill(sdk::batch& batch, batch_origin& origin, const sdk::receive_call& call) {
    origin.lane = lane_;
    origin.records = origin.settled = origin.applied = 0;
    origin.ends.clear();
    origin.lines.clear();
    origin.stamped.reset();
    for (time_slice slice(host_); batch.size() == 0;) {
        is_busy_ = !slice.allows_read();
        if (is_busy_) return;
        if (!file_) file_ = supply_->next(call.drains());
        if (!file_) {
            has_ended_ = supply_->is_exhausted(call.drains());
            return;
        }
        origin.number = file_->number;
        if (reader_->fill(file_, batch, origin, call, slice)) file_.reset();
    }
}

void file_input::note_waiting(const sdk::receive_call& call) {
    const config& chosen = plan_.settings;
    if (call.drains() || !chosen.starts_over() || files_ == nullptr || chosen.reads_complete_files()) return;
    if (!std::exchange(has_logged_waiting_, true))
        host_.info("file source '", chosen.path, "': reached the end and is waiting for more data; use --drain to stop at the end");
}

const input_file* file_input::only_source() const {
    return files_ == nullptr || file_ || is_busy_ || batches_.has_outstanding() ? nullptr : files_->only_source();
}

void file_input::report_late_writes() {
    if (files_ != nullptr) files_->report_late_writes();
}

void file_input::disconnect() {
    report_late_writes();
    if (files_ != nullptr) files_->report_unread_writes();
}

void file_input::settle(sdk::settle_call& call) {
    batch_origin& origin = batches_.of(call)->extra;
    if (origin.lane != lane_) return call.all_gone();
    const std::uint32_t end = origin.settled + call.size();
    if (plan_.awaits_acknowledgements() && end > origin.applied) {
        std::uint64_t dead_letters = 0;
        if (plan_.settings.removes_files())
            for (const sdk::settle_entry entry : call)
                dead_letters += entry.index() >= origin.applied && entry.reason() == "dead_lettered" ? 1U : 0U;
        const std::uint64_t lines = origin.lines.empty() ? 0 : origin.lines[end - 1];
        const std::uint64_t records = plan_.rules.counts_bytes ? lines : origin.records + end;
        supply_->settle(origin.number, end - origin.applied, {origin.ends[end - 1], records, dead_letters});
        origin.applied = end;
    }
    if (plan_.awaits_acknowledgements()) supply_->save();
    origin.settled = end;
    // Without a saved position, a batch that was freed unsettled is redelivered only by the next run.
    const bool has_settled_prefix = plan_.awaits_acknowledgements() || lane_ == 0;
    if (origin.stamped && end > 0 && has_settled_prefix) origin.stamped->floor = origin.ends[end - 1];
    call.all_ok();
}

void file_input::free_batch(void* batch) {
    const auto* const freed = batches_.of(batch);
    const bool is_returned = freed->extra.lane == lane_ && freed->extra.settled < freed->size();
    batches_.recycle(batch);
    if (!is_returned) return;
    ++lane_;
    if (!plan_.awaits_acknowledgements() || has_ended_) return;
    file_.reset();
    postponed_.reset();
    supply_->rewind();
}

void file_input::exchange_positions(sdk::control_call& call) {
    const std::optional<sdk::position_report> request = sdk::decode_report(call.request());
    if (!request) throw sdk::rejected("the request is not a report of positions");
    if (!request->gaps.empty()) {
        files_->connect();
        const gap_finder finder(files_->known_files(), stamps_->directory());
        std::vector<lost_records> lost;
        for (const sdk::position_gap& gap : request->gaps) lost.push_back(finder.find(gap));
        files_->go_back(lost);
        file_.reset();
    }
    sdk::position_report response;
    if (marks_) response.marks = marks_->exchange(request->marks);
    call.answer(sdk::encode_report(response));
}

// "lag": the bytes behind what was given out.
sdk::status file_input::control(sdk::control_call& call) {
    if (call.name() == sdk::checkpoint_control::name)
        return checkpoints_.start(
            call, [this](const sdk::checkpoint_request& request) { return handle_position_request(host_, plan_, request); });
    if (call.name() == sdk::positions_control && stamps_) {
        exchange_positions(call);
        return sdk::status::done;
    }
    const std::optional<std::uint64_t> bytes = call.name() == "lag" ? supply_->lag(file_.get(), reader_->position()) : std::nullopt;
    if (!bytes) return sdk::status::unsupported;
    call.answer(sdk::join("{\"bytes\":", *bytes, '}'));
    return sdk::status::done;
}

}  // namespace mqb::file
