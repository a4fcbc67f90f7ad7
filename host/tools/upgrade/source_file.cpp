#include "host/tools/upgrade/source_file.hpp"

#include "host/config/document.hpp"
#include "host/config/secret_file.hpp"
#include "host/config/text_decoding.hpp"
#include "host/tools/upgrade/element.hpp"
#include "host/unique_fd.hpp"

#include <mqb/base/files.hpp>

#include <sys/xattr.h>
#include <algorithm>
#include <filesystem>

namespace mqb::host::upgrade {

namespace {

constexpr std::size_t max_source_bytes = 16U << 20;

bool copy_access_list(const std::string& original, int copy) {
    constexpr const char* attribute = "system.posix_acl_access";
    std::string list(1U << 16, '\0');
    const ssize_t size = ::getxattr(original.c_str(), attribute, list.data(), list.size());
    if (size > 0) return ::fsetxattr(copy, attribute, list.data(), static_cast<std::size_t>(size), 0) == 0;
    ::fremovexattr(copy, attribute);  // inherited from the directory
    return true;
}

// base::replace_file can neither set an owner nor wait for other files.
class staged_file {
public:
    explicit staged_file(const source_file& source) : source_(source) {}
    staged_file(const staged_file&) = delete;
    staged_file& operator=(const staged_file&) = delete;
    ~staged_file() {
        if (!path_.empty()) ::unlink(path_.c_str());
    }

    void write() {
        std::error_code unresolved;
        target_ = std::filesystem::canonical(source_.name, unresolved).string();
        struct stat original {};
        if (::stat(target_.c_str(), &original) != 0 || ::access(target_.c_str(), W_OK) != 0) fail("cannot be written", errno);
        std::string path = target_ + ".XXXXXX";
        const unique_fd file{::mkostemp(path.data(), O_CLOEXEC)};
        if (file.get() < 0) fail("its directory cannot be written", errno);
        path_ = std::move(path);
        if (const int error = base::write_all(file.get(), source_.encoded(source_.new_text)); error != 0) fail("cannot be written", error);
        if (::fchown(file.get(), original.st_uid, original.st_gid) != 0) fail("cannot keep its owner", errno);
        if (!copy_access_list(target_, file.get()) || ::fchmod(file.get(), original.st_mode & ALLPERMS) != 0)
            fail("cannot keep its permissions", errno);
        if (::fsync(file.get()) != 0) fail("cannot be written", errno);
        const auto current = config::read_small_file(target_, max_source_bytes);
        if (!current || *current != source_.bytes) throw refusal(source_.name + ": has changed during the upgrade; run the command again");
    }

    void commit() {
        if (std::rename(path_.c_str(), target_.c_str()) != 0) fail("cannot be replaced", errno);
        path_.clear();
        base::sync_directory_of(target_);
    }

private:
    [[noreturn]] void fail(const char* problem, int error) const {
        throw refusal(source_.name + ": " + problem + ": " + std::generic_category().message(error));
    }

    const source_file& source_;
    std::string target_;
    std::string path_;  // empty unless the staged file exists
};

}  // namespace

bool source_file::is_utf8() const { return config::normalize_lines(bytes) == text; }

std::string source_file::encoded(const std::string& content) const {
    constexpr std::string_view byte_order_mark = "\xef\xbb\xbf";
    const bool has_crlf = 2 * std::ranges::count(bytes, '\r') > std::ranges::count(bytes, '\n');
    std::string result{bytes.starts_with(byte_order_mark) ? byte_order_mark : ""};
    for (const char character : content) {
        if (character == '\n' && has_crlf) result += '\r';
        result += character;
    }
    return result;
}

source_file read_source(const std::string& name, config::findings& found) {
    source_file file;
    file.name = name;
    found.in_file(name);
    const auto bytes = config::read_small_file(name, max_source_bytes);
    if (!bytes) {
        found.error({}, "", bytes.error().text);
        return file;
    }
    file.bytes = *bytes;
    const auto text = config::decode_text(file.bytes, found);
    if (!text) return file;
    file.text = *text;
    file.new_text = *text;
    file.values = config::read_document(name, file.text, found);
    return file;
}

void replace_sources(const std::vector<source_file>& files) {
    std::list<staged_file> staged;
    for (const source_file& file : files) staged.emplace_back(file).write();
    for (staged_file& file : staged) file.commit();
}

}  // namespace mqb::host::upgrade
