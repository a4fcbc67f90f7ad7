#include "wal_incarnations.hpp"

namespace mqb::sqlx {

wal_incarnations::wal_incarnations(const sdk::context& context, const capture_config& settings)
    : host_(context.host()),
      record_(support::checkpoint_context(context), settings, "postgres_cdc_stamps:", wal_history::parse, "stamps.json"),
      options_(numbering_signature(sdk::join(settings.publication, ' ', settings.message_count_signature(), ' ', settings.logical_messages,
                                             ' ', settings.names_tables() ? joined(settings.listed_tables(), ",") : "",
                                             joined(settings.exclude_tables, ",")))) {}

void wal_incarnations::open(const replication_slot::state& slot, const stream_order& order) {
    const std::size_t system_size = slot.place.find('/');
    system_ = slot.place.substr(0, system_size);
    log_ = "postgres_cdc" + slot.place.substr(system_size);
    order_ = &order;
    is_loaded_ = false;
}

// The record is read only now, because another host may have held the slot until the stream began.
void wal_incarnations::begin_transaction(const replication_event& event, transaction_stamps& stamps) {
    if (!is_loaded_) {
        const std::string saved = record_.load();
        history_ = saved.empty() ? wal_history{} : wal_history::parse(saved);
        if (history_.system != system_) history_ = {.system = system_};
        is_loaded_ = true;
    }
    const std::uint32_t timeline = order_->timeline_at(event.commit);
    follow(timeline, event);
    const auto later = std::ranges::lower_bound(history_.restores, event.time_us);
    const std::int64_t restore = later == history_.restores.begin() ? 0 : *std::prev(later);
    stamps.set_source(std::string_view(log_).substr(0, log_.rfind('/')));
    stamps.begin(log_, sdk::join(system_, '/', timeline, '/', restore, '/', options_), event.commit, true);
    stamps.set_time(static_cast<std::uint64_t>(std::max<std::int64_t>(event.time_us, 0)));
}

void wal_incarnations::follow(std::uint32_t timeline, const replication_event& event) {
    const bool is_ahead = std::tie(timeline, event.commit) > std::tie(history_.timeline, history_.highest_commit);
    if (!is_ahead && event.time_us <= history_.latest_time_us) return;
    if (!is_ahead) {
        host_.warning("the server was restored: a new transaction has the LSN ", lsn_text(event.commit), ", but the route had read up to ",
                      lsn_text(history_.highest_commit), ". It is delivered, and the output keeps the changes that the server has lost");
        history_.restores.push_back(history_.latest_time_us);
    }
    history_.timeline = timeline;
    history_.highest_commit = event.commit;
    history_.latest_time_us = std::max(history_.latest_time_us, event.time_us);
}

void wal_incarnations::save() {
    if (is_loaded_) record_.save(history_.text());
}

}  // namespace mqb::sqlx
