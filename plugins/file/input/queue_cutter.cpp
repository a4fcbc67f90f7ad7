#include "queue_cutter.hpp"

#include <limits>

#include "formats/intake/csv_intake.hpp"
#include "formats/intake/file_start.hpp"

namespace mqb::file {
namespace {

file_start start_of(int descriptor, const config& settings) {
    return look_at_start(bytes_at(descriptor, 0, 4), true, settings.format, settings.encoding);
}

}  // namespace

// What was there before a subscriber came is not its to delete.
void queue_cutter::join(open_file& file, const tracked_file& entry) {
    if (file.front) return;
    std::uint64_t position = entry.settled.position;
    if (settings_.is_subscriber()) {
        // It starts after the last line feed, which is the first byte of a little-endian code unit.
        const std::size_t unit = start_of(file.bytes.descriptor(), settings_).encoding.unit_size();
        position += (unit - position % unit) % unit;
    }
    file.front = shared_front::of(file.bytes);
    file.removed = file.front->join(&file, position, settings_.is_subscriber());
}

void queue_cutter::note_settled(open_file& file, std::uint64_t position) {
    file.front->dealt_with(&file, position);
    if (host_.now() >= no_cut_before_) cut(file, shared_front::when::worth_it);
}

void queue_cutter::maintain(open_file& file) {
    take_late_bytes(file);
    follow_cut(file);
    const tracked_file* const entry = tracker_.table().find(file.number);
    if (entry == nullptr || entry->unsettled > 0 || entry->read_size != file.bytes.size() || host_.now() < next_idle_cut_) return;
    next_idle_cut_ = host_.now() + one_second;
    cut(file, shared_front::when::now);
}

bool queue_cutter::finish(open_file& file) {
    cut(file, shared_front::when::now);
    take_late_bytes(file);
    const tracked_file* const entry = tracker_.table().find(file.number);
    return entry != nullptr && (entry->settled.position == 0 || entry->settled.position <= header_size(file.bytes.descriptor()));
}

void queue_cutter::cut(open_file& file, shared_front::when eagerness) {
    constexpr std::uint64_t pause_after_failure = 10 * one_second;  // what does not fit is not copied for each batch
    follow_cut(file);
    const shared_front::checks checks{[this](int descriptor) { return header_size(descriptor); }, [&file] { return !file.bytes.is_cut(); }};
    try {
        if (!file.front->cut(settings_.path, eagerness, checks)) return;
    } catch (const sdk::failure& failed) {
        host_.warning("file source '", settings_.path, "': ", failed.what());
        no_cut_before_ = host_.now() + pause_after_failure;
        return;
    }
    follow_cut(file);
}

bool queue_cutter::follow_cut(open_file& file) {
    if (file.front->removed() == file.removed) return false;
    const std::uint64_t removed_before = file.removed;
    file.front->follow(file.bytes, file.removed);
    const file_look look = look_at_open(file.bytes.descriptor()).value_or(file_look{});
    file.id = id_of(look);
    descriptor_bytes bytes(file.bytes.descriptor());
    tracker_.note_front_removed(file.number, {std::string(std::string_view(settings_.path)), file.id, look.size, look.changed},
                                file.removed - removed_before, bytes);
    if (file.bytes.is_cut()) tracker_.note_overwritten(file.number, look.changed);
    return true;
}

void queue_cutter::take_late_bytes(open_file& file) {
    try {
        file.front->take_over_late_bytes(settings_.path);
    } catch (const sdk::failure& failed) { host_.warning("file source '", settings_.path, "': ", failed.what()); }
}

std::uint64_t queue_cutter::header_size(int descriptor) const {
    constexpr std::size_t max_header = 1U << 20U;
    if (!is_table(settings_.format)) {
        // The byte order mark stays if the rest would be decoded differently without it.
        const file_start start = start_of(descriptor, settings_);
        return settings_.encoding || start.encoding.needs_conversion() ? start.skip : 0;
    }
    return csv_header_size(settings_, settings_.source(), bytes_at(descriptor, 0, max_header))
        .value_or(std::numeric_limits<std::uint64_t>::max());
}

}  // namespace mqb::file
