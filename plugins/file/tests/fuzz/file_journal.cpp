// Reads any bytes as a journal, and checks that a valid journal that is cut or damaged never yields a different record.
#include "small_file.hpp"
#include "tests/fuzz/check.hpp"
#include "whole/file_bytes.hpp"
#include "whole/journal.hpp"

#include <mqb/base/files.hpp>
#include <mqb/sdk/unique_fd.hpp>

#include <fcntl.h>

#include <filesystem>

using namespace mqb::file::whole;

namespace {

std::vector<std::string> records_in(int descriptor, std::uint64_t size) {
    std::vector<std::string> records;
    try {
        const auto collect = [&records](std::string_view record, std::string_view notation) {
            if (!notation.empty()) records.emplace_back(notation);
            records.emplace_back(record);
            return true;
        };
        check(read_journal(descriptor, size, "journal", collect) <= size);
    } catch (const mqb::sdk::failure& error) { check(error.answer == mqb::sdk::status::bad_config); }
    return records;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    if (size < 2) return 0;
    const std::string text(reinterpret_cast<const char*>(data), size);
    const std::string directory = create_temporary_directory();
    journal log(directory + "/journal");
    check(log.open() == 0);
    const mqb::sdk::unique_fd file(::open(log.path().c_str(), O_RDWR | O_CLOEXEC));
    log.add(text, "types");
    log.add("");
    log.commit(false);
    const std::uint64_t length = std::filesystem::file_size(log.path());
    std::filesystem::remove_all(directory);
    check(records_in(file.get(), length) == std::vector<std::string>{"types", text, ""});

    const std::uint64_t offset = data[0] % length;
    check(records_in(file.get(), offset).empty());
    std::uint8_t byte = 0;
    check(::pread(file.get(), &byte, 1, static_cast<off_t>(offset)) == 1);
    check(::pwrite(file.get(), &data[1], 1, static_cast<off_t>(offset)) == 1);
    check(records_in(file.get(), length).empty() == (byte != data[1]));

    check(mqb::base::write_all(file.get(), text) == 0);
    records_in(file.get(), size);
    return 0;
}
