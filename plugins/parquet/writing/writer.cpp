#include "writing/writer.hpp"

#include <mqb/sdk/broker/destination.hpp>

namespace mqb::parquet_format {

namespace {

// Arrow holds about this much for each column of a row group that it gets in slices.
constexpr std::uint64_t slice_bytes_per_field = 64 << 10;
constexpr std::uint64_t min_slice_bytes = 256 << 10;

}  // namespace

writer::writer(table& destination, sdk::byte_sink sink, std::uint32_t flags)
    : table_(destination), sink_(sink), is_rewritable_((flags & MQB_FORMAT_REWRITABLE) != 0),
      rows_(table_.schema(), table_.unknown_fields()), slice_threshold_(min_slice_bytes) {}

sdk::append_result writer::append(std::string_view payload, std::string_view notation) {
    constexpr std::size_t max_payload_bytes = 256 << 20;  // keeps offsets and page sizes within 32 bits
    constexpr std::uint32_t max_group_rows = 1 << 20;
    if (payload.size() > max_payload_bytes) return sdk::append_result::refused("the payload exceeds 256 MiB, the limit of a Parquet row");
    json::node row;
    try {
        row = read_row(payload, notation);
    } catch (const std::runtime_error& error) { return sdk::append_result::refused(error.what()); }
    if (!row.is_object()) return sdk::append_result::refused("the payload is not a JSON object, which a Parquet row must be");
    try {
        if (!add(row)) return sdk::append_result::needs_new_file();
    } catch (const misfit& error) { return sdk::append_result::refused(refusal_of(error)); }
    if (buffered() >= table_.row_group_bytes() || sliced_rows_ + rows_.rows() >= max_group_rows)
        end_row_group();
    else if (rows_.bytes() >= slice_threshold_)
        offer_slice();
    return sdk::append_result::accepted();
}

json::node writer::read_row(std::string_view payload, std::string_view notation) {
    nulls_.offsets.clear();
    if (notation.empty()) {
        stated_.reset();
        return document_.read(payload);
    }
    if (!stated_ || stated_->notation() != notation) {
        stated_ = table_.types_of(notation);
        has_new_types_ = true;
    }
    return document_.read(stated_->plain_payload(payload, plain_payload_, nulls_));
}

std::string writer::refusal_of(const misfit& error) const {
    if (error.path.empty()) return sdk::join("the payload ", error.what());
    const std::string type = stated_ ? stated_->type_at(error.path) : "";
    return sdk::join("the field ", sdk::broker::quoted(error.path.substr(1)), type.empty() ? "" : " of type ", type, " ", error.what());
}

bool writer::add(const json::node& row) {
    if (stated_ && has_new_types_) {
        if (!adopt(table_.include(*stated_, row, is_rewritable_))) return false;
        has_new_types_ = false;
    }
    try {
        rows_.add(row, &nulls_);
        return true;
    } catch (const misfit&) {
        if (table_.unknown_fields() != unknown_field_policy::infer) throw;
    }
    if (!adopt(table_.widen_for(row))) return false;
    rows_.add(row, &nulls_);
    return true;
}

bool writer::adopt(shared_schema schema) {
    if (schema == rows_.schema()) return true;
    if (file_ && !has_same_layout(*schema, *rows_.schema())) return false;
    if (rows_.rows() > 0 && schema->generation != rows_.schema()->generation) return false;
    rows_.adopt(std::move(schema));
    return true;
}

void writer::prepare_encoder() {
    encoding_.wait();
    if (file_) return;
    adopt(is_rewritable_ ? table_.schema() : table_.freeze_types());  // rows of an earlier generation keep their schema
    file_.emplace(rows_.columns(), table_.compression(), sink_);
}

void writer::offer_slice() {
    const bool is_inferring = !file_ && !table_.has_settled_types();
    slice_threshold_ = is_inferring ? UINT64_MAX : std::max(min_slice_bytes, slice_bytes_per_field * count_fields(*rows_.schema()));
    if (rows_.bytes() < slice_threshold_) return;
    prepare_encoder();
    sliced_bytes_ += rows_.bytes();
    sliced_rows_ += rows_.rows();
    if (!slice_) slice_.emplace(rows_.schema(), table_.unknown_fields());
    slice_->clear();
    slice_->adopt(rows_.schema());
    std::swap(rows_, *slice_);
    encoding_.start(std::packaged_task<void()>([this] { file_->add_slice(slice_->columns()); }));
}

void writer::end_row_group() {
    prepare_encoder();
    file_->end_row_group(rows_.columns());
    rows_.clear();
    slice_threshold_ = min_slice_bytes;
    sliced_bytes_ = 0;
    sliced_rows_ = 0;
}

void writer::finish() {
    end_row_group();
    file_->finish();
}

}  // namespace mqb::parquet_format
