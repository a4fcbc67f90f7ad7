// Drop-in plugins as the catalogue sees them. Nothing here starts a program.
#pragma once

#include "host/loading/discovery.hpp"
#include "host/loading/library.hpp"

namespace mqb::dropin {
struct manifest;
}

namespace mqb::loading {

struct drop_in {
    description about;
    std::shared_ptr<const dropin::manifest> manifest;
    plugin_version version;
};

// Reads a manifest, and checks the trust in it and in the files that it names. The text of a failure does not name the manifest.
[[nodiscard]] core::result<drop_in> read_drop_in(const found_file& found, const search_options& options);

// The manifest of a version that has been read before.
[[nodiscard]] std::shared_ptr<const dropin::manifest> manifest_of(const plugin_version& version);

// Until this process ends, `plugins install` does not delete the files of this version.
void keep_installed_files(const plugin_version& version);

// `command` is the library that runs its program. The text of a failure begins with the file.
[[nodiscard]] core::result<std::shared_ptr<const library>> open_drop_in(const dropin::manifest& manifest, const std::filesystem::path& file,
                                                                        const library& command);

// The trusted library of `command` on the search path, or an empty path.
[[nodiscard]] std::filesystem::path find_runner(const search_options& options);

// How to get the optional plugin that offers this type, starting with "; ". Empty for other types.
[[nodiscard]] std::string optional_plugin_hint(offer_kind kind, std::string_view type);

}  // namespace mqb::loading
