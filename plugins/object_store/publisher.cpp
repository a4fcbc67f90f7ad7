#include "publisher.hpp"

#include "aws/service.hpp"
#include "formats/naming/rolling_period.hpp"
#include "hive.hpp"

#include <mqb/base/time_scanner.hpp>
#include <mqb/sdk/broker/secrets.hpp>
#include <mqb/sdk/uuid.hpp>

namespace mqb::object_store {

namespace {

std::string_view directory_of_key(std::string_view key) { return key.substr(0, key.rfind('/') + 1); }

}  // namespace

// Held messages count against the route's max_in_flight_bytes. Half of it leaves room for the next object while one is written.
publisher::publisher(const sdk::context& made, const config& with)
    : ordered_publisher(made, with), config_(with), keeps_order_(made.requires_ordered_retry()), drains_(made.drains()),
      route_tag_(aws::sha256_hex(made.route()).substr(0, 8)),
      max_age_(formats::duration_of(with.rolling ? with.rolling->every : "").value_or(std::chrono::milliseconds{})),
      max_bytes_(with.rolling ? with.rolling->max_bytes : 16 << 20),
      max_held_bytes_(made.byte_budget() == 0 ? UINT64_MAX : made.byte_budget() / 2), uploader_(made.host(), config_, made.drains()),
      writer_(made, with), schema_(made, with, writer_),
      uses_positions_(with.names_by_position() || (with.name_by == "auto" && !with.idempotency)) {
    if (with.url.ends_with(writer_.extension()))
        host().warning("url: names a directory to which objects are added, not one object; end it with / to confirm that");
    if (with.is_whole() && !with.object_name.has_tokens() && !with.is_partitioned())
        host().warning("object_name: each message replaces the same object; to keep all, use a template such as ${metadata:filename}");
    with.warn_of_service_risks(host(), "the object store");
}

sdk::promises publisher::promise(const config& with) {
    sdk::promises all = broker::publisher::promise(with);
    if (!with.is_partitioned()) all.orders_on_request();  // a lane then has one open object at a time
    return with.names_by_position() ? all.idempotent() : all;
}

sdk::status publisher::send(sdk::send_call& call) {
    if (!call.flushes() || !config_.rolling) return broker::publisher::send(call);
    return hand_over(call, [this](sdk::operation<sdk::send_call>& taken) {
        flushes_.push_back(std::move(taken));
        if (why_closed() != nullptr) complete_flushes();
    });
}

// The sends that were held report their own outcomes.
void publisher::complete_flushes() noexcept {
    for (sdk::operation<sdk::send_call>& one : flushes_) one.complete(sdk::status::done);
    flushes_.clear();
}

void publisher::open() {
    begin_connection();
    broker::reread_secrets(config_);
    uploader_.open();
    schema_.restore(uploader_.store());
}

void publisher::close() noexcept {
    complete_flushes();
    expects_resends_ = true;
    if (drains_ && is_stopping() && uploader_.is_open()) late_uploads_.check_all();
    uploader_.close();
    finished_ = {};
    indexes_.clear();
    objects_.clear();
    partitions_.clear();
    held_bytes_ = 0;
}

void publisher::try_permissions() {
    uploader_.store().check_writable();
    if (config_.names_by_position()) uploader_.store().list("part-", "", "");
}

void publisher::set_prefix(sdk::message_view message) {
    stem_ = prefix_.of(message);
    if (prefix_.is_templated()) escape_prefix();
    if (prefix_.is_templated() && !is_key_prefix(stem_)) prefix_.reject(key_prefix_rule);
    if (!stem_.empty() && !stem_.ends_with('/')) stem_ += '/';
    if (config_.date_partition_time) stem_ += dates_.directory_of(event_time_of(message));
}

void publisher::escape_prefix() {
    if (config_.escape_partitions.value_or(config_.format.is_plugin())) {
        stem_ = hive::escaped(stem_);
    } else if (!config_.escape_partitions.has_value() && !has_reported_escape_ && hive::escaped(stem_) != stem_) {
        has_reported_escape_ = true;
        host().warn(sdk::join("readers of Hive partitions may misread the directory ", broker::quoted(stem_),
                              "; set escape_partitions: true to encode it, or false to keep it"));
    }
}

void publisher::report_date_fields(std::string_view record) try {
    const bool has_dates = config_.date_partition_time || (config_.date_partition && !config_.names_by_position());
    if (has_reported_date_field_ || !has_dates || config_.date_partition_style != "hive" || formats::is_envelope(config_.format)) return;
    for (const std::string_view name : {"year", "month", "day", "hour"}) {
        if (hive::has_field(record, name) && !std::exchange(has_reported_date_field_, true))
            host().warn(sdk::join("readers of Hive partitions replace the field `", name,
                                  "` with the date directory of that name; rename the field, or use date_partition_style: nested"));
        if (name == config_.date_partition_unit) break;
    }
} catch (const sdk::failure&) { return; }

std::int64_t publisher::event_time_of(sdk::message_view message) {
    if (!host().render(config_.date_partition_time, message.raw(), event_time_)) {
        const std::string reason = host().why_not_rendered(config_.date_partition_time, message.raw());
        throw sdk::rejected("date_partition_time: the message has no value for the template", reason.empty() ? "" : ": ", reason);
    }
    if (const auto seconds = parse_event_time(event_time_)) return *seconds;
    throw sdk::rejected("date_partition_time: ", broker::quoted(event_time_),
                        " is not an RFC 3339 time, a date, or a time after 1973 in milliseconds", base::time_fault_note(event_time_),
                        "; convert it with ${expr:…}");
}

// A file can be replaced under the same name, and its records have no time that would show it, so `auto` does not trust their positions.
std::optional<formats::source_position> publisher::position_of(sdk::message_view message) {
    if (!uses_positions_) return {};
    const std::optional<formats::source_position> at = positions_.look(message.metadata());
    if (!config_.names_by_position()) return at && at->source.starts_with("kafka-") && !config_.is_partitioned() ? at : std::nullopt;
    if (!at) throw sdk::bad_config("name_by: source_position needs a file or Kafka input with source_metadata: true, and no `split`");
    return at;
}

// Extends `stem_` to that of the partition, unless `auto` gives up naming by position.
bool publisher::is_stored(const formats::source_position& at) {
    constexpr std::size_t max_partitions = 10'000, partition_digits = 10;
    const std::size_t prefix_size = stem_.size();
    const std::string partition = std::to_string(at.partition);
    stem_.append("part-")
        .append(at.source)
        .append(1, '-')
        .append(route_tag_)
        .append(1, '-')
        .append(partition_digits - std::min(partition.size(), partition_digits), '0')
        .append(partition) += '-';
    const bool has_room = partitions_.size() + indexes_.size() < max_partitions;
    if (!has_room && !partitions_.contains(stem_) && !indexes_.contains(stem_.substr(prefix_size))) {
        write_all();
        partitions_.clear();
        indexes_.clear();
    }
    late_uploads_.repeat_uncertain();
    takeover_ms_.reset();
    if (config_.has_position_index()) return is_in_index(prefix_size, at.number, at.created_ms);
    return is_in_ranges(prefix_size, at.number, at.created_ms);
}

// An object that was open when its log went back is stored after the log's new records were created, so its own time would hide them.
bool publisher::is_reused(std::uint64_t position, std::int64_t created_ms) const {
    const auto own = own_ranges_.find(stem_);
    return own != own_ranges_.end() && own->second.is_reused(position, created_ms);
}

void publisher::remember_range(const std::string& stem, const open_object& object) {
    constexpr std::size_t max_stems = 10'000;
    if (own_ranges_.size() >= max_stems && !own_ranges_.contains(stem)) own_ranges_.clear();
    own_ranges_[stem].add({object.positions.first(), object.positions.last(), object.newest_ms});
}

bool publisher::is_in_index(std::size_t prefix_size, std::uint64_t position, std::int64_t created_ms) {
    const std::string_view partition = std::string_view(stem_).substr(prefix_size);
    auto found = indexes_.find(partition);
    if (found == indexes_.end()) found = indexes_.try_emplace(std::string(partition), host(), partition, writer_.extension()).first;
    index_ = &found->second;
    if (index_->goes_back_to(position)) write_all();
    const auto open = objects_.find(stem_);
    if (open != objects_.end() && position - open->second.positions.first() >= range_listing::max_records) finish(open);
    if (index_->contains(uploader_.store(), stem_, position, created_ms)) return !is_reused(position, created_ms);
    if (index_->is_takeover()) takeover_ms_ = created_ms;
    return false;
}

bool publisher::is_in_ranges(std::size_t prefix_size, std::uint64_t position, std::int64_t created_ms) {
    range_listing& ranges = partitions_.try_emplace(stem_, stem_).first->second;
    const bool has_gap = ranges.skips_to(position);
    if (has_gap) count_gap();
    if (!ranges.is_next(position)) finish_current();
    if (ranges.goes_back_to(position)) store_finished();
    bool is_known = false, may_list = true;
    try {
        is_known = ranges.contains(uploader_.store(), position, created_ms) && !is_reused(position, created_ms);
    } catch (const aws::service_error& error) {
        if (!error.is_access_denied() || config_.names_by_position()) throw;
        may_list = false;
    }
    if (is_known) {
        finish_current();
        return true;
    }
    if (ranges.is_takeover()) takeover_ms_ = created_ms;
    if ((has_gap || !may_list) && !config_.names_by_position()) {
        host().info(may_list ? "the source positions have gaps" : "the bucket may not be listed",
                    ", so objects are named by write time from now on");
        uses_positions_ = false;
        stem_.resize(prefix_size);
    }
    return false;
}

void publisher::count_gap() {
    constexpr std::size_t many_gaps = 100;
    if (config_.position_index.has_value() || !objects_.contains(stem_)) return;
    ++gaps_;
    if (gaps_ == many_gaps) host().warn("each gap in the source positions ends an object; set position_index: true for larger objects");
}

// Finishing the oldest objects instead would leave one message in each if the messages cycle through their prefixes.
void publisher::make_room() {
    constexpr std::size_t max_open_objects = 10'000;
    if (objects_.size() < max_open_objects || objects_.contains(stem_)) return;
    if (!std::exchange(has_reported_limit_, true))
        host().warn("more than 10,000 objects are open, so some are written early; use fewer prefixes or a larger date_partition_unit");
    finish(objects_.begin());
}

// Throws rejected.
publisher::object_map::iterator publisher::append(sdk::message_view message) {
    make_room();
    auto open = objects_.try_emplace(stem_).first;
    formats::append_result result = writer_.append(message, open->second.text);
    if (result.outcome == formats::append_outcome::needs_new_file) {
        finish(open);
        open = objects_.try_emplace(stem_).first;
        result = writer_.append(message, open->second.text);
    }
    if (result.outcome == formats::append_outcome::accepted) return open;
    const std::string reason(result.reason);
    const open_object& object = open->second;
    const bool is_range = !object.positions.empty() && object.index == nullptr;
    if (object.tickets.empty() || is_range) finish(open);  // a range must not cover the rejected message
    throw sdk::rejected(reason);
}

bool publisher::publish(broker::ticket number, sdk::message_view message) {
    constexpr std::size_t bytes_per_message = 128;
    if (keeps_order_) require_no_gap();
    if (std::exchange(expects_resends_, false)) resends_due_at_ = broker::clock::now() + std::chrono::seconds(1);
    if (config_.is_whole()) {
        finish_whole(number, message);
        return true;
    }
    set_prefix(message);
    const std::optional<formats::source_position> at = position_of(message);
    if (at && is_stored(*at)) {
        if (!std::exchange(has_reported_duplicate_, true))
            host().warn(sdk::join("messages whose positions are already in ", uploader_.store().url_of(stem_),
                                  "… are counted as duplicates and not written again"));
        confirmed(number, MQB_DUPLICATE);
        return true;
    }
    const auto open = append(message);
    open_object& object = open->second;
    if (at && uses_positions_) {
        object.positions.add(at->number);
        object.newest_ms = std::max(object.newest_ms, at->created_ms);
    }
    if (object.tickets.empty() && !object.positions.empty()) object.takeover_ms = takeover_ms_;
    if (object.tickets.empty()) report_date_fields(message.text());
    object.index = index_;
    object.tickets.push_back(number);
    const std::size_t bytes = message.payload().size() + message.metadata().raw().size + bytes_per_message;
    object.held_bytes += bytes;
    held_bytes_ += bytes;
    const bool is_full = object.text.size() >= max_bytes_ || object.tickets.size() >= range_listing::max_records;
    if (is_full) finish(open);
    if (held_bytes_ >= max_held_bytes_) write_all();
    return true;
}

void publisher::flush() {
    const bool are_resends_due = resends_due_at_ && broker::clock::now() >= *resends_due_at_;
    if (are_resends_due) resends_due_at_.reset();
    if (are_resends_due || !flushes_.empty()) write_all();
    complete_flushes();
    finish_expired();
    store_finished();
}

void publisher::finish_expired() {
    const auto now = broker::clock::now();
    if (now - oldest_opened_at_ < max_age_) return;
    oldest_opened_at_ = now;
    for (auto next = objects_.begin(); next != objects_.end();) {
        const auto object = next++;
        if (now - object->second.opened_at >= max_age_)
            finish(object);
        else
            oldest_opened_at_ = std::min(oldest_opened_at_, object->second.opened_at);
    }
}

void publisher::finish_current() {
    if (const auto open = objects_.find(stem_); open != objects_.end()) finish(open);
}

void publisher::write_all() {
    while (!objects_.empty()) finish(objects_.begin());
    store_finished();
}

// A name by time sorts after every name that this process has made before.
std::string publisher::key_of(const std::string& stem, const open_object& object, std::string_view content) {
    const position_set& positions = object.positions;
    if (object.index != nullptr) return object.index->add(stem, positions, content);
    if (!positions.empty()) return range_listing(stem).key_for(positions.first(), positions.last(), content, writer_.extension());
    const auto now = static_cast<std::int64_t>(host().wall() / 1'000'000'000);
    std::string key = stem;
    if (config_.date_partition && !config_.date_partition_time) key += dates_.directory_of(now);
    sdk::message_id id;
    sdk::make_uuid(id.data());
    return key + sdk::uuid_text(id.data()) + writer_.extension();
}

void publisher::finish(object_map::iterator object) {
    if (finished_.stems.contains(object->first)) store_finished();
    auto taken = objects_.extract(object);
    open_object& done = taken.mapped();
    held_bytes_ -= done.held_bytes;
    if (done.tickets.empty()) return;
    const auto content = std::make_shared<const std::string>(writer_.finish(done.text));
    finished_.uploads.push_back({key_of(taken.key(), done, *content), content});
    upload& added = finished_.uploads.back();
    added.has_positions = !done.positions.empty();
    if (added.has_positions) remember_range(taken.key(), done);
    if (done.takeover_ms) late_uploads_.watch(added.key, taken.key().size(), *done.takeover_ms);
    finished_.tickets.push_back(std::move(done.tickets));
    finished_.stems.insert(taken.key());
    finished_.bytes += content->size();
    store_if_due();
}

// The stem is the whole key, so that two messages for one key are stored in order.
void publisher::finish_whole(broker::ticket number, sdk::message_view message) {
    const files::file_action action = files::action_for(message, config_.on_delete);
    if (action == files::file_action::refuse) throw sdk::rejected(files::tombstone_refusal);
    if (action == files::file_action::skip) return confirmed(number);
    set_prefix(message);
    const std::string& relative_key = object_name_.of(message);
    if (!is_key_prefix(relative_key) || relative_key.ends_with('/')) object_name_.reject(key_prefix_rule);
    stem_ += relative_key;
    if (finished_.stems.contains(stem_)) store_finished();
    const bool removes = action == files::file_action::remove;
    finished_.uploads.push_back({stem_, removes ? nullptr : std::make_shared<const std::string>(message.text())});
    finished_.tickets.emplace_back().push_back(number);
    finished_.stems.insert(stem_);
    finished_.bytes += message.text().size();
    store_if_due();
}

void publisher::store_if_due() {
    constexpr std::size_t max_finished_bytes = 32 << 20;
    const bool is_serial = keeps_order_ && !config_.is_partitioned();
    if (is_serial || finished_.bytes >= max_finished_bytes) store_finished();
}

void publisher::store_index() {
    std::vector<upload> pages;
    for (auto& [partition, index] : indexes_) index.take_pages(pages);
    uploader_.run(pages);
    for (const upload& page : pages) {
        if (!page.error) continue;
        if (page.error->answer == sdk::status::rejected) throw sdk::bad_config(page.error->what());
        throw sdk::failure(*page.error);
    }
}

// A policy can deny one prefix of a template. A denial of the directory that has worked last concerns the whole output.
bool publisher::fails_alone(const upload& object) const {
    if (!object.error || object.error->answer != sdk::status::bad_config || object.has_positions || !prefix_.is_templated()) return false;
    return writable_directory_.has_value() && *writable_directory_ != directory_of_key(object.key);
}

void publisher::store_finished() {
    if (finished_.uploads.empty()) return;
    schema_.save(uploader_.store());
    store_index();
    finished_objects objects = std::exchange(finished_, {});
    uploader_.run(objects.uploads);
    for (const upload& object : objects.uploads)
        if (object.is_stored) writable_directory_ = directory_of_key(object.key);
    const sdk::failure* outage = nullptr;
    for (std::size_t index = 0; index < objects.uploads.size(); ++index) {
        const upload& object = objects.uploads[index];
        if (fails_alone(object)) {
            for (const broker::ticket number : objects.tickets[index]) put_off(number, object.error->what());
            continue;
        }
        const bool is_rejected = object.error && object.error->answer == sdk::status::rejected;
        if (object.error && !is_rejected) outage = &*object.error;
        const bool is_uncertain = object.error && !is_rejected && object.error->answer != sdk::status::bad_config;
        if (is_uncertain && object.has_positions) late_uploads_.add_uncertain(object);
        for (const broker::ticket number : objects.tickets[index]) {
            if (object.is_stored) confirmed(number);
            if (is_rejected) refused(number, object.error->what());
        }
    }
    if (outage != nullptr) throw sdk::failure(*outage);
}

}  // namespace mqb::object_store
