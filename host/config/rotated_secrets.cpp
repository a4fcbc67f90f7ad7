#include "host/config/rotated_secrets.hpp"

#include "host/config/secret_file.hpp"
#include "host/config/variables.hpp"

#include <sys/stat.h>

#include <algorithm>

namespace mqb::config {

rotated_secrets& rotated_secrets::of_process() {
    static auto* const instance = new rotated_secrets;  // never destroyed: threads may log while the process exits
    return *instance;
}

void rotated_secrets::watch(const std::string& path, const std::string& known_value) {
    const std::lock_guard lock{mutex_};
    files_.try_emplace(path, watched_file{{}, known_value, {}});
}

std::vector<std::string> rotated_secrets::paths() const {
    const std::lock_guard lock{mutex_};
    std::vector<std::string> names;
    names.reserve(files_.size());
    for (const auto& [path, file] : files_) names.push_back(path);
    return names;
}

void rotated_secrets::watched_file::refresh(const std::string& path) {
    constexpr std::size_t max_values = 16;
    struct stat status {};
    if (::stat(path.c_str(), &status) != 0) return;
    const decltype(version) current{status.st_ino, status.st_size, status.st_ctim.tv_sec, status.st_ctim.tv_nsec};
    if (current == version) return;
    const auto value = read_secret_file(path, std::min(static_cast<std::size_t>(status.st_size), largest_secret_file));
    if (!value) return;
    version = current;
    if (value->empty() || (later_values.empty() && *value == known_value)) return;
    std::erase(later_values, *value);
    later_values.push_back(*value);
    if (later_values.size() > max_values) later_values.pop_front();
}

void rotated_secrets::refresh() {
    const std::lock_guard lock{mutex_};
    for (auto& [path, file] : files_) file.refresh(path);
}

std::vector<std::string> rotated_secrets::values() {
    const std::lock_guard lock{mutex_};
    std::vector<std::string> secrets;
    for (auto& [path, file] : files_) {
        file.refresh(path);
        for (const std::string& value : file.later_values) {
            secrets.push_back(value);
            collect_password(value, secrets);
        }
    }
    return secrets;
}

}  // namespace mqb::config
