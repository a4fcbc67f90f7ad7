#include "journal.hpp"

#include <bit>
#include <cerrno>
#include <cstring>

#include <endian.h>
#include <unistd.h>

#include "checkpoint/read_mark.hpp"
#include "file_bytes.hpp"
#include "small_file.hpp"

#include <mqb/base/files.hpp>

namespace mqb::file::whole {
namespace {

constexpr std::size_t word_bytes = 8;
constexpr std::size_t header_bytes = 3 * word_bytes;
constexpr std::uint64_t block_magic = 0x316c6e726a62716d;
constexpr std::uint64_t types_flag = std::uint64_t{1} << 63;

std::uint64_t load_word(const char* bytes) noexcept {
    std::uint64_t word = 0;
    std::memcpy(&word, bytes, word_bytes);
    return le64toh(word);
}

void store_word(char* bytes, std::uint64_t value) noexcept {
    const std::uint64_t word = htole64(value);
    std::memcpy(bytes, &word, word_bytes);
}

// It takes a word at a time, because every payload of a copy passes through it.
std::uint64_t block_checksum(std::string_view bytes) noexcept {
    std::uint64_t sum = block_magic;
    for (; bytes.size() >= word_bytes; bytes.remove_prefix(word_bytes))
        sum = std::rotl((sum ^ load_word(bytes.data())) * 0x9e3779b97f4a7c15, 29);
    return sum ^ checksum(bytes);
}

bool visit_block(std::string_view records, const record_visitor& visit) {
    std::string_view notation;
    while (records.size() >= word_bytes) {
        const std::uint64_t word = load_word(records.data());
        const std::string_view record = records.substr(word_bytes, word & ~types_flag);
        if ((word & types_flag) != 0)
            notation = record;
        else if (!visit(record, notation))
            return false;
        records.remove_prefix(word_bytes + record.size());
    }
    return true;
}

sdk::failure damaged_journal(std::string_view path, std::uint64_t offset) {
    return sdk::bad_config("the journal '", path, "' is damaged at byte ", offset,
                           "; truncate it to that size to continue without the records after it");
}

}  // namespace

std::uint64_t read_journal(int descriptor, std::uint64_t size, std::string_view path, const record_visitor& visit) {
    std::uint64_t offset = 0;
    while (size - offset >= header_bytes) {
        const std::string header = bytes_at(descriptor, offset, header_bytes);
        if (header.size() < header_bytes) throw damaged_journal(path, offset);
        const std::uint64_t length = load_word(header.data());
        if ((length ^ block_magic) != load_word(&header[word_bytes])) throw damaged_journal(path, offset);
        if (length > size - offset - header_bytes) break;
        const std::string records = bytes_at(descriptor, offset + header_bytes, length);
        if (block_checksum(records) != load_word(&header[2 * word_bytes])) throw damaged_journal(path, offset);
        if (!visit_block(records, visit)) break;
        offset += header_bytes + length;
    }
    return offset;
}

journal::~journal() {
    if (!is_empty()) file_.leave();
}

int journal::open() {
    if (file_.held()) return 0;
    if (const int error = file_.take(); error != 0) return error;
    const off_t size = ::lseek(file_.descriptor(), 0, SEEK_END);
    if (size < 0) {
        const int error = errno;
        file_.leave();
        return error;
    }
    size_ = static_cast<std::uint64_t>(size);
    return 0;
}

std::uint64_t journal::repair() {
    const std::uint64_t end = read_journal(file_.descriptor(), size_, path(), [](std::string_view, std::string_view) { return true; });
    if (::ftruncate(file_.descriptor(), static_cast<off_t>(end)) != 0) check_write(errno, path());
    const std::uint64_t removed_bytes = size_ - end;
    size_ = end;
    return removed_bytes;
}

void journal::add(std::string_view record, std::string_view notation) {
    if (block_.empty()) notation_.clear();
    if (notation != notation_) {
        add_entry(notation, types_flag);
        notation_ = notation;
    }
    add_entry(record, 0);
}

void journal::add_entry(std::string_view bytes, std::uint64_t flag) {
    const std::size_t offset = std::max(block_.size(), header_bytes);
    block_.resize(offset + word_bytes);
    store_word(&block_[offset], bytes.size() | flag);
    block_ += bytes;
}

void journal::commit(bool syncs) {
    if (block_.empty()) return;
    const std::string_view records = std::string_view(block_).substr(header_bytes);
    store_word(block_.data(), records.size());
    store_word(&block_[word_bytes], records.size() ^ block_magic);
    store_word(&block_[2 * word_bytes], block_checksum(records));

    const int descriptor = file_.descriptor();
    int error = ::lseek(descriptor, static_cast<off_t>(size_), SEEK_SET) < 0 ? errno : base::write_all(descriptor, block_);
    if (error == 0 && syncs && ::fdatasync(descriptor) != 0) error = errno;
    if (error == 0 && syncs && is_empty()) error = base::sync_directory_of(path());
    if (error == 0) size_ += block_.size();
    block_.clear();
    if (error != 0 && ::ftruncate(descriptor, static_cast<off_t>(size_)) != 0)
        throw sdk::bad_config("cannot remove a partial batch from '", path(), "': ", std::generic_category().message(errno));
    check_write(error, path());
}

bool journal::replay(const record_visitor& visit) const {
    if (read_journal(file_.descriptor(), size_, path(), visit) != size_) return false;
    return block_.empty() || visit_block(std::string_view(block_).substr(header_bytes), visit);
}

void journal::clear() {
    if (::ftruncate(file_.descriptor(), 0) != 0) check_write(errno, path());
    size_ = 0;
}

void replace_journal(std::optional<journal>& current, const std::string& path, const std::vector<std::string>& records) {
    current.reset();
    {
        journal staged(path + ".tmp");
        check_write(staged.open(), staged.path());
        staged.clear();
        for (const std::string& record : records) staged.add(record);
        staged.commit(true);
        if (std::rename(staged.path().c_str(), path.c_str()) != 0) check_write(errno, path);
    }
    check_write(base::sync_directory_of(path), path);
    const int error = current.emplace(path).open();
    if (error != 0) current.reset();
    check_write(error, path);
}

}  // namespace mqb::file::whole
