// Sends one table to the output of a comparison: its digests, and then the rows that these do not prove equal.
#pragma once

#include "compared_table.hpp"
#include "digest/digest.hpp"
#include "events/encoder.hpp"
#include "snapshot/range_reader.hpp"

namespace mqb::sqlx::comparing {

// Gives the markers and rows of a comparison their origin and positions.
class outlet {
public:
    // The references must outlive it.
    outlet(const events::encoder& format, const backlog& messages, std::string origin)
        : encoder(format), backlog_(messages), origin_(std::move(origin)) {}

    void send(const compared_table& table, mirror::marker content);
    // Valid until the next call.
    events::log_position next_position();
    bool has_room() const noexcept { return backlog_.bytes() < (4 << 20); }

    const events::encoder& encoder;

private:
    const backlog& backlog_;
    std::string origin_;
    std::string order_;
    std::uint64_t count_ = 0;
};

// A table with a key is read without a transaction: a row that changes meanwhile is in the log, and any other is the same at all times.
// Threads: one. Errors: as for connection, and rejected if the table cannot be read. After `retry`, advance() may be called again.
class table_sender {
public:
    enum class state : std::uint8_t { working, waiting, equal, sent };

    // The references must outlive it.
    table_sender(compared_table& table, snapshots::capture& source, snapshots::read_view& view, outlet& output, bool uses_digests)
        : table_(table), source_(source), view_(view), outlet_(output), uses_digests_(uses_digests) {}

    state advance();

private:
    enum class stage : std::uint8_t { start, digests, rows };

    snapshots::table_query describe(const table_id& part);
    void start();
    state exchange_digests();
    void send_digest();
    void begin_pass();
    void open_reader();
    state send_rows();

    compared_table& table_;
    snapshots::capture& source_;
    snapshots::read_view& view_;
    outlet& outlet_;
    const bool uses_digests_;
    stage stage_ = stage::start;
    snapshots::table_query query_;  // of the current part
    digests::table_scope scope_;

    std::vector<mirror::key_span> digested_;
    mirror::marker last_digest_;
    std::uint32_t span_rows_ = 1000;

    mirror::marker pass_;
    sdk::metadata_block row_metadata_;
    std::size_t next_range_ = 0;  // an index of the table's spans if it has any, and otherwise of its parts
    snapshots::page_limit page_;
    std::optional<snapshots::range_reader> reader_;
    std::shared_ptr<events::table_encoder> row_encoder_;
};

}  // namespace mqb::sqlx::comparing
