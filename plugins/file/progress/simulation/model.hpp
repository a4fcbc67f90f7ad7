// A file system in memory, and the steps that writers, rotation and an operator take in it.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>

namespace mqb::file::simulation {

enum class action {
    open,  // `handle` appends to `path`, which is created if it is missing
    write,
    pack,    // `handle` gets the first (`number` 0) or the second half of `text` in compressed form
    close,   // `number` is a `closing`
    rename,  // `path` to `text`
    remove,
    truncate,
    copy_time,  // `path` gets the time of the file `text`
    // The steps above change files. Those below concern the input.
    sleep,  // for `number` ms
    start,
    stop,
    kill,
    drain,  // a run that ends by itself
    sync,   // until the running input has delivered and saved all complete records
};

enum closing : int {
    final_closing,
    shared_closing,  // another writer still has the file open
    brief_closing,   // the writer opens the file again within the reopening time
};

struct step {
    action what = action::sleep;
    int handle = 0;
    std::string path{}, text{};
    int number = 0;
};

struct model_file {
    std::uint64_t inode = 0;
    std::int64_t born = 0, changed = 0;
    std::string bytes;
    int writers = 0;
    int truncations = 0;

    [[nodiscard]] bool is_packed() const { return bytes.starts_with('\x1f'); }
    [[nodiscard]] bool is_complete_archive() const { return bytes.ends_with('\x1e'); }
    [[nodiscard]] std::string text() const { return is_packed() ? bytes.substr(1, bytes.size() - (is_complete_archive() ? 2 : 1)) : bytes; }
};

using file_handle = std::shared_ptr<model_file>;

// The lowest free inode is reused at once.
class model {
public:
    void apply(const step& one);
    [[nodiscard]] file_handle at(const std::string& path) const;
    // The complete records of all files.
    [[nodiscard]] std::set<std::string> records() const;

    std::int64_t now = 1'000'000'000'000'000;  // ns
    std::map<std::string, file_handle> files;
    std::map<int, file_handle> handles;

private:
    file_handle create();

    std::map<std::uint64_t, std::weak_ptr<model_file>> inodes_;
};

inline file_handle model::at(const std::string& path) const {
    const auto file = files.find(path);
    return file == files.end() ? nullptr : file->second;
}

inline file_handle model::create() {
    std::uint64_t inode = 1;
    while (!inodes_[inode].expired()) ++inode;
    auto file = std::make_shared<model_file>(model_file{inode, now, now, {}, 0, 0});
    inodes_[inode] = file;
    return file;
}

inline void model::apply(const step& one) {
    constexpr std::int64_t step_time = 100'000, millisecond = 1'000'000;
    now += step_time;
    const auto append = [&](const std::string& bytes) {
        handles.at(one.handle)->bytes += bytes;
        handles.at(one.handle)->changed = now;
    };
    switch (one.what) {
        case action::open:
            if (!files.contains(one.path)) files[one.path] = create();
            handles[one.handle] = files[one.path];
            ++handles[one.handle]->writers;
            break;
        case action::write: append(one.text); break;
        case action::pack:
            append(one.number == 0 ? '\x1f' + one.text.substr(0, one.text.size() / 2) : one.text.substr(one.text.size() / 2) + '\x1e');
            break;
        case action::close:
            --handles.at(one.handle)->writers;
            handles.erase(one.handle);
            break;
        case action::rename:
            files[one.text] = files.at(one.path);
            files.erase(one.path);
            break;
        case action::remove: files.erase(one.path); break;
        case action::truncate:
            files.at(one.path)->bytes.clear();
            files.at(one.path)->changed = now;
            ++files.at(one.path)->truncations;
            break;
        case action::copy_time: files.at(one.path)->changed = files.at(one.text)->changed; break;
        case action::sleep: now += one.number * millisecond; break;
        default: break;
    }
}

inline std::set<std::string> model::records() const {
    std::set<std::string> all;
    for (const auto& [path, file] : files) {
        const std::string text = file->text();
        for (std::size_t start = 0, end = 0; (end = text.find('\n', start)) != std::string::npos; start = end + 1)
            all.insert(text.substr(start, end - start));
    }
    return all;
}

}  // namespace mqb::file::simulation
