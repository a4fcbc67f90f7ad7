#include "input.hpp"

#include <fcntl.h>

#include <mqb/sdk/source_metadata.hpp>
#include <mqb/sdk/utf8.hpp>

#include "checkpoint/read_mark.hpp"
#include "files/errors.hpp"
#include "formats/whole_format.hpp"
#include "input/consumer.hpp"
#include "input/start_log.hpp"
#include "progress_command.hpp"

namespace mqb::file::whole {
namespace {

// A file in a built-in format is encrypted in blocks, which sealed_blocks decrypts.
format_options reader_options(const config& settings) {
    auto options = static_cast<const format_options&>(settings);
    if (!settings.format.is_plugin()) options.encryption.reset();
    return options;
}

}  // namespace

input::input(const sdk::context& context, config settings)
    : sdk::blocking_consumer(context), settings_(with_checkpoints(normalized(std::move(settings), MQB_SIDE_CONSUMER), context)),
      format_(make_format(context, reader_options(settings_), MQB_SIDE_CONSUMER)), drains_(context.drains()),
      is_check_(support::is_connect_check(context)), is_pattern_(reads_pattern(settings_)),
      is_record_inbox_(settings_.removes_files() && !settings_.is_whole()) {
    if (is_record_inbox_ && !context.directory().empty()) {
        const std::uint64_t name = checksum(std::filesystem::absolute(settings_.path_text()).lexically_normal().string());
        table_.emplace(sdk::join(context.directory(), '/', name, ".inbox.", settings_.format.stored_name()));
    }
    settings_.source_metadata = settings_.source_metadata || sdk::environment_asks_for_source();
    if (settings_.removes_files()) set_idle_period(std::chrono::seconds(1));
    for (const std::string& text : settings_.warnings()) host().warning("file source '", settings_.path, "': ", text);
}

sdk::promises input::promise(const config& settings) {
    return file::consumer::promise(settings).clear(MQB_NEEDS_POLLING).clear(MQB_GIVES_STAMPS);
}

void input::connect() {
    if (is_connected_) return;
    if (settings_.path == standard_input) {
        stream_.emplace();
    } else {
        if (settings_.is_whole() || is_record_inbox_) arrivals_.emplace(settings_);
        if (settings_.removes_files()) remover_.prepare(drains_);
        if (settings_.removes_files() && !is_check_) remover_.recover_all(drains_);
        if (!is_pattern_) input_file(settings_.path_text()).open(drains_);
        if (!settings_.removes_files())
            load_progress();
        else if (table_)
            delivered_ = acknowledged_ = table_->load().value_or(progress_map{});
        if (!drains_) host().info("file source '", settings_.path, "' waits for new files at its end; use --drain to stop there");
    }
    is_connected_ = true;
}

void input::load_progress() {
    const std::vector<listed_file> files = list_files(settings_, drains_);
    if (files.empty()) host().warning("file source '", settings_.path, "' matches no file");
    std::optional<progress_map> saved;
    if (settings_.is_group()) {
        table_.emplace(progress_path(settings_));
        try {
            table_->lock();
        } catch (const sdk::failure& error) {
            if (settings_.checkpoints_in_state || !is_forbidden_write(error)) throw;
            throw sdk::bad_config(error.what(), "; set `position_in_state_dir: true` to keep the position in the state directory");
        }
        saved = table_->load();
    }
    acknowledged_ = saved.value_or(progress_map{});
    const bool skips_existing = settings_.is_subscriber() || (table_ && !saved && settings_.read_from_tail);
    if (skips_existing)
        for (const listed_file& file : files)
            acknowledged_[progress_key(settings_, file.path, file.look)] = progress_at_end(file.path, file.look);
    if (table_) table_->replace(acknowledged_);
    delivered_ = acknowledged_;
    if (saved)
        log_saved_start(host(), settings_, "the saved positions");
    else
        log_new_start(host(), settings_, drains_);
}

bool input::is_unread(const std::string& path, const file_look& look) const {
    const auto entry = delivered_.find(progress_key(settings_, path, look));
    return entry == delivered_.end() || !entry->second.describes(look) || !entry->second.is_finished;
}

// Outside a drain, a file that has just changed may still be incomplete, so it waits.
void input::list(bool drains) {
    constexpr std::int64_t quiet_ns = 1'000'000'000;
    const auto start = std::chrono::steady_clock::now();
    const auto now_ns = static_cast<std::int64_t>(host().wall());
    const auto report = [this](const std::string& path, const std::string& reason) { report_unreadable(path, reason); };
    std::set<file_key> keys;
    std::vector<listed_file> unread;
    for (listed_file& file : list_files(settings_, drains, report)) {
        keys.insert(progress_key(settings_, file.path, file.look));
        const bool is_quiet = drains || arrivals_ || std::abs(now_ns - file.look.changed) >= quiet_ns;
        if (is_quiet && is_unread(file.path, file.look)) unread.push_back(std::move(file));
    }
    const std::size_t unread_count = unread.size();
    if (arrivals_) unread = arrivals_->select_stable(std::move(unread));
    has_incomplete_ = unread.size() < unread_count;
    for (listed_file& file : unread) waiting_.push_back(std::move(file.path));
    // Missing files are forgotten only in bulk, because a listing can miss one that is being renamed.
    constexpr std::size_t spare_entries = 1000;
    if (delivered_.size() > 2 * keys.size() + spare_entries) {
        const auto is_missing = [&keys](const auto& entry) { return !keys.contains(entry.first); };
        std::erase_if(delivered_, is_missing);
        std::erase_if(acknowledged_, is_missing);
    }
    const auto end = std::chrono::steady_clock::now();
    next_listing_ = end + std::chrono::milliseconds(100) + 10 * (end - start);
}

void input::report_unreadable(const std::string& path, std::string_view reason) {
    skipped_.report(sdk::join(subject_of(path), " is skipped: ", reason));
}

bool input::open_next() {
    for (; !file_ && !waiting_.empty(); waiting_.pop_front()) {
        const std::string& path = waiting_.front();
        sdk::unique_fd descriptor(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
        if (descriptor) {
            begin_file(path, std::move(descriptor));
            continue;
        }
        const int error = errno;
        const std::string reason = std::generic_category().message(error);
        if (files::is_shortage(error)) throw sdk::disconnected("cannot open file source '", path, "': ", reason);
        if (!is_pattern_ && error != ENOENT) throw sdk::bad_config("cannot open file source '", path, "': ", reason);
        if (error == ENOENT)
            sdk::broker::report_gap(host(), sdk::join(subject_of(path), " is skipped: ", reason));
        else
            report_unreadable(path, reason);
    }
    return file_.has_value();
}

bool input::is_complete(const std::string& path, int descriptor) {
    const bool is_written = find_writer(descriptor) == writer_state::present;
    if (is_written && !std::exchange(has_reported_writer_, true))
        host().info("file source '", path, "' is open for writing; such a file is read after it is closed");
    if (!is_written && arrivals_->is_unchanged(path, look_at_open(descriptor).value_or(file_look{}))) return true;
    has_incomplete_ = true;
    return false;
}

void input::begin_file(const std::string& path, sdk::unique_fd descriptor) {
    const auto look = look_at_open(descriptor.get());
    if (!look) throw sdk::disconnected("cannot stat file source '", path, "': ", std::generic_category().message(errno));
    if (!is_unread(path, *look)) return;
    if (arrivals_ && !is_complete(path, descriptor.get())) return;
    const file_key key = progress_key(settings_, path, *look);
    const std::uint64_t fingerprint = fingerprint_of(descriptor.get(), look->size);
    file_progress& progress = delivered_[key];
    if (!progress.describes(*look)) {
        const bool has_grown = settings_.format.is_plugin() && format_->info().is_appendable && look->size > progress.size &&
                               fingerprint_of(descriptor.get(), progress.size) == progress.fingerprint;
        if (!has_grown) {
            if (progress.records > 0) host().warning("file source '", path, "' has changed, so it is read again from its beginning");
            progress = {};
        }
        if (progress.position == 0) progress.records = 0;
        progress = {look->size, look->changed, fingerprint, progress.position, progress.records};
    }
    const file_source source(descriptor.get(), look->size);
    file_.emplace(open_file{path, std::move(descriptor), key, source, *look});
}

sdk::status input::receive(sdk::receive_call& call, std::chrono::milliseconds slice) {
    require_state_directory(settings_);
    if (has_ended_) return end_of_input(call);
    // A failed route drops what it has not sent, so a drain first gets a provisional end and delivers the records before the fault.
    if (file_ && file_->damage && drains_ && !is_pattern_ && batches_.has_outstanding()) return sdk::status::end;
    if (!file_ && !removable_.empty() && std::chrono::steady_clock::now() < next_file_) return wait_until(next_file_);
    if (file_ || open_next()) return read_batch(call);
    if (stream_) {
        if (!stream_->advance(std::min(slice, std::chrono::milliseconds(50)))) return sdk::status::pending;
        begin_file(settings_.path, sdk::unique_fd(::fcntl(stream_->descriptor(), F_DUPFD_CLOEXEC, 0)));
    } else if ((call.drains() && !has_incomplete_) || std::chrono::steady_clock::now() >= next_listing_) {
        list(call.drains());
    }
    if (open_next()) return read_batch(call);
    has_ended_ = stream_ || (call.drains() && !has_incomplete_);
    if (has_ended_) return end_of_input(call);
    batches_.trim();
    return wait_until(next_listing_);
}

sdk::status input::end_of_input(const sdk::receive_call& call) const {
    skipped_.require_none_at_end(call.drains() && batches_.has_outstanding());
    return sdk::status::end;
}

sdk::status input::wait_until(std::chrono::steady_clock::time_point deadline) {
    std::unique_lock lock(mutex_);
    woken_.wait_until(lock, deadline, [this] { return is_woken_; });
    is_woken_ = false;
    return sdk::status::pending;
}

void input::wake() noexcept {
    const std::lock_guard lock(mutex_);
    is_woken_ = true;
    woken_.notify_one();
}

void input::open_reader() {
    const file_progress& progress = delivered_.at(file_->key);
    if (settings_.format_by_name) {
        settings_.choose_format(file_->path);
        format_ = make_format(host(), reader_options(settings_), MQB_SIDE_CONSUMER);
    }
    if (settings_.encryption && !settings_.format.is_plugin()) file_->decrypted = std::make_unique<sealed_blocks>(file_->source, settings_);
    byte_source& source = file_->decrypted ? static_cast<byte_source&>(*file_->decrypted) : file_->source;
    read_settings reading{file_->path, progress.position, lane_};
    if (!format_->info().compresses_itself)
        reading.detected_compression =
            settings_.detect_compression(file_->path, bytes_at(file_->descriptor.get(), 0, codec::longest_magic));
    file_->records = format_->open_reader(source, std::move(reading));
}

sdk::status input::read_batch(const sdk::receive_call& call) {
    file_progress& progress = delivered_.at(file_->key);
    if (!file_->records) file_->records_to_skip = progress.position == 0 ? progress.records : 0;
    auto batch = batches_.open();
    batch_origin& origin = batch->extra;
    origin = {lane_, file_->key, progress, {}, 0};
    batch_limits limits(call);
    const bool skips = file_->records_to_skip > 0 && !file_->damage;
    if (skips) limits.max_messages = static_cast<std::uint32_t>(std::min<std::uint64_t>(limits.max_messages, file_->records_to_skip));
    const bool is_at_end = read_records(*batch, limits, origin.positions);
    if (arrivals_ && settings_.is_whole() && !label_whole_file(*batch)) return sdk::status::pending;
    const bool delivers = !skips && batch->size() > 0;
    if (skips) file_->records_to_skip -= batch->size();
    if (delivers) {
        label_records(*batch, progress);
        origin.start.has_cut_record = progress.has_cut_record;
        progress.position = origin.positions.back();
        progress.records += batch->size();
    }
    if (is_at_end) finish_file(delivers);
    return delivers ? batches_.give(batch, call) : sdk::status::pending;
}

// Returns false and closes the file if it has changed while it was read. A later listing finds it again.
bool input::label_whole_file(sdk::batch& batch) {
    if (!is_complete(file_->path, file_->descriptor.get())) {
        file_.reset();
        return false;
    }
    if (batch.size() == 0 || file_->damage) return true;  // a replayed rejection must not be stored under the file's name
    const std::string name = settings_.relative_name(file_->path);
    add_file_name(sdk::added_message(batch, 0), name);
    if (!sdk::is_utf8(name)) {
        std::string readable_name;
        sdk::append_as_utf8(name, readable_name);
        host().warning("the file name '", readable_name, "' is not UTF-8, so ${metadata:filename} gives it in base64");
    }
    return true;
}

// Returns true at the end of the file.
bool input::read_records(sdk::batch& batch, const batch_limits& limits, std::vector<std::uint64_t>& positions) {
    if (file_->damage) {
        const std::string reason = sdk::join("file source '", file_->path, "' cannot be read: ", *file_->damage);
        if (stream_ || (drains_ && !is_pattern_)) throw sdk::bad_config(reason);
        skipped_.report(reason, file_->look.born);
        if (is_record_inbox_) return true;
        batch.add_broken(file_->path, reason).lane(lane_);
        positions.push_back(delivered_.at(file_->key).position);
        return true;
    }
    try {
        if (!file_->records) open_reader();
        return file_->records->read(batch, limits, &positions);
    } catch (const undecodable& error) {
        file_->damage = error.what();
        return false;
    } catch (const sdk::failure& error) {
        file_->records.reset();
        throw sdk::failure(error.answer, sdk::join("file source '", file_->path, "': ", error.what()));
    } catch (...) {
        file_->records.reset();
        throw;
    }
}

// The epoch tells apart the files that have had this path. `start` also learns of an oversized record.
void input::label_records(sdk::batch& batch, file_progress& start) const {
    for (std::uint32_t index = 0; index < batch.size(); ++index) {
        const bool is_rejected = sdk::message_view(&batch[index]).metadata().get(MQB_META_BROKEN_KEY).has_value();
        if (!settings_.source_metadata && !is_rejected) continue;
        const bool is_cut = is_rejected && batch[index].payload.size == settings_.kept_bytes();
        if (is_cut && is_record_inbox_ && settings_.remove) start.has_cut_record = true;
        sdk::added_message message(batch, index);
        message.text("mqb.src.file_path", file_->path);
        message.number("mqb.src.file_record", static_cast<std::int64_t>(start.records + index));
        message.number("mqb.src.file_epoch", start.modified_ns / 1'000'000);
    }
}

// The end can be found after the last record was settled, and then no settle follows to save it.
void input::finish_file(bool has_last_batch) {
    // While the output keeps up, one file is in flight at a time, so a crash repeats only that one.
    constexpr std::chrono::milliseconds max_wait{500};
    const file_key key = file_->key;
    file_progress& progress = delivered_.at(key);
    if (progress.has_cut_record)
        skipped_.report(sdk::join(subject_of(file_->path),
                                  " is kept, because a record exceeds `max_message_bytes` and its dead letter has ", "only the beginning"),
                        file_->look.born);
    const bool is_removable = settings_.removes_files() && !file_->damage && !progress.has_cut_record;
    if (is_record_inbox_ && removable_.empty()) next_file_ = std::chrono::steady_clock::now() + max_wait;
    removable_.erase(key);
    if (is_removable) removable_[key] = {file_->path, file_->look};
    file_.reset();
    progress.is_finished = true;
    if (is_removable && progress.records == 0) acknowledged_[key] = progress;
    const auto entry = acknowledged_.find(key);
    try {
        if (!has_last_batch && entry != acknowledged_.end()) acknowledge(key, entry->second);
    } catch (const sdk::failure&) {
        progress.is_finished = false;  // the next listing tries again
        throw;
    }
}

void input::acknowledge(const file_key& key, file_progress progress) {
    if (const auto entry = delivered_.find(key); entry != delivered_.end()) {
        const file_progress& read = entry->second;
        const bool is_same_version = read.size == progress.size && read.modified_ns == progress.modified_ns;
        if (is_same_version && read.records == progress.records) progress.is_finished = read.is_finished;
    }
    if (progress.is_finished && removable_.contains(key)) return remove_file(key);
    if (is_record_inbox_) progress.is_finished = false;
    acknowledged_[key] = progress;
    if (table_) table_->save(acknowledged_, key);
}

void input::remove_file(const file_key& key) {
    const listed_file file = removable_.at(key);
    // A file that is moved back into the inbox must start at its beginning.
    if (const auto saved = acknowledged_.find(key); saved != acknowledged_.end() && std::exchange(saved->second, {}).records > 0 && table_)
        table_->save(acknowledged_, key);
    remover_.remove(file);
    removable_.erase(key);
    acknowledged_.erase(key);
    const auto entry = delivered_.find(key);
    const bool is_open = file_ && file_->key == key;
    if (!is_open && entry != delivered_.end() && entry->second.describes(file.look)) delivered_.erase(entry);
}

void input::settle(sdk::settle_call& call) {
    batch_origin& origin = batches_.of(call)->extra;
    if (origin.lane != lane_) return call.all_gone();
    if (call.size() == 0) return;
    const std::uint32_t count = origin.settled + call.size();
    file_progress progress = origin.start;
    progress.position = origin.positions[count - 1];
    progress.records += count;
    acknowledge(origin.key, progress);
    origin.settled = count;
    call.all_ok();
}

void input::free_batch(void* batch) {
    const auto* const freed = batches_.of(batch);
    if (freed->extra.lane == lane_ && freed->extra.settled < freed->size()) rewind();
    batches_.recycle(batch);
}

void input::rewind() {
    ++lane_;
    file_.reset();
    waiting_.clear();
    removable_.clear();
    delivered_ = acknowledged_;
    next_listing_ = {};
}

sdk::status input::control(sdk::control_call& call) {
    if (call.name() != sdk::checkpoint_control::name) return sdk::status::unsupported;
    return checkpoints_.start(call, [this](const sdk::checkpoint_request& request) { return handle_progress_request(settings_, request); });
}

}  // namespace mqb::file::whole
