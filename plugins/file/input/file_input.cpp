#include "consumer.hpp"

#include <algorithm>

#include <mqb/sdk/source_metadata.hpp>

#include "checkpoint/position_command.hpp"
#include "file_look.hpp"
#include "gap_finder.hpp"
#include "path_pattern.hpp"
#include "small_file.hpp"

namespace mqb::file {
namespace {

// The lower limit leaves enough text to detect the layout of a CSV file.
std::size_t block_size_for(std::uint64_t byte_budget) noexcept {
    return byte_budget == 0 ? block::usual : std::clamp<std::size_t>(byte_budget / 4, 64 << 10, block::usual);
}

}  // namespace

config with_checkpoints(config chosen, const sdk::context& made) {
    if (!chosen.checkpoints_in_state || !chosen.is_group()) return chosen;
    chosen.checkpoint_directory = made.directory();
    chosen.lacks_state_directory = made.directory().empty();
    if (chosen.lacks_state_directory) chosen.resume = false;
    return chosen;
}

void require_state_directory(const config& settings) {
    if (!settings.lacks_state_directory) return;
    throw sdk::bad_config(
        "position_in_state_dir: this host runs without a state directory; give it one, or set this option or `resume` to false");
}

consumer::consumer(const sdk::context& made, config chosen)
    : sdk::consumer(made), config_(with_checkpoints(normalized(std::move(chosen), MQB_SIDE_CONSUMER), made)), drains_(made.drains()),
      is_pattern_(reads_pattern(config_)), files_(make_file_order(config_, host(), drains_, skipped_)),
      decoder_(
          host(), config_, [this](const std::string& text, bool is_warning) { is_warning ? host().warn(text) : host().info(text); },
          block_size_for(made.byte_budget())) {
    config_.source_metadata = config_.source_metadata || sdk::environment_asks_for_source();
    if (sdk::must_give_stamps(made) && record_stamps::are_possible(config_)) stamps_ = std::make_unique<record_stamps>(made, config_);
    if (stamps_ && config_.is_group()) marks_.emplace(config_, stamps_->directory());
    const bool rereads_files = config_.starts_over() && !config_.remove;
    // A followed path has positions only in a plain file. A stamp would not show that a compressed rotation repeats its original.
    config_.detects_compression = (is_pattern_ || rereads_files) && !stamps_;
    if (config_.detect_replacement && rereads_files && !made.directory().empty())
        contents_.emplace(made, config_.is_array() ? " \t\r\n]" : "");
    for (const std::string& text : config_.warnings()) host().warning("file source '", config_.path, "': ", text);
}

// Without a group the position is not saved: after a restart everything comes again, what was settled included. To a subscriber nothing
// does: the next one begins at the end.
sdk::promises consumer::promise(const config& settings) {
    const config chosen = normalized(settings, MQB_SIDE_CONSUMER);
    sdk::promises kept;
    kept.acknowledges(sdk::settles::prefix).needs_polling();
    if (chosen.is_subscriber()) kept.clear(MQB_ACKNOWLEDGES);
    if (chosen.is_group() || chosen.remove || chosen.move_to) kept.keeps_position();
    if (chosen.path == standard_input) kept.finite();
    if (record_stamps::are_possible(chosen)) kept.set(MQB_GIVES_STAMPS);
    return kept;
}

void consumer::connect() {
    try {
        if (files_->open()) has_begun_ = false;
    } catch (const sdk::failure& failed) {
        if (!config_.is_group() || config_.checkpoints_in_state || !is_forbidden_write(failed)) throw;
        throw sdk::bad_config(failed.what(), "; set `position_in_state_dir: true` to keep the position in the state directory");
    }
    if (files_->is_open() && !has_begun_) begin_file();
}

// The current file, from where it stands. What failed is done again.
void consumer::begin_file() {
    read_file& file = files_->current();
    has_begun_ = file_ended_ = ended_ = false;
    idle_.note_activity();
    packed_.reset();
    passed_.reset();
    const packing stored = file.packed ? *file.packed : stored_packing(config_, input());
    if (!stored.is_plain()) {
        // Nothing can be begun in the middle of a member. In the copy of a followed path, what was given comes again.
        input().go_to(0);
        packed_.emplace(input(), config_, stored.compression);
    }
    const std::uint64_t position = packed_ && is_pattern_ && !stamps_ ? file.settled : input().position();
    choose_epoch(position);
    asks_for_earlier_ = position == 0;
    try {
        start_decoding(position);
    } catch (const undecodable& error) { skip_file(error); }
    if (stamps_) stamps_->begin_file(is_binary(config_.format) ? input().position() : position);
    ++readings_;
    has_begun_ = true;
}

void consumer::start_decoding(std::uint64_t position) {
    const auto start = [this] { decoder_.start(subject_of(input().path()), config_.source(), files_->current().removed); };
    start();
    if (config_.format_by_name) {
        config_.choose_format(input().path());
        start();
    }
    if (position == 0) return;
    if (packed_) {
        passed_ = passed_text{position, {}, {}};
        return;
    }
    const std::uint64_t next = decoder_.resume(position, input().first_bytes(std::min<std::uint64_t>(position, decoder_.header_limit())));
    while (const std::uint64_t missing = decoder_.missing_earlier_bytes())
        decoder_.pass_earlier_bytes(input().bytes(position - missing, block::usual));
    if (next != position) input().go_to(next);
}

// The other files of a pattern continue.
void consumer::skip_file(const undecodable& error) {
    const bool is_content = packed_ && std::string_view(error.what()).starts_with("it begins with");
    const std::string text = with_subject(sdk::join(is_content ? "the content of " : "", subject_of(input().path())), error.what());
    if (!is_pattern_) throw sdk::bad_config(text);
    const std::string_view advice = stamps_ ? ". Exactly once does not detect compression, so `exclude` any compressed rotations" : "";
    skipped_.report(sdk::join(text, "; the rest of this file is skipped", advice), input().born());
    files_->close(decoder_.offset(), false);
}

// A record has the same number in each run only where reading begins with the first byte of the same content.
void consumer::choose_epoch(std::uint64_t position) {
    began_ = std::max({host().wall() / 1'000'000, began_ + 1, epoch_ + 1});
    const bool is_first = readings_ == 0 || files_->current().is_first_of_path;
    const bool is_new_stream = config_.detect_replacement && !input().can_change();
    if (is_new_stream && readings_ == 0)
        host().info("standard input counts as a new source, so an output with `name_by: source_position` writes all its records; ",
                    "if this run repeats the data of an earlier one, set `detect_replacement: false`");
    if (contents_) contents_->end_file();
    if (!config_.starts_over() || config_.remove || position > 0 || is_new_stream)
        epoch_ = began_;
    else if (contents_)
        epoch_ = contents_->begin_file(input(), !is_first, began_);
    else
        epoch_ = is_first ? content_epochs::no_epoch : began_;
}

sdk::status consumer::receive(sdk::receive_call& call) {
    require_state_directory(config_);
    if (stamps_) stamps_->require_intact();
    if (rewinds_ && !told_end_) {
        files_->rewind();
        postponed_.reset();
        has_begun_ = false;
    }
    rewinds_ = false;
    if (!files_->is_open()) {
        // Nothing matches yet.
        if (ended_ || !files_->open()) {
            told_end_ = ended_ = ended_ || call.drains();
            return ended_ ? end_of_input(call) : call.nothing_now();
        }
        has_begun_ = false;
    }
    if (!has_begun_ && !postponed_) begin_file();
    if (!postponed_ && !ended_) {
        auto batch = batches_.open();
        given& note = batch->extra;
        note.lane = lane_;
        note.settled = 0;
        note.ends.clear();
        decoder_.begin_batch(lane_, needs_ends() ? &note.ends : nullptr);
        time_slice slice(host());
        try {
            fill_or_skip(*batch, call, slice);
        } catch (const sdk::failure& failed) { postponed_ = failed; }
        if (batch->size() > 0) {
            note.file = files_->current().number;
            if (stamps_) note.stamped = stamps_->stamp(*batch, note.ends, input());
            files_->gave(batch->size());
            idle_.note_activity();
            return batches_.give(batch, call);
        }
        if (slice.has_expired()) return call.nothing_now();
    }
    // A failed route drops what it has not sent, so a drain first gets a provisional end and delivers the records before the fault.
    if (postponed_ && postponed_->answer == sdk::status::bad_config && call.drains() && batches_.has_outstanding()) return sdk::status::end;
    if (postponed_) throw *std::exchange(postponed_, {});
    told_end_ = ended_;
    note_waiting(call);
    free_buffers();
    if (ended_) return end_of_input(call);
    return !call.drains() && depends_only_on_file() ? idle_.answer(call, input(), config_.path) : call.nothing_now();
}

sdk::status consumer::end_of_input(const sdk::receive_call& call) {
    skipped_.require_none_at_end(call.drains() && batches_.has_outstanding());
    return sdk::status::end;
}

// Whether nothing but a change of the current file can bring a message.
bool consumer::depends_only_on_file() {
    if (is_pattern(config_.path) || config_.remove || packed_ || batches_.has_outstanding()) return false;
    return unfinished() == 0 && input().can_change() && !files_->current().lost;
}

void consumer::free_buffers() {
    batches_.trim();
    decoder_.trim();
}

void consumer::note_waiting(const sdk::receive_call& call) {
    if (ended_ || call.drains() || !config_.starts_over() || !input().can_change() || std::exchange(logged_waiting_, true)) return;
    host().info("file source '", config_.path, "': reached the end and is waiting for more data; use --drain to stop at the end");
}

// Returns false if there is nothing now.
bool consumer::read_bytes(bool drains) {
    if (is_closed()) return false;
    if (passed_) return pass_text();
    const std::span<char> room = decoder_.room();
    const std::optional<std::size_t> size = packed_ ? packed_->read(room) : input().read(room);
    if (const std::string garbage = packed_ ? packed_->take_garbage_report() : ""; !garbage.empty())
        skipped_.report(with_subject(subject_of(input().path()), garbage), input().born());
    if (size.value_or(0) == 0) return !size;
    if (contents_) contents_->note_read(input(), {room.data(), packed_ ? 0 : *size});
    decoder_.filled(*size);
    // A followed file may be in the middle of a write, so it is never refused.
    const bool is_first_read = !packed_ && input().position() == *size;
    if (is_first_read && input().has_end()) decoder_.check_size(input().size(), drains);
    return true;
}

// A file that does not have the expected text before its place is read from its beginning.
bool consumer::pass_text() {
    read_file& file = files_->current();
    const std::span<char> room = decoder_.room();
    const std::uint64_t stop = passed_->resumed_at ? passed_->end : std::min<std::uint64_t>(passed_->end, decoder_.header_limit());
    const std::optional<std::size_t> size = packed_->read(room.first(std::min(room.size(), stop - packed_->position())));
    const std::string_view text(room.data(), size.value_or(0));
    passed_->first_bytes += text.substr(0, decoder_.header_limit() - passed_->first_bytes.size());
    const std::size_t tail_size = file.original ? file.original->print.tail_size : 0;
    const auto tail_of = [tail_size](std::string_view bytes) { return bytes.substr(bytes.size() - std::min(bytes.size(), tail_size)); };
    passed_->last_bytes += tail_of(text);
    passed_->last_bytes = std::string(tail_of(passed_->last_bytes));
    if (!text.empty() && decoder_.missing_earlier_bytes() > 0) decoder_.pass_earlier_bytes(text);
    if (!passed_->resumed_at && packed_->position() == stop) passed_->resumed_at = decoder_.resume(passed_->end, passed_->first_bytes);
    const bool has_arrived = packed_->position() == passed_->end;
    if (!has_arrived && size != 0) return true;
    if (!has_arrived && input().is_cut()) return false;
    if (!has_arrived) packed_->end();
    const bool is_same_text = has_arrived && (!file.original || checksum(passed_->last_bytes) == file.original->print.tail);
    if (is_same_text && passed_->resumed_at == passed_->end) {
        if (file.original) host().info(subject_of(input().path()), " is a compressed rotation, and continues at byte ", passed_->end);
        passed_.reset();
        return true;
    }
    if (file.original && !file.original->step_back()) file.original.reset();
    file.settled = file.original ? file.original->print.place : 0;
    begin_file();
    return true;
}

void consumer::fill_or_skip(sdk::batch& to, const sdk::receive_call& call, time_slice& slice) {
    for (;;) {
        try {
            return fill(to, call, slice);
        } catch (const undecodable& error) { skip_file(error); }
    }
}

// Fills the batch with what is there of one file. Throws what is wrong with it.
void consumer::fill(sdk::batch& to, const sdk::receive_call& call, time_slice& slice) {
    bool is_idle = false;
    for (bool at_end = file_ended_, closes = false;;) {
        if (asks_for_earlier_ && input().position() > 0) {
            if (files_->has_earlier()) begin_file();
            asks_for_earlier_ = input().position() == 0;
        }
        files_->remember();
        const bool was_idle = std::exchange(is_idle, false);
        const bool takes_all = at_end || (was_idle && files_->has_left());
        if (!take(to, call, {at_end || was_idle, takes_all && !leaves_partial_record(), was_idle})) return;
        if (std::exchange(closes, false)) {
            if (to.size() > 0) return;
            files_->close(packed_->position(), true);
            at_end = false;
        }
        if (at_end) {
            if (file_ended_ && to.size() > 0) return;
            if (call.drains() && leaves_partial_record() && unfinished() > 0 && unfinished() != config_.footer_bytes)
                host().warning("file source '", input().path(), "' ends with a partial record of ", unfinished(),
                               " bytes, which is left for the next run; the file is still being written or is truncated");
            if (!file_ended_) {
                ended_ = call.drains() || input().is_over();  // else only the last record was
                return;
            }
            at_end = false;
            go_on();
        }
        if (!slice.allows_read()) return;
        if (read_bytes(call.drains()) || (asks_for_earlier_ && input().position() > 0)) continue;
        closes = at_end = packed_ && is_pattern_ && !is_closed() && !input().is_cut();
        if (closes) {
            end_packed();
            continue;
        }
        is_idle = has_idle_record(call.drains()) && !was_idle;
        if (is_idle) continue;
        if (!call.drains() && !is_closed()) report_unfinished_file();
        const file_order::sight further = files_->look(packed_ ? 0 : unfinished());
        if (further == file_order::sight::again) continue;
        if (further == file_order::sight::moved) {
            if (to.size() > 0) return;
            go_on();
            continue;
        }
        if (further == file_order::sight::full) return;
        file_ended_ = further == file_order::sight::ended;
        at_end = file_ended_ || input().is_over() || (call.drains() && input().has_end());
        if (config_.remove && !file_ended_ && unfinished() > 0) at_end = has_quiet_tail() && (call.drains() || !is_table(config_.format));
        if (!at_end) return;
        if (is_closed()) continue;
        if (packed_) end_packed();
    }
}

// Watches one file at a time, by its path, because a pattern moves on to other files.
void consumer::report_unfinished_file() {
    constexpr std::chrono::seconds patience{5};
    unfinished_file& watched = unfinished_file_;
    if (watched.is_reported || (config_.remove && !is_table(config_.format))) return;
    const auto now = std::chrono::steady_clock::now();
    if (watched.path.empty()) {
        const bool is_footer = config_.footer_bytes > 0 && unfinished() == config_.footer_bytes;
        if (config_.record_start && decoder_.unread().ends_with(config_.delimiter_text())) return;
        if (decoder_.has_unfinished_data() && !is_footer && input().can_change())
            watched = {input().path(), input().position(), now, false};
        return;
    }
    if (now - watched.since < patience) return;
    const std::string path = std::exchange(watched.path, {});
    watched.is_reported = look_at_path(path).value_or(file_look{}).size == watched.size;
    if (!watched.is_reported) return;
    host().warning("file source '", path, "': the last record is incomplete or has no delimiter, so it is not delivered yet. ",
                   "For finished files, use --drain, `exit_on_empty` or a `dir_spool` input (logged once)");
}

// A position saved inside a binary record or a character would shift everything after it.
bool consumer::leaves_partial_record() const {
    const bool may_grow = !packed_ && (!file_ended_ || is_pattern(config_.path));
    return (is_binary(config_.format) || decoder_.ends_inside_character()) && may_grow && (config_.is_group() || config_.remove);
}

// Of a file that was cut, what was unpacked of its last member may be half of a record that comes again.
void consumer::end_packed() {
    if (files_->current().lost)
        decoder_.discard_unread();
    else
        packed_->end();
}

// Where records are deleted the rest of a last one without delimiter would be lost to its reader: it is taken when nothing comes to it.
bool consumer::has_quiet_tail() {
    constexpr std::uint64_t quiet = 100'000'000;  // ns
    const std::uint64_t size = input().size() + files_->current().removed, now = host().now();
    if (size != std::exchange(tail_size_, size)) tail_since_ = now;
    return now - tail_since_ >= quiet;
}

// At the end of the data: whether a record of several lines has waited long enough, or could be lost by waiting.
bool consumer::has_idle_record(bool drains) {
    if (!config_.record_start || (drains && input().has_end())) return false;
    if (unfinished() == 0) {
        record_timers_.forget(input());
        return false;
    }
    if (files_->has_left() || !files_->can_hold()) return true;
    return record_timers_.idle_time(input(), host().now()) >= config_.record_timeout();
}

// With the next file; the batch is empty.
void consumer::go_on() {
    if (stamps_ && files_->current().lost) stamps_->note_truncation(input());
    files_->proceed();
    begin_file();
}

// Returns false if the batch is full. The host deals with a malformed record, and reading goes on behind it.
bool consumer::take(sdk::batch& to, const sdk::receive_call& call, data_end end) {
    if (is_closed() || passed_) return true;
    do {
        if (decoder_.has_malformed()) {
            if (!decoder_.add_malformed(to, call)) return false;
            name_source({to, to.size() - 1}, decoder_.records() - 1);
        }
        const std::uint32_t before = to.size();
        const bool has_room = decoder_.take(to, call, end);
        if (config_.source_metadata)
            for (std::uint32_t i = before; i < to.size(); ++i) name_source({to, i}, decoder_.records() - (to.size() - i));
        if (contents_ && end.ends_record && to.size() > before && decoder_.unread().empty())
            contents_->note_open_record(decoder_.records() - 1, sdk::view(to[to.size() - 1].payload));
        if (!has_room) return false;
    } while (decoder_.has_malformed());
    return true;
}

// The number begins anew with each reading, of which an epoch tells.
void consumer::name_source(sdk::added_message message, std::uint64_t number) {
    message.text("mqb.src.file_path", files_->current().bytes.path()).number("mqb.src.file_record", static_cast<std::int64_t>(number));
    const std::uint64_t epoch = contents_ ? contents_->epoch_of(number, sdk::view(message.raw().payload), epoch_) : epoch_;
    if (epoch != content_epochs::no_epoch) message.number("mqb.src.file_epoch", static_cast<std::int64_t>(epoch));
}

void consumer::settle(sdk::settle_call& call) {
    given& batch = batches_.of(call)->extra;
    if (batch.lane != lane_) return call.all_gone();
    if (files_->keeps_place() && call.size() > 0) files_->settle(batch.file, batch.ends[batch.settled + call.size() - 1], call.size());
    batch.settled += call.size();
    // Without a saved position, a batch that was freed unsettled is redelivered only by the next run.
    const bool has_settled_prefix = files_->keeps_place() || lane_ == 0;
    if (batch.stamped && batch.settled > 0 && has_settled_prefix) batch.stamped->floor = batch.ends[batch.settled - 1];
    call.all_ok();
}

void consumer::free_batch(void* raw) {
    const auto* batch = batches_.of(raw);
    if (batch->extra.lane == lane_ && batch->extra.settled < batch->size()) {
        ++lane_;
        rewinds_ = files_->keeps_place();
    }
    batches_.recycle(raw);
}

void consumer::exchange_positions(sdk::control_call& call) {
    const std::optional<sdk::position_report> request = sdk::decode_report(call.request());
    if (!request) throw sdk::rejected("the request is not a report of positions");
    if (!request->gaps.empty()) go_back(request->gaps);
    sdk::position_report response;
    if (marks_) response.marks = marks_->exchange(request->marks);
    call.answer(sdk::encode_report(response));
}

void consumer::go_back(std::span<const sdk::position_gap> gaps) {
    const gap_finder finder(config_, stamps_->directory());
    std::vector<lost_records> lost(gaps.size());
    std::ranges::transform(gaps, lost.begin(), [&](const sdk::position_gap& gap) { return finder.find(gap); });
    if (!files_->is_open()) files_->open();
    files_->go_back(lost);
    has_begun_ = false;
    readings_ = 0;
}

// "lag": the bytes behind what was given out. Only a file has an end to count to.
sdk::status consumer::control(sdk::control_call& call) {
    if (call.name() == sdk::checkpoint_control::name)
        return checkpoints_.start(call,
                                  [this](const sdk::checkpoint_request& request) { return handle_position_request(config_, request); });
    if (call.name() == sdk::positions_control && stamps_) {
        exchange_positions(call);
        return sdk::status::done;
    }
    if (call.name() != "lag" || !files_->is_open() || !input().has_end()) return sdk::status::unsupported;
    // Of a packed file: what was read of it.
    const std::uint64_t passed = packed_ ? input().position() : rewinds_ ? files_->current().settled : decoder_.offset();
    call.answer(sdk::join("{\"bytes\":", files_->behind(passed), '}'));
    return sdk::status::done;
}

}  // namespace mqb::file
