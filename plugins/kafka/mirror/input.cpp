#include "input.hpp"

#include "first_start.hpp"
#include "topic_admin.hpp"

namespace mqb::kafka::mirror {

input::input(const sdk::context& context, const config& source)
    : host_(context.host()), source_(source), drains_(context.drains()), link_(context, source), filter_(source) {}

void input::open(const client& consumer) {
    topics_.reset();
    cluster_id_ = fetch_cluster_id(consumer, source_.connect_timeout_ms);
    if (initial_partitions_ || source_.start.value_or("earliest") == "earliest") return;
    initial_partitions_ = list_cluster(consumer, source_.connect_timeout_ms).partitions;
    std::erase_if(*initial_partitions_, [this](const auto& topic) { return !filter_.selects(topic.first); });
}

void input::apply_start(const client& consumer, gap_tracker& gaps) {
    if (!initial_partitions_ || initial_partitions_->empty()) return;
    cluster_listing current = list_cluster(consumer, source_.connect_timeout_ms);
    for (auto& [topic, count] : *initial_partitions_)
        if (current.partitions[topic] < count) count = 0;  // deleted since
    first_start start(host_, consumer, source_, *initial_partitions_);
    if (start.is_due()) start.commit(takeover_offsets(), gaps);
    initial_partitions_->clear();
}

std::vector<std::string> input::changed_topics(const client& consumer) {
    link_.note_subscription();
    if (topics_ && (drains_ || !listed_.is_due(source_.mirror->refresh_interval()))) return {};
    std::vector<std::string> selected;
    try {
        const cluster_listing listing = list_cluster(consumer, source_.connect_timeout_ms);
        for (const auto& [topic, count] : listing.partitions)
            if (filter_.selects(topic)) selected.push_back(topic);
    } catch (const sdk::failure& failure) {
        if (!topics_) throw;
        host_.warning(failure.what(), "; new topics are not mirrored until that succeeds");
        selected = *topics_;
    }
    listed_.restart();
    if (topics_ == selected) return {};
    if (selected.empty() && drains_) throw sdk::bad_config("topic: no topic of the source is selected");
    if (selected.empty()) host_.warning("no topic of the source is selected yet");
    topics_ = selected;
    return selected;
}

start_offsets input::takeover_offsets() const {
    if (!source_.mirror->mirrormaker_alias) return {};
    return read_mirrormaker_offsets(host_, link_.partner(), *source_.mirror);
}

}  // namespace mqb::kafka::mirror
