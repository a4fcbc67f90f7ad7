#include "transaction_reader.hpp"

namespace mqb::sqlx::mysql {

transaction_reader::transaction_reader(std::unique_ptr<connection> session, bool is_mariadb, const position& start,
                                       binlog::capture_scope& scope, std::string spool_directory, std::size_t memory_bytes)
    : passed_(start.gtids), seen_(start.xa_gtids ? binlog::gtid_set::parse(*start.xa_gtids) : start.gtids),
      link_(std::move(session), is_mariadb, seen_, memory_bytes / 2), assembler_(scope, std::move(spool_directory), memory_bytes / 2),
      mark_(start.mark), is_replaying_(start.xa_gtids.has_value()) {}

bool transaction_reader::read_event(std::optional<binlog::transaction>& completed) {
    const std::optional<std::string_view> packet = link_.next();
    if (!packet) return false;
    const binlog::event source = parser_.parse(*packet);
    completed = assembler_.add(source);
    follow_place(source);
    if (!completed) return true;
    resolve_xa(*completed);
    seen_.add(completed->start.id);
    if (is_replaying_ && passed_.contains(completed->start.id)) {
        completed.reset();
        is_replaying_ = !seen_.contains(passed_);
    }
    return true;
}

// An event has only the low 32 bits of its offset, and one large transaction can make a file longer than that.
void transaction_reader::follow_place(const binlog::event& source) {
    using enum binlog::event_type;
    if (source.type == rotate) {
        binlog::byte_reader body(source.body);
        offset_ = body.little(8);
        place_.file = body.rest();
    } else if (source.type == heartbeat) {
        if (source.body == place_.file) offset_ = std::max<std::uint64_t>(offset_, source.end_offset);
    } else if (source.end_offset != 0) {
        offset_ += source.end_offset - static_cast<std::uint32_t>(offset_);
    }
    if (!incomplete()) place_.offset = offset_;
    const bool is_gtid = source.type == mysql_gtid || source.type == tagged_gtid || source.type == mariadb_gtid;
    if (is_gtid && offset_ == source.end_offset) mark_ = {{place_.file, source.offset()}, fingerprint(source)};
}

void transaction_reader::resolve_xa(binlog::transaction& completed) {
    if (completed.result == binlog::outcome::committed) return;
    if (completed.result == binlog::outcome::xa_prepared) {
        prepared_.push_back(
            {completed.xa_id, seen_.text(), std::exchange(completed.rows, binlog::spool()), std::exchange(completed.effects, {})});
        return;
    }
    const auto found = std::ranges::find(prepared_, completed.xa_id, &prepared_transaction::xa_id);
    if (found == prepared_.end()) return;
    if (completed.result == binlog::outcome::xa_committed) {
        completed.rows = std::move(found->rows);
        completed.effects = std::move(found->effects);
    }
    completed.result = binlog::outcome::committed;
    prepared_.erase(found);
}

std::optional<std::string> transaction_reader::xa_gtids() const {
    if (!prepared_.empty()) return prepared_.front().earlier_gtids;
    return is_replaying_ ? std::optional(seen_.text()) : std::nullopt;
}

}  // namespace mqb::sqlx::mysql
