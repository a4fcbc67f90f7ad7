#include "writing/writer.hpp"

#include "writing/misfit.hpp"

#include <mqb/sdk/broker/destination.hpp>

namespace mqb::parquet_format {

writer::writer(table& destination, sdk::byte_sink sink, std::uint32_t flags)
    : table_(destination), sink_(sink), is_rewritable_((flags & MQB_FORMAT_REWRITABLE) != 0),
      rows_(table_.schema(), table_.unknown_fields()) {}

sdk::append_result writer::append(std::string_view payload) {
    constexpr std::size_t max_payload_bytes = 256 << 20;  // keeps offsets and page sizes within 32 bits
    constexpr std::uint32_t max_group_rows = 1 << 20;
    if (payload.size() > max_payload_bytes) return sdk::append_result::refused("the payload exceeds 256 MiB, the limit of a Parquet row");
    try {
        if (!add(parser_.parse(payload))) return sdk::append_result::needs_new_file();
    } catch (const misfit& error) {
        if (error.path.empty()) return sdk::append_result::refused("the payload ", error.what());
        return sdk::append_result::refused("the field ", sdk::broker::quoted(error.path.substr(1)), " ", error.what());
    }
    if (rows_.bytes() >= table_.row_group_bytes() || rows_.rows() >= max_group_rows) flush();
    return sdk::append_result::accepted();
}

bool writer::add(const row_value& row) {
    try {
        rows_.add(row);
        return true;
    } catch (const misfit&) {
        if (table_.unknown_fields() != unknown_field_policy::infer) throw;
    }
    shared_schema wider = table_.widen_for(row);
    if (file_ && !has_same_layout(*wider, rows_.schema())) return false;
    rows_.adopt(std::move(wider));
    rows_.add(row);
    return true;
}

void writer::flush() {
    if (!file_) {
        rows_.adopt(is_rewritable_ ? table_.schema() : table_.freeze_types());
        file_.emplace(rows_.schema(), table_.compression(), sink_);
    }
    if (rows_.rows() == 0) return;
    file_->write_row_group(rows_.columns());
    rows_.clear();
}

void writer::finish() {
    flush();
    file_->finish();
}

}  // namespace mqb::parquet_format
