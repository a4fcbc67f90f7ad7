#include "file_reader.hpp"

#include "file_types.hpp"
#include "row_assembler.hpp"
#include "source_file.hpp"
#include "types/json_nulls.hpp"
#include "types/notation.hpp"

#include <mqb/sdk/utf8.hpp>

#include <arrow/memory_pool.h>
#include <arrow/util/endian.h>
#include <parquet/file_reader.h>
#include <parquet/metadata.h>

#include <algorithm>
#include <optional>
#include <utility>

namespace mqb::parquet_format::reading {
namespace {

constexpr std::int64_t mebibyte = 1 << 20;
constexpr std::int64_t tail_bytes = 64 << 10;  // what Arrow reads first, in search of the footer
constexpr std::int64_t max_footer_bytes = 64 * mebibyte;
constexpr int max_columns = 20'000;
// A row group up to this size is fetched at once. The columns of a larger one share buffers of this total size.
constexpr std::int64_t read_ahead_bytes = 16 * mebibyte;
// No real count or size is larger, and sums of smaller ones do not overflow.
constexpr std::int64_t max_count = std::int64_t{1} << 48;

std::int64_t checked_count(std::int64_t count) {
    if (count < 0 || count > max_count) throw std::runtime_error("a count or an offset is out of range");
    return count;
}

struct group_extent {
    std::int64_t rows = 0;
    std::int64_t begin = max_count;
    std::int64_t end = 0;
    std::int64_t uncompressed_bytes = 0;
};

group_extent extent_of(const parquet::RowGroupMetaData& group) {
    group_extent extent{.rows = checked_count(group.num_rows())};
    if (extent.rows == 0) return extent;
    if (group.num_columns() != group.schema()->num_columns()) throw std::runtime_error("a row group lacks a column");
    if (group.num_columns() == 0) throw sdk::rejected("the Parquet file has rows but no column");
    for (int index = 0; index < group.num_columns(); ++index) {
        const auto chunk = group.ColumnChunk(index);
        if (chunk->crypto_metadata()) throw sdk::rejected("encrypted Parquet columns are not supported");
        if (!chunk->file_path().empty()) throw sdk::rejected("the file is a summary of other Parquet files; read those instead");
        std::int64_t begin = checked_count(chunk->data_page_offset());
        if (chunk->has_dictionary_page() && chunk->dictionary_page_offset() > 0) begin = std::min(begin, chunk->dictionary_page_offset());
        extent.begin = std::min(extent.begin, begin);
        extent.end = std::max(extent.end, begin + checked_count(chunk->total_compressed_size()));
        extent.uncompressed_bytes += checked_count(chunk->total_uncompressed_size());
    }
    return extent;
}

// Arrow's messages can have several lines, and can quote bytes of the file.
std::string single_line(std::string_view message) {
    std::string line;
    sdk::append_as_utf8(message.substr(0, 500), line);
    for (char& character : line)
        if (static_cast<unsigned char>(character) < ' ') character = ' ';
    while (line.ends_with(' ')) line.pop_back();
    return line;
}

}  // namespace

// groups_[group_] holds the next row, and row_in_group_ of its rows precede that. group_reader_ is set while its columns are open.
class file_reader::state {
public:
    state(sdk::byte_source source, std::int64_t max_group_bytes)
        : max_group_bytes_(max_group_bytes),
          // A page header can claim more than the footer does. A dictionary is held compressed, decompressed and decoded.
          pool_(&counting_pool_, 3 * max_group_bytes + 2 * max_footer_bytes), file_(std::make_shared<source_file>(source, pool_)) {}

    void open(std::uint64_t position) {
        try {
            check_trailer();
            read_footer();
            list_groups();
            seek(position);
            check_group_sizes();
        } catch (const sdk::failure&) { throw; } catch (const std::exception& error) {
            report_damage("its footer", error);
        }
    }

    void read(sdk::format_batch& batch) {
        try {
            while (!batch.full() && find_row()) add_row(batch);
        } catch (const sdk::failure&) { throw; } catch (const std::exception& error) {
            report_damage(sdk::join("row group ", group_ + 1, " of ", groups_.size(), ", after row ", position_), error);
        }
    }

    std::shared_ptr<parquet::FileMetaData> footer() const { return reader_->metadata(); }
    const std::vector<std::string>& approximated_columns() const noexcept { return approximated_; }
    const std::string& null_warning() const noexcept { return null_warning_; }

private:
    [[noreturn]] void report_damage(std::string_view place, const std::exception& error) const {
        file_->rethrow_source_failure();
        if (dynamic_cast<const std::bad_alloc*>(&error)) throw sdk::retry_later("there is not enough memory to read the Parquet file");
        throw sdk::rejected("the Parquet file is damaged in ", place, ": ", single_line(error.what()));
    }

    std::string bytes_at(std::int64_t offset, std::int64_t length) const {
        PARQUET_THROW_NOT_OK(file_->Seek(offset));
        PARQUET_ASSIGN_OR_THROW(const auto buffer, file_->Read(length));
        return buffer->ToString();
    }

    // A file ends with the length of its footer and a magic number.
    void check_trailer() {
        const std::int64_t size = file_->size();
        if (size < 12) throw sdk::rejected("the Parquet file is truncated: it has only ", size, " bytes");
        const std::int64_t tail = std::min(size, tail_bytes);
        file_->prefetch(size - tail, tail);
        const std::string trailer = bytes_at(size - 8, 8);
        if (trailer.ends_with("PARE")) throw sdk::rejected("encrypted Parquet files are not supported");
        if (!trailer.ends_with("PAR1")) {
            if (bytes_at(0, 4) == "PAR1") throw sdk::rejected("the Parquet file is truncated or still being written: it has no footer");
            throw sdk::rejected("the file is not Parquet: it does not begin with PAR1; set format to what it contains");
        }
        const auto stored_length = arrow::util::SafeLoadAs<std::uint32_t>(sdk::bytes_of(trailer).data());
        const std::int64_t length = arrow::bit_util::FromLittleEndian(stored_length);
        if (length > size) throw std::runtime_error("its length exceeds that of the file");
        if (length > max_footer_bytes)
            throw sdk::rejected("the Parquet footer is larger than ", max_footer_bytes / mebibyte, " MiB; write fewer row groups per file");
    }

    void read_footer() {
        parquet::ReaderProperties properties(&pool_);
        const auto metadata = parquet::ParquetFileReader::Open(file_, properties)->metadata();
        const int columns = metadata->num_columns();
        if (columns > max_columns) throw sdk::rejected("the Parquet file has ", columns, " columns, and the limit is ", max_columns);
        properties.set_page_checksum_verification(true);
        properties.enable_buffered_stream();
        properties.set_buffer_size(read_ahead_bytes / std::max(columns, 1));
        reader_ = parquet::ParquetFileReader::Open(file_, properties, metadata);
        assembler_.emplace(*metadata->schema());
    }

    void list_groups() {
        const auto metadata = reader_->metadata();
        for (int index = 0; index < metadata->num_row_groups(); ++index) {
            const group_extent group = extent_of(*metadata->RowGroup(index));
            if (group.end > file_->size()) throw std::runtime_error("a row group extends beyond the end of the file");
            row_count_ = checked_count(row_count_ + group.rows);
            groups_.push_back(group);
        }
        // Some writers leave the total at 0.
        if (metadata->num_rows() != 0 && metadata->num_rows() != row_count_)
            throw std::runtime_error(sdk::join("it counts ", metadata->num_rows(), " rows, but its row groups have ", row_count_));
    }

    void seek(std::uint64_t position) {
        if (position > static_cast<std::uint64_t>(row_count_))
            throw sdk::rejected("cannot resume after row ", position, ": the Parquet file has only ", row_count_, " rows");
        position_ = position;
        row_in_group_ = static_cast<std::int64_t>(position);
        for (; group_ < groups_.size() && row_in_group_ >= groups_[group_].rows; ++group_) row_in_group_ -= groups_[group_].rows;
    }

    void check_group_sizes() const {
        for (std::size_t index = group_; index < groups_.size(); ++index) {
            const std::int64_t bytes = groups_[index].uncompressed_bytes;
            if (bytes <= max_group_bytes_) continue;
            throw sdk::rejected("row group ", index + 1, " has ", bytes, " bytes uncompressed, and the limit is ", max_group_bytes_,
                                "; raise format_options.max_row_group_bytes, or write smaller row groups");
        }
    }

    bool find_row() {
        if (group_reader_) return true;
        while (group_ < groups_.size() && groups_[group_].rows == 0) ++group_;
        if (group_ == groups_.size()) return false;
        const group_extent& group = groups_[group_];
        const std::int64_t length = group.end - group.begin;
        const bool is_fetched = file_->size() <= tail_bytes;
        if (!is_fetched && length <= read_ahead_bytes) file_->prefetch(group.begin, length);
        group_reader_ = reader_->RowGroup(static_cast<int>(group_));
        assembler_->open_group(*group_reader_);
        assembler_->skip_rows(row_in_group_);
        return true;
    }

    void add_row(sdk::format_batch& batch) {
        assembler_->next_row(row_);
        ++row_in_group_;
        // The group is checked before its last row is delivered, because a reader that resumes after that row does not open it.
        if (row_in_group_ == groups_[group_].rows) close_group();
        ++position_;
        if (batch.wants_types()) state_types(batch);
        if (row_.rejection.empty())
            batch.add(row_.json, position_);
        else
            batch.reject(row_.json, position_, row_.rejection);
    }

    void state_types(sdk::format_batch& batch) {
        const bool has_changed = notation_.empty() || row_.nanosecond_columns.size() != nanosecond_count_;
        if (has_changed) {
            file_types described = nearest_types_of(*footer()->schema(), row_.nanosecond_columns);
            notation_ = types::notation_of(described.root);
            row_type_ = std::move(described.root);
            approximated_ = std::move(described.approximated);
            nanosecond_count_ = row_.nanosecond_columns.size();
        }
        const bool had_json_nulls = std::exchange(has_json_nulls_, !row_.json_nulls.empty());
        if (has_json_nulls_) return state_json_nulls(batch);
        if (has_changed || had_json_nulls || batch.empty()) batch.set_types(notation_);
    }

    void state_json_nulls(sdk::format_batch& batch) {
        types::field marked = row_type_;
        std::string warning = types::mark_json_nulls(marked, {row_.json, row_.json_nulls});
        if (null_warning_.empty()) null_warning_ = std::move(warning);
        batch.set_types(types::notation_of(marked));
    }

    void close_group() {
        assembler_->close_group();
        group_reader_.reset();
        row_in_group_ = 0;
        ++group_;
    }

    std::int64_t max_group_bytes_;
    arrow::ProxyMemoryPool counting_pool_{arrow::system_memory_pool()};
    arrow::CappedMemoryPool pool_;
    std::shared_ptr<source_file> file_;
    std::unique_ptr<parquet::ParquetFileReader> reader_;
    std::shared_ptr<parquet::RowGroupReader> group_reader_;
    std::optional<row_assembler> assembler_;
    std::vector<group_extent> groups_;
    std::int64_t row_count_ = 0;
    std::size_t group_ = 0;
    std::int64_t row_in_group_ = 0;
    std::uint64_t position_ = 0;
    json_row row_;
    types::field row_type_;
    std::string notation_;
    std::string null_warning_;
    bool has_json_nulls_ = false;       // in the last row
    std::size_t nanosecond_count_ = 0;  // of the INT96 columns that have nanoseconds in `notation_`
    std::vector<std::string> approximated_;
};

file_reader::file_reader(sdk::byte_source source, std::uint64_t position, std::uint64_t max_row_group_bytes)
    : state_(std::make_unique<state>(source, static_cast<std::int64_t>(std::min<std::uint64_t>(max_row_group_bytes, max_count)))) {
    state_->open(position);
}

file_reader::~file_reader() = default;

void file_reader::read(sdk::format_batch& batch) { state_->read(batch); }

std::shared_ptr<parquet::FileMetaData> file_reader::footer() const { return state_->footer(); }

const std::vector<std::string>& file_reader::approximated_columns() const noexcept { return state_->approximated_columns(); }

const std::string& file_reader::null_warning() const noexcept { return state_->null_warning(); }

}  // namespace mqb::parquet_format::reading
