// Finds the intact messages in a damaged SQLite file and its write-ahead log.
//
// SQLite reaches a row only through the file's header, the inner pages of a b-tree and an unbroken log, so one damaged page can hide
// all messages from it. This reads each leaf page by itself, as "Database File Format" at sqlite.org describes it.
#pragma once

#include "stored_message.hpp"

#include <array>
#include <functional>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

namespace mqb::sqlite {

inline constexpr std::size_t queue_page_size = 4096;

class page_scanner {
public:
    struct place {
        std::uint32_t image = 0;  // the frames of the log, newest first, and then the pages of the database
        std::uint32_t cell = 0;
    };

    // Borrows the descriptors. A negative one is an empty file, and a read error loses only its page.
    page_scanner(int database, int log);

    // A message can be found several times, and also after it was deleted. It is valid during the call.
    void scan(const std::function<void(const stored_message&, place)>& visit);
    // The message is valid until the next call.
    [[nodiscard]] std::optional<stored_message> read(place where);

    [[nodiscard]] std::uint32_t image_count() const { return frame_count_ + page_count_; }
    // The leaf and the overflow pages of the message that was read or visited last.
    [[nodiscard]] const std::vector<std::uint32_t>& last_images() const { return last_images_; }
    // Empty for a frame of the log.
    [[nodiscard]] std::optional<std::uint64_t> offset_in_database(std::uint32_t image) const;
    [[nodiscard]] bool is_index_leaf(std::uint32_t image) const;
    // The leaves in which the scan has met a cell that is no intact message.
    [[nodiscard]] const std::set<std::uint32_t>& doubtful_leaves() const { return doubtful_leaves_; }

private:
    using page = std::array<char, queue_page_size>;

    void index_log();
    [[nodiscard]] bool read_image(std::uint32_t image, page& into) const;
    [[nodiscard]] std::uint32_t cell_count(std::uint32_t image);
    [[nodiscard]] bool append_overflow(std::uint32_t page_number, std::uint64_t record_size);

    int database_;
    int log_;
    std::uint32_t frame_count_ = 0;  // up to the last commit
    std::uint32_t page_count_ = 0;
    std::unordered_map<std::uint32_t, std::uint32_t> newest_images_;  // by page number, for the pages in the log
    std::optional<std::uint32_t> leaf_image_;                         // of leaf_
    page leaf_{};
    std::string record_;
    std::vector<std::uint32_t> last_images_;
    std::set<std::uint32_t> doubtful_leaves_;
};

}  // namespace mqb::sqlite
