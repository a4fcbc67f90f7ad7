// One insert, with the requests that prepare or repeat it.
#pragma once

#include "sink.hpp"

namespace mqb::clickhouse {

// Phases: [describing -> [changing -> describing]… ->] inserting, or repeating if the first message belongs to an open insert.
// Invariants:
// - A message is rejected, or loses a field, only by a description that this batch has fetched.
// - The table is changed only for the first message, and at most `max_changes` times.
// - A token is sent with one body only.
class insert_batch final : public statement_batch {
public:
    explicit insert_batch(sink& output) : sink_(output) {}

private:
    enum class phase { describing, changing, inserting, repeating };
    enum class row_result { decided, needs_description, needs_change };
    static constexpr int max_changes = 3;  // another client may create or alter the table too

    http_sink::step encode() override;
    http_sink::step decode() override;
    void on_result() override;

    http_sink::step describe();
    http_sink::step read_description();
    http_sink::step insert();
    http_sink::step post_insert();
    http_sink::step confirm_repeated();
    http_sink::step isolate_row();
    http_sink::step create_table();
    http_sink::step change_table();
    http_sink::step read_change();
    http_sink::step reject_first(std::string_view reason);
    row_result append_row(std::uint32_t index);
    bool plan_change(std::uint32_t index);
    bool may_create_table() const;
    bool is_refusal() const;
    std::string create_token() const;
    bool is_stored() const;

    sink& sink_;
    std::shared_ptr<open_insert> repeated_;
    std::string token_;
    std::string change_;  // the statement that a row needs
    int changes_ = 0;
    std::int64_t lossy_rows_ = 0;  // in the body of a new insert
    phase phase_ = phase::describing;
    bool has_described_ = false;
};

}  // namespace mqb::clickhouse
