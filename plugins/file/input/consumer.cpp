#include "consumer.hpp"

#include <algorithm>

#include <mqb/sdk/source_metadata.hpp>

#include "checkpoint/position_command.hpp"
#include "file_look.hpp"
#include "formats/intake/file_start.hpp"
#include "formats/intake/raw_intake.hpp"
#include "gap_finder.hpp"
#include "line_counter.hpp"
#include "path_pattern.hpp"
#include "small_file.hpp"

namespace mqb::file {
namespace {

// A block that has grown for a long record is not filled with the next ones: what was never written takes no memory.
constexpr std::size_t most_read = 1 << 20;

// The lower limit leaves enough text to detect the layout of a CSV file.
std::size_t block_size_for(std::uint64_t byte_budget) noexcept {
    return byte_budget == 0 ? block::usual : std::clamp<std::size_t>(byte_budget / 4, 64 << 10, block::usual);
}

std::unique_ptr<intake> configured_intake(const config& settings) {
    return settings.keep_empty_lines ? formats::make_raw_intake(settings, true) : make_intake(settings, settings.source());
}

void drop_line_end(std::string& record, char delimiter) {
    if (!record.ends_with(delimiter)) return;
    record.pop_back();
    if (delimiter == '\n' && record.ends_with('\r')) record.pop_back();
}

}  // namespace

config with_checkpoints(config chosen, const sdk::context& made) {
    if (!chosen.checkpoints_in_state || !chosen.is_group()) return chosen;
    chosen.checkpoint_directory = made.directory();
    chosen.lacks_state_directory = made.directory().empty();
    if (chosen.lacks_state_directory) chosen.mode = read_mode::consume;
    return chosen;
}

void require_state_directory(const config& settings) {
    if (!settings.lacks_state_directory) return;
    throw sdk::bad_config(
        "position_in_state_dir: this host runs without a state directory; give it one, or set this option or `resume` to false");
}

consumer::consumer(const sdk::context& made, config chosen)
    : sdk::consumer(made), config_(with_checkpoints(normalized(std::move(chosen), MQB_SIDE_CONSUMER), made)), drains_(made.drains()),
      files_(make_file_order(config_, host(), drains_)), block_(block_size_for(made.byte_budget())), intake_(configured_intake(config_)) {
    config_.source_metadata = config_.source_metadata || sdk::environment_asks_for_source();
    if (sdk::must_give_stamps(made) && record_stamps::are_possible(config_)) stamps_ = std::make_unique<record_stamps>(made, config_);
    if (stamps_ && config_.is_group()) marks_.emplace(config_, stamps_->directory());
    const bool rereads_files = config_.mode == read_mode::consume && !config_.remove;
    if (config_.detect_replacement && rereads_files && !made.directory().empty())
        contents_.emplace(made, config_.is_array() ? " \t\r\n]" : "");
    for (const std::string& text : config_.warnings(MQB_SIDE_CONSUMER)) host().warning("file source '", config_.path, "': ", text);
}

// Without a group the position is not saved: after a restart everything comes again, what was settled included. To a subscriber nothing
// does: the next one begins at the end.
sdk::promises consumer::promise(const config& settings) {
    const config chosen = normalized(settings, MQB_SIDE_CONSUMER);
    sdk::promises kept;
    kept.acknowledges(sdk::settles::prefix).needs_polling();
    if (chosen.mode == read_mode::subscribe) kept.clear(MQB_ACKNOWLEDGES);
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
    const std::uint64_t position = input().position();
    pass_on_warnings();
    has_begun_ = false;
    idle_.note_activity();
    block_.clear();
    intake_ = configured_intake(config_);
    broken_ = {};
    packed_.reset();
    if (!config_.packed().is_plain()) packed_.emplace(input(), config_, config_.max_record_bytes);
    file_ended_ = false;
    ended_ = false;
    begin_ = position;
    records_ = lines_ = undecoded_size_ = 0;
    decoder_ = text_decoder();
    choose_epoch(position);
    start_known_ = position > 0;
    asks_for_earlier_ = position == 0;
    if (position > 0) resume(position);
    if (stamps_) stamps_->begin_file(begin_);
    ++readings_;
    has_begun_ = true;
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
    if (config_.mode != read_mode::consume || config_.remove || position > 0 || is_new_stream)
        epoch_ = began_;
    else if (contents_)
        epoch_ = contents_->begin_file(input(), !is_first, began_);
    else
        epoch_ = is_first ? content_epochs::no_epoch : began_;
}

// Behind what the file begins with.
void consumer::resume(std::uint64_t position) {
    if (is_binary(config_.format)) {
        // The position may have been saved with another format or record length.
        const std::uint64_t partial =
            position < config_.header_bytes ? position : (position - config_.header_bytes) % config_.record_bytes.value_or(1);
        begin_ = position - partial;
        if (begin_ > 0) intake_->resume({});
        if (partial > 0) input().go_to(begin_);
        return;
    }
    constexpr std::size_t most_header = 1 << 20;
    const std::string first =
        input().first_bytes(std::min<std::uint64_t>(position, config_.format == record_format::raw ? 4 : most_header));
    const file_start start = look_at_start(first, true, config_.format, config_.encoding_kind());
    if (!start.problem.empty()) throw sdk::bad_config("file source '", config_.path, "' ", start.problem);
    decoder_ = config_.decoder(start.encoding);
    // The end of a file is found by its last line feed, which is the first byte of a UTF-16LE character.
    const bool splits_character = decoder_.is_utf16() && position % 2 != 0;
    if (splits_character) input().go_to(position + 1);
    std::string text;
    config_.decoder(start.encoding).append(std::string_view(first).substr(start.skip), text);
    if (splits_character && position <= most_header) text += config_.delimiter_byte();
    if (!intake_->resume(text))
        throw sdk::bad_config("file source '", config_.path, "' has no CSV header in its first ", first.size(), " bytes");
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
            return ended_ ? sdk::status::end : call.nothing_now();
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
        intake_->begin(*batch, lane_, needs_ends() ? &note.ends : nullptr);
        time_slice slice(host());
        try {
            fill(*batch, note.ends, call, slice);
        } catch (const sdk::failure& failed) { postponed_ = failed; }
        pass_on_warnings();
        if (batch->size() > 0) {
            note.file = files_->current().number;
            if (stamps_) note.stamped = stamps_->stamp(*batch, note.ends, input());
            files_->gave(batch->size());
            idle_.note_activity();
            return batches_.give(batch, call);
        }
        if (slice.has_expired()) return call.nothing_now();
    }
    if (postponed_) throw *std::exchange(postponed_, {});
    told_end_ = ended_;
    note_waiting(call);
    free_buffers();
    if (ended_) return sdk::status::end;
    return !call.drains() && depends_only_on_file() ? idle_.answer(call, input(), config_.path) : call.nothing_now();
}

// Whether nothing but a change of the current file can bring a message.
bool consumer::depends_only_on_file() {
    if (is_pattern(config_.path) || config_.remove || packed_ || batches_.has_outstanding()) return false;
    return unfinished() == 0 && input().can_change() && !files_->current().lost;
}

void consumer::free_buffers() {
    batches_.trim();
    block_.trim();
    std::string().swap(decoded_);
}

void consumer::note_waiting(const sdk::receive_call& call) {
    if (ended_ || call.drains() || config_.mode != read_mode::consume || !input().can_change() || std::exchange(logged_waiting_, true))
        return;
    host().info("file source '", config_.path, "': reached the end and is waiting for more data; use --drain to stop at the end");
}

// The number of bytes that were read from the file.
std::size_t consumer::read_into_block() {
    const std::span<char> room = block_.room();
    const std::size_t size = read(room.first(std::min(room.size(), most_read)));
    if (contents_ && size > 0) contents_->note_read(input(), {room.data(), packed_ ? 0 : size});
    if (decoder_.converts())
        decode_into_block({room.data(), size});
    else
        block_.filled(size);
    return size;
}

// `bytes` may lie in the free part of the block.
void consumer::decode_into_block(std::string_view bytes) {
    decoded_.clear();
    decoder_.append(bytes, decoded_);
    if (decoder_.take_first_invalid()) host().warning("file source '", input().path(), "': ", invalid_bytes_warning);
    block_.append(decoded_);
    undecoded_size_ += bytes.size();
}

void consumer::drop_from_block(std::size_t size) {
    if (decoder_.converts()) undecoded_size_ -= decoder_.source_size(block_.unread().substr(0, size));
    decoder_.drop(size);
    block_.drop(size);
}

// The line, from 1, of this offset in the block. Lines of raw records are not counted.
std::uint64_t consumer::line_at(std::size_t offset) const {
    if (config_.format == record_format::raw || is_binary(config_.format)) return 0;
    return 1 + lines_ + count_lines(block_.unread().substr(0, offset), intake_->line_end());
}

std::string consumer::line_name(std::uint64_t line) const {
    return sdk::join("line ", line, begin_ > 0 ? sdk::join(" after byte ", begin_) : std::string());
}

// Fills the batch with what is there of one file. Throws what is wrong with it.
void consumer::fill(sdk::batch& to, std::vector<std::uint64_t>& ends, const sdk::receive_call& call, time_slice& slice) {
    bool is_idle = false;
    for (bool at_end = file_ended_;;) {
        if (asks_for_earlier_ && input().position() > 0) {
            if (files_->has_earlier()) {
                begin_file();
                intake_->begin(to, lane_, needs_ends() ? &ends : nullptr);
            }
            asks_for_earlier_ = input().position() == 0;
        }
        files_->remember();
        if (broken_.whole && !put_aside(to, ends, call)) return;
        look seen;
        const std::uint32_t before = to.size();
        const bool was_idle = std::exchange(is_idle, false);
        intake_->set_idle(was_idle);
        const bool takes_all = at_end || (was_idle && files_->has_left());
        if (knows_start(at_end || was_idle, call.drains())) seen = take(takes_all && !leaves_partial_record(), to, ends, call);
        if (seen.what == found::too_much) keep(seen);
        if (is_broken(seen.what)) set_aside(seen);
        const bool has_only_messages = !intake_->took_extra_lines() && (seen.what == found::record || seen.what == found::more);
        lines_ = has_only_messages ? lines_ + (to.size() - before) : line_at(seen.taken) - 1;
        drop_from_block(seen.taken);
        if (broken_.whole) continue;
        if (seen.what == found::record) return;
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
            go_on(to, ends);
        }
        if (!slice.allows_read()) return;
        const std::size_t size = read_into_block();
        if (size > 0 || (packed_ && packed_->is_skipping()) || (asks_for_earlier_ && input().position() > 0)) continue;
        is_idle = has_idle_record(call.drains()) && !was_idle;
        if (is_idle) continue;
        if (!call.drains()) report_unfinished_file();
        const file_order::sight further = files_->look(packed_ ? 0 : unfinished());
        if (further == file_order::sight::again) continue;
        if (further == file_order::sight::moved) {
            if (to.size() > 0) return;
            go_on(to, ends);
            continue;
        }
        if (further == file_order::sight::full) return;
        file_ended_ = further == file_order::sight::ended;
        at_end = file_ended_ || input().is_over() || (call.drains() && input().has_end());
        if (config_.remove && !file_ended_ && unfinished() > 0) at_end = has_quiet_tail() && (call.drains() || !is_table(config_.format));
        if (!at_end) return;
        if (packed_) end_packed();
        if (decoder_.held_back() > 0)
            host().warning("file source '", config_.path, "' ends inside a ", decoder_.is_utf16() ? "UTF-16" : "multibyte",
                           " character; the file looks truncated");
    }
}

// Watches one file at a time, by its path, because a pattern moves on to other files.
void consumer::report_unfinished_file() {
    constexpr std::chrono::seconds patience{5};
    unfinished_file& watched = unfinished_file_;
    if (watched.is_reported || (config_.remove && !is_table(config_.format))) return;
    const auto now = std::chrono::steady_clock::now();
    if (watched.path.empty()) {
        const bool has_data = broken_.passed > 0 || block_.unread().find_first_not_of(" \t\r\n") != std::string_view::npos;
        const bool is_footer = config_.footer_bytes > 0 && unfinished() == config_.footer_bytes;
        if (config_.record_start && block_.unread().ends_with(config_.delimiter_text())) return;
        if (has_data && !is_footer && input().can_change()) watched = {input().path(), input().position(), now, false};
        return;
    }
    if (now - watched.since < patience) return;
    const std::string path = std::exchange(watched.path, {});
    watched.is_reported = look_at_path(path).value_or(file_look{}).size == watched.size;
    if (!watched.is_reported) return;
    host().warning("file source '", path, "': the last record is incomplete or has no delimiter, so it is not delivered yet. ",
                   "For finished files, use --drain, `exit_on_empty` or a `dir_spool` input (logged once)");
}

// A position saved inside a binary record would shift every later record.
bool consumer::leaves_partial_record() const {
    const bool may_grow = !file_ended_ || is_pattern(config_.path);
    return is_binary(config_.format) && may_grow && (config_.is_group() || config_.remove);
}

// Of a file that was cut, what was unpacked of its last member may be half of a record that comes again.
void consumer::end_packed() {
    if (files_->current().lost)
        drop_from_block(block_.unread().size());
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
void consumer::go_on(sdk::batch& to, std::vector<std::uint64_t>& ends) {
    if (stamps_ && files_->current().lost) stamps_->note_truncation(input());
    files_->proceed();
    // In the middle of a member nothing can be begun: a copy of a packed file is read from its beginning, and what was given comes again.
    if (packed_ && input().position() > 0) input().go_to(0);
    begin_file();
    intake_->begin(to, lane_, needs_ends() ? &ends : nullptr);
}

look consumer::take(bool at_end, sdk::batch& to, std::vector<std::uint64_t>& ends, const sdk::receive_call& call) {
    const std::uint64_t begin = reached();
    const std::uint32_t before = to.size();
    std::size_t known = ends.size();
    const look seen = intake_->take(block_.unread(), at_end, to, call);
    for (std::uint64_t offset = 0, place = begin; known < ends.size(); ++known) {
        place += decoder_.source_size(block_.unread().substr(offset, ends[known] - offset), offset);
        offset = std::exchange(ends[known], place);
    }
    for (const intake::notice& one : intake_->take_notices()) {
        const std::string line = one.at ? line_name(line_at(static_cast<std::size_t>(one.at - block_.unread().data()))) + ": " : "";
        const std::string text = sdk::join("file source '", input().path(), "': ", line, one.text);
        if (one.is_warning)
            host().warn(text);
        else
            host().info(text);
    }
    if (const std::int64_t rows = intake_->take_lossy_rows(); rows > 0) host().count(lossy_rows_counter, rows);
    if (config_.source_metadata) name_source(to, before);
    records_ += to.size() - before;
    if (contents_ && at_end && to.size() > before && seen.taken == block_.unread().size())
        contents_->note_open_record(records_ - 1, sdk::view(to[to.size() - 1].payload));
    return seen;
}

// Of the messages from this one on, whose first is the next record.
void consumer::name_source(sdk::batch& to, std::uint32_t from) {
    for (std::uint32_t i = from; i < to.size(); ++i) name_source({to, i}, records_ + i - from);
}

// The number begins anew with each reading, of which an epoch tells.
void consumer::name_source(sdk::added_message message, std::uint64_t number) {
    message.text("mqb.src.file_path", files_->current().bytes.path()).number("mqb.src.file_record", static_cast<std::int64_t>(number));
    const std::uint64_t epoch = contents_ ? contents_->epoch_of(number, sdk::view(message.raw().payload), epoch_) : epoch_;
    if (epoch != content_epochs::no_epoch) message.number("mqb.src.file_epoch", static_cast<std::int64_t>(epoch));
}

// Whether what the file begins with has been seen and passed.
bool consumer::knows_start(bool at_end, bool drains) {
    if (start_known_) return true;
    const file_start start = look_at_start(block_.unread(), at_end, config_.format, config_.encoding_kind());
    if (!start.problem.empty())
        throw sdk::bad_config(packed_ ? "the content of file source '" : "file source '", config_.path, "' ", start.problem);
    if (!start.known) return false;
    if (start.is_undecoded_utf16)
        host().warning("file source '", input().path(),
                       "' starts with a UTF-16 byte order mark, but `raw` splits it as bytes; set `encoding: utf-16` to read its lines");
    check_size(drains);
    block_.drop(start.skip);
    decoder_ = config_.decoder(start.encoding);
    if (decoder_.converts()) {
        const std::string_view bytes = block_.unread();
        block_.clear();
        decode_into_block(bytes);
    }
    return start_known_ = true;
}

// A followed file may be in the middle of a write, so it is never refused.
void consumer::check_size(bool drains) {
    if (!config_.record_bytes || packed_ || !input().has_end() || (!drains && !config_.refuses_wrong_size())) return;
    const std::string problem = config_.frame()->size_problem(input().size());
    if (problem.empty()) return;
    if (drains && config_.refuses_wrong_size())
        throw sdk::bad_config("file source '", input().path(), "': ", problem, ", or set `on_wrong_size: warn`");
    host().warning("file source '", input().path(), "': ", problem);
}

// The beginning of a record that is longer than a message may be: the rest of it is only counted.
void consumer::keep(const look& record) {
    if (record.earlier == 0) {
        broken_.begin = place_of(record.begin);
        broken_.line = line_at(record.begin + (record.what == found::wrong_type ? intake_->wrong_at() : 0));
    }
    const std::size_t room = config_.max_record_bytes - broken_.bytes.size();
    broken_.bytes.append(block_.unread().substr(record.begin, std::min(room, record.size - record.earlier)));
    broken_.passed = place_of(record.taken) - broken_.begin;
}

void consumer::set_aside(const look& record) {
    keep(record);
    broken_.end = broken_.begin + broken_.passed;
    broken_.number = records_++;
    const std::string which = sdk::join(broken_.line > 0 ? sdk::join("line ", broken_.line, ", ") : std::string(), "record ",
                                        broken_.number + 1, begin_ > 0 ? sdk::join(" since byte ", begin_) : std::string());
    const std::string_view prefix = is_table(config_.format) ? "csv: file source '" : "file source '";
    if (record.what == found::open_quote)
        broken_.reason = sdk::join(prefix, input().path(), "' ends inside a ", is_table(config_.format) ? "quoted field" : "JSON document",
                                   " (", which, ", at byte ", broken_.begin, "); the file looks truncated");
    else if (record.what == found::wrong_type)
        broken_.reason = sdk::join(prefix, input().path(), "': ", which, ", at byte ", broken_.begin, ": ", intake_->why_wrong());
    else
        broken_.reason = sdk::join("file source '", input().path(), "': ", which, ", at byte ", broken_.begin, ", has ", record.size,
                                   " bytes, more than max_record_bytes (", config_.max_record_bytes, ')');
    if (intake_->has_lost_boundaries()) throw sdk::bad_config(std::exchange(broken_, {}).reason);
    if (!intake_->knows_columns()) {
        const std::string reason = std::move(broken_.reason);
        broken_ = {};
        throw sdk::bad_config(reason, "; this record defines the columns, so the file cannot be read");
    }
    if (broken_.bytes.size() < record.size) broken_.reason += sdk::join("; only its first ", broken_.bytes.size(), " bytes are kept");
    if (record.what == found::wrong_type && !is_binary(config_.format)) drop_line_end(broken_.bytes, intake_->line_end());
    broken_.whole = true;
    broken_.passed = 0;
    host().count("records_refused", 1);
}

// Into the batch, unless that is full. The host deals with it; reading goes on behind it.
bool consumer::put_aside(sdk::batch& to, std::vector<std::uint64_t>& ends, const sdk::receive_call& call) {
    if (!to.takes(call, broken_.bytes.size())) return false;
    name_source(to.add_broken(broken_.bytes, broken_.reason).lane(lane_), broken_.number);
    if (needs_ends()) ends.push_back(broken_.end);
    broken_ = {};
    return true;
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
    const std::uint64_t passed = rewinds_ ? files_->current().settled : packed_ ? input().position() : reached();
    call.answer(sdk::join("{\"bytes\":", files_->behind(passed), '}'));
    return sdk::status::done;
}

void consumer::pass_on_warnings() {
    if (const std::string text = packed_ ? packed_->take_warning() : std::string(); !text.empty())
        host().warn(sdk::join("file source '", config_.path, "': ", text));
}

}  // namespace mqb::file
