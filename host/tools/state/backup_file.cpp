#include "host/tools/state/backup_file.hpp"

#include "host/tools/state/file_blocks.hpp"

#include <mqb/base/files.hpp>

#include <algorithm>
#include <stdexcept>
#include <system_error>
#include <utility>

namespace mqb::host::state_tools {

namespace {

constexpr std::string_view backup_signature = "mqbridge-backup 1\n";
constexpr std::uint64_t checksum_digits = 64;
constexpr std::uint64_t backup_buffer_bytes = 1U << 20U;

void require_intact(bool is_intact) {
    if (!is_intact) throw std::runtime_error("the backup is damaged or incomplete; use another one");
}

void append_backup_number(std::string& bytes, std::uint64_t number) {
    for (unsigned shift = 0; shift < 64; shift += 8) bytes += static_cast<char>(number >> shift);
}

}  // namespace

backup_writer::backup_writer(std::string path)
    : path_(std::move(path)), staged_(path_ + '.' + std::to_string(::getpid()) + ".new"), buffer_(backup_signature),
      file_(::open(staged_.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600)) {
    if (file_.get() < 0) throw std::system_error(errno, std::generic_category(), staged_ + " cannot be written");
}

backup_writer::~backup_writer() { ::unlink(staged_.c_str()); }

void backup_writer::add(record_kind kind, std::string_view key, std::string_view value, std::uint64_t number) {
    buffer_ += static_cast<char>(kind);
    append_backup_number(buffer_, number);
    append_backup_number(buffer_, key.size());
    append_backup_number(buffer_, value.size());
    buffer_.append(key).append(value);
    if (buffer_.size() >= backup_buffer_bytes) flush();
}

void backup_writer::finish() {
    flush();
    check(base::write_all(file_.get(), sum_.finish()));
    if (::fsync(file_.get()) != 0) check(errno);
    if (std::rename(staged_.c_str(), path_.c_str()) != 0) check(errno);
    check(base::sync_directory_of(path_));
}

void backup_writer::flush() {
    sum_.add(buffer_.data(), buffer_.size());
    check(base::write_all(file_.get(), buffer_));
    buffer_.clear();
}

void backup_writer::check(int error) const {
    if (error != 0) throw std::system_error(error, std::generic_category(), path_ + " cannot be written");
}

backup_reader::backup_reader(std::istream& stream) : stream_(stream) {
    stream_.seekg(0, std::ios::end);
    const std::streamoff size = stream_.tellg();
    stream_.seekg(0);
    require_intact(std::cmp_greater(size, checksum_digits));
    remaining_ = static_cast<std::uint64_t>(size) - checksum_digits;
    if (take(backup_signature.size()) != backup_signature)
        throw std::runtime_error("the file is not a backup, or is one of a newer version of mqbridge");
}

void backup_reader::verify() {
    core::sha256_sum sum;
    sum.add(backup_signature.data(), backup_signature.size());
    while (remaining_ != 0) {
        const std::string bytes = take(std::min(remaining_, backup_buffer_bytes));
        sum.add(bytes.data(), bytes.size());
    }
    remaining_ = checksum_digits;
    require_intact(take(checksum_digits) == sum.finish());
}

std::optional<backup_record> backup_reader::next() {
    if (remaining_ == 0) return std::nullopt;
    backup_record record;
    record.kind = static_cast<record_kind>(take(1).front());
    record.number = take_number();
    const std::uint64_t key_size = take_number();
    const std::uint64_t value_size = take_number();
    record.key = take(key_size);
    record.value = take(value_size);
    switch (record.kind) {
        case record_kind::deployment:
        case record_kind::table:
        case record_kind::store:
        case record_kind::path: section_ = record.kind; break;
        case record_kind::entry: require_intact(section_ == record_kind::table || section_ == record_kind::store); break;
        case record_kind::block: require_intact(section_ == record_kind::path && stays_in_path(record.key)); break;
        default: require_intact(false);
    }
    return record;
}

std::string backup_reader::take(std::uint64_t size) {
    require_intact(size <= remaining_);
    std::string bytes(size, '\0');
    stream_.read(bytes.data(), static_cast<std::streamsize>(size));
    require_intact(stream_.good());
    remaining_ -= size;
    return bytes;
}

std::uint64_t backup_reader::take_number() {
    const std::string bytes = take(8);
    std::uint64_t number = 0;
    for (std::size_t index = 0; index < 8; ++index) number |= std::uint64_t{static_cast<unsigned char>(bytes[index])} << (8 * index);
    return number;
}

}  // namespace mqb::host::state_tools
