#include "host/tools/install/unpacking.hpp"

#include "host/loading/discovery.hpp"
#include "host/tools/install/archive_file.hpp"

#include <fcntl.h>

#include <algorithm>
#include <cerrno>
#include <map>
#include <system_error>
#include <utility>

namespace mqb::host {

namespace {

namespace fs = std::filesystem;

constexpr std::size_t max_archive_paths = 100'000;
constexpr std::size_t max_archive_path_bytes = 1024;
constexpr std::ptrdiff_t max_archive_depth = 64;

[[noreturn]] void throw_file_error(const fs::path& path) { throw std::system_error{errno, std::generic_category(), path.string()}; }

[[noreturn]] void refuse_entry(const tar_entry& entry, const std::string& problem) {
    throw refused_archive{"its entry \"" + entry.path.substr(0, max_archive_path_bytes) + "\" " + problem + "; ask its author for another"};
}

// `depth` is that of the link's directory. A ".." after a name is refused, because the name could be another link.
bool stays_inside(const fs::path& target, std::ptrdiff_t depth) {
    if (target.empty() || target.is_absolute()) return false;
    for (const fs::path& part : target) {
        if (part == "..") {
            if (--depth < 0) return false;
        } else if (part != ".") {
            depth = 0;
        }
    }
    return true;
}

class unpacker {
public:
    unpacker(tar_reader& reader, fs::path root) : reader_(reader), root_(std::move(root)) {}

    // Symbolic links are created last, so that nothing is written through one.
    void unpack() {
        while (const std::optional<tar_entry> entry = reader_.next()) add(*entry);
        for (const auto& [path, target] : links_) fs::create_symlink(target, root_ / path);
        for (const auto& [path, what] : paths_)
            if (what == kind::directory) flush_to_disk(root_ / path);
    }

private:
    using kind = tar_entry::kind;

    // The path below the archive's directory.
    fs::path inner_path(const tar_entry& entry, const fs::path& written) {
        if (written.is_absolute() || std::ranges::contains(written, fs::path{".."})) refuse_entry(entry, "leaves the archive's directory");
        if (written.native().size() > max_archive_path_bytes || std::ranges::distance(written) > max_archive_depth)
            refuse_entry(entry, "has too long a path");
        fs::path inner;
        bool is_first = true;
        for (const fs::path& part : written) {
            if (part.empty() || part == ".") continue;
            if (std::exchange(is_first, false))
                check_top_directory(entry, part);
            else
                inner /= part;
        }
        return inner;
    }

    void check_top_directory(const tar_entry& entry, const fs::path& name) {
        if (top_.empty()) top_ = name;
        if (name != top_ || !loading::is_archive_directory(name))
            refuse_entry(entry, "is outside the one directory mqbridge-plugin-NAME that a plugin's archive has");
    }

    void claim(const tar_entry& entry, const fs::path& path, kind what) {
        if (const auto known = paths_.find(path); known != paths_.end()) {
            if (what != kind::directory || known->second != kind::directory)
                refuse_entry(entry, "repeats another entry, or lies below a link or a file");
            return;
        }
        claim(entry, path.parent_path(), kind::directory);
        if (paths_.size() > max_archive_paths) throw refused_archive{"has more than " + std::to_string(max_archive_paths) + " entries"};
        paths_.emplace(path, what);
        if (what == kind::directory) fs::create_directory(root_ / path);
    }

    void add(const tar_entry& entry) {
        const fs::path path = inner_path(entry, entry.path);
        if (entry.what == kind::other) refuse_entry(entry, "is not a file, a directory or a link");
        claim(entry, path, entry.what);
        if (entry.what == kind::file) write_file(root_ / path, entry.is_executable);
        if (entry.what == kind::hard_link) add_hard_link(entry, path);
        if (entry.what == kind::symbolic_link) add_symbolic_link(entry, path);
    }

    void write_file(const fs::path& path, bool is_executable) {
        const unique_fd file{::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, is_executable ? 0755 : 0644)};
        if (file.get() < 0) throw_file_error(path);
        for (std::span<const char> bytes = reader_.read(); !bytes.empty(); bytes = reader_.read()) {
            while (!bytes.empty()) {
                const ssize_t written = ::write(file.get(), bytes.data(), bytes.size());
                if (written < 0) throw_file_error(path);
                bytes = bytes.subspan(static_cast<std::size_t>(written));
            }
        }
        if (::fsync(file.get()) != 0) throw_file_error(path);
    }

    void add_hard_link(const tar_entry& entry, const fs::path& path) {
        const auto target = paths_.find(inner_path(entry, entry.target));
        if (target == paths_.end() || target->second != kind::file) refuse_entry(entry, "is a link to no file of the archive");
        fs::create_hard_link(root_ / target->first, root_ / path);
    }

    void add_symbolic_link(const tar_entry& entry, const fs::path& path) {
        if (entry.target.size() > max_archive_path_bytes) refuse_entry(entry, "has too long a path");
        if (!stays_inside(entry.target, std::ranges::distance(path.parent_path())))
            refuse_entry(entry, "is a link to \"" + entry.target + "\", which can leave the archive's directory");
        links_.emplace(path, entry.target);
    }

    tar_reader& reader_;
    fs::path root_;
    fs::path top_;
    std::map<std::string, kind> paths_{{"", kind::directory}};
    std::map<std::string, std::string> links_;  // with their targets
};

}  // namespace

void unpack_archive(tar_reader& reader, const fs::path& root) { unpacker{reader, root}.unpack(); }

void flush_to_disk(const fs::path& path) {
    const unique_fd file{::open(path.c_str(), O_RDONLY | O_CLOEXEC)};
    if (file.get() < 0 || ::fsync(file.get()) != 0) throw_file_error(path);
}

}  // namespace mqb::host
