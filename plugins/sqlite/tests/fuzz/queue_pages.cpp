// Scans any bytes as a database and its write-ahead log. A message that is found must be found again at its place.
#include "plugins/sqlite/page_scanner.hpp"

#include <mqb/base/files.hpp>
#include <mqb/sdk/unique_fd.hpp>

#include <sys/mman.h>

#include <cstdlib>

namespace {

using namespace mqb::sqlite;

// Pages are short in the input, so each of its quarters starts a page or a frame.
mqb::sdk::unique_fd file_of(std::string_view input, std::size_t header_size, std::size_t block_size) {
    constexpr std::size_t blocks = 4;
    std::string content(input.substr(0, header_size));
    content.resize(header_size);
    for (std::size_t block = 0; block < blocks; ++block) {
        content.append(input.substr(block * input.size() / blocks));
        content.resize(header_size + (block + 1) * block_size);
    }
    mqb::sdk::unique_fd file(::memfd_create("pages", MFD_CLOEXEC));
    if (mqb::base::write_all(file.get(), content) != 0) std::abort();
    return file;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string_view input{reinterpret_cast<const char*>(data), size};
    const mqb::sdk::unique_fd database = file_of(input, 0, queue_page_size);
    const mqb::sdk::unique_fd log = file_of(input, 32, 24 + queue_page_size);
    page_scanner scanner(database.get(), log.get());
    page_scanner second(database.get(), log.get());
    scanner.scan([&](const stored_message& message, page_scanner::place place) {
        const std::optional<stored_message> again = second.read(place);
        if (!again || again->computed_checksum() != message.computed_checksum()) std::abort();
    });
    return 0;
}
