#include "reader.hpp"

namespace mqb::avro_format {

namespace {

schema_registry::avro::schema schema_in(const container_reader& file) try {
    return schema_registry::avro::schema({{"", file.schema()}}, schema_registry::avro::json_style::any_year);
} catch (const schema_registry::invalid& error) { throw sdk::rejected("the file's schema is invalid: ", error.what()); }

}  // namespace

reader::reader(sdk::byte_source source, std::uint64_t position, std::size_t max_block_bytes)
    : file_(source, max_block_bytes), schema_(schema_in(file_)), start_(position) {}

void reader::read(sdk::format_batch& batch) {
    batch_types_.clear();
    while (!batch.full()) {
        if (position_ >= file_.block().last_record() && !open_next_block()) return;
        try {
            read_record(batch);
        } catch (const schema_registry::invalid& error) { reject_rest_of_block(batch, error.what()); }
    }
}

bool reader::open_next_block() {
    if (!unread_.empty()) throw file_.damage(sdk::join(unread_.size(), " bytes follow its last record"));
    position_ = std::max(position_, start_);
    if (!file_.advance(position_)) return false;
    position_ = file_.block().records_before;
    unread_ = file_.block().records;
    return true;
}

void reader::read_record(sdk::format_batch& batch) {
    json_.clear();
    const schema_registry::avro::leading_record record = decode_first(schema_.root(), unread_, json_);
    unread_.remove_prefix(record.size);
    ++position_;
    if (position_ <= start_) return;
    if (!record.is_utf8) return batch.reject(json_, position_, "a string is not UTF-8");
    if (batch.wants_types()) set_types(batch, types_.notation(schema_.root(), record.details, json_));
    if (const std::string warning = types_.take_warning(); !warning.empty()) warn(warning);
    if (record.details.has_counts && !std::exchange(has_reported_counts_, true)) warn(schema_registry::avro::count_warning);
    batch.add(json_, position_);
}

// Records have no lengths, so the next one that can be found begins the next block.
void reader::reject_rest_of_block(sdk::format_batch& batch, std::string_view problem) {
    const record_block& block = file_.block();
    if (block.is_truncated) throw file_.truncation(position_);
    set_types(batch, {});
    batch.reject(unread_, block.last_record(),
                 sdk::join(problem, "; this payload holds the undecoded records ", position_ + 1, " to ", block.last_record(),
                           " of the block at byte ", block.offset));
    position_ = block.last_record();
    unread_ = {};
}

void reader::set_types(sdk::format_batch& batch, std::string_view notation) {
    if (notation == batch_types_) return;
    batch_types_ = notation;
    batch.set_types(notation);
}

}  // namespace mqb::avro_format
