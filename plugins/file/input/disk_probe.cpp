#include "disk_probe.hpp"

#include <algorithm>
#include <cerrno>

#include <fcntl.h>

#include "files/errors.hpp"
#include "formats/intake/time_slice.hpp"

namespace mqb::file {

// It borrows the descriptor if the input has the file open.
class disk_probe::opened final : public probed_file {
public:
    opened(disk_probe& probe, listed_file file, int borrowed) : probe_(probe), file_(std::move(file)), descriptor_(borrowed) {}
    opened(disk_probe& probe, listed_file file, sdk::unique_fd owned) : opened(probe, std::move(file), owned.get()) {
        owned_ = std::move(owned);
    }

    std::string read(std::uint64_t offset, std::size_t size) override { return bytes_at(descriptor_, offset, size); }
    std::uint64_t size() override { return look().size; }
    std::int64_t changed() override { return look().changed; }
    bool is_packed(std::string_view first_bytes) override {
        return probe_.plan_.rules.counts_bytes &&
               !probe_.plan_.packing_of(file_.path, file_.kind == selection::matched, first_bytes).is_plain();
    }
    std::uint64_t end_of_records(std::uint64_t size) override {
        input_file bytes(file_.path);
        bytes.take_over(descriptor_, 0, read_mark());
        return bytes.end_of_records(size, probe_.plan_.settings.boundaries());
    }
    writer_state writers() override {
        const writer_state state = probe_.evidence_->writers_of(descriptor_, file_.kind == selection::detached ? "" : file_.path);
        // A file output that was killed leaves its marker, and removes its partial record at its next start.
        const tracking_rules& rules = probe_.plan_.rules;
        const bool may_resume = state == writer_state::absent && rules.way == reading_way::follow && !rules.drains &&
                                look_at_entry(file_.path + ".writing").has_value();
        return may_resume ? writer_state::unknown : state;
    }
    std::optional<text_outline> outline(const text_outline& empty, bool unpacks) override {
        return probe_.outline(file_, descriptor_, empty, unpacks);
    }

private:
    [[nodiscard]] file_look look() const {
        if (const std::optional<file_look> found = look_at_open(descriptor_)) return *found;
        throw sdk::disconnected("cannot stat ", subject_of(file_.path), ": ", std::generic_category().message(errno));
    }

    disk_probe& probe_;
    listed_file file_;
    int descriptor_;
    sdk::unique_fd owned_;
};

std::expected<std::unique_ptr<probed_file>, probe_failure> disk_probe::open(const listed_file& file) {
    const auto held = std::ranges::find_if(descriptors_, [&](const auto& item) { return item.second->id == file.id; });
    if (held != descriptors_.end()) return std::make_unique<opened>(*this, file, held->second->bytes.descriptor());
    sdk::unique_fd descriptor(::open(file.path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
    if (!descriptor) {
        const int error = errno;
        if (files::is_shortage(error))
            throw sdk::disconnected("cannot open ", subject_of(file.path), ": ", std::generic_category().message(error));
        return std::unexpected(error == ENOENT ? probe_failure::moved : probe_failure::denied);
    }
    const std::optional<file_look> look = look_at_open(descriptor.get());
    if (!look || !look->is_regular || !is_same_inode(id_of(*look), file.id)) return std::unexpected(probe_failure::moved);
    return std::make_unique<opened>(*this, file, std::move(descriptor));
}

bool disk_probe::is_at_its_path(const listed_file& file) {
    const std::optional<file_look> look = look_at_path(file.path);
    return look && is_same_inode(id_of(*look), file.id);
}

// A plain file that has only grown has the same outline.
std::optional<text_outline> disk_probe::outline(const listed_file& file, int descriptor, const text_outline& empty, bool unpacks) {
    const auto known = std::ranges::find_if(outlines_, [&](const file_outline& one) {
        const bool is_unchanged = (one.size == file.size && one.changed == file.changed) || (!unpacks && one.size < file.size);
        return one.id == file.id && one.unpacks == unpacks && is_unchanged && one.text.has_same_goal(empty);
    });
    if (known != outlines_.end()) return known->text;
    if (is_comparing()) return std::nullopt;
    auto job = std::make_unique<comparison>(file.path, file_outline{file.id, file.size, file.changed, unpacks, empty});
    job->bytes.take_over(descriptor, 0, read_mark());
    if (unpacks) {
        const packing stored = plan_.packing_of(file.path, file.kind == selection::matched, bytes_at(descriptor, 0, codec::longest_magic));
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
