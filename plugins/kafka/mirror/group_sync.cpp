#include "group_sync.hpp"

namespace mqb::kafka::mirror {

namespace {

constexpr std::string_view map_group_suffix = ".offset-map";

std::vector<std::string> group_patterns(std::vector<std::string> entries) {
    std::erase_if(entries, [](const std::string& entry) { return !entry.starts_with('^'); });
    return entries;
}

}  // namespace

group_list::group_list(std::string_view option, const std::vector<std::string>& entries)
    : entries_(entries), patterns_(option, group_patterns(entries)) {}

bool group_list::contains(const std::string& group) const {
    if (std::ranges::find(entries_, group) != entries_.end()) return true;
    constexpr std::size_t max_matched_size = 1000;  // std::regex recurses for each character
    return patterns_.matches(group.substr(0, max_matched_size));
}

group_sync::group_sync(sdk::host_ref host, config source, config target)
    : host_(host), source_config_(std::move(source)), target_config_(std::move(target)), topics_(source_config_),
      included_("mirror.groups", target_config_.mirror->groups), excluded_("mirror.exclude_groups", target_config_.mirror->exclude_groups),
      translator_(host) {
    task_.start([this] { run(); });
}

group_sync::~group_sync() {
    deadline_ = broker::clock::now();  // ends the current pass
    task_.stop();
}

group_sync::topic_reports& group_sync::reports_of(std::string_view topic) {
    const auto known = reports_.find(topic);
    return known == reports_.end() ? reports_[std::string(topic)] : known->second;
}

void group_sync::note_copy(std::string_view topic, std::int64_t source_offset, const rd_kafka_message_t& copy) {
    if (source_offset < 0 || copy.offset < 0) return;  // a broker may confirm a retried batch without its offset
    const std::lock_guard lock(mutex_);
    topic_reports& reports = reports_of(topic);
    partition_reports& partition = reports.partitions[copy.partition];
    const offset_map::run next{source_offset, copy.offset, 1};
    partition.copies.append(next);
    const auto last = std::exchange(partition.last, next);
    // The source skips offsets at each transaction marker and after compaction.
    const bool is_interleaved = last && next.source >= last->source_end() && next.target > last->target_end();
    if (!is_interleaved || std::exchange(reports.has_warned, true)) return;
    host_.warning("mirror.groups: the target topic \"", rd_kafka_topic_name(copy.rkt), "\" has unexpected records in partition ",
                  copy.partition, " from offset ", last->target_end(),
                  "; if they are another producer's and not the mirror's, a group that moves can skip them");
}

void group_sync::note_returned(std::string_view topic) {
    const std::lock_guard lock(mutex_);
    reports_of(topic).has_returned_records = true;
}

// Passes fail briefly while a topic is created, a leader moves or a new cluster elects its first group coordinator.
void group_sync::run() {
    std::optional<broker::clock::time_point> next_warning;
    while (task_.pause(target_config_.mirror->group_interval())) {
        const auto now = broker::clock::now();
        if (try_pass()) {
            next_warning.reset();
        } else if (!next_warning) {
            next_warning = now + std::chrono::seconds(4);
        } else if (now >= *next_warning) {
            report_failures();
            next_warning = now + std::chrono::minutes(1);
        }
    }
    finish();
}

// An unreachable source has already delayed the input's shutdown, so it gets only a part of the time.
void group_sync::finish() {
    deadline_ = broker::clock::now() + std::chrono::seconds(2);
    extended_deadline_ = broker::clock::now() + std::chrono::seconds(6);
    constexpr std::chrono::milliseconds backoff{250};
    while (!try_pass()) {
        if (broker::clock::now() + 2 * backoff >= deadline_.load()) return report_failures();
        std::this_thread::sleep_for(backoff);
    }
}

bool group_sync::try_pass() {
    failures_.clear();
    try {
        pass();
    } catch (const std::exception& failed) {
        failures_.emplace_back(failed.what());
        // New clients read secrets and certificates again.
        source_.reset();
        target_.reset();
    }
    for (const std::string& failure : failures_) host_.debug("offset translation failed: ", failure);
    return failures_.empty();
}

void group_sync::report_failures() const {
    for (const std::string& failure : failures_) host_.warning("mirror.groups: offsets are not translated: ", failure);
}

void group_sync::take_reports() {
    const std::lock_guard lock(mutex_);
    for (auto& [name, reports] : reports_) {
        translator_.add_topic(name, target_config_.mirror->target_of(name));
        if (std::exchange(reports.has_returned_records, false)) translator_.mark_shared(name);
        for (auto& [number, partition] : reports.partitions)
            if (partition.copies.size() != 0) translator_.add_copies({name, number}, std::exchange(partition.copies, {}));
    }
}

bool group_sync::selects(const std::string& group) const {
    if (group == source_config_.group || group.ends_with(map_group_suffix)) return false;
    return included_.contains(group) && !excluded_.contains(group);
}

void group_sync::pass() {
    const std::string& own_group = *source_config_.group;
    if (!source_) source_.emplace(host_, source_config_, own_group, deadline_);
    const std::vector<std::string> groups = source_->list_groups();
    if (extended_deadline_) deadline_ = *extended_deadline_;
    const std::string map_group = sdk::join(own_group, '.', source_->cluster_id(), map_group_suffix);
    if (!target_) target_.emplace(host_, target_config_, map_group, deadline_);
    take_reports();
    translator_.refresh(*source_, *target_, map_group);
    std::erase_if(active_groups_, [&](const std::string& group) { return std::ranges::find(groups, group) == groups.end(); });
    for (const std::string& group : groups) {
        try {
            if (selects(group)) sync_group(group, map_group);
        } catch (const sdk::failure& failed) {
            if (failed.answer != sdk::status::bad_config) throw;
            failures_.push_back(sdk::join("group ", broker::quoted(group), ": ", failed.what()));
        }
    }
}

void group_sync::sync_group(const std::string& group, const std::string& map_group) {
    group_offsets offsets = source_->offsets_of(group);
    std::erase_if(offsets, [this](const auto& entry) { return !topics_.selects(entry.first.first); });
    if (offsets.empty()) return;
    bool has_new_topic = false;
    for (const auto& [partition, committed] : offsets)
        has_new_topic |= translator_.add_topic(partition.first, target_config_.mirror->target_of(partition.first));
    if (has_new_topic) translator_.refresh(*source_, *target_, map_group);
    const group_offsets changes = translator_.changes(offsets, target_->offsets_of(group));
    if (changes.empty()) return;
    if (target_->commit(group, changes))
        active_groups_.erase(group);
    else if (active_groups_.insert(group).second)
        host_.info("the group ", broker::quoted(group), " is active on the target, so its offsets are left alone");
}

}  // namespace mqb::kafka::mirror
