#include "disk_probe.hpp"

#include <algorithm>

#include "formats/intake/time_slice.hpp"

namespace mqb::file {

class disk_probe::opened final : public probed_file {
public:
    opened(disk_probe& probe, listed_file file) : probe_(probe), file_(std::move(file)), bytes_(file_.path) {}

    input_file& bytes() noexcept { return bytes_; }
    std::string read(std::uint64_t offset, std::size_t size) override { return bytes_at(bytes_.descriptor(), offset, size); }
    std::uint64_t size() override { return bytes_.size(); }
    std::int64_t changed() override { return look_at_open(bytes_.descriptor()).value_or(file_look{}).changed; }
    bool is_packed(std::string_view first_bytes) override {
        return probe_.plan_.rules.counts_bytes &&
               !probe_.plan_.packing_of(file_.path, file_.kind == selection::matched, first_bytes).is_plain();
    }
    std::uint64_t end_of_records(std::uint64_t size) override { return bytes_.end_of_records(size, probe_.plan_.settings.boundaries()); }
    writer_state writers() override {
        return probe_.evidence_.writers_of(bytes_.descriptor(), file_.kind == selection::detached ? "" : file_.path);
    }
    std::optional<text_outline> outline(const text_outline& empty, bool unpacks) override {
        return probe_.outline(file_, bytes_, empty, unpacks);
    }

private:
    disk_probe& probe_;
    listed_file file_;
    input_file bytes_;
};

std::expected<std::unique_ptr<probed_file>, probe_failure> disk_probe::open(const listed_file& file) {
    auto result = std::make_unique<opened>(*this, file);
    const auto held = std::ranges::find_if(descriptors_, [&](const auto& item) { return item.second->id == file.id; });
    if (held != descriptors_.end()) {
        result->bytes().take_over(held->second->bytes.descriptor(), 0, read_mark());
        return result;
    }
    try {
        result->bytes().open(false);
    } catch (const sdk::failure& failed) {
        if (failed.answer == sdk::status::disconnected) throw;
        return std::unexpected(failed.answer == sdk::status::retry ? probe_failure::moved : probe_failure::denied);
    }
    const std::optional<file_look> look = look_at_open(result->bytes().descriptor());
    if (!look || !is_same_inode(id_of(*look), file.id)) return std::unexpected(probe_failure::moved);
    return result;
}

bool disk_probe::is_at_its_path(const listed_file& file) {
    const std::optional<file_look> look = look_at_path(file.path);
    return look && is_same_inode(id_of(*look), file.id);
}

// A plain file that has only grown has the same outline.
std::optional<text_outline> disk_probe::outline(const listed_file& file, const input_file& bytes, const text_outline& empty, bool unpacks) {
    const auto known = std::ranges::find_if(outlines_, [&](const file_outline& one) {
        const bool is_unchanged = (one.size == file.size && one.changed == file.changed) || (!unpacks && one.size < file.size);
        return one.id == file.id && one.unpacks == unpacks && is_unchanged && one.text.has_same_goal(empty);
    });
    if (known != outlines_.end()) return known->text;
    if (is_comparing()) return std::nullopt;
    auto job = std::make_unique<comparison>(file.path, file_outline{file.id, file.size, file.changed, unpacks, empty});
    job->bytes.take_over(bytes.descriptor(), 0, read_mark());
    if (unpacks) {
        const packing stored = plan_.packing_of(file.path, file.kind == selection::matched, bytes.first_bytes(codec::longest_magic));
        if (!stored.is_plain()) job->unpacked.emplace(job->bytes, plan_.settings, stored.compression);
    }
    if (advance(*job)) return std::move(job->result.text);
    comparison_ = std::move(job);
    return std::nullopt;
}

void disk_probe::continue_comparison() {
    std::unique_ptr<comparison> job = std::move(comparison_);
    if (advance(*job))
        outlines_.push_back(std::move(job->result));
    else
        comparison_ = std::move(job);
}

// Damage is reported when the file is read.
bool disk_probe::advance(comparison& job) try {
    constexpr std::size_t first_piece = 4U << 10U, later_piece = 256U << 10U;
    std::string buffer;
    for (time_slice slice(host_); slice.allows_read();) {
        buffer.resize(job.result.text.size() == 0 ? first_piece : later_piece);
        const std::optional<std::size_t> size = job.unpacked ? job.unpacked->read(buffer) : job.bytes.read(buffer);
        if (size == 0U || (size && !job.result.text.add({buffer.data(), *size}))) return true;
    }
    return false;
} catch (const undecodable&) { return true; }

}  // namespace mqb::file
