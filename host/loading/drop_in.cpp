#include "host/loading/drop_in.hpp"

#include "host/loading/abi_text.hpp"
#include "host/loading/sha256.hpp"
#include "host/loading/trust.hpp"
#include "host/unique_fd.hpp"
#include "sdk/dropin/file_name.hpp"
#include "sdk/dropin/preset.hpp"

#include <fcntl.h>
#include <sys/file.h>

#include <algorithm>
#include <map>
#include <mutex>
#include <stdexcept>

namespace mqb::loading {

namespace {

void require_trusted_owners(const std::filesystem::path& file, const found_file& found, const search_options& options) {
    if (found.is_named) return;
    const owner_fault fault = find_owner_fault(file, options.binary, found.is_beside_binary);
    if (fault.text.empty()) return;
    const char* const remedy = fault.is_writable ? "; run chmod go-w on it" : "; it must belong to you or to root";
    throw std::runtime_error("is not trusted: " + fault.text + remedy);
}

void require_allowed_sum(const std::filesystem::path& file, const search_options& options) {
    if (options.allowed_sha256.empty() || std::filesystem::is_directory(file)) return;
    if (std::ranges::count(options.allowed_sha256, sha256_of_file(file)) != 0) return;
    throw std::runtime_error("the SHA-256 of " + file.string() + " is not in the allow-list");
}

// An interpreter that is given a directory runs the files in it.
std::vector<std::filesystem::path> program_files(const dropin::manifest& manifest) {
    std::vector<std::filesystem::path> files = manifest.files;
    for (const std::filesystem::path& named : manifest.files) {
        if (!std::filesystem::is_directory(named)) continue;
        for (const auto& entry : std::filesystem::directory_iterator{named}) files.push_back(entry.path());
    }
    return files;
}

description manifest_description(const dropin::manifest& manifest) {
    description about;
    about.name = manifest.name;
    about.version = readable(manifest.version);
    about.licence = readable(manifest.licence);
    about.draft = MQB_ABI_DRAFT;
    for (const dropin::component& part : manifest.components)
        about.offers.push_back({static_cast<offer_kind>(part.kind), manifest.name, part.sides()});
    return about;
}

// Like every library, it stays for the life of the process.
core::result<std::shared_ptr<const library>> adopt_once(const mqb_plugin* plugin, const std::filesystem::path& file) {
    static std::mutex mutex;
    static auto& adopted = *new std::map<const mqb_plugin*, std::shared_ptr<const library>>;
    const std::lock_guard lock{mutex};
    if (const auto known = adopted.find(plugin); known != adopted.end()) return known->second;
    core::result<std::shared_ptr<const library>> made = library::adopt(plugin, file);
    if (made) adopted.emplace(plugin, *made);
    return made;
}

}  // namespace

core::result<drop_in> read_drop_in(const found_file& found, const search_options& options) {
    try {
        require_trusted_owners(found.file, found, options);
        const auto manifest = std::make_shared<const dropin::manifest>(dropin::read_manifest(found.file));
        plugin_version version{found.file.string(), manifest_description(*manifest), {std::filesystem::canonical(found.file).string()}};
        version.manifest = manifest->text;
        for (const std::filesystem::path& file : program_files(*manifest)) {
            require_trusted_owners(file, found, options);
            require_allowed_sum(file, options);
            if (!std::filesystem::is_directory(file)) version.companions.push_back({file.string(), identity_of(file)});
        }
        return drop_in{version.about, manifest, version};
    } catch (const std::runtime_error& error) { return core::failure{core::status::bad_config, readable(error.what())}; }
}

std::shared_ptr<const dropin::manifest> manifest_of(const plugin_version& version) {
    const std::filesystem::path directory = std::filesystem::path{version.main.path}.parent_path();
    return std::make_shared<const dropin::manifest>(dropin::parse_manifest(version.manifest, version.about.name, directory));
}

void keep_installed_files(const plugin_version& version) {
    const std::filesystem::path directory = std::filesystem::path{version.main.path}.parent_path();
    if (!is_archive_directory(directory)) return;
    static std::mutex mutex;
    static auto& locked = *new std::map<std::filesystem::path, host::unique_fd>;
    const std::lock_guard lock{mutex};
    if (locked.contains(directory)) return;
    const int descriptor = ::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (descriptor < 0) return;
    locked.try_emplace(directory, descriptor);
    ::flock(descriptor, LOCK_SH | LOCK_NB);
}

core::result<std::shared_ptr<const library>> open_drop_in(const dropin::manifest& manifest, const std::filesystem::path& file,
                                                          const library& command) {
    dropin::runner runner;
    for (const checked_factory& factory : command.factories()) runner.factories.push_back(factory.table);
    runner.table = [&](std::string_view id) { return command.table(id); };
    try {
        return adopt_once(dropin::make_plugin(manifest, runner), file);
    } catch (const std::runtime_error& error) {
        return core::failure{core::status::bad_config, file.string() + ": " + readable(error.what())};
    }
}

std::filesystem::path find_runner(const search_options& options) {
    for (const found_file& found : find_files(options)) {
        if (found.is_shadowed || found.file.filename() != dropin::runner_file) continue;
        if (fault_in_owners(found.file, options.binary, found.is_beside_binary).empty()) return found.file;
    }
    return {};
}

std::string optional_plugin_hint(offer_kind kind, std::string_view type) {
    const bool is_bento = type == "bento" && (kind == offer_kind::endpoint || kind == offer_kind::middleware);
    const bool is_debezium = type == "debezium" && kind == offer_kind::endpoint;
    if (!is_bento && !is_debezium) return {};
    const std::string name{type};
    return "; it is an optional plugin: install the release archive mqbridge-plugin-" + name + ", or build it with `./dev plugin " + name +
           "` (see docs/components/optional-plugins.md)";
}

}  // namespace mqb::loading
