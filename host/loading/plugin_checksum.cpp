#include "host/loading/plugin_checksum.hpp"

#include "host/loading/discovery.hpp"
#include "host/loading/file_copy.hpp"
#include "host/loading/sha256.hpp"
#include "sdk/dropin/file_name.hpp"
#include "sdk/dropin/manifest.hpp"

#include <map>
#include <mutex>
#include <set>
#include <stdexcept>

namespace mqb::loading {

namespace {

namespace fs = std::filesystem;

// By the identity of a library.
struct earlier_checksums {
    std::mutex mutex;
    std::map<decltype(file_identity::numbers), std::string> sums;
};
earlier_checksums& checksums_of_process() {
    static earlier_checksums all;
    return all;
}

std::vector<fs::path> covered_paths(const fs::path& real) {
    if (is_archive_directory(real.parent_path())) return {real.parent_path()};
    std::vector<fs::path> paths;
    if (dropin::is_manifest(real)) paths = dropin::read_manifest(real).files;
    paths.push_back(real);
    return paths;
}

// Python writes its caches beside the code.
std::set<std::string> covered_files(const fs::path& real) {
    std::set<std::string> files;
    for (const fs::path& path : covered_paths(real)) {
        if (!fs::is_directory(path)) {
            files.insert(path.string());
            continue;
        }
        for (fs::recursive_directory_iterator entry{path}, end; entry != end; ++entry) {
            if (entry->path().filename() == "__pycache__") entry.disable_recursion_pending();
            if (entry->is_regular_file()) files.insert(entry->path().string());
        }
    }
    return files;
}

// Several files give the SHA-256 of what sha256sum prints for them.
std::string checksum_of_files(const fs::path& real) {
    const std::set<std::string> files = covered_files(real);
    const std::string directory = (real.parent_path() / "").string();
    std::string listing;
    for (const std::string& file : files) {
        std::string sum = sha256_of_file(file);
        if (sum.empty()) throw std::runtime_error(file + " cannot be read");
        if (files.size() == 1) return sum;
        listing.append(sum).append("  ").append(file, file.starts_with(directory) ? directory.size() : 0).append("\n");
    }
    return sha256_of(listing);
}

}  // namespace

core::result<std::string> plugin_checksum(const fs::path& file) {
    try {
        const fs::path real = fs::canonical(file);
        const file_identity identity = identity_of(real);
        std::string sum = checksum_of_files(real);
        const std::lock_guard lock{checksums_of_process().mutex};
        checksums_of_process().sums[identity.numbers] = sum;
        return sum;
    } catch (const std::runtime_error& error) { return core::failure{core::status::bad_config, file.string() + ": " + error.what()}; }
}

core::result<std::string> plugin_checksum(const plugin_version& loaded) {
    // The program of a drop-in plugin is read from its files at each start.
    if (loaded.is_drop_in()) return plugin_checksum(fs::path{loaded.main.path});
    {
        earlier_checksums& earlier = checksums_of_process();
        const std::lock_guard lock{earlier.mutex};
        if (const auto known = earlier.sums.find(loaded.main.identity.numbers); known != earlier.sums.end()) return known->second;
    }
    if (has_same_contents(loaded.main, loaded.main.path)) return plugin_checksum(fs::path{loaded.main.path});
    return core::failure{core::status::bad_config,
                         loaded.file + ": has changed since it was loaded; run `mqbridge reload --plugins`, or restart"};
}

}  // namespace mqb::loading
