#include "topic_guard.hpp"

#include "record_fingerprint.hpp"
#include "sql/source_lineage.hpp"

template <>
struct mqb::mirror::json_form<mqb::sqlx::topic_guard::arrival> {
    static void members(auto& arrival, const auto& visit) {
        visit("fingerprint", arrival.fingerprint);
        visit("partition", arrival.partition);
    }
};

template <>
struct mqb::mirror::json_form<mqb::sqlx::topic_guard::place> {
    static void members(auto& place, const auto& visit) {
        visit("position", place.position);
        visit("partition", place.partition);
    }
};

template <>
struct mqb::mirror::json_form<mqb::sqlx::topic_guard::table> {
    static void members(auto& table, const auto& visit) {
        visit("name", table.name);
        visit("change", table.rows.change);
        visit("barrier", table.rows.barrier);
        visit("latest", table.latest);
        visit("removal", table.removal);
        visit("dependent_change", table.dependent_change);
    }
};

namespace mqb::sqlx {

namespace {

constexpr std::string_view single_partition_advice =
    "give the capture `repair: true`, and its Kafka output one new topic and `key_metadata: cdc.schema`. "
    "Give this output `repair: true` and `trust_topic_order: true`, and run `mqbridge snapshot`; see "
    "docs/tasks/mirror-a-database.md#mirror-a-database-through-kafka";

std::optional<std::int64_t> record_number(const outgoing& item, std::string_view key) {
    const auto entry = item.message.metadata().get(key);
    return entry ? broker::number_of(entry.value()) : std::nullopt;
}

// The target stores the results.
std::uint64_t fingerprint_of(std::string_view text) { return folded_id(sdk::id_from_text(text).data()); }

bool restarts_table(const outgoing& item, bool has_key) { return !has_key && !item.metadata("cdc.snapshot_restart").empty(); }

}  // namespace

bool topic_guard::ordering::admit(const place& record, bool is_barrier) {
    if (record.is_behind(is_barrier ? change : barrier)) return false;
    change.raise_to(record);
    if (is_barrier) barrier.raise_to(record);
    return true;
}

void topic_guard::open(mirror_records& records) {
    if (is_loaded_) return;
    for (const std::string& json : records.load_order()) {
        table stored = mirror::from_json_form<table>(json, "the stored order of a table in mqb_mirror_positions");
        stored.restored = stored.latest;
        tables_[stored.name] = stored;
    }
    is_loaded_ = true;
}

void topic_guard::stage(const mirror_records& records, std::vector<statement>& statements) {
    staged_.insert(changed_.begin(), changed_.end());
    changed_.clear();
    staged_rows_.clear();
    for (const table* const subject : staged_) {
        std::string json = mirror::to_json_form(*subject);
        if (sdk::is_utf8(json)) staged_rows_[records.order_id(subject->name)] = std::move(json);
    }
    for (const auto& [id, json] : staged_rows_) statements.push_back(records.order_upsert(id, json));
}

void topic_guard::check_marker(const outgoing& item) const {
    if (!record_number(item, "mqb.src.kafka_offset")) return;
    const std::string_view key = item.metadata(broker::keys::key);
    const bool is_key_of_table = key == item.source_schema() || key == item.source_table() || key == item.metadata("cdc.topic");
    if (key.empty() || !is_key_of_table)
        throw sdk::bad_config("a marker of ", item.source_schema(), '.', item.source_table(),
                              " can overtake its rows in other partitions; ", single_partition_advice);
    if (!config_.trust_topic_order)
        throw sdk::bad_config("the topic's capture sends markers, and repeats changes after a crash; set trust_topic_order: true");
}

topic_guard::table& topic_guard::table_named(std::string_view source, std::string_view schema, std::string_view name) {
    name_.assign(source).append(1, '\n').append(schema).append(1, '.').append(name);
    table& named = tables_[name_];
    if (named.name.empty()) named.name = name_;
    return named;
}

void topic_guard::read_parents(const outgoing& item, table& child) {
    const std::string_view names = item.metadata("cdc.parents");
    if (names == child.parent_names) return;
    sdk::json_value list;
    try {
        if (!names.empty()) list = sdk::parse_json(names, {.values = 4096});
    } catch (const std::runtime_error& error) { throw sdk::rejected("the metadata cdc.parents is malformed: ", error.what()); }
    child.parent_names = names;
    child.parents.clear();
    for (const sdk::json_value& parent : list.items)
        if (parent.items.size() >= 2) child.parents.push_back(&table_named(item.change.source, parent.items[0].text, parent.items[1].text));
}

bool topic_guard::admit_cascades(const outgoing& item, table& subject) {
    const bool is_delete = item.change.action == changes::operation::remove;
    if (is_delete || !item.metadata("mysql.old_key").empty()) {
        subject.removal.raise_to(record_);
        if (record_.is_behind(subject.dependent_change)) return false;
    }
    if (is_delete) return true;
    ++visits_;
    for (std::vector<table*> ancestors = subject.parents; !ancestors.empty();) {
        table& ancestor = *ancestors.back();
        ancestors.pop_back();
        if (std::exchange(ancestor.visit, visits_) == visits_) continue;
        if (record_.is_behind(ancestor.removal)) return false;
        ancestor.dependent_change.raise_to(record_);
        changed_.insert(&ancestor);
        ancestors.insert(ancestors.end(), ancestor.parents.begin(), ancestor.parents.end());
    }
    return true;
}

// Updates and deletes without a key can cross if each finds its old row. The planner reports one that does not.
bool topic_guard::is_barrier(const outgoing& item, bool has_key) const {
    if (item.change.action == changes::operation::truncate) return config_.policy().truncates != truncate_policy::ignore;
    return restarts_table(item, has_key);
}

bool topic_guard::is_repeat(std::uint64_t fingerprint) {
    constexpr std::size_t max_recent = 65'536;
    if (recent_.size() == max_recent) earlier_ = std::exchange(recent_, {});
    return earlier_.contains(fingerprint) || !recent_.insert(fingerprint).second;
}

// A capture repeats all changes up to the last one that it had sent, so the latest ones are stored. They may not have been committed, and
// then arrive again from the same partition.
std::string_view topic_guard::repetition_of(const outgoing& item, table& subject) {
    constexpr std::size_t max_latest = 32;
    const std::uint64_t fingerprint =
        fingerprint_of(sdk::join(item.change.source, ' ', item.change.position, ' ', record_fingerprint(item, false)));
    if (is_repeat(fingerprint)) return "has no key, and its capture has repeated a change";
    if (record_.position == subject.rows.change.position) subject.latest.push_back({fingerprint, record_.partition});
    if (subject.latest.size() > max_latest) subject.latest.erase(subject.latest.begin());
    const auto earlier = std::ranges::find(subject.restored, fingerprint, &arrival::fingerprint);
    if (earlier == subject.restored.end() || earlier->partition == record_.partition) return {};
    return "has no key, and a change may repeat one that another partition delivered before the route started";
}

bool topic_guard::can_cascade(const outgoing& item) const {
    return item.change.server == changes::origin::mysql && config_.policy().deletes != delete_policy::ignore;
}

std::string_view topic_guard::damage_of(const outgoing& item, table& subject, bool has_key) {
    if (restarts_table(item, has_key) && record_.is_behind(subject.insertion))
        return "has no key, and the first row of its snapshot would remove later rows from other partitions";
    if (item.change.action == changes::operation::remove || item.change.action == changes::operation::truncate) subject.insertion = {};
    if (!has_key && item.change.action == changes::operation::insert) subject.insertion.raise_to(record_);
    return {};
}

std::string_view topic_guard::risk_of(const outgoing& item, table& subject, bool has_key) {
    if (!subject.rows.admit(record_, is_barrier(item, has_key)))
        return has_key ? "was truncated, and its changes arrive out of order from several partitions"
                       : "has no key, and its changes arrive out of order from several partitions";
    if (can_cascade(item) && !admit_cascades(item, subject))
        return "takes part in a cascade, whose changes arrive out of order from several topics or partitions";
    if (has_key || item.change.is_snapshot) return {};
    return repetition_of(item, subject);
}

topic_guard::finding topic_guard::check_change(const outgoing& item, bool has_key) {
    constexpr std::size_t max_entries = 100'000, max_name_bytes = 2048;
    const changes::change& change = item.change;
    if (change.position.empty()) return {};
    const std::optional<std::int64_t> offset = record_number(item, "mqb.src.kafka_offset");
    if (!offset || change.source.size() + change.position.size() + change.schema.size() + change.table.size() > max_name_bytes) return {};
    if (tables_.size() > max_entries) {
        tables_.clear();
        changed_.clear();
        staged_.clear();
    }
    if (next_offsets_.size() > max_entries) next_offsets_.clear();
    const std::int64_t partition = record_number(item, "mqb.src.kafka_partition").value_or(0);
    record_.partition = fingerprint_of(sdk::join(partition, '/', item.metadata("mqb.src.kafka_topic")));
    record_.position = change.position;
    std::int64_t& next_offset = next_offsets_[record_.partition];
    if (*offset < next_offset) return {};  // a retry
    table& subject = table_named(change.source, change.schema, change.table);
    changed_.insert(&subject);
    if (can_cascade(item)) read_parents(item, subject);
    const std::string_view damage = damage_of(item, subject, has_key);
    if (damage.empty()) next_offset = *offset + 1;
    const std::string_view problem = damage.empty() ? risk_of(item, subject, has_key) : damage;
    if (problem.empty()) return {};
    return {sdk::join("the table ", change.schema, '.', change.table, ' ', problem, "; ", single_partition_advice), !damage.empty()};
}

}  // namespace mqb::sqlx
