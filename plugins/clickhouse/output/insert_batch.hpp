// One insert, with the requests that prepare or repeat it.
#pragma once

#include "sink.hpp"

namespace mqb::clickhouse {

// Phases: [describing ->] inserting, or repeating if the first message belongs to an open insert.
// Invariants:
// - A message is rejected, or loses a field, only by a description that this batch has fetched.
// - A token is sent with one body only.
class insert_batch final : public statement_batch {
public:
    explicit insert_batch(sink& output) : sink_(output) {}

private:
    enum class phase { describing, inserting, repeating };

    http_sink::step encode() override;
    http_sink::step decode() override;
    void on_result() override;

    http_sink::step describe();
    http_sink::step read_description();
    http_sink::step insert();
    http_sink::step post_insert();
    http_sink::step confirm_repeated();
    http_sink::step isolate_row();
    bool append_row(std::uint32_t index);
    std::string create_token() const;
    bool is_stored() const;

    sink& sink_;
    std::shared_ptr<open_insert> repeated_;
    std::string token_;
    std::int64_t lossy_rows_ = 0;  // in the body of a new insert
    phase phase_ = phase::describing;
    bool has_described_ = false;
};

}  // namespace mqb::clickhouse
