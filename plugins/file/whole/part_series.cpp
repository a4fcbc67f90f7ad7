#include "part_series.hpp"

#include <filesystem>

#include "file_look.hpp"

namespace mqb::file::whole {
namespace {

std::string extension_of_parts(const format_info& info) {
    return std::string(info.extension.empty() ? info.name : info.extension.substr(1));
}

}  // namespace

part_series::part_series(output_context& context)
    : file_series(context), parts_(context.settings.path_text(), extension_of_parts(context.file_format->info())) {
    if (!context.file_format->packing_of(parts_.path()).is_plain())
        throw sdk::bad_config("name_by: parts can be compressed only in a format that compresses itself");
}

void part_series::open() {
    parts_.open(context_.syncs);
    learn_from(newest_part());
}

std::string part_series::newest_part() const {
    const std::string extension = '.' + extension_of_parts(context_.file_format->info());
    std::pair<std::int64_t, std::string> newest;
    for (const auto& entry : std::filesystem::directory_iterator(parts_.path())) {
        const std::string name = entry.path().filename().string();
        if (!name.starts_with("part-") || !name.ends_with(extension)) continue;
        if (const auto look = look_at_path(entry.path())) newest = std::max(newest, std::pair(look->changed, entry.path().string()));
    }
    return newest.second;
}

void part_series::discard() noexcept {
    parts_.drop();
    file_series::discard();
}

source_position part_series::position_of(const record& entry) {
    const sdk::metadata_view metadata = entry.message().metadata();
    if (const auto position = positions_.look(metadata)) return *position;
    throw sdk::bad_config("file target '", parts_.path(), "': `name_by: source_position` ",
                          metadata.get("mqb.src.split_index")
                              ? "cannot name messages from `split`, which share a position"
                              : "needs the source position of each message; set `source_metadata: true` on the input");
}

bool part_series::find_key(const record& entry, std::string& key) {
    const source_position position = position_of(entry);
    key = position.source;
    key += '/';
    key += std::to_string(position.partition);
    return true;
}

// A refused record ends its part. If the name covered it, a crash before its dead letter is stored would lose it.
std::size_t part_series::write_file(const std::string&, std::span<const record> records) {
    std::size_t count = 0;
    while (count < records.size() && parts_.has(position_of(records[count]))) ++count;
    if (count == 0)
        count = write_part(records);
    else
        parts_.report_repeat(context_.host);
    if (context_.syncs) check_write(parts_.sync(), parts_.path());
    for (const record& entry : records.first(count)) entry.confirm();
    return count;
}

std::size_t part_series::write_part(std::span<const record> records) {
    check_write(parts_.begin(position_of(records.front())), parts_.path());
    file_encoder encoder(*context_.file_format, parts_.path(), [this](std::string_view bytes) { return parts_.write(bytes); });
    const append_result first = encoder.append(records.front().message());
    if (first.outcome != append_outcome::accepted) {
        refuse_record(records.front().call, records.front().index, parts_.path(), first.reason);
        parts_.drop();
        return 1;
    }
    std::size_t count = 1;
    for (const record& entry : records.subspan(1)) {
        const source_position position = position_of(entry);
        if (!parts_.continues(position) || parts_.has(position)) break;
        if (encoder.append(entry.message()).outcome != append_outcome::accepted) break;
        parts_.extend(position);
        ++count;
    }
    encoder.finish();
    check_write(parts_.finish(), parts_.path());
    return count;
}

}  // namespace mqb::file::whole
