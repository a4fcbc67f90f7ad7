#include "content_epochs.hpp"

#include "small_file.hpp"

#include <algorithm>

namespace mqb::file {
namespace {

// A damaged entry matches no file, which can repeat records but loses none.
incarnation load_or_mismatch(const std::filesystem::path& entry) try { return incarnation::load(entry); } catch (const sdk::failure&) {
    incarnation damaged;
    damaged.is_truncated = true;
    return damaged;
}

}  // namespace

content_epochs::content_epochs(const sdk::context& context)
    : host_(context.host()), directory_(std::filesystem::path(context.directory()) / "contents") {}

std::uint64_t content_epochs::begin_file(const input_file& input, bool is_replaced, std::uint64_t unused_epoch) {
    incarnation content;
    content.path = std::filesystem::absolute(input.path()).lexically_normal();
    content.name = position_text(checksum(content.path));
    content.sequence = is_replaced ? unused_epoch : no_epoch;
    const std::filesystem::path entry = directory_ / content.name;
    if (std::error_code unknown; std::filesystem::exists(entry, unknown)) {
        const incarnation saved = load_or_mismatch(entry);
        if (!is_replaced && !saved.is_truncated && saved.has_same_content(input.descriptor(), 0))
            content = saved;
        else
            content.sequence = std::max(unused_epoch, saved.sequence + 1);
    }
    current_ = std::move(content);
    return current_->sequence;
}

// The checksums are read after the records, so they count only if the file was not truncated in between.
void content_epochs::note_read(input_file& input, std::uint64_t end) {
    if (!current_ || end <= current_->end) return;
    try {
        current_->extend(input.descriptor(), end);
        current_->is_truncated = input.is_cut();
        current_->save(directory_);
    } catch (const sdk::failure& error) {
        current_.reset();
        host_.warning("file source '", input.path(), "': a later file at this path may be taken for this one: ", error.what());
    }
}

}  // namespace mqb::file
