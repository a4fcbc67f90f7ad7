#include "writing/file_encoder.hpp"

#include "writing/file_schema.hpp"

#include <arrow/io/interfaces.h>
#include <arrow/memory_pool.h>
#include <parquet/column_writer.h>
#include <parquet/file_writer.h>

#include <unordered_set>

namespace mqb::parquet_format {

namespace {

parquet::Compression::type codec_of(std::string_view name) {
    if (name.empty() || name == "snappy") return parquet::Compression::SNAPPY;
    if (name == "none") return parquet::Compression::UNCOMPRESSED;
    if (name == "gzip") return parquet::Compression::GZIP;
    if (name == "zstd") return parquet::Compression::ZSTD;
    if (name == "lz4") return parquet::Compression::LZ4;  // LZ4_RAW in the file
    if (name == "brotli") return parquet::Compression::BROTLI;
    throw sdk::bad_config("Parquet has no compression \"", name, "\"; use snappy, zstd, gzip, lz4, brotli or none");
}

// Keeps a failure of the sink away from Arrow, which would lose its status. Discards bytes after a failure, and once closed.
class sink_stream final : public arrow::io::OutputStream {
public:
    explicit sink_stream(sdk::byte_sink sink) : sink_(sink) {}

    using arrow::io::OutputStream::Write;
    arrow::Status Write(const void* data, std::int64_t size) override {
        position_ += size;
        try {
            if (!is_closed_ && !failure_) sink_.write({static_cast<const char*>(data), static_cast<std::size_t>(size)});
        } catch (const sdk::failure&) { failure_ = std::current_exception(); }
        return arrow::Status::OK();
    }
    arrow::Result<std::int64_t> Tell() const override { return position_; }
    arrow::Status Close() override {
        is_closed_ = true;
        return arrow::Status::OK();
    }
    bool closed() const override { return is_closed_; }

    void rethrow_failure() const {
        if (failure_) std::rethrow_exception(failure_);
    }

private:
    sdk::byte_sink sink_;
    std::int64_t position_ = 0;
    bool is_closed_ = false;
    std::exception_ptr failure_;
};

// Parquet's definition and repetition levels down to one field. The entries at max_definition are the slots of the field's children.
struct nesting_levels {
    std::vector<std::int16_t> definition;
    std::vector<std::int16_t> repetition;
    std::int16_t max_definition = 0;
    std::int16_t max_repetition = 0;

    void add(std::int16_t definition_level, std::int16_t repetition_level) {
        definition.push_back(definition_level);
        repetition.push_back(repetition_level);
    }
};

void define_values(nesting_levels& levels, const std::vector<std::uint32_t>& filled_slots) {
    const std::int16_t slot_level = levels.max_definition++;
    auto filled = filled_slots.begin();
    std::uint32_t slot = 0;
    for (std::int16_t& level : levels.definition) {
        if (filled == filled_slots.end()) break;
        if (level != slot_level) continue;
        if (*filled == slot) {
            ++level;
            ++filled;
        }
        ++slot;
    }
}

nesting_levels element_levels(const nesting_levels& lists, const std::vector<std::uint32_t>& ends) {
    nesting_levels elements;
    elements.max_definition = static_cast<std::int16_t>(lists.max_definition + 1);
    elements.max_repetition = static_cast<std::int16_t>(lists.max_repetition + 1);
    std::size_t list = 0;
    std::uint32_t begin = 0;
    for (std::size_t entry = 0; entry < lists.definition.size(); ++entry) {
        std::uint32_t end = begin;
        if (lists.definition[entry] == lists.max_definition) end = ends[list++];
        elements.add(end == begin ? lists.definition[entry] : elements.max_definition, lists.repetition[entry]);
        for (std::uint32_t slot = begin + 1; slot < end; ++slot) elements.add(elements.max_definition, elements.max_repetition);
        begin = end;
    }
    return elements;
}

template <class Value>
Value value_at(const column_buffer& column, std::size_t index) {
    if constexpr (std::is_same_v<Value, parquet::ByteArray>) {
        if (column.definition->type.kind == type_kind::object) return std::string_view("{}");
        const std::uint32_t begin = index == 0 ? 0 : column.ends[index - 1];
        return std::string_view(column.data.data() + begin, column.ends[index] - begin);
    } else if constexpr (std::is_same_v<Value, parquet::FixedLenByteArray>) {
        return Value(reinterpret_cast<const std::uint8_t*>(column.data.data()) + index * fixed_size(column.definition->type));
    } else {
        return column.get<Value>(index);
    }
}

template <class Writer>
void write_values(parquet::ColumnWriter& chunk, const column_buffer& column, const nesting_levels& levels) {
    using Value = typename Writer::T;
    const auto values = std::make_unique<Value[]>(column.slots.size());
    for (std::size_t index = 0; index < column.slots.size(); ++index) values[index] = value_at<Value>(column, index);
    static_cast<Writer&>(chunk).WriteBatch(std::ssize(levels.definition), levels.definition.data(), levels.repetition.data(), values.get());
}

void write_leaf(parquet::ColumnWriter& chunk, const column_buffer& column, const nesting_levels& levels) {
    switch (storage_of(column.definition->type)) {
        case storage::boolean: return write_values<parquet::BoolWriter>(chunk, column, levels);
        case storage::int32: return write_values<parquet::Int32Writer>(chunk, column, levels);
        case storage::int64: return write_values<parquet::Int64Writer>(chunk, column, levels);
        case storage::float32: return write_values<parquet::FloatWriter>(chunk, column, levels);
        case storage::float64: return write_values<parquet::DoubleWriter>(chunk, column, levels);
        case storage::fixed: return write_values<parquet::FixedLenByteArrayWriter>(chunk, column, levels);
        case storage::bytes: return write_values<parquet::ByteArrayWriter>(chunk, column, levels);
    }
}

// `leaf` counts the leaves that have been written.
void write_column(parquet::RowGroupWriter& group, int& leaf, const column_buffer& column, nesting_levels levels) {
    if (!column.definition->is_required) define_values(levels, column.slots);
    if (column.children.empty()) {
        parquet::ColumnWriter* const chunk = group.buffered() ? group.column(leaf) : group.NextColumn();
        ++leaf;
        return write_leaf(*chunk, column, levels);
    }
    if (column.definition->type.is_repeated()) levels = element_levels(levels, column.ends);
    for (const column_buffer& child : column.children) write_column(group, leaf, child, levels);
}

void write_rows(parquet::RowGroupWriter& group, const column_buffer& root) {
    nesting_levels rows;
    rows.definition.resize(root.slots.size());
    rows.repetition.resize(root.slots.size());
    int leaf = 0;
    for (const column_buffer& column : root.children) write_column(group, leaf, column, rows);
}

// With so few repeats in a sample, a dictionary would be built only to overflow.
bool is_mostly_distinct(const column_buffer& column) {
    constexpr std::size_t sample_size = 1024;
    constexpr std::size_t max_repeats = 16;
    if (column.data.empty() || column.slots.size() < sample_size) return false;
    const std::size_t width = column.data.size() / column.slots.size();
    std::unordered_set<std::string_view> values;
    std::size_t begin = 0;
    for (std::size_t index = 0; index < sample_size; ++index) {
        const std::size_t end = column.ends.empty() ? begin + width : column.ends[index];
        values.emplace(column.data.data() + begin, end - begin);
        begin = end;
    }
    return values.size() + max_repeats >= sample_size;
}

}  // namespace

void check_compression(std::string_view name) { codec_of(name); }

struct file_encoder::state {
    std::shared_ptr<sink_stream> stream;
    std::unique_ptr<parquet::ParquetFileWriter> file;
    parquet::RowGroupWriter* group = nullptr;
};

file_encoder::file_encoder(const column_buffer& first_rows, std::string_view compression, sdk::byte_sink sink)
    : state_(std::make_unique<state>()) {
    parquet::WriterProperties::Builder properties;
    properties.compression(codec_of(compression));
    properties.memory_pool(arrow::system_memory_pool());  // a second allocator would keep free memory of its own
    properties.enable_page_checksum();
    // Small pages are compressed with their slice, which leaves little for the end of a row group.
    properties.data_pagesize(128 << 10);
    properties.dictionary_pagesize_limit(256 << 10);
    properties.disable_write_page_index();  // it would stay in memory until the file ends
    for (const column_buffer& column : first_rows.children)
        if (is_mostly_distinct(column)) properties.disable_dictionary(column.definition->name);
    state_->stream = std::make_shared<sink_stream>(sink);
    state_->file = parquet::ParquetFileWriter::Open(state_->stream, to_file_schema(*first_rows.definition), properties.build());
}

// Arrow's destructor writes a footer, which must not make an abandoned file look complete.
file_encoder::~file_encoder() { (void)state_->stream->Close(); }

void file_encoder::add_slice(const column_buffer& root) {
    if (!state_->group) state_->group = state_->file->AppendBufferedRowGroup();
    write_rows(*state_->group, root);
}

void file_encoder::end_row_group(const column_buffer& root) {
    if (!root.slots.empty()) {
        if (!state_->group) state_->group = state_->file->AppendRowGroup();
        write_rows(*state_->group, root);
    }
    if (state_->group) state_->group->Close();
    state_->group = nullptr;
    state_->stream->rethrow_failure();
}

void file_encoder::finish() {
    state_->file->Close();
    state_->stream->rethrow_failure();
}

}  // namespace mqb::parquet_format
