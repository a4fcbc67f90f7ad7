// Finds the intact messages in a damaged SQLite file and its write-ahead log.
//
// SQLite reaches a row only through the file's header, the inner pages of a b-tree and an unbroken log, so one damaged page can hide
// all messages from it. This reads each leaf page by itself, as "Database File Format" at sqlite.org describes it.
#pragma once

#include "stored_message.hpp"

#include <array>
#include <functional>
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
};

}  // namespace mqb::sqlite
