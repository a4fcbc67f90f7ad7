#include "consumer.hpp"

#include "aws/signature.hpp"
#include "formats/naming/format_names.hpp"
#include "formats/whole_format.hpp"
#include "hive.hpp"

#include <mqb/sdk/broker/guarantee.hpp>
#include <mqb/sdk/broker/secrets.hpp>
#include <mqb/sdk/source_metadata.hpp>

namespace mqb::object_store {

namespace {

// On S3 and in a directory, an existing route with a built-in format may drain an empty prefix that is named like a file.
bool requires_object(const config& settings, const formats::format_info& format) {
    const location address("url", settings.url);
    if (!address.is_azure && !format.is_plugin) return false;
    if (settings.prefix_only.value_or(false) || files::first_wildcard(address.path) != std::string::npos) return false;
    std::string_view name = address.path;
    if (codec::compression_of_name(name) != codec::compression::none) name = name.substr(0, name.rfind('.'));
    for (std::string_view extensions = format.extensions; !extensions.empty();)
        if (name.ends_with(formats::take_word(extensions))) return true;
    return false;
}

void add_columns(const hive::columns& columns, sdk::batch& records, std::uint32_t index) {
    sdk::added_message message(records, index);
    const sdk::message_view record(&message.raw());
    if (columns.empty() || record.metadata().get(MQB_META_BROKEN_KEY)) return;
    if (!hive::looks_like_object(record.text())) {
        message.text(MQB_META_BROKEN_KEY, "partition_columns: the record is not a JSON object");
        return;
    }
    try {
        const sdk::added_message replacement = records.add(hive::with_columns(record.text(), columns));
        std::swap(message.raw().payload, replacement.raw().payload);
        records.pop();
    } catch (const sdk::failure& error) { message.text(MQB_META_BROKEN_KEY, sdk::join("partition_columns: ", error.what())); }
}

bool has_text_extension(const object_info& object) try {
    formats::format_of_name(object.key);
    return true;
} catch (const formats::undecodable&) { return false; }

// A drain without a position is expected to read everything, so that is only a debug line.
void log_start(sdk::host_ref host, const config& settings, bool is_saved, bool drains) {
    if (!settings.group)
        host.log(drains ? MQB_LOG_DEBUG : MQB_LOG_INFO,
                 "starts at the first object and saves no position, so each start repeats all records; set `resume: true` to save one");
    else if (is_saved)
        host.info("resumes at the saved position of the group '", *settings.group, "'");
    else
        host.info("starts at the first object, because the group '", *settings.group, "' has no saved position");
}

}  // namespace

consumer::consumer(const sdk::context& made, const config& with)
    : broker::consumer<std::uint64_t>(made), config_(with), format_(formats::make_format(made, with, MQB_SIDE_CONSUMER)), context_(made),
      byte_budget_(made.byte_budget()) {
    state_.drains = made.drains();
    if (with.unique_keys) host().warning("unique_keys: an object that is overwritten just before its removal can be lost unnoticed");
    config_.on_change = with.on_change.value_or(change_policy::continue_reading);
    if (with.is_whole()) {
        config_.on_change = change_policy::reread;
        config_.partition_columns = false;
    }
    config_.must_exist = with.must_exist.value_or(requires_object(with, format_->info()));
    config_.source_metadata = with.source_metadata || sdk::environment_asks_for_source();
    with.warn_of_service_risks(host(), "the object store");
    if (with.format_by_name) return;
    for (const std::string& text : format_->options().format_warnings()) host().warning(text);
}

sdk::promises consumer::promise(const config& with) {
    sdk::promises all;
    all.acknowledges(sdk::settles::prefix).stable_identity();
    return with.group || with.removes_objects() ? all.keeps_position() : all;
}

void consumer::open() {
    broker::reread_secrets(config_);
    objects_.emplace(host(), config_, state_);
    if (config_.removes_objects() && !config_.unique_keys) objects_->store().check_conditional_delete();
    if (!has_loaded_ && objects_->is_missing()) host().warning("'", location("url", config_.url).path, "' does not exist yet");
    const bool can_save = config_.checkpoint_store || context_.store != nullptr || !context_.directory.empty();
    if (config_.group && can_save) position_ = open_checkpoint(host(), context_, config_, state_);
    if (!has_loaded_ && !config_.removes_objects()) {
        // The store's clock may be this much behind without refusing a signature.
        const auto store_time = aws::wall_clock::now() + state_.clock_offset - std::chrono::minutes(15);
        const std::optional<std::string> saved = position_ ? position_->load() : std::nullopt;
        settled_ = saved ? progress::parse(*saved)
                         : progress(std::chrono::duration_cast<std::chrono::milliseconds>(store_time.time_since_epoch()).count());
        has_loaded_ = true;
        log_start(host(), config_, saved.has_value(), state_.drains);
    }
    rewind();
}

// Saving is deferred under load, so the last state may still be unsaved.
void consumer::close() noexcept {
    try {
        if (position_ && is_dirty_ && is_stopping()) position_->save(settled_.serialize());
    } catch (const std::exception& error) {
        host().warning("the position could not be saved, so some records will be redelivered: ", error.what());
    }
    reader_.reset();
    feed_.reset();
    position_.reset();
    objects_.reset();
}

void consumer::try_permissions() {
    require_text_object();
    for (const object_info& object : objects_->list("", "").objects) {
        if (object.size == 0) continue;
        objects_->store().start_read(object, 0, 1)();
        break;
    }
    if (position_) position_->save(settled_.serialize());
}

// If no name selects a format, the route lacks `format`. To skip every object would hide that mistake.
void consumer::require_text_object() {
    if (!config_.format_by_name || has_seen_text_object_) return;
    std::vector<object_info> objects = objects_->list("", "").objects;
    std::erase_if(objects, [this](const object_info& object) { return object.size == 0 || settled_.is_undecodable(object); });
    has_seen_text_object_ = std::ranges::any_of(objects, has_text_extension);
    if (has_seen_text_object_ || objects.empty()) return;
    std::string url;
    sdk::append_as_utf8(objects_->store().url_of(objects.front().key), url);
    throw sdk::bad_config("format: is missing, and objects such as ", url, " have no extension of a text format; ",
                          "set it to parquet, lines, jsonl, csv, envelope or another format, or add these objects to `exclude`");
}

void consumer::rewind() {
    reader_.reset();
    damage_.reset();
    milestones_.clear();
    first_current_ = settled_end_ = next_receipt_;
    feed_.emplace(host(), config_, *objects_, settled_, format_->info().needs_ranged_reads, byte_budget_);
}

void consumer::take(sdk::batch& to, std::vector<std::uint64_t>& receipts, const sdk::receive_call& call) {
    // Not an error of open(), because `check --connect` has no state directory.
    if (config_.group && !position_) refuse_missing_store();
    object_feed& feed = feed_.value();
    const object_info* const object = feed.next(call.drains());
    hurry(object != nullptr ? std::chrono::milliseconds{} : feed.pause());
    if (object != nullptr) read_batch(*object, to, call);
    for (std::uint32_t i = 0; i < to.size(); ++i) receipts.push_back(next_receipt_++);
    if (const auto survey = feed.take_survey()) milestones_.push_back({next_receipt_, next_receipt_, std::nullopt, *survey});
    flush();
}

void consumer::read_batch(const object_info& object, sdk::batch& to, const sdk::receive_call& call) {
    const read_result result = read_records(object, to, call);
    const bool is_finished = result != read_result::unfinished;
    const std::optional<object_reader::batch_marks> marks = reader_->finish_batch(to, positions_);
    report_change(object);
    if (marks) {
        feed_->marks().set(digest_of(object.key), marks->after);
        if (marks->after.is_finished) interrupted_.erase(digest_of(object.key));
        if (marks->before.records == 0 && to.size() > 0) report_partitions(object, sdk::message_view(&to[0]).text());
    }
    label(object, to);
    if (is_finished || marks) milestones_.push_back({next_receipt_, next_receipt_ + to.size(), object, {}, marks, result, positions_});
    if (!is_finished) return;
    reader_.reset();
    feed_->pop();
}

void consumer::open_reader(const object_info& object) {
    try {
        if (config_.format_by_name) {
            config_.format = formats::format_of_name(object.key);
            format_ = formats::make_format(host(), config_, MQB_SIDE_CONSUMER);
            has_seen_text_object_ = true;
        }
    } catch (const formats::undecodable& error) {
        if (!settled_.is_undecodable(object)) require_text_object();
        damage_ = error.what();
    }
    reader_.emplace(config_, *format_, feed_.value(), object, objects_->store().url_of(object.key), settled_);
    if (feed_.value().is_too_large(object)) damage_ = sdk::join("it has ", object.size, " bytes, more than max_object_bytes");
}

consumer::read_result consumer::read_records(const object_info& object, sdk::batch& to, const sdk::receive_call& call) {
    positions_.clear();
    if (!reader_) open_reader(object);
    if (damage_) return report_undecodable(object, *std::exchange(damage_, {}), to);
    bool is_finished = false;
    try {
        is_finished = reader_->read(to, call, positions_);
    } catch (const formats::undecodable& error) { damage_ = error.what(); } catch (const sdk::failure& failed) {
        if (failed.answer != sdk::status::rejected) throw;
        damage_ = failed.what();
    } catch (const object_changed& change) {
        report_interruption(object, change);
        if (config_.removes_objects()) feed_->forget(object);
        is_finished = true;
    }
    return is_finished ? read_result::finished : read_result::unfinished;
}

// Nothing is missing if the object has only grown, which the comparison with its next version shows.
void consumer::report_interruption(const object_info& object, const object_changed& change) {
    const std::string text = sdk::join(objects_->store().url_of(object.key), ' ', change.what(), " before it was read completely");
    const listing current = saves_mark(config_, object) ? objects_->store().list(object.key, "", "") : listing{};
    const auto next = std::ranges::find(current.objects, object.key, &object_info::key);
    const bool has_successor = next != current.objects.end() && next->version != object.version;
    if (!has_successor || next->size < object.size || !may_continue(config_, *next, object.size)) {
        broker::report_gap(host(), text);
        return;
    }
    interrupted_.insert(digest_of(object.key));
    host().info(text, "; reading continues with the new version");
}

void consumer::report_change(const object_info& object) {
    const object_reader::change change = reader_->take_change();
    if (change == object_reader::change::none) return;
    const std::string url = objects_->store().url_of(object.key);
    if (interrupted_.erase(digest_of(object.key)) > 0)
        broker::report_gap(host(), url + " was replaced before it was read completely");
    else if (change == object_reader::change::repeated && !std::exchange(has_reported_repeat_, true))
        host().warning(url,
                       " has grown, and its earlier records are delivered again; set on_change: continue to deliver only new ones, "
                       "or reread to confirm this");
    else if (change == object_reader::change::incomparable && !std::exchange(has_reported_repeat_, true))
        host().warning(url,
                       " has changed and is delivered again in full, because its format, compression or encryption hides which records "
                       "are new; write new records to new objects, or set on_change: reread to confirm this");
    else
        host().info(url, " was replaced, so it is read from its beginning");
}

consumer::read_result consumer::report_undecodable(const object_info& object, std::string_view reason, sdk::batch& to) {
    constexpr std::uint64_t max_undecodable = 10'000;  // limits the size of the saved position
    const std::string url = objects_->store().url_of(object.key);
    const std::uint64_t records = reader_->records();
    std::string text;
    sdk::append_as_utf8(sdk::join(url, " cannot be read", records > 0 ? sdk::join(" after record ", records) : "", ": ", reason), text);
    if (config_.on_decode_error == "fail") throw sdk::bad_config(text);
    if (config_.on_decode_error == "skip") {
        host().count("objects_skipped", 1);
        host().warning(text, "; it is skipped");
        return read_result::finished;
    }
    const bool is_new = !settled_.is_undecodable(object);
    if (is_new && position_ && skipped_.count() >= max_undecodable)
        throw sdk::bad_config(text, "; ", skipped_.count(), " other objects cannot be read either; ",
                              "correct the route, add them to `exclude`, or set on_decode_error: skip");
    skipped_.report(text + "; it is skipped", digest_of(object.version));
    if (is_new) to.add_broken(url, text);
    return read_result::undecodable;
}

// A failure closes the input, so the position is saved first.
bool consumer::is_drained() {
    if (!feed_ || !feed_->is_caught_up()) return false;
    if (position_ && is_dirty_ && skipped_.count() > 0) position_->save(settled_.serialize());
    skipped_.require_none_at_end(!milestones_.empty());
    return true;
}

// A record without an id gets one from its place, so that a redelivery can be recognized.
// The report of an undecodable object must not take the id of a record that a later version can have.
void consumer::label(const object_info& object, sdk::batch& to) const {
    const std::uint64_t first = reader_->records() - positions_.size();
    const std::uint64_t first_id = positions_.empty() ? ~first : first;
    const bool is_text = config_.format_by_name && config_.format == formats::record_format::raw;
    const hive::columns columns = config_.partition_columns.value_or(false) && !is_text ? hive::columns_of(object.key) : hive::columns{};
    for (std::uint32_t i = 0; i < to.size(); ++i) {
        add_columns(columns, to, i);
        sdk::added_message message(to, i);
        message.lane(lane_);
        if (config_.is_whole() && !positions_.empty()) formats::add_file_name(message, object.key);
        if (!sdk::message_view(&message.raw()).has_id()) message.id(reader_->id_of(first_id + i).data());
        if (!config_.source_metadata) continue;
        sdk::is_utf8(object.key) ? message.text("mqb.src.object_key", object.key) : message.raw_bytes("mqb.src.object_key", object.key);
        message.number("mqb.src.object_record", static_cast<std::int64_t>(first + i));
    }
}

void consumer::report_partitions(const object_info& object, std::string_view record) try {
    if (has_reported_partitions_ || config_.partition_columns.has_value() || formats::is_envelope(config_.format) ||
        !hive::looks_like_object(record))
        return;
    for (const auto& [name, value] : hive::columns_of(object.key)) {
        if (hive::has_field(record, name) || std::exchange(has_reported_partitions_, true)) continue;
        host().warning("the records of ", objects_->store().url_of(object.key), " lack the partition column ", broker::quoted(name),
                       "; set partition_columns: true to add such columns, or false to leave them out");
    }
} catch (const sdk::failure&) { return; }

bool consumer::record(const std::uint64_t& of, const sdk::settle_entry& /*entry*/) {
    if (of >= first_current_) settled_end_ = of + 1;
    return of >= first_current_;
}

void consumer::give_back(const std::uint64_t& of) {
    if (of < first_current_) return;
    flush();
    ++lane_;
    rewind();
}

void consumer::flush() {
    for (; !milestones_.empty() && milestones_.front().end <= settled_end_; milestones_.pop_front()) {
        const milestone& reached = milestones_.front();
        if (config_.removes_objects() && reached.object) {
            if (!reached.positions.empty())
                remove_object(*reached.object);
            else if (reached.end > reached.begin)
                settled_.add(*reached.object);  // a rejected object stays, and is reported once in each run
            continue;
        }
        if (reached.marks) settle_mark(*reached.object, reached.marks->after);
        if (reached.result == read_result::finished) settled_.add(*reached.object);
        if (reached.result == read_result::undecodable) settled_.add_undecodable(*reached.object);
        if (reached.object || settled_.adopt(reached.survey)) is_dirty_ = true;
    }
    if (!milestones_.empty() && milestones_.front().marks) settle_part(milestones_.front());
    save_if_due();
}

void consumer::remove_object(const object_info& object) {
    std::optional<location> archive;
    if (config_.move_to) archive.emplace("move_to", *config_.move_to);
    objects_->store().remove(object, archive);
    feed_->forget(object);
}

void consumer::settle_mark(const object_info& object, const object_mark& mark) {
    if (!mark.is_finished && mark.records > 0) settled_.set_partial(object, mark.records, mark.position);
    if (saves_mark(config_, object))
        settled_.marks().set(digest_of(object.key), mark);
    else
        settled_.marks().erase(digest_of(object.key));
    is_dirty_ = true;
}

// A new id prefix is saved before any record is settled, so that a redelivery from a longer version keeps its id.
void consumer::settle_part(const milestone& batch) {
    const object_info& object = *batch.object;
    object_mark mark = batch.marks->before;
    if (settled_end_ <= batch.begin) {
        const object_mark saved = settled_.marks().find(digest_of(object.key)).value_or(object_mark{});
        if (saves_mark(config_, object) && saved.id_prefix != mark.id_prefix) settle_mark(object, mark);
        return;
    }
    const std::uint64_t count = settled_end_ - batch.begin;
    mark.records += count;
    mark.position = batch.positions.at(count - 1);
    mark.last_record = 0;
    if (mark.records != settled_.partial_records(object)) settle_mark(object, mark);
}

// Saving may take at most a tenth of the time.
void consumer::save_if_due() {
    const auto began = broker::clock::now();
    if (!position_ || !is_dirty_) return;
    if (began < next_save_) return hurry(std::chrono::ceil<std::chrono::milliseconds>(next_save_ - began));
    position_->save(settled_.serialize());
    is_dirty_ = false;
    if (context_.store != nullptr) return;  // close() cannot use a store of the host, so nothing may be deferred
    next_save_ = began + std::min<broker::clock::duration>(10 * (broker::clock::now() - began), std::chrono::seconds(2));
}

// For an input that does not read yet. Each request lists again, so the pages are limited.
std::optional<std::uint64_t> consumer::unread_bytes() {
    constexpr int max_pages = 3;
    std::uint64_t bytes = 0;
    selection::page page;
    for (int number = 0; number < max_pages; ++number) {
        page = objects_->list("", page.continuation);
        for (const object_info& object : page.objects)
            if (!settled_.has_read(object, settled_.keys())) bytes += object.size;
        if (page.is_complete) return bytes;
    }
    if (bytes == 0) return {};
    return bytes;
}

// The base class can report a lag only in messages.
sdk::status consumer::control(sdk::control_call& call) {
    if (call.name() == sdk::checkpoint_control::name && config_.group)
        return checkpoints_.start(call, [this](const sdk::checkpoint_request& request) {
            return sdk::checkpoint_reports{handle_by_key(open_checkpoint(host(), context_, config_, state_), request)};
        });
    if (call.name() != "lag") return broker::consumer<std::uint64_t>::control(call);
    return hand_over(call, [this](sdk::operation<sdk::control_call>& taken) {
        const bool is_early = taken->request().find("\"early\"") != std::string_view::npos;
        std::optional<std::uint64_t> bytes;
        if (why_closed() == nullptr) guarded([&] { bytes = is_early ? unread_bytes() : std::optional(feed_.value().waiting_bytes()); });
        if (why_closed() != nullptr) return taken.complete(*why_closed());
        if (!bytes) return taken.complete(sdk::status::unsupported);
        taken->answer(sdk::join("{\"bytes\":", *bytes, '}'));
        taken.complete(sdk::status::done);
    });
}

}  // namespace mqb::object_store
