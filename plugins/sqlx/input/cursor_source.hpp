// Reads a table in the order of an increasing column, without changing it.
#pragma once

#include "checkpoint.hpp"
#include "polling.hpp"
#include "source/backlog.hpp"
#include "support/duplicate_bound.hpp"
#include "table_rows.hpp"
#include "table_watch.hpp"
#include "writer_barrier.hpp"

#include <mqb/sdk/broker/guarantee.hpp>

namespace mqb::sqlx {

// Each round finds the highest new value (the horizon), waits for the writers that could still add rows below it, and reads up to it.
// The rows in which the column is NULL come before the first round. Their positions consist of NULL and the row's key.
class cursor_source final : public source {
public:
    cursor_source(const sdk::context& made, const config& with);

    // Whether take() has rows at hand whose settlement a save could wait for.
    bool can_defer_save_by_taking() const noexcept {
        if (saves_on_state_server_) return backlog_.size() != 0 || horizon_.has_value();
        return is_distant_ && backlog_.size() != 0;
    }

    void open() override;
    void close() noexcept override;
    void interrupt() noexcept override { cancellation_.interrupt(), checkpoint_cancellation_.interrupt(); }
    void serve() override { flush(); }
    void try_permissions() override;
    milliseconds take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) override;
    bool is_drained() override { return is_caught_up_; }
    bool record(const receipt& of) override;
    void give_back(const receipt& of) override;
    void flush() override;
    std::optional<std::string> lag() override;
    std::span<const std::string> created_tables() const override { return database_->created_tables; }
    sdk::checkpoint_reports handle_checkpoint(const sdk::checkpoint_request& request) const override;

private:
    struct row_order {
        std::vector<std::string> names;  // of the cursor column, then of those that break ties; quoted
        bool is_unique = false;
    };

    void choose_order(const table_description& table, const column& cursor);
    void choose_null_order(const table_description& table, const column& cursor);
    const std::string& cursor_name() const noexcept { return order_.names.front(); }
    void report_risks();
    std::int64_t count_null_rows();
    void report_new_null_rows();
    void report_cursor_ahead();
    std::optional<table_watch::renumbering> find_renumbering();
    void follow(const table_watch::renumbering& change);
    void require_same_table();
    void rewind();
    void save();
    statement unread_rows(std::string_view selected);
    std::optional<owned_value> first_value(const statement& query);
    milliseconds fill(bool drains);
    void read_null_page();
    bool read_page(const owned_value& horizon);
    void begin_page();
    void require_room_for_ties(const row_order& order, std::size_t limit) const;
    statement rows_up_to(std::string_view selected, const owned_value& last);
    void finish_tie(std::string_view selected, std::size_t limit);
    void add_row(columns names, values row, const row_order& order);

    sdk::host_ref host_;
    config config_;
    broker::guarantee guarantee_;
    support::interrupter cancellation_, checkpoint_cancellation_;
    std::unique_ptr<connection> database_;
    const support::checkpoint_context context_;
    std::optional<support::checkpoint> checkpoint_;
    table_watch watch_{context_, config_};
    bool is_watched_ = false, is_ahead_ = false;
    broker::pace checked_;
    std::optional<writer_barrier> barrier_;
    std::string table_;
    row_order order_;
    std::optional<row_order> null_order_;  // if the cursor column allows NULL
    bool has_loaded_ = false, is_caught_up_ = false;
    std::string settled_;         // a position
    std::string saved_;           // the text of a saved_cursor
    std::int64_t null_rows_ = 0;  // as in saved_cursor
    broker::clock::time_point next_null_count_;
    std::vector<owned_value> read_;                      // the position of the last row with a cursor value that was read
    std::optional<std::vector<owned_value>> read_null_;  // likewise for those without one, while there may be more of them
    std::optional<owned_value> horizon_;
    std::map<sdk::message_id, std::size_t> copies_;        // of each row in the page, if the order is not unique
    std::map<sdk::message_id, std::size_t> contents_;      // the same by exact payload, which an id does not always cover
    std::map<sdk::message_id, std::size_t> known_copies_;  // those that finish_tie reads a second time
    std::optional<owned_value> lower_bound_;               // a parameter of unread_rows
    backlog backlog_;
    poll_timer polls_;
    const support::duplicate_bound duplicates_;
    bool is_distant_ = false;
    bool saves_on_state_server_ = false;
    std::size_t unsettled_rows_ = 0;
    std::size_t unsaved_rows_ = 0;  // settled since the last save
    broker::pace save_pace_;
    page_size page_;
    table_rows rows_{host_, config_};
    sdk::metadata_block metadata_;
    std::string identity_;  // scratch
};

}  // namespace mqb::sqlx
