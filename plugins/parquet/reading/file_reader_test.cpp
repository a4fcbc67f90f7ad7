// Positions, ranged reads and failures. plugins/parquet/tests/parquet_reading_test.py compares values with DuckDB and pyarrow.
#include "memory_file_test.hpp"

#include <arrow/io/memory.h>
#include <doctest/doctest.h>
#include <parquet/column_writer.h>
#include <parquet/file_writer.h>

namespace mqb::parquet_format::reading {
namespace {

// Row n, counted from 0, is {"v":[n,n,…]} with `length` elements.
memory_file file_of_lists(std::initializer_list<int> group_rows, std::size_t length) {
    using parquet::schema::GroupNode;
    const auto root =
        GroupNode::Make("schema", parquet::Repetition::REQUIRED, {parquet::schema::Int64("v", parquet::Repetition::REPEATED)});
    const auto properties = parquet::WriterProperties::Builder()
                                .disable_dictionary()
                                ->enable_page_checksum()
                                ->compression(parquet::Compression::UNCOMPRESSED)
                                ->build();
    const auto stream = arrow::io::BufferOutputStream::Create().ValueOrDie();
    const auto writer = parquet::ParquetFileWriter::Open(stream, std::static_pointer_cast<GroupNode>(root), properties);
    const std::vector<std::int16_t> definitions(length, 1);
    std::vector<std::int16_t> repetitions{0};
    repetitions.resize(length, 1);
    std::int64_t number = 0;
    for (const int rows : group_rows) {
        auto* const column = static_cast<parquet::Int64Writer*>(writer->AppendRowGroup()->NextColumn());
        for (int row = 0; row < rows; ++row) {
            const std::vector<std::int64_t> values(length, number++);
            column->WriteBatch(std::ssize(values), definitions.data(), repetitions.data(), values.data());
        }
    }
    writer->Close();
    return {stream->Finish().ValueOrDie()->ToString()};
}

TEST_CASE("a reader resumes after every row, across empty row groups") {
    memory_file file = file_of_lists({0, 100, 0, 1, 19, 0}, 3);
    for (std::uint64_t position = 0; position <= 120; ++position) {
        const read_outcome outcome = file.read(position);
        REQUIRE(outcome.error.empty());
        REQUIRE(outcome.rows.size() == 120 - position);
        for (std::uint64_t row = position; row < 120; ++row) {
            REQUIRE(outcome.rows[row - position] == sdk::join("{\"v\":[", row, ",", row, ",", row, "]}"));
            REQUIRE(outcome.positions[row - position] == row + 1);
        }
    }
    CHECK(file.read(121).error == "cannot resume after row 121: the Parquet file has only 120 rows");
}

TEST_CASE("a small row group takes one request, and those before the position take none") {
    memory_file file = file_of_lists({100, 100, 100}, 200);
    CHECK(file.read().rows.size() == 300);
    CHECK(file.requests == 4);
    CHECK(file.read(250).rows.size() == 50);
    CHECK(file.requests == 2);
}

TEST_CASE("a large row group is streamed, and a failure of the source is not reported as damage") {
    memory_file file = file_of_lists({1, 2500}, 1000);
    REQUIRE(file.read().rows.size() == 2501);
    const std::size_t requests = file.requests;
    CHECK(requests > 3);
    for (file.failing_request = 1; file.failing_request <= requests; ++file.failing_request)
        CHECK(file.read().status == sdk::status::disconnected);
}

TEST_CASE("a row group above the limit is refused from the footer alone") {
    memory_file file = file_of_lists({1, 100}, 200);
    file.max_row_group_bytes = 100'000;
    const read_outcome outcome = file.read();
    CHECK(outcome.error.starts_with("row group 2 has "));
    CHECK(outcome.rows.empty());
    CHECK(file.requests == 1);
}

TEST_CASE("every truncation is reported") {
    memory_file file = file_of_lists({3, 3}, 2);
    while (!file.bytes.empty()) {
        file.bytes.pop_back();
        REQUIRE(file.read().error.starts_with("the Parquet file is truncated"));
    }
}

TEST_CASE("no flipped bit loses a row silently") {
    memory_file file = file_of_lists({3, 3}, 2);
    for (char& byte : file.bytes) {
        const char original = byte;
        for (int bit = 0; bit < 8; ++bit) {
            byte = static_cast<char>(original ^ (1 << bit));
            const read_outcome outcome = file.read();
            if (outcome.status != sdk::status::rejected) REQUIRE(outcome.rows.size() == 6);
        }
        byte = original;
    }
}

}  // namespace
}  // namespace mqb::parquet_format::reading
