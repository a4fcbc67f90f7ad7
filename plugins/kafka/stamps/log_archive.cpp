#include "log_archive.hpp"

#include <mqb/base/files.hpp>
#include <mqb/sdk/stamp.hpp>
#include <mqb/sdk/status.hpp>

#include <fcntl.h>
#include <cstring>
#include <filesystem>

namespace mqb::kafka::stamps {

namespace {

constexpr std::size_t chain_count = 1U << 17U;

std::size_t chain_of(std::string_view key) {
    sdk::detail::stamp_fields fields(key);
    const std::uint64_t tag = fields.number(1);
    const std::string_view log = fields.bytes(fields.number(2));
    return (std::hash<std::string_view>()(log) + tag) % chain_count;
}

}  // namespace

void log_archive::create() {
    if (directory_.empty()) directory_ = base::temporary_directory();
    file_ = sdk::unique_fd(base::temporary_file(directory_, "logs-"));
    if (!file_) fail();
    chains_.resize(chain_count);
}

void log_archive::put(std::string_view key, std::string_view value) {
    if (!file_) create();
    missing_key_.clear();
    std::uint64_t& chain = chains_[chain_of(key)];
    const std::optional<entry> found = find(key, false);
    const bool fits = found && value.size() <= found->capacity;
    entry target = fits ? found.value() : entry{end_, chain, key.size(), 0, std::bit_ceil(value.size())};
    target.value_size = value.size();
    std::string bytes(reinterpret_cast<const char*>(&target), sizeof target);
    bytes.append(key).append(value);
    errno = ENOSPC;  // the cause of a short write
    if (::pwrite(file_.get(), bytes.data(), bytes.size(), static_cast<off_t>(target.offset)) != std::ssize(bytes)) fail();
    if (fits) return;
    chain = target.offset;
    end_ += sizeof target + key.size() + target.capacity;
}

void log_archive::erase(std::string_view key) {
    if (find(key, false)) put(key, {});
}

std::string log_archive::get(std::string_view key) const {
    if (!file_ || key == missing_key_) return {};
    if (const auto found = find(key, false)) return read(found->offset + sizeof(entry) + key.size(), found->value_size);
    missing_key_ = key;
    return {};
}

bool log_archive::has_incarnation_of(std::string_view prefix) const { return find(prefix, true).has_value(); }

void log_archive::for_each_key(const std::function<void(std::string_view)>& visit) const {
    entry current{};
    for (std::uint64_t offset = 1; offset < end_; offset += sizeof current + current.key_size + current.capacity) {
        std::memcpy(&current, read(offset, sizeof current).data(), sizeof current);
        visit(read(offset + sizeof current, current.key_size));
    }
}

std::optional<log_archive::entry> log_archive::find(std::string_view key, bool is_prefix) const {
    if (!file_) return std::nullopt;
    entry candidate{};
    for (std::uint64_t offset = chains_[chain_of(key)]; offset != 0; offset = candidate.next) {
        std::memcpy(&candidate, read(offset, sizeof candidate).data(), sizeof candidate);
        const bool may_match = is_prefix ? candidate.key_size >= key.size() : candidate.key_size == key.size();
        if (may_match && read(offset + sizeof candidate, key.size()) == key) return candidate;
    }
    return std::nullopt;
}

std::string log_archive::read(std::uint64_t offset, std::size_t size) const {
    std::string bytes(size, '\0');
    errno = EIO;  // the cause of a short read
    if (::pread(file_.get(), bytes.data(), size, static_cast<off_t>(offset)) != std::ssize(bytes)) fail();
    return bytes;
}

void log_archive::fail() const {
    const std::string reason = std::generic_category().message(errno);
    throw sdk::disconnected("exactly_once: cannot keep the positions of idle sources in '", directory_, "': ", reason);
}

}  // namespace mqb::kafka::stamps
