#include "streamed_reader.hpp"

#include <algorithm>

#include "progress/rotation_names.hpp"

namespace mqb::file {
namespace {

// The lower limit leaves enough text to detect the layout of a CSV file.
std::size_t block_size_for(std::uint64_t byte_budget) noexcept {
    return byte_budget == 0 ? block::usual : std::clamp<std::size_t>(byte_budget / 4, 64U << 10U, block::usual);
}

}  // namespace

streamed_reader::streamed_reader(const sdk::context& context, const input_plan& plan, file_supply& supply, files::skipped_files& skipped,
                                 record_stamps* stamps)
    : host_(context.host()), plan_(plan), settings_(plan.settings), supply_(supply), skipped_(skipped), stamps_(stamps),
      decoder_(
          host_, settings_, [this](const std::string& text, bool is_warning) { is_warning ? host_.warn(text) : host_.info(text); },
          block_size_for(context.byte_budget())) {
    const bool rereads_files = settings_.starts_over() && !settings_.remove;
    if (settings_.detect_replacement && rereads_files && !context.directory().empty()) contents_.emplace(context, plan.rules.trailer);
}

bool streamed_reader::fill(const std::shared_ptr<open_file>& file, sdk::batch& batch, batch_origin& origin, const sdk::receive_call& call,
                           time_slice& slice) try {
    if (file != file_ || reading_ != file->reading) begin(file);
    const bool needs_ends = plan_.awaits_acknowledgements() || stamps_ != nullptr || settings_.is_array() || lines_before_;
    decoder_.begin_batch(origin.lane, needs_ends ? &origin.ends : nullptr);
    do {
        if (!take(batch, origin, call, {}) || !slice.allows_read()) return false;
    } while (!supply_.is_turn_over(*file_) && read_bytes(call.drains()));
    return reach_end(batch, origin, call);
} catch (const undecodable& error) {
    skip_rest(error);
    return true;
}

void streamed_reader::finish_batch(sdk::batch& batch, batch_origin& origin) {
    if (stamps_ != nullptr) origin.stamped = stamps_->stamp(batch, origin.ends, input());
}

void streamed_reader::rest() {
    if (file_ && file_->is_released) leave();
    decoder_.trim();
}

void streamed_reader::leave() {
    if (stamps_ != nullptr && file_ && file_->is_released && input().is_cut()) stamps_->note_truncation(input());
    reading_.reset();
    passed_.reset();
    packed_.reset();
    decoder_.discard_unread();
    file_.reset();
}

// If it fails, the next call does all of it again.
void streamed_reader::begin(const std::shared_ptr<open_file>& file) {
    leave();
    file_ = file;
    position_ = file->start.position + file->removed;
    if (!file->stored.is_plain()) packed_.emplace(input(), settings_, file->stored.compression);
    choose_epoch();
    start_decoding();
    if (stamps_ != nullptr) stamps_->begin_file(is_binary(settings_.format) && !packed_ ? input().position() : position_, file->origin);
    reading_ = file->reading;
}

void streamed_reader::start_decoding() {
    const auto start = [this] { decoder_.start(subject_of(input().path()), settings_.source(), file_->removed); };
    start();
    if (settings_.format_by_name) {
        settings_.choose_format(file_->is_matched ? input().path() : file_->origin);
        start();
    }
    const std::uint64_t position = file_->start.position;
    // A queue loses its first lines, and a position that was set or adopted has no count.
    const bool has_lines = !is_binary(settings_.format) && !settings_.is_array();
    const bool knows_lines = has_lines && !settings_.remove && (position == 0 || file_->start.records > 0);
    lines_before_.reset();
    if (settings_.source_metadata && knows_lines) lines_before_ = position == 0 ? 0 : file_->start.records;
    lines_ = lines_before_.value_or(0);
    decoder_.number_lines(lines_before_ ? line_key : "", lines_before_.value_or(0));
    if (position == 0) return;
    if (packed_) {
        passed_.emplace();
        return;
    }
    const std::uint64_t next = decoder_.resume(position, input().first_bytes(std::min<std::uint64_t>(position, decoder_.header_limit())));
    while (const std::uint64_t missing = decoder_.missing_earlier_bytes())
        decoder_.pass_earlier_bytes(input().bytes(position - missing, block::usual));
    if (next != input().position()) input().go_to(next);
}

// A record has the same number in each run only where reading begins with the first byte of the same content.
void streamed_reader::choose_epoch() {
    began_ = std::max({host_.wall() / 1'000'000, began_ + 1, epoch_ + 1});
    const bool is_new_stream = settings_.detect_replacement && !input().can_change();
    if (is_new_stream)
        host_.info("standard input counts as a new source, so an output with `name_by: source_position` writes all its records; ",
                   "if this run repeats the data of an earlier one, set `detect_replacement: false`");
    if (contents_) contents_->end_file();
    if (!settings_.starts_over() || settings_.remove || position_ > 0 || is_new_stream)
        epoch_ = began_;
    else if (contents_)
        epoch_ = contents_->begin_file(input(), !file_->is_first_of_path, began_);
    else
        epoch_ = file_->is_first_of_path ? content_epochs::no_epoch : began_;
}

// Returns false if there is nothing now.
bool streamed_reader::read_bytes(bool drains) {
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

// Nothing can begin in the middle of a compressed member.
bool streamed_reader::pass_text() {
    const std::span<char> room = decoder_.room();
    const std::uint64_t stop = passed_->has_resumed ? position_ : std::min<std::uint64_t>(position_, decoder_.header_limit());
    const std::optional<std::size_t> size = packed_->read(room.first(std::min(room.size(), stop - packed_->position())));
    const std::string_view text(room.data(), size.value_or(0));
    if (!passed_->has_resumed) passed_->first_bytes += text;
    if (!text.empty() && decoder_.missing_earlier_bytes() > 0) decoder_.pass_earlier_bytes(text);
    if (!passed_->has_resumed && packed_->position() == stop) {
        if (decoder_.resume(position_, passed_->first_bytes) != position_)
            throw undecodable(sdk::join("its saved position, byte ", position_, " of its text, is not the start of a record"));
        passed_->has_resumed = true;
    }
    if (packed_->position() < position_) return size != 0;
    passed_.reset();
    return true;
}

// Returns false if the batch is full. The host deals with a malformed record, and reading goes on behind it.
bool streamed_reader::take(sdk::batch& batch, batch_origin& origin, const sdk::receive_call& call, data_end end) {
    if (passed_) return true;
    const auto note_given = [&](std::uint32_t before) {
        // Appending to an array replaces what follows its last element.
        if (!settings_.is_array())
            position_ = decoder_.offset();
        else if (!origin.ends.empty())
            position_ = origin.ends.back();
        if (lines_before_) count_lines_of(batch, before, origin);
        if (batch.size() > before) supply_.note_given(*file_, batch.size() - before, {position_, lines_});
    };
    do {
        if (decoder_.has_malformed()) {
            if (!decoder_.add_malformed(batch, call)) return false;
            name_source({batch, batch.size() - 1}, decoder_.records() - 1);
            note_given(batch.size() - 1);
            if (lines_before_) origin.lines.back() = lines_;  // it is named by its first line
        }
        const std::uint32_t before = batch.size();
        const bool has_room = decoder_.take(batch, call, end);
        note_given(before);
        if (settings_.source_metadata)
            for (std::uint32_t index = before; index < batch.size(); ++index)
                name_source({batch, index}, decoder_.records() - (batch.size() - index));
        if (contents_ && end.ends_record && batch.size() > before && decoder_.unread().empty())
            contents_->note_open_record(decoder_.records() - 1, sdk::view(batch[batch.size() - 1].payload));
        if (!has_room) return false;
    } while (decoder_.has_malformed());
    return true;
}

// A last record without its delimiter ends no line.
void streamed_reader::count_lines_of(const sdk::batch& batch, std::uint32_t first, batch_origin& origin) {
    lines_ = lines_before_.value_or(0) + decoder_.lines();
    for (std::uint32_t index = first; index < batch.size(); ++index) {
        const auto line = sdk::message_view(&batch[index]).metadata().get(line_key);
        origin.lines.push_back(std::min(lines_, static_cast<std::uint64_t>(line ? line->as_int().value_or(0) : 0)));
    }
}

// All bytes are read. Returns false if the batch has no room for the last records.
bool streamed_reader::reach_end(sdk::batch& batch, batch_origin& origin, const sdk::receive_call& call) {
    if (input().is_cut()) {
        supply_.note_cut(*file_);
        return true;
    }
    const bool is_inside = is_inside_member();
    // In these, the end can show a fault although no byte is left over.
    const bool has_structure = packed_ || settings_.is_array() || is_table(settings_.format) || is_binary(settings_.format);
    const bool may_end = is_inside || decoder_.unfinished_bytes() > 0 || (call.drains() && has_structure) || input().is_over();
    ending end = may_end ? supply_.judge_end(*file_) : ending::open;
    // Nothing is appended to a rotation that has been compressed.
    if (packed_ && !is_inside && input().path() != file_->origin && !has_compressed_name(file_->origin)) end = ending::finished;
    // A position saved inside a character would shift everything after it.
    const bool splits_character = decoder_.ends_inside_character() && !packed_ && plan_.awaits_acknowledgements();
    if (end == ending::finished && splits_character && input().named_by(file_->origin) == naming::same) end = ending::open;
    if (end == ending::finished && packed_) packed_->end();
    const bool is_reached = end == ending::finished || end == ending::idle || (call.drains() && input().has_end() && !is_inside);
    if (is_reached && !take(batch, origin, call, {true, end == ending::finished, end == ending::idle})) return false;

    const bool has_rest = end != ending::finished && (is_inside || unfinished_bytes() > 0);
    if (has_rest && call.drains() && plan_.rules.has_next_run && end != ending::closing && input().can_change()) {
        const std::string rest =
            is_inside ? "an incomplete compressed member or block" : sdk::join("a partial record of ", unfinished_bytes(), " bytes");
        host_.warning("file source '", input().path(), "' ends with ", rest,
                      ", which is left for the next run; the file is still being written or is truncated");
    }
    supply_.note_end(*file_, {position_, lines_}, has_rest);
    return true;
}

bool streamed_reader::is_inside_member() const try {
    if (packed_) packed_->end();
    return false;
} catch (const undecodable&) { return true; }

// A footer is no record, and neither is the white space around the elements of an array.
std::uint64_t streamed_reader::unfinished_bytes() const noexcept {
    if (passed_ || (settings_.is_array() && !decoder_.has_unfinished_data())) return 0;
    const std::uint64_t size = decoder_.unfinished_bytes();
    return size == settings_.footer_bytes ? 0 : size;
}

// The other files continue.
void streamed_reader::skip_rest(const undecodable& error) {
    const bool is_content = packed_ && std::string_view(error.what()).starts_with("it begins with");
    const std::string text = with_subject(sdk::join(is_content ? "the content of " : "", subject_of(input().path())), error.what());
    if (!plan_.is_pattern && file_->is_matched) throw sdk::bad_config(text);
    const std::string_view advice =
        stamps_ != nullptr ? ". Exactly once does not detect compression, so `exclude` any compressed rotations" : "";
    skipped_.report(sdk::join(text, "; the rest of this file is skipped", advice), input().born());
    supply_.note_damage(*file_);
}

// The number begins anew with each reading, of which an epoch tells.
void streamed_reader::name_source(sdk::added_message message, std::uint64_t number) {
    message.text("mqb.src.file_path", input().path()).number("mqb.src.file_record", static_cast<std::int64_t>(number));
    const std::uint64_t epoch = contents_ ? contents_->epoch_of(number, sdk::view(message.raw().payload), epoch_) : epoch_;
    if (epoch != content_epochs::no_epoch) message.number("mqb.src.file_epoch", static_cast<std::int64_t>(epoch));
}

}  // namespace mqb::file
