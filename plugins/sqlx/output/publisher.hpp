// Writes the messages that are waiting as one transaction, or responds to each with the result of a query.
#pragma once

#include "batch_limit.hpp"
#include "query_template.hpp"
#include "support/ordered_publisher.hpp"
#include "table_mapper.hpp"

namespace mqb::sqlx {

// While the server commits one transaction, the next one is prepared.
class publisher final : public support::ordered_publisher {
public:
    publisher(const sdk::context& made, const config& with);
    ~publisher() override { stop(); }
    static sdk::promises promise(const config& with);

private:
    void open() override;
    void close() noexcept override;
    void serve() override { finish_running(false); }
    pollfd watched() override { return running_ ? database_->watched() : pollfd{-1, 0, 0}; }
    void interrupt() noexcept override { cancellation_.interrupt(); }
    void try_permissions() override;
    bool publish(broker::ticket number, sdk::message_view message) override;
    void flush() override;

    std::shared_ptr<table_mapper> make_mapper(const std::string& table_name);
    table_mapper& mapper_for(sdk::message_view message);
    void check_table_name(const std::string& name);
    values bind(sdk::message_view message);
    void look_up(broker::ticket number, sdk::message_view message);
    void finish_running(bool waits);
    void recover(const sql_error& error);
    void isolate(const bulk& all, std::span<const bulk::row> failed, const sql_error& error, int attempts);
    void write(const bulk& all, std::span<const bulk::row> some, int attempts);
    void confirm(std::span<const bulk::row> written);

    config config_;
    support::interrupter cancellation_;
    std::unique_ptr<connection> database_;
    std::optional<query_template> query_;
    std::shared_ptr<const row_shape> query_shape_;
    broker::destination table_{host(), "table", config_.table};
    broker::destination_cache<std::shared_ptr<table_mapper>> mappers_{config_.max_destinations};
    std::shared_ptr<table_mapper> fixed_mapper_;
    std::set<std::shared_ptr<table_mapper>> used_mappers_;  // of a template, since the connection was last idle
    std::unique_ptr<bulk> next_, running_;
    batch_limit limit_;
    bool has_warned_of_schema_ = false;
    row_encoder encoder_{config_.timestamps == "rfc3339"};
    broker::pace turn_;
};

}  // namespace mqb::sqlx
