// Shows how far each process has written the journal, also after a kill and on a full disk.
//
// A writer locks an empty file, whose modification time it advances when everything before that time is stored, as entries or as a gap.
// It removes the file when it ends with nothing left to store. An unlocked file therefore starts a gap.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

namespace mqb::state {

// A period for which entries may be missing.
struct journal_gap {
    std::uint64_t from_ms = 0;   // 0: unknown
    std::uint64_t until_ms = 0;  // 0: it has not ended
    std::string reason;
    std::uint64_t omitted = 0;  // the entries that are known to be missing
};

class journal_marker {
public:
    explicit journal_marker(std::filesystem::path directory);
    ~journal_marker();
    journal_marker(const journal_marker&) = delete;
    journal_marker& operator=(const journal_marker&) = delete;

    // Creates the directory and the file if they are missing. A failure is left to the next call.
    void set(std::uint64_t time_ms);
    void remove();

private:
    const std::filesystem::path directory_;
    const std::string name_;
    int descriptor_ = -1;
};

struct found_marker {
    std::filesystem::path file;
    bool is_locked = false;
    journal_gap gap;  // from its time on
};
[[nodiscard]] std::vector<found_marker> find_journal_markers(const std::filesystem::path& directory);

// Starts a gap if the directory exists.
void mark_journal_off(const std::filesystem::path& directory);

}  // namespace mqb::state
