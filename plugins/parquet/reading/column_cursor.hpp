// Steps through one column of a row group, and writes its values as JSON.
#pragma once

#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace parquet {
class ColumnReader;
}

namespace mqb::parquet_format::reading {

struct json_row {
    std::string json;
    std::string rejection;                     // names the first value that is invalid for its type
    std::vector<std::size_t> json_nulls;       // the offsets of the nulls that are the values of JSON columns
    std::set<std::string> nanosecond_columns;  // the paths of INT96 columns that have had more than microseconds, in any row so far
};

// An entry of a column is a value, a null or an empty list. Its definition level counts the optional and repeated ancestors that are
// present, and its repetition level is the depth of the list that it continues, or 0 at the start of a row.
// The cursor holds one page and the dictionary. Every function throws if the column is damaged.
class column_cursor {
public:
    static std::unique_ptr<column_cursor> open(std::shared_ptr<parquet::ColumnReader> reader);
    virtual ~column_cursor() = default;

    bool at_end() { return entry_ == entry_count_ && !refill(); }
    int repetition() { return at_end() ? 0 : repetitions_[entry_]; }
    int definition() {
        if (at_end()) fail("it has fewer values than the row group has rows");
        return definitions_[entry_];
    }

    // Writes the entry, which must be a value, and moves to the next.
    void take(json_row& row) {
        if (definition() != max_definition_) fail("a definition level is out of range");
        append_value(value_++, row);
        ++entry_;
    }
    void skip() {
        if (definition() == max_definition_) ++value_;
        ++entry_;
    }

    [[noreturn]] void fail(std::string_view problem) const;

protected:
    static constexpr std::int64_t batch_entries = 256;

    column_cursor(std::string path, int max_definition) : path_(std::move(path)), max_definition_(max_definition) {}
    const std::string& path() const noexcept { return path_; }
    void reject(json_row& row, std::string_view problem) const;

private:
    // Decodes up to batch_entries entries, and returns their number.
    virtual std::int64_t decode(std::int16_t* definitions, std::int16_t* repetitions, std::int64_t& value_count) = 0;
    virtual void append_value(std::size_t index, json_row& row) = 0;
    bool refill();

    std::string path_;
    int max_definition_;
    // Arrow does not write a level whose maximum is 0.
    std::int16_t definitions_[batch_entries]{};
    std::int16_t repetitions_[batch_entries]{};
    std::size_t entry_count_ = 0;
    std::size_t entry_ = 0;
    std::size_t value_ = 0;
};

}  // namespace mqb::parquet_format::reading
