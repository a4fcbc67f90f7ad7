#include "host/tools/install/staged_plugin.hpp"

#include "host/loading/describe.hpp"
#include "host/loading/discovery.hpp"
#include "host/loading/elf_file.hpp"
#include "host/loading/sidecar.hpp"
#include "host/tools/install/archive_file.hpp"
#include "sdk/dropin/file_name.hpp"
#include "sdk/dropin/manifest.hpp"
#include "sdk/dropin/search_path.hpp"
#include "sdk/dropin/versions.hpp"

#include <fstream>
#include <vector>

namespace mqb::host {

namespace {

namespace fs = std::filesystem;

// `fault` may be empty.
void refuse_for(const fs::path& file, const std::string& fault) {
    if (!fault.empty()) throw refused_archive{file.string() + ": " + fault};
}

fs::path only_plugin_in(const fs::path& directory) {
    std::vector<fs::path> files;
    for (const fs::directory_entry& entry : fs::directory_iterator{directory})
        if (!loading::name_in_file_name(entry.path()).empty()) files.push_back(entry.path());
    if (files.size() != 1)
        throw refused_archive{"its directory must have one libmqb_NAME.so or NAME.plugin.json, and has " + std::to_string(files.size())};
    if (!fs::is_regular_file(fs::symlink_status(files.front()))) refuse_for(files.front(), "is not a regular file");
    return files.front();
}

void check_native_files(const fs::path& directory) {
    for (const fs::directory_entry& entry : fs::recursive_directory_iterator{directory}) {
        if (entry.is_symlink() || !entry.is_regular_file()) continue;
        if (const std::string fault = loading::fault_in_architecture(entry.path()); !fault.empty())
            refuse_for(entry.path(), fault + "; download the archive for this machine");
        std::ifstream file{entry.path(), std::ios::binary};
        refuse_for(entry.path(), dropin::fault_in_search_path(file));
    }
}

std::string version_of_manifest(const fs::path& file) {
    try {
        return dropin::read_manifest(file).version;
    } catch (const std::runtime_error& error) { throw refused_archive{file.string() + ": " + error.what()}; }
}

std::string version_of_library(const fs::path& file) {
    loading::elf_facts facts;
    refuse_for(file, loading::fault_in_file(file, facts));
    const loading::sidecar index = loading::read_sidecar(file, facts);
    refuse_for(file, dropin::fault_in_oldest_host(index.oldest_host));
    if (!index.warning.empty()) refuse_for(file, "its index does not fit it, so build the archive again (" + index.warning + ')');
    const core::result<loading::description> about = loading::describer{}.describe(file);
    if (!about) throw refused_archive{about.error().text};
    if (about->name != loading::name_in_file_name(file)) refuse_for(file, "must be called libmqb_" + about->name + ".so");
    return about->version;
}

// The user knows the files only as parts of the archive.
std::string without_directory(std::string text, const fs::path& directory) {
    const std::string prefix = (directory / "").string();
    for (std::size_t at = text.find(prefix); at != std::string::npos; at = text.find(prefix, at)) text.erase(at, prefix.size());
    return text;
}

}  // namespace

staged_plugin examine_staged_plugin(const fs::path& directory) {
    const fs::path real = fs::canonical(directory);
    try {
        const fs::path file = only_plugin_in(real);
        check_native_files(real);
        const std::string version = dropin::is_manifest(file) ? version_of_manifest(file) : version_of_library(file);
        return {loading::name_in_file_name(file), version, file.filename()};
    } catch (const refused_archive& fault) { throw refused_archive{without_directory(fault.what(), real)}; }
}

}  // namespace mqb::host
