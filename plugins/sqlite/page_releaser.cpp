#include "page_releaser.hpp"

#include <algorithm>
#include <utility>

namespace mqb::sqlite {

page_releaser::page_releaser(const page_scanner& scanner, const queue_paths& paths)
    : scanner_(scanner), database_(::open(paths.database.c_str(), O_WRONLY | O_CLOEXEC)), database_size_(size_at(paths.database)),
      needed_messages_(scanner.image_count()) {}

bool page_releaser::is_releasable(std::uint32_t image) const {
    return scanner_.offset_in_database(image) && !scanner_.doubtful_leaves().contains(image);
}

void page_releaser::note_needed() {
    for (const std::uint32_t image : scanner_.last_images()) {
        if (++needed_messages_.at(image) > 1) continue;
        needed_bytes_ += queue_page_size;
        if (!is_releasable(image)) kept_bytes_ += queue_page_size;
    }
}

void page_releaser::note_copied() {
    for (const std::uint32_t image : scanner_.last_images())
        if (--needed_messages_.at(image) == 0 && is_releasable(image)) copied_images_.push_back(image);
}

bool page_releaser::punch_hole(std::uint64_t offset, std::uint64_t size) const {
    constexpr int mode = FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE;
    return ::fallocate(database_.get(), mode, static_cast<off_t>(offset), static_cast<off_t>(size)) == 0;
}

bool page_releaser::is_supported() const { return punch_hole(database_size_, queue_page_size); }

void page_releaser::release_copied() {
    // The copy has its own index.
    if (!std::exchange(has_released_index_, true))
        for (std::uint32_t image = 0; image < scanner_.image_count(); ++image)
            if (needed_messages_[image] == 0 && is_releasable(image) && scanner_.is_index_leaf(image)) copied_images_.push_back(image);
    // Neighbours share one hole, because a block of the file system can be larger than a page.
    std::ranges::sort(copied_images_);
    const auto ends_run = [](std::uint32_t image, std::uint32_t next) { return next > image + 1; };
    for (auto first = copied_images_.begin(); first != copied_images_.end();) {
        const auto last = std::min(std::adjacent_find(first, copied_images_.end(), ends_run), copied_images_.end() - 1);
        if (const auto offset = scanner_.offset_in_database(*first))
            std::ignore = punch_hole(*offset, (std::uint64_t{*last - *first} + 1) * queue_page_size);
        first = last + 1;
    }
    copied_images_.clear();
    ::fsync(database_.get());  // a journalling file system reuses the blocks only after a commit
}

}  // namespace mqb::sqlite
