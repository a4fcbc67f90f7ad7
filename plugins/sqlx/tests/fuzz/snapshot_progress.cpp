// Parses any bytes as the progress record of a snapshot. What is accepted must survive being saved and loaded.
#include "snapshot/progress.hpp"

#include <cstdlib>
#include <stdexcept>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    namespace snapshots = mqb::sqlx::snapshots;
    snapshots::progress_record record;
    try {
        record = snapshots::parse_progress({reinterpret_cast<const char*>(data), size});
    } catch (const std::runtime_error&) { return 0; }
    if (snapshots::parse_progress(snapshots::progress_text(record)) != record) std::abort();
    return 0;
}
