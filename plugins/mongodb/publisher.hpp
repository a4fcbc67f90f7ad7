// publisher: inserts what its sends have as one bulk per collection, with an outcome for each document; or answers each message by a query;
// or applies changes in order.
#pragma once

#include "change_mapper.hpp"
#include "changes/placeholder.hpp"
#include "connect_mapper.hpp"
#include "joint_query.hpp"
#include "stored_form.hpp"
#include "support/connect_check.hpp"
#include "support/ordered_publisher.hpp"
#include "time_series.hpp"

namespace mqb::mongodb {

// If the route asks for order, a turn has one bulk, which the server ends at its first error.
class publisher final : public support::ordered_publisher {
public:
    publisher(const sdk::context& made, const config& with)
        : ordered_publisher(made, with), config_(with.in_route(made)),
          keeps_order_(made.requires_ordered_retry() || with.applies_changes()), only_checks_(support::is_connect_check(made)),
          reports_limits_(made.requires_at_least_once() && !with.looks_up()) {}
    ~publisher() override { stop(); }
    static sdk::promises promise(const config& with);

private:
    void open() override;
    void close() noexcept override { end_turn(), pool_.reset(), prepared_.clear(); }
    void serve() override;
    pollfd watched() override { return {-1, 0, 0}; }
    void try_permissions() override;
    bool publish(broker::ticket number, sdk::message_view message) override;
    void flush() override;

    struct bulk {
        broker::owned<mongoc_bulk_operation_t, mongoc_bulk_operation_destroy> operation;
        std::vector<broker::ticket> tickets;  // of its documents
    };

    client& server() { return client_ ? *client_ : client_.emplace(pool_, config_.database); }
    void end_turn() noexcept;
    void prepare_collection(const std::string& name);
    void check_existing_cap(const std::string& name);
    const std::string& collection_of(sdk::message_view message);
    value document_of(sdk::message_view message, const broker::addressing* address);
    void add_to(bulk& documents, const std::string& collection, broker::ticket number, value stored);
    void write_remainder(const std::string& collection, std::span<const broker::ticket> tickets);
    // Returns how many of the documents have their outcome.
    std::size_t write_bulk(const std::string& collection, const bulk& documents);
    void take_error(const std::string& collection, broker::ticket number, value said);
    bool exists(const std::string& collection, broker::ticket number, value error);
    void add_change(broker::ticket number, sdk::message_view message);
    void write_changes();
    void report_unmatched_updates(std::int64_t count);
    void refuse_change(broker::ticket number, std::string_view reason);
    void report_unapplied_change(sdk::message_view duplicate);
    void written(broker::ticket number, bool is_new);
    void look_up(broker::ticket number, sdk::message_view message);
    void answer_with(broker::ticket number, value found, std::uint64_t as = MQB_DELIVERED);
    void ask_jointly();
    void respond(broker::ticket number, std::string_view key, std::string_view text, std::optional<std::string_view> payload,
                 std::uint64_t as = MQB_DELIVERED);

    config config_;
    const bool keeps_order_, only_checks_, reports_limits_;
    changes::placeholder_watch placeholders_;  // for the writes that `mapper_` does not see
    bool has_warned_of_changes_ = false, has_warned_of_cap_ = false;
    broker::destination collections_{host(), "collection", config_.collection};
    broker::destination_cache<bool> prepared_{config_.max_destinations};
    const std::string replies_ = config_.collection + "_replies";
    std::shared_ptr<pool> pool_;
    std::optional<client> client_;       // for one turn
    std::map<std::string, bulk> bulks_;  // by collection
    std::size_t bytes_ = 0;
    key_change_journal journal_{host(), [this]() -> const client& { return server(); }};
    change_mapper mapper_{host(), config_, journal_};
    connect_mapper connect_mapper_{host(), config_};
    std::string changed_collection_;
    std::vector<change_write> changes_;  // not yet written, and all for that collection
    joint_query questions_;
    document_writer writer_{host(), config_};
    time_series series_{host(), config_};
    document measurement_;
    document_reader reader_{host(), config_};
    broker::pace polled_, turn_;
};

}  // namespace mqb::mongodb
