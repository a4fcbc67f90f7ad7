#include "topic_sync.hpp"

namespace mqb::kafka::mirror {

namespace {

// Comparing settings takes a request for each topic.
constexpr unsigned passes_per_comparison = 12;

// These belong to a cluster, were removed in Kafka 4, or would change or refuse the copied timestamps.
bool is_local_setting(std::string_view name) {
    constexpr std::string_view prefixes[] = {"min.insync.replicas",
                                             "unclean.leader.",
                                             "leader.replication.",
                                             "follower.replication.",
                                             "message.timestamp.",
                                             "message.format.",
                                             "message.downconversion.",
                                             "remote.",
                                             "local.retention.",
                                             "confluent.",
                                             "redpanda."};
    return std::ranges::any_of(prefixes, [&](std::string_view prefix) { return name.starts_with(prefix); });
}

// With prefixes in both directions, copies of copies would otherwise be created without end.
bool may_be_own_copy(const std::string& topic, const std::string& prefix) {
    return !prefix.empty() && topic.find(prefix) != std::string::npos;
}

}  // namespace

topic_sync::topic_sync(sdk::host_ref host, const config& source, const config& target, bool drains)
    : host_(host), options_(*target.mirror), changes_topics_(target.create), filter_(source),
      excluded_settings_("mirror.exclude_settings", options_.exclude_settings), source_(host, source), target_(host, target) {
    if (source_.cluster_id() == target_.cluster_id()) {
        is_one_cluster_ = source_.list().brokers == target_.list().brokers;
        if (!is_one_cluster_ && options_.origin_header)
            host_.warning("both clusters have the id \"", source_.cluster_id(),
                          "\", so records mirrored from a third one with that id are skipped");
    }
    for (const auto& [topic, name] : options_.rename)
        if (!filter_.selects(topic)) host_.warning("mirror.rename.", topic, " has no effect, because the input does not read that topic");
    if (!drains) task_.start([this] { run(); });
}

void topic_sync::prepare(const std::string& topic, std::int32_t partition) {
    if (!task_.is_started()) {
        refresh(true);
        task_.start([this] { run(); });
    }
    const int present = target_.partitions(checked_target(topic));
    if (partition < present) return;
    const int wanted = source_.partitions(topic);
    if (wanted == 0) throw sdk::rejected("the source topic \"", topic, "\" was deleted before its copy was created");
    copy_partitions(topic, std::max(wanted, partition + 1), present);
}

void topic_sync::require_running() {
    const std::lock_guard lock(mutex_);
    if (!failure_.empty()) throw sdk::disconnected(failure_);
}

void topic_sync::run() try {
    for (unsigned pass = 0; task_.pause(options_.refresh_interval()); ++pass) {
        source_.serve();
        target_.serve();
        warn_on_failure({}, [&] { refresh(pass % passes_per_comparison == 0); });
    }
} catch (const std::exception& error) {
    const std::lock_guard lock(mutex_);
    failure_ = sdk::join("mirror: ", error.what());
}

void topic_sync::refresh(bool compares_settings) {
    const auto sources = source_.list().partitions;
    auto targets = target_.list().partitions;
    for (const auto& entry : sources) {
        if (task_.is_stopping()) return;
        const std::string& topic = entry.first;
        if (!filter_.selects(topic)) continue;
        const int present = targets[options_.target_of(topic)];
        if (present == 0 && may_be_own_copy(topic, options_.prefix)) continue;
        if (present < entry.second)
            warn_on_failure(topic, [&] { copy_partitions(topic, entry.second, present); });
        else if (compares_settings)
            warn_on_failure(topic, [&] { follow_settings(topic); });
    }
    const auto is_deleted = [&](const auto& entry) { return !sources.contains(entry.first); };
    std::erase_if(warnings_, is_deleted);
    const std::lock_guard lock(mutex_);
    std::erase_if(known_settings_, is_deleted);
}

void topic_sync::warn_on_failure(const std::string& topic, const std::function<void()>& step) try {
    step();
    warnings_.erase(topic);
} catch (const sdk::failure& failure) {
    if (warnings_[topic] != failure.what()) host_.warning(failure.what());
    warnings_[topic] = failure.what();
}

std::string topic_sync::checked_target(const std::string& topic) const {
    std::string target = options_.target_of(topic);
    const auto refuse = [&](std::string_view reason) {
        throw sdk::bad_config("mirror: cannot copy the topic \"", topic, "\" to \"", target, "\", which ", reason,
                              "; set mirror.rename, or mirror.exclude on the input");
    };
    if (!is_topic_name(target) || target.starts_with("__")) refuse("is too long or reserved");
    if (is_one_cluster_ && target == topic) refuse("is the same topic");
    if (is_one_cluster_ && filter_.selects(target)) refuse("the input also reads");
    for (const auto& [other, name] : options_.rename)
        if (name == target && other != topic) refuse(sdk::join("is the copy of \"", other, '"'));
    return target;
}

void topic_sync::copy_partitions(const std::string& topic, int wanted, int present) {
    const std::string target = checked_target(topic);
    if (!changes_topics_)
        throw sdk::retry_later("the topic \"", target, "\" must exist with ", wanted, " partitions, because create is false");
    if (present != 0) {
        if (target_.extend(target, wanted)) host_.info("extended the topic \"", target, "\" to ", wanted, " partitions");
        return;
    }
    const topic_settings values = copied_settings(source_, topic);
    if (!target_.create(target, wanted, options_.replication_factor, values)) return;
    host_.info("created the topic \"", target, "\" with ", wanted, " partitions");
    const std::lock_guard lock(mutex_);
    known_settings_[topic] = values;
}

topic_settings topic_sync::copied_settings(const topic_admin& cluster, const std::string& topic) const {
    if (!options_.copy_settings) return {};
    topic_settings values = cluster.settings_of(topic);
    std::erase_if(values, [this](const auto& entry) { return is_local_setting(entry.first) || excluded_settings_.matches(entry.first); });
    return values;
}

void topic_sync::follow_settings(const std::string& topic) {
    const std::string target = checked_target(topic);
    const topic_settings current = copied_settings(source_, topic);
    std::unique_lock lock(mutex_);
    const bool is_known = known_settings_.contains(topic);
    const topic_settings previous = is_known ? known_settings_[topic] : topic_settings();
    lock.unlock();
    if (is_known && previous == current) return;
    if (is_known && changes_topics_) {
        target_.change(target, previous, current);
        host_.info("changed the settings of the topic \"", target, "\" as in the source");
    } else {
        report_differences(target, current);
    }
    lock.lock();
    known_settings_[topic] = current;
}

void topic_sync::report_differences(const std::string& target, const topic_settings& wanted) const {
    const topic_settings present = copied_settings(target_, target);
    topic_settings both = wanted;
    both.insert(present.begin(), present.end());
    for (const auto& [name, value] : both) {
        const std::string in_source = wanted.contains(name) ? value : "the default";
        const std::string in_target = present.contains(name) ? present.at(name) : "the default";
        if (in_source == in_target) continue;
        host_.warning("the topic \"", target, "\" keeps its ", name, ", which is ", in_target, " here and ", in_source,
                      " in the source; change it, or list it in mirror.exclude_settings");
    }
}

}  // namespace mqb::kafka::mirror
