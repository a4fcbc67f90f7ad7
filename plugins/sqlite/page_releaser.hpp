// Returns to the disk those pages of a damaged database whose messages have been copied, by punching holes into the file.
//
// A page that has anything unreadable stays, as does the write-ahead log.
#pragma once

#include "page_scanner.hpp"
#include "queue_paths.hpp"

namespace mqb::sqlite {

class page_releaser {
public:
    // After the scan.
    page_releaser(const page_scanner& scanner, const queue_paths& paths);

    // Both concern the message that the scanner has read last.
    void note_needed();
    void note_copied();

    // Of the pages with needed messages: all of them, and those that are never released.
    [[nodiscard]] std::uint64_t needed_bytes() const { return needed_bytes_; }
    [[nodiscard]] std::uint64_t kept_bytes() const { return kept_bytes_; }
    // Whether the file system can punch holes.
    [[nodiscard]] bool is_supported() const;
    // Call it only when the copies are on the disk. A failure shows as a lack of space.
    void release_copied();

private:
    [[nodiscard]] bool is_releasable(std::uint32_t image) const;
    [[nodiscard]] bool punch_hole(std::uint64_t offset, std::uint64_t size) const;

    const page_scanner& scanner_;
    const sdk::unique_fd database_;
    const std::uint64_t database_size_;
    std::vector<std::uint32_t> needed_messages_;  // by image
    std::vector<std::uint32_t> copied_images_;    // that are not released yet
    std::uint64_t needed_bytes_ = 0;
    std::uint64_t kept_bytes_ = 0;
    bool has_released_index_ = false;
};

}  // namespace mqb::sqlite
