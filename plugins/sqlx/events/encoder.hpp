// Turns captured changes into messages, in the configured format.
#pragma once

#include "change.hpp"
#include "mirror/marker.hpp"
#include "options.hpp"
#include "source/backlog.hpp"

#include <memory>

namespace mqb::sqlx::events {

class message_writer;

// Encodes the changes of one table, for as long as its definition stays the same. Threads: that of its encoder.
class table_encoder {
public:
    explicit table_encoder(table_definition table) : table_(std::move(table)) {}
    virtual ~table_encoder() = default;

    // Pushes up to three messages. Throws bad_config for a change that the format cannot express.
    virtual void add(const change& event) = 0;
    const table_definition& table() const noexcept { return table_; }

private:
    table_definition table_;
};

// Threads: one.
class encoder {
public:
    // `settings` and `messages` must outlive it and its table encoders.
    encoder(sdk::host_ref host, const format_settings& settings, stream_identity stream, backlog& messages);

    // Computes all that the table's messages have in common, so keep the result.
    std::shared_ptr<table_encoder> prepare(table_definition table) const;
    // A message of pg_logical_emit_message(). Outside a transaction, the position has no transaction and no time.
    void add_message(std::string_view prefix, std::string_view content, const log_position& position);
    // A table without columns does not exist. Of the position, only `text` and `order` count.
    void add_marker(const table_definition& table, const mirror::marker& content, const log_position& position) const;
    // Restarts the numbering of changes, so that a redelivered transaction has the same ids.
    void begin_transaction() noexcept;

private:
    std::shared_ptr<message_writer> writer_;
};

}  // namespace mqb::sqlx::events
