// plugin_catalogue: what the plugin libraries on this machine offer, and the way from a name in a route file to its factory.
#pragma once

#include "core/registry.hpp"
#include "core/result.hpp"
#include "host/loading/describe.hpp"
#include "host/loading/discovery.hpp"
#include "host/loading/factories.hpp"
#include "host/loading/library.hpp"
#include "host/loading/offer.hpp"
#include "host/loading/plugin_format.hpp"

#include <boost/assert/source_location.hpp>
#include <boost/system/result.hpp>
#include <functional>

#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

namespace mqb::loading {

class owner_check;

enum class file_state : std::uint8_t { ok, unusable, shadowed, incomplete };
[[nodiscard]] std::string_view to_text(file_state state) noexcept;

// One line of `mqbridge plugins`. ok: nothing speaks against it so far; only --verify opens the file. incomplete: it loads, and
// says that something which it needs to connect is missing.
struct catalogue_entry {
    std::filesystem::path file;
    file_state state = file_state::ok;
    std::string why;   // it is not ok
    std::string name;  // empty until something tells it
    std::string version;
    std::string licence;
    std::uint32_t abi = 0;  // the draft number
    std::string sha256;     // filled in by list()
    std::vector<offer> offers;
    std::string oldest_host, tested;  // empty: not stated
};

// The plugin that a route would get.
struct identified_plugin {
    std::filesystem::path file;
    std::string version;
    std::string checksum;    // if it was asked for
    bool is_loaded = false;  // this is the version in use, whatever has become of the file
};

// What routes need: the names of their endpoints, middlewares and handlers.
struct needed_names {
    std::vector<std::string> endpoints;
    std::vector<std::string> middlewares;
    std::vector<std::string> handlers = {};
};

// Why a name cannot be had.
struct lookup_failure {
    enum class reason : std::uint8_t {
        not_offered,  // by any file: whoever wrote the name is mistaken, or a plugin is missing
        unusable,     // something offers it, and that is broken, not trusted, or there twice
    };
    reason why = reason::not_offered;
    std::string text;
    bool names_package = false;  // the text says what to install
    bool suggests_name = false;  // the text has a near match
};
template <class Factory>
using lookup_result = boost::system::result<std::shared_ptr<Factory>, lookup_failure>;
[[noreturn]] inline void throw_exception_from_error(const lookup_failure& f, const boost::source_location&) {
    throw std::runtime_error(f.text);
}

// Not thread-safe. A library that it opened stays in the process for ever.
class plugin_catalogue {
public:
    // The services are given to every factory that the catalogue makes. The versions in `loaded` stand in for their files, whatever
    // has become of those.
    plugin_catalogue(search_options options, std::shared_ptr<plugin_services> services, describer children = describer{},
                     std::vector<plugin_version> loaded = {});
    ~plugin_catalogue();

    // Looks at names, owners and sidecar indexes. Opens nothing and starts no child. Called by the constructor.
    void scan();
    // Warnings of the scan and of what was looked up since, each once: an index that does not fit, …
    [[nodiscard]] const std::vector<std::string>& warnings() const noexcept { return warnings_; }

    // Every file, with its SHA-256. Files that nothing describes are described in a child process; with verify, all are.
    [[nodiscard]] std::vector<catalogue_entry> list(bool verify);
    // One line for each name that two files offer, or that the host has built in. Knows only the files that have been described.
    [[nodiscard]] std::vector<std::string> clashes(const std::function<bool(const offer&)>& is_built_in) const;

    // Opens the library that offers the name. The text of a failure names every file that was looked at and near matches.
    [[nodiscard]] lookup_result<core::endpoint_factory> find_endpoint(std::string_view name);
    [[nodiscard]] lookup_result<core::middleware_factory> find_middleware(std::string_view name);
    [[nodiscard]] lookup_result<core::handler_factory> find_handler(std::string_view name);
    [[nodiscard]] lookup_result<plugin_store_factory> find_store(std::string_view name);
    [[nodiscard]] lookup_result<plugin_format> find_format(std::string_view name);

    // The formats that claim an extension such as ".x": the installed ones, or else that of a package. Opens no library.
    [[nodiscard]] std::vector<std::string> formats_with_extension(std::string_view extension);

    // Opens the plugin with this name, if there is one. Returns why it cannot be opened, or an empty string.
    [[nodiscard]] std::string open_by_name(std::string_view plugin);

    // Loads nothing in this process. The text of a failure says why there is no usable plugin of this name.
    [[nodiscard]] core::result<identified_plugin> identify(std::string_view plugin, bool needs_checksum);

    // Those that it was given, and the drop-in plugins that it has opened since.
    [[nodiscard]] const std::vector<plugin_version>& loaded() const noexcept { return loaded_; }
    // What a new process would load in place of a version, or nothing. A changed library is opened in a child process. The catalogue must
    // not have been given that version. The text of a failure begins with the file.
    [[nodiscard]] core::result<std::optional<plugin_version>> find_installed(const plugin_version& loaded);

    // The files that offer the name, broken ones left out. Opens none of them.
    [[nodiscard]] std::vector<std::filesystem::path> files_that_offer(offer_kind kind, std::string_view name);

    // Known names that resemble `name`, the nearest first, at most three.
    [[nodiscard]] std::vector<std::string> near_matches(offer_kind kind, std::string_view name) const;

    // Opens what the names need and puts it into the registries; names that are registered already stay as they are. All failures
    // in one text, one a line; what was found is registered all the same.
    [[nodiscard]] core::result<void> register_into(core::CustomEndpointFactory& endpoints, core::CustomMiddlewareFactory& middlewares,
                                                   core::CustomHandlerFactory& handlers, const needed_names& names);

private:
    struct candidate;

    [[nodiscard]] lookup_result<const library> open_claimant(offer_kind kind, std::string_view name);
    [[nodiscard]] boost::system::result<offered, lookup_failure> find(offer_kind kind, std::string_view name);
    [[nodiscard]] std::vector<candidate*> claimants(offer_kind kind, std::string_view name);
    [[nodiscard]] core::result<std::shared_ptr<const library>> open(candidate& c);
    [[nodiscard]] std::string fault_in_sum(const candidate& c) const;
    [[nodiscard]] candidate* file_of(const plugin_version& version);
    void stand_in(const plugin_version& version);
    void examine(candidate& c, owner_check& owners);
    void take_index(candidate& c, owner_check& owners);
    void describe(candidate& c);
    void refuse(candidate& c, std::string why);
    void warn(std::string text);
    [[nodiscard]] lookup_failure not_found(offer_kind kind, std::string_view name) const;

    search_options options_;
    std::shared_ptr<plugin_services> services_;
    describer children_;
    std::vector<plugin_version> loaded_;
    std::vector<candidate> files_;
    std::vector<std::string> warnings_;
};

}  // namespace mqb::loading
