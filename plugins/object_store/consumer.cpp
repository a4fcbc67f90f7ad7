#include "consumer.hpp"

#include "aws/signature.hpp"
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
    if (settings.prefix_only.value_or(false) || key_pattern::first_wildcard(address.path) != std::string::npos) return false;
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

// A drain without a position is expected to read everything, so that is only a debug line.
void log_start(sdk::host_ref host, const config& settings, bool is_saved, bool drains) {
    if (!settings.cursor_id)
        host.log(drains ? MQB_LOG_DEBUG : MQB_LOG_INFO,
                 "starts at the first object and saves no position, so each start repeats all records; set `resume: true` to save one");
    else if (is_saved)
        host.info("resumes at the saved position of the group '", *settings.cursor_id, "'");
    else
        host.info("starts at the first object, because the group '", *settings.cursor_id, "' has no saved position");
}

}  // namespace

consumer::consumer(const sdk::context& made, const config& with)
    : broker::consumer<std::uint64_t>(made), config_(with), format_(formats::make_format(made, with, MQB_SIDE_CONSUMER)), context_(made) {
    state_.drains = made.drains();
    config_.must_exist = with.must_exist.value_or(requires_object(with, format_->info()));
    config_.source_metadata = with.source_metadata || sdk::environment_asks_for_source();
    with.warn_of_risks(host(), "the object store", false);
    for (const std::string& text : format_->options().format_warnings()) host().warning(text);
}

sdk::promises consumer::promise(const config& with) {
    sdk::promises all;
    all.acknowledges(sdk::settles::prefix).stable_identity();
    return with.cursor_id ? all.keeps_position() : all;
}

void consumer::open() {
    broker::reread_secrets(config_);
    objects_.emplace(host(), config_, state_);
    if (!has_loaded_ && objects_->is_missing()) host().warning("'", location("url", config_.url).path, "' does not exist yet");
    const bool can_save = config_.checkpoint_store || context_.store != nullptr || !context_.directory.empty();
    if (config_.cursor_id && can_save) position_ = open_checkpoint(host(), context_, config_, state_);
    if (!has_loaded_) {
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
    for (const object_info& object : objects_->list("", "").objects) {
        if (object.size == 0) continue;
        objects_->store().start_read(object, 0, 1)();
        break;
    }
    if (position_) position_->save(settled_.serialize());
}

void consumer::rewind() {
    reader_.reset();
    damage_.reset();
    milestones_.clear();
    first_current_ = settled_end_ = next_receipt_;
    feed_.emplace(host(), config_, *objects_, settled_, format_->info().needs_ranged_reads);
}

void consumer::take(sdk::batch& to, std::vector<std::uint64_t>& receipts, const sdk::receive_call& call) {
    // Not an error of open(), because `check --connect` has no state directory.
    if (config_.cursor_id && !position_) refuse_missing_store();
    object_feed& feed = feed_.value();
    const object_info* const object = feed.next(call.drains());
    hurry(object != nullptr ? std::chrono::milliseconds{} : feed.pause());
    if (object != nullptr) {
        const bool is_finished = read_records(*object, to, call);
        if (records_ == 0 && to.size() > 0) report_partitions(*object, sdk::message_view(&to[0]).text());
        label(*object, to);
        for (std::uint32_t i = 0; i < to.size(); ++i) receipts.push_back(next_receipt_++);
        records_ += to.size();
        if (is_finished || to.size() > 0)
            milestones_.push_back({next_receipt_ - to.size(), next_receipt_, *object, {}, records_, is_finished, positions_});
        if (is_finished) {
            reader_.reset();
            feed.pop();
        }
    }
    if (const auto survey = feed.take_survey()) milestones_.push_back({next_receipt_, next_receipt_, std::nullopt, *survey});
    flush();
}

// Returns whether the object is finished.
bool consumer::read_records(const object_info& object, sdk::batch& to, const sdk::receive_call& call) {
    positions_.clear();
    if (!reader_) {
        reader_ = format_->open_reader(feed_.value(), {objects_->store().url_of(object.key), settled_.partial_position(object)});
        records_ = settled_.partial_records(object);
        if (feed_.value().is_too_large(object)) damage_ = sdk::join("it has ", object.size, " bytes, more than max_object_bytes");
    }
    if (damage_) return report_undecodable(object, *std::exchange(damage_, {}), to), true;
    bool is_finished = false;
    try {
        is_finished = reader_->read(to, call, &positions_);
    } catch (const formats::undecodable& error) { damage_ = error.what(); } catch (const sdk::failure& failed) {
        if (failed.answer != sdk::status::rejected) throw;
        damage_ = failed.what();
    } catch (const object_changed& change) {
        const std::string text = sdk::join(objects_->store().url_of(object.key), ' ', change.what(), " before it was read completely");
        broker::report_gap(host(), text);
        is_finished = true;
    }
    return is_finished;
}

void consumer::report_undecodable(const object_info& object, std::string_view reason, sdk::batch& to) {
    const std::string url = objects_->store().url_of(object.key);
    std::string text;
    sdk::append_as_utf8(sdk::join(url, " cannot be read", records_ > 0 ? sdk::join(" after record ", records_) : "", ": ", reason), text);
    if (config_.on_decode_error == "fail") throw sdk::bad_config(text);
    if (config_.on_decode_error == "dead_letter") return void(to.add_broken(url, text));
    host().count("objects_skipped", 1);
    host().warning(text, "; it is skipped");
}

// A record without an id gets one from its place, so that a redelivery can be recognized.
void consumer::label(const object_info& object, sdk::batch& to) const {
    const broker::position_ids ids(sdk::join(config_.url, ' ', object.key, ' ', object.version));
    const hive::columns columns = config_.partition_columns.value_or(false) ? hive::columns_of(object.key) : hive::columns{};
    for (std::uint32_t i = 0; i < to.size(); ++i) {
        add_columns(columns, to, i);
        sdk::added_message message(to, i);
        message.lane(lane_);
        if (!sdk::message_view(&message.raw()).has_id()) message.id(ids.at(records_ + i).data());
        if (!config_.source_metadata) continue;
        sdk::is_utf8(object.key) ? message.text("mqb.src.object_key", object.key) : message.raw_bytes("mqb.src.object_key", object.key);
        message.number("mqb.src.object_record", static_cast<std::int64_t>(records_ + i));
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
        if (!reached.object)
            is_dirty_ = settled_.adopt(reached.survey) || is_dirty_;
        else if (reached.is_finished)
            settled_.add(*reached.object);
        else
            settled_.set_partial(*reached.object, reached.records, reached.positions.back());
        is_dirty_ = is_dirty_ || reached.object;
    }
    if (!milestones_.empty() && milestones_.front().object && settled_end_ > milestones_.front().begin) {
        const milestone& inside = milestones_.front();
        const std::uint64_t records = inside.records - (inside.end - settled_end_);
        is_dirty_ = is_dirty_ || records != settled_.partial_records(*inside.object);
        settled_.set_partial(*inside.object, records, inside.positions.at(settled_end_ - inside.begin - 1));
    }
    save_if_due();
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

// The base class can report a lag only in messages.
sdk::status consumer::control(sdk::control_call& call) {
    if (call.name() == sdk::checkpoint_control::name && config_.cursor_id)
        return checkpoints_.start(call, [this](const sdk::checkpoint_request& request) {
            return sdk::checkpoint_reports{handle_by_key(open_checkpoint(host(), context_, config_, state_), request)};
        });
    if (call.name() != "lag") return broker::consumer<std::uint64_t>::control(call);
    return hand_over(call, [this](sdk::operation<sdk::control_call>& taken) {
        if (why_closed() != nullptr) return taken.complete(*why_closed());
        taken->answer(sdk::join("{\"bytes\":", feed_.value().waiting_bytes(), '}'));
        taken.complete(sdk::status::done);
    });
}

}  // namespace mqb::object_store
