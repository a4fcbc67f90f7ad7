#include "host/tools/install/install.hpp"

#include "core/text/readable.hpp"
#include "host/config/scalar.hpp"
#include "host/loading/discovery.hpp"
#include "host/loading/plugin_checksum.hpp"
#include "host/loading/trust.hpp"
#include "host/runtime/scrubber.hpp"
#include "host/server/exit_code.hpp"
#include "host/tools/install/archive_file.hpp"
#include "host/tools/install/locked_plugin_directory.hpp"
#include "host/tools/install/staged_plugin.hpp"
#include "host/tools/install/unpacking.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <iostream>
#include <system_error>

namespace mqb::host {

namespace {

namespace fs = std::filesystem;

// Root may install for the user who owns the directory, so another owner is no fault here.
void require_safe_directory(const fs::path& staging) {
    const loading::owner_fault fault = loading::find_owner_fault(staging, {}, false);
    if (fault.is_writable)
        throw refused_archive{"a host would not trust it there, because " + fault.text + "; run chmod go-w on that, or pass --to"};
}

void warn_unless_found(const fs::path& file, const loading::search_options& search) {
    const std::vector<loading::found_file> files = loading::find_files(search);
    std::error_code missing;
    const auto is_it = [&](const loading::found_file& found) { return fs::equivalent(found.file, file, missing); };
    const auto found = std::ranges::find_if(files, is_it);
    if (found == files.end())
        std::cerr << "warning: a host finds it only with --plugin-dir " << file.parent_path().parent_path().string() << '\n';
    else if (found->is_shadowed)
        std::cerr << "warning: a host finds " << found->shadowed_by.string() << " first; remove that file\n";
}

void install_into(const fs::path& place, const archive_file& archive, std::uint64_t max_bytes) {
    locked_plugin_directory directory{place};
    const fs::path staging = directory.make_staging();
    require_safe_directory(staging);
    archive.copy_to(directory.scratch_file());
    tar_reader reader{directory.scratch_file(), max_bytes};
    unpack_archive(reader, staging);
    const staged_plugin plugin = examine_staged_plugin(staging);

    const fs::path link = directory.link_of(plugin.name);
    const bool is_upgrade = fs::exists(link);
    const bool has_changed = directory.select_staged(plugin.name, archive.sha256(), plugin.file_name);
    std::cout << plugin.name << ' ' << core::readable(plugin.version) << (has_changed ? " is installed in " : " was already installed in ")
              << link.string() << '\n';
    if (const auto checksum = loading::plugin_checksum(link / plugin.file_name)) std::cout << "checksum " << *checksum << '\n';
    if (is_upgrade && has_changed) std::cout << "A running host keeps the previous version until `mqbridge reload --plugins`.\n";
    warn_unless_found(link / plugin.file_name, loading::search_options::from_environment());
}

int report_install_failure(const std::string& text, int code) {
    std::cerr << core::readable(scrubber{}.clean(text)) << '\n';
    return code;
}

}  // namespace

int install_plugin(const install_options& options) {
    const std::uint64_t max_bytes = config::read_size(options.max_size).value_or(0);
    if (max_bytes == 0) return report_install_failure("--max-size must be a size such as 2GiB", exit_bad_input);
    fs::path place = options.directory;
    if (place.empty()) place = loading::default_install_directory(loading::search_options::from_environment());
    if (place.empty()) return report_install_failure("HOME is not set, so there is no default plugin directory; pass --to", exit_bad_input);
    ::umask(022);  // a service must be able to read the files, and trusts none that others can write
    try {
        install_into(place, archive_file{options.archive, options.sha256}, max_bytes);
        return exit_done;
    } catch (const refused_archive& fault) {
        return report_install_failure(options.archive + ": " + fault.what(), exit_bad_input);
    } catch (const std::system_error& error) {
        const bool is_denied = error.code() == std::errc::permission_denied || error.code() == std::errc::read_only_file_system;
        const std::string reason = is_denied ? error.code().message() + "; pass another directory with --to" : error.what();
        return report_install_failure(options.archive + ": cannot be installed in " + place.string() + ": " + reason, exit_failed);
    }
}

}  // namespace mqb::host
