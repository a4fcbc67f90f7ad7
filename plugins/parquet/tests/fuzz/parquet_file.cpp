// Reads any bytes as a Parquet file. Every row is JSON, and a reader that resumes gets the same rows.
#include "formats/json/json_check.hpp"
#include "plugins/parquet/reading/memory_file_test.hpp"
#include "tests/fuzz/check.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    mqb::parquet_format::reading::memory_file file{.bytes = {data, data + size}, .max_row_group_bytes = 1 << 20, .max_rows = 100};
    const auto whole = file.read();
    for (const std::string& row : whole.rows) check(mqb::formats::is_json(row));
    check(whole.rows.empty() || mqb::formats::is_json(whole.notation));
    if (whole.rows.size() < 2) return 0;
    const auto rest = file.read(whole.rows.size() - 1);
    check(!rest.rows.empty() && rest.rows.front() == whole.rows.back());
    return 0;
}
