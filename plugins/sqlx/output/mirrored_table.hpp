// Carries out in SQL what the follower decides for one table.
#pragma once

#include "mirror/follower.hpp"
#include "mirror_records.hpp"
#include "repair/saved_rows.hpp"
#include "repair/table_diff.hpp"
#include "table_mappers.hpp"

namespace mqb::sqlx {

// What the tables of a mirror share during one connection.
struct mirror_context {
    output_context output;
    mirror_records& records;
    table_mappers& mappers;
    support::interrupter& cancellation;  // of the connection that compares
    std::string owner;                   // of the work tables
    bool is_sequential;
};

// It lives for one message, and borrows its arguments. `name` is empty if the message gives none.
class mirrored_table final : public mirror::target_table {
public:
    mirrored_table(const mirror_context& context, const outgoing& item, const std::string& name) noexcept
        : context_(context), item_(item), name_(name) {}
    mirrored_table(const mirrored_table&) = delete;
    mirrored_table& operator=(const mirrored_table&) = delete;
    ~mirrored_table();

    mirror::table_survey survey() override;
    mirror::definition_outcome define(const mirror::marker& notice) override;
    void drop() override;
    void create_work_table(const mirror::marker& begin) override;
    void drop_work_table() override;
    mirror::difference_counts compare(const mirror::marker& end) override;
    std::vector<std::string> extra_keys(std::size_t max_keys) override { return differences_->extra_keys(max_keys); }
    void repair(const mirror::marker& end, const mirror::repair_plan& plan, const mirror::saving_times& times) override;
    void save_cascaded_rows(std::uint64_t time_ms) override;
    void save_all_rows(std::uint64_t time_ms, std::uint64_t earlier_ms) override;

    std::optional<table_description> describe() const;
    // Throws rejected if either table is gone.
    sqlx::repair::work_table open_work_table() const;
    // Those with rows that referred to a row which repair() has removed.
    const std::vector<table_id>& affected_children() const noexcept { return affected_children_; }

private:
    connection& database() const { return context_.output.writer.drain(); }
    table_id work_id(const table_description& table) const;
    // The table in which captured changes save rows.
    sqlx::repair::saved_rows replaced_rows(connection& session, const table_description& table, std::uint64_t time_ms) const;

    const mirror_context& context_;
    const outgoing& item_;
    const std::string& name_;
    std::unique_ptr<connection> session_;
    std::unique_ptr<sqlx::repair::table_diff> differences_;
    std::vector<table_id> affected_children_;
};

}  // namespace mqb::sqlx
