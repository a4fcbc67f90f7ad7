#include "old_positions.hpp"

#include <algorithm>
#include <ranges>
#include <sstream>

#include <fcntl.h>

#include <mqb/base/url.hpp>
#include <mqb/sdk/unique_fd.hpp>

#include "entry_text.hpp"
#include "file_look.hpp"
#include "small_file.hpp"
#include "whole/journal.hpp"

namespace mqb::file {
namespace {

// Empty unless the first `count` words are numbers.
std::vector<std::uint64_t> numbers_of(const std::vector<std::string_view>& words, std::size_t count) {
    std::vector<std::uint64_t> numbers;
    for (std::size_t index = 0; index < count; ++index) {
        const std::optional<std::uint64_t> number = index < words.size() ? position_from(words[index]) : std::nullopt;
        if (!number) return {};
        numbers.push_back(*number);
    }
    return numbers;
}

bool set_samples(fingerprint& print, std::uint64_t length, const std::uint64_t* numbers) {
    print.length = length;
    print.head = {numbers[0], numbers[1]};
    print.tail = {numbers[2], numbers[3]};
    return print.head.size <= fingerprint::head_bytes && print.tail.size <= std::min<std::uint64_t>(length, fingerprint::tail_bytes);
}

struct old_progress {
    std::uint64_t size = 0;
    std::int64_t changed = 0;
    std::uint64_t edges = 0;  // a checksum of the first and the last bytes
    read_progress settled;
    bool is_finished = false, has_cut_record = false;
};

using old_key = std::pair<std::uint64_t, std::uint64_t>;

old_key key_of(const file_id& id) { return {id.inode, (id.born != 0 ? id.born : id.device) ^ id.name}; }

std::map<old_key, old_progress> read_records(const std::string& path) {
    const sdk::unique_fd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
    if (!file) throw sdk::retry_later("cannot read '", path, "': ", std::generic_category().message(errno));
    std::map<old_key, old_progress> records;
    whole::read_journal(file.get(), look_at_open(file.get()).value_or(file_look{}).size, path,
                        [&](std::string_view record, std::string_view) {
                            if (record == "positions 1") return true;
                            std::istringstream fields{std::string(record)};
                            old_key key;
                            old_progress progress;
                            fields >> key.first >> key.second >> progress.size >> progress.changed >> progress.edges;
                            fields >> progress.settled.position >> progress.settled.records >> progress.is_finished;
                            if (!fields) throw sdk::bad_config("'", path, "' does not hold positions that this version can read");
                            fields >> progress.has_cut_record;
                            records[key] = progress;
                            return true;
                        });
    return records;
}

std::uint64_t edges_of(probed_file& file, std::uint64_t size) {
    const std::uint64_t length = std::min<std::uint64_t>(size, 4096);
    return checksum(file.read(0, length) + file.read(size - length, length));
}

}  // namespace

// "3" before from to device inode beside head-size head tail-size tail. Version 2 has no `beside`, and version 1 has only `from`, `to`
// and the samples.
std::optional<old_fingerprint> old_fingerprint::parse(std::string_view text) {
    const std::vector<std::string_view> words = checked_words(text.substr(0, text.find('\n')));
    const std::size_t count = text.starts_with("1 ") ? 7 : text.starts_with("2 ") ? 10 : text.starts_with("3 ") ? 11 : 0;
    const std::vector<std::uint64_t> numbers = numbers_of(words, count);
    if (numbers.empty() || words.size() != count) return std::nullopt;
    const bool has_identity = numbers[0] > 1;
    old_fingerprint old;
    old.before = numbers[1];
    old.from = numbers[has_identity ? 2 : 1];
    if (has_identity) old.file.id = {numbers[5], 0, numbers[4]};
    old.has_file = !has_identity || old.file.id.inode != 0;
    if (!set_samples(old.file.print, numbers[has_identity ? 3 : 2], &numbers[count - 4])) return std::nullopt;
    return old;
}

// "2" place device inode born head-size head tail-size tail name. Version 1 has no `born`. Version 3 is of a packed file, and has the
// position in its text and a flag for its end before the name. The place 0 erases a file, and the device 0 marks a truncated one.
bool old_pattern_journal::add_line(std::string_view line) {
    const std::vector<std::string_view> words = checked_words(line);
    const std::size_t count = line.starts_with("1 ") ? 8 : line.starts_with("2 ") ? 9 : line.starts_with("3 ") ? 11 : 0;
    std::vector<std::uint64_t> numbers = numbers_of(words, count);
    if (numbers.empty() || words.size() != count + 1) return false;
    if (numbers[0] == 1) numbers.insert(numbers.begin() + 4, 0);
    saved_file file;
    if (!set_samples(file.print, numbers[1], &numbers[5])) return false;
    file.id = {numbers[3], numbers[4], numbers[2]};
    file.origin = file.path = base::percent_decoded(words.back());
    file.size = file.settled.position = file.print.length;
    file.is_packed = numbers[0] == 3;
    if (file.is_packed) file.settled.position = numbers[9];
    if (!file.is_packed || numbers[10] != 0) file.settled_size = file.size;
    if (file.id.device == 0) {
        file.state = file_state::overwritten;
        file.end = end_state::reported;
    }
    const std::pair key(file.id.device, file.id.inode);
    if (file.size == 0)
        files_.erase(key);
    else
        files_[key] = std::move(file);
    return true;
}

// The journal also has the files that were replaced long ago, which was no gap then.
std::vector<saved_file> old_pattern_journal::files() const {
    std::vector<saved_file> all;
    all.reserve(files_.size());
    for (const auto& [key, file] : files_) all.push_back(file);
    std::ranges::stable_sort(all, {}, [](const saved_file& file) { return file.id.born; });
    std::set<std::string_view> paths;
    for (saved_file& file : all | std::views::reverse) {
        if (file.state == file_state::overwritten || paths.insert(file.path).second) continue;
        file.end = end_state::reported;
    }
    return all;
}

// Its first word is the size of a block, and that has zero bytes.
bool is_old_binary_journal(std::string_view text) noexcept { return text.substr(0, 8).contains('\0'); }

std::vector<saved_file> read_old_binary_journal(const std::string& path, const file_listing& listing, file_probe& probe, bool may_grow) {
    const std::map<old_key, old_progress> records = read_records(path);
    std::vector<saved_file> files;
    for (const listed_file& listed : listing.files) {
        const auto record = records.find(key_of(listed.id));
        if (record == records.end()) continue;
        const old_progress& old = record->second;
        saved_file file;
        file.origin = file.path = listed.path;
        file.id = listed.id;
        file.size = old.size;
        file.changed = old.changed;
        file.settled = old.settled;
        file.has_cut_record = old.has_cut_record;
        if (old.is_finished) file.settled_size = old.size;
        const auto opened = probe.open(listed);
        const bool is_unchanged = old.size == listed.size && old.changed == listed.changed;
        const bool has_grown = may_grow && listed.size > old.size && opened && edges_of(**opened, old.size) == old.edges;
        if (!is_unchanged && !has_grown) continue;
        if (opened) file.print = fingerprint().at(old.size, **opened);
        files.push_back(std::move(file));
    }
    return files;
}

}  // namespace mqb::file
