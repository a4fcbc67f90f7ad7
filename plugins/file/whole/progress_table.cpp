#include "progress_table.hpp"

#include <sstream>

#include <fcntl.h>

#include <mqb/sdk/unique_fd.hpp>

#include "checkpoint/read_mark.hpp"
#include "file_bytes.hpp"
#include "small_file.hpp"

namespace mqb::file::whole {
namespace {

constexpr std::string_view version_record = "positions 1";

std::string record_of(const file_key& key, const file_progress& progress) {
    return sdk::join(key.first, ' ', key.second, ' ', progress.size, ' ', progress.modified_ns, ' ', progress.fingerprint, ' ',
                     progress.position, ' ', progress.records, progress.is_finished ? " 1" : " 0", progress.has_cut_record ? " 1" : "");
}

}  // namespace

std::uint64_t fingerprint_of(int descriptor, std::uint64_t size) {
    const std::uint64_t length = std::min<std::uint64_t>(size, 4096);
    return checksum(bytes_at(descriptor, 0, length) + bytes_at(descriptor, size - length, length));
}

file_progress progress_at_end(const std::string& path, const file_look& look) {
    const sdk::unique_fd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
    return {look.size, look.changed, file ? fingerprint_of(file.get(), look.size) : 0, 0, 0, true};
}

std::optional<progress_map> progress_table::load() const {
    const sdk::unique_fd file(::open(path_.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
    if (!file && errno == ENOENT) return std::nullopt;
    if (!file) throw sdk::retry_later("cannot read '", path_, "': ", std::generic_category().message(errno));
    progress_map files;
    read_journal(file.get(), look_at_open(file.get()).value_or(file_look{}).size, path_, [&](std::string_view record, std::string_view) {
        if (record == version_record) return true;
        std::istringstream fields{std::string(record)};
        file_key key;
        file_progress progress;
        fields >> key.first >> key.second >> progress.size >> progress.modified_ns >> progress.fingerprint;
        fields >> progress.position >> progress.records >> progress.is_finished;
        if (!fields) throw sdk::bad_config("'", path_, "' does not hold positions that this version can read");
        fields >> progress.has_cut_record;
        files[key] = progress;
        return true;
    });
    return files;
}

void progress_table::lock() {
    const int error = lock_.take();
    if (error == EWOULDBLOCK) throw sdk::bad_config("'", path_, "' already has a reader: a group allows one reader; use another group");
    if (error != 0) throw unwritten(path_, error);
}

void progress_table::replace(const progress_map& files) {
    std::vector<std::string> records{std::string(version_record)};
    for (const auto& [key, progress] : files) records.push_back(record_of(key, progress));
    replace_journal(journal_, path_, records);
    saves_ = 0;
}

void progress_table::save(const progress_map& files, const file_key& key) {
    constexpr std::uint64_t spare_records = 1000;
    if (!journal_ || saves_ > files.size() + spare_records) return replace(files);
    journal_->add(record_of(key, files.at(key)));
    journal_->commit(true);
    ++saves_;
}

}  // namespace mqb::file::whole
