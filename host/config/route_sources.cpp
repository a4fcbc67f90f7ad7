#include "host/config/route_sources.hpp"

#include "host/config/scalar.hpp"

#include <mqb/base/text.hpp>

#include <algorithm>
#include <filesystem>
#include <iterator>

namespace mqb::config {

namespace {

namespace fs = std::filesystem;

bool is_route_file(const fs::path& file, const std::string& end) {
    return file.stem().extension() != ".test" && !file.filename().string().starts_with('.') &&
           (end == ".yaml" || end == ".yml" || end == ".json" || end == ".toml");
}

void list_directory(const std::string& name, std::vector<std::string>& into, findings& to) {
    std::vector<std::string> found;
    std::error_code failed;
    for (fs::directory_iterator at{name, failed}, end; !failed && at != end; at.increment(failed)) {
        std::error_code unknown;
        const std::string extension = at->path().extension().string(), wanted = base::lower_case(extension);
        if (!is_route_file(at->path(), wanted) || at->is_directory(unknown)) continue;
        if (extension == wanted)
            found.push_back(at->path().string());
        else
            to.warning({0, 0, to.source(at->path().string())}, "",
                       "is not loaded because its extension is not lower case; rename it to *" + wanted);
    }
    to.in_file(name);
    if (failed) return to.error({}, "", "cannot be read: " + failed.message());
    if (found.empty()) return to.error({}, "", "contains no *.yaml, *.yml or *.json file");
    std::sort(found.begin(), found.end());
    std::move(found.begin(), found.end(), std::back_inserter(into));
}

}  // namespace

std::vector<std::string> list_route_files(const std::vector<std::string>& names, findings& to) {
    std::vector<std::string> out;
    for (const std::string& name : names) {
        std::error_code failed;
        if (fs::is_directory(name, failed)) {
            list_directory(name, out, to);
        } else {
            out.push_back(name);
        }
    }
    return out;
}

}  // namespace mqb::config
