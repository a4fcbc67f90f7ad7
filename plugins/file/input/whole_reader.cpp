#include "whole_reader.hpp"

#include <mqb/base/utf8.hpp>
#include <mqb/sdk/batch_pool.hpp>

#include "formats/whole_format.hpp"

namespace mqb::file {
namespace {

// A file in a built-in format is encrypted in blocks, which sealed_blocks decrypts.
format_options reader_options(const config& settings) {
    auto options = static_cast<const format_options&>(settings);
    if (!settings.format.is_plugin()) options.encryption.reset();
    return options;
}

}  // namespace

std::unique_ptr<format> make_input_format(const sdk::context& context, input_plan& plan) {
    std::unique_ptr<format> file_format = make_format(context, reader_options(plan.settings), MQB_SIDE_CONSUMER);
    if (plan.settings.format.is_plugin() && !plan.settings.is_whole() && file_format->info().is_appendable) {
        plan.rules.continues_grown_files = true;
        if (!plan.settings.removes_files() && !plan.rules.stated_quiet_time) plan.rules.way = reading_way::growing;
    }
    return file_format;
}

bool whole_reader::fill(const std::shared_ptr<open_file>& file, sdk::batch& batch, batch_origin& origin, const sdk::receive_call& call,
                        time_slice& /*slice*/) {
    if (!reading_ || reading_->file != file || reading_->number != file->reading)
        reading_.emplace(reading{file, file->reading, {file->bytes.descriptor(), file->look.size}, start_of(*file)});
    if (reading_->damage) {
        report_damage(batch, origin);
    } else {
        const bool is_at_end = read_records(batch, origin, call);
        if (settings_.is_whole() && supply_.discard_if_changed(*file)) {
            while (batch.size() > 0) batch.pop();
            origin.ends.clear();
            reading_.reset();
            return true;
        }
        if (settings_.is_whole() && batch.size() > 0) add_name(batch);
        give(batch, origin);
        if (!is_at_end) return false;
        supply_.note_end(*file, reading_->progress, false);
    }
    reading_.reset();
    return true;
}

// If the file has grown inside what was taken for its last record, that record is read again in full.
read_progress whole_reader::start_of(const open_file& file) const {
    read_progress start = file.start;
    const bool is_text = !settings_.format.is_plugin() && !is_binary(settings_.format) && file.stored.is_plain();
    if (!is_text || file.earlier_size == 0 || start.position == 0 || start.records == 0) return start;
    const std::string last_byte = bytes_at(file.bytes.descriptor(), file.earlier_size - 1, 1);
    if (last_byte.find_first_of(settings_.stored_bytes_of(settings_.delimiter_byte())) == 0) return start;
    host_.warning(subject_of(file.origin), " has grown after record ", start.records,
                  " was delivered, so that record is delivered again in full");
    --start.position;
    --start.records;
    return start;
}

void whole_reader::open_reader(std::uint64_t lane) {
    reading& now = *reading_;
    const std::string& path = now.file->origin;
    if (settings_.format_by_name) {
        settings_.choose_format(path);
        format_ = make_format(host_, reader_options(settings_), MQB_SIDE_CONSUMER);
    }
    if (settings_.encryption && !settings_.format.is_plugin()) now.decrypted = std::make_unique<sealed_blocks>(now.source, settings_);
    read_settings options{path, now.progress.position, lane};
    if (settings_.source_metadata && plan_.is_record_inbox()) options.line_key = line_key;
    if (!format_->info().compresses_itself)
        options.detected_compression = settings_.detect_compression(path, now.file->bytes.first_bytes(codec::longest_magic));
    now.records_to_skip = now.progress.position == 0 ? now.progress.records : 0;
    now.records = format_->open_reader(now.decrypted ? static_cast<byte_source&>(*now.decrypted) : now.source, std::move(options));
}

// Returns true at the end of the file. After a failure, the next call opens the reader again.
bool whole_reader::read_records(sdk::batch& batch, batch_origin& origin, const sdk::receive_call& call) {
    reading& now = *reading_;
    const auto abandon = [&] {
        now.records.reset();
        while (batch.size() > 0) batch.pop();
        origin.ends.clear();
    };
    try {
        if (!now.records) open_reader(origin.lane);
        batch_limits limits(call);
        if (now.records_to_skip == 0) return now.records->read(batch, limits, &origin.ends);
        limits.max_messages = static_cast<std::uint32_t>(std::min<std::uint64_t>(limits.max_messages, now.records_to_skip));
        sdk::batch_pool<> pool;
        auto passed = pool.open();
        const bool is_at_end = now.records->read(*passed, limits);
        now.records_to_skip -= passed->size();
        return is_at_end;
    } catch (const undecodable& error) {
        now.damage = error.what();
        return false;
    } catch (const sdk::failure& error) {
        abandon();
        throw sdk::failure(error.answer, sdk::join("file source '", now.file->origin, "': ", error.what()));
    } catch (...) {
        abandon();
        throw;
    }
}

// Outside an inbox, the file then counts as read.
void whole_reader::report_damage(sdk::batch& batch, batch_origin& origin) {
    open_file& file = *reading_->file;
    const std::string reason = sdk::join("file source '", file.origin, "' cannot be read: ", *reading_->damage);
    if (file.origin == standard_input || (plan_.rules.drains && !plan_.is_pattern)) throw sdk::bad_config(reason);
    skipped_.report(reason, file.look.born);
    if (!plan_.is_record_inbox()) {
        batch.add_broken(file.origin, reason).lane(origin.lane);
        origin.ends.push_back(reading_->progress.position);
        give(batch, origin);
    }
    if (settings_.removes_files())
        supply_.note_damage(file);
    else
        supply_.note_end(file, reading_->progress, false);
}

void whole_reader::add_name(sdk::batch& batch) const {
    if (reading_->file->origin == standard_input) return;
    const std::string name = settings_.relative_name(reading_->file->origin);
    add_file_name(sdk::added_message(batch, 0), name);
    if (base::is_utf8(name)) return;
    std::string readable_name;
    base::append_as_utf8(name, readable_name);
    host_.warning("the file name '", readable_name, "' is not UTF-8, so ${metadata:filename} gives it in base64");
}

// The epoch tells apart the files that have had this path.
void whole_reader::give(sdk::batch& batch, batch_origin& origin) {
    if (batch.size() == 0) return;
    open_file& file = *reading_->file;
    read_progress& progress = reading_->progress;
    for (std::uint32_t index = 0; index < batch.size(); ++index) {
        const bool may_be_cut = batch[index].payload.size == settings_.kept_bytes();
        const bool is_rejected =
            (may_be_cut || !settings_.source_metadata) && sdk::message_view(&batch[index]).metadata().get(MQB_META_BROKEN_KEY).has_value();
        if (is_rejected && may_be_cut && plan_.is_record_inbox()) supply_.note_cut_record(file);
        if (!settings_.source_metadata && !is_rejected) continue;
        sdk::added_message message(batch, index);
        message.text("mqb.src.file_path", file.origin);
        message.number("mqb.src.file_record", static_cast<std::int64_t>(progress.records + index));
        message.number("mqb.src.file_epoch", file.look.changed / 1'000'000);
    }
    origin.records = progress.records;
    progress = {origin.ends.back(), progress.records + batch.size()};
    supply_.note_given(file, batch.size(), progress);
}

}  // namespace mqb::file
