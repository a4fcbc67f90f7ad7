#include "host/loading/catalogue.hpp"

#include "core/text/near_match.hpp"
#include "host/loading/abi_text.hpp"
#include "host/loading/drop_in.hpp"
#include "host/loading/elf_file.hpp"
#include "host/loading/file_copy.hpp"
#include "host/loading/library_file.hpp"
#include "host/loading/plugin_checksum.hpp"
#include "host/loading/sha256.hpp"
#include "host/loading/sidecar.hpp"
#include "host/loading/signal_guard.hpp"
#include "host/loading/trust.hpp"
#include "sdk/dropin/file_name.hpp"
#include "sdk/dropin/manifest.hpp"
#include "sdk/dropin/search_path.hpp"
#include "sdk/dropin/versions.hpp"

#include "plugin_packages.hpp"

#include <algorithm>
#include <fstream>
#include <map>
#include <utility>

namespace mqb::loading {

namespace {

// As in a URI, an endpoint's name may be written with hyphens.
std::string offered_name(offer_kind kind, std::string_view name) {
    std::string type{name};
    if (kind == offer_kind::endpoint) std::ranges::replace(type, '-', '_');
    return type;
}

bool lists_word(std::string_view list, std::string_view word) {
    return !word.empty() && (' ' + std::string{list} + ' ').find(' ' + std::string{word} + ' ') != std::string::npos;
}

// What a later release has added to the project's plugins yields to a user's plugin, which may have had that name first.
bool is_replaceable(const found_file& found, std::string_view what) {
    if (dropin::is_manifest(found.file)) return false;
    const auto* const known = std::ranges::find(packaged_types, name_in_file_name(found.file), &packaged_type::plugin);
    return !found.is_named && known != std::end(packaged_types) && lists_word(known->replaceable, what);
}

// Whether the file is found only because an application was linked with its package. It yields to what the application had before.
bool is_only_linked(const found_file& found, search_options options) {
    if (found.is_named || std::exchange(options.package_prefix, {}).empty()) return false;
    const std::filesystem::path directory = found.file.parent_path();
    const auto holds_file = [&](const search_place& place) {
        return place.directory / found.file.filename() == found.file ||
               (is_archive_directory(directory) && place.directory / directory.filename() == directory);
    };
    return std::ranges::none_of(search_places(options), holds_file);
}

// The user's data directory is searched after the installation.
void prefer_replacements(std::vector<found_file>& files) {
    for (found_file& replacement : files) {
        if (!replacement.is_shadowed || replacement.is_beside_binary || !is_replaceable(replacement, "file")) continue;
        found_file& shipped = *std::ranges::find(files, replacement.shadowed_by, &found_file::file);
        if (!shipped.is_beside_binary || shipped.is_shadowed) continue;
        std::swap(shipped.is_shadowed, replacement.is_shadowed);
        shipped.shadowed_by = replacement.file;
        replacement.shadowed_by.clear();
    }
}

// The libraries that an archive bundles are loaded with its plugin.
std::string fault_in_bundle_owners(const found_file& found, owner_check& owners) {
    if (!is_archive_directory(found.file.parent_path())) return {};
    std::error_code error;
    for (std::filesystem::directory_iterator file{found.file.parent_path() / "lib", error}, end; !error && file != end;
         file.increment(error))
        if (std::string why = owners.fault_in_file(file->path(), found.is_beside_binary); !why.empty()) return why;
    return {};
}

lookup_failure index_mismatch(const library& plugin, offer_kind kind, std::string_view name) {
    const std::string what = std::string{to_text(kind)} + " \"" + std::string{name} + '"';
    return {lookup_failure::reason::unusable, plugin.file().string() + ": does not offer the " + what + ", although its index lists it"};
}

}  // namespace

// A file, and what is known of it so far.
struct plugin_catalogue::candidate {
    found_file found;
    elf_facts facts;
    std::string why;            // unusable
    bool is_described = false;  // by its index, a child or itself
    description about;
    std::string oldest_host, tested;                   // by its index or manifest
    std::shared_ptr<const dropin::manifest> manifest;  // of a drop-in plugin
    std::optional<plugin_version> version;             // of a drop-in plugin, or the loaded one that stands in for the file
    bool is_loaded = false;                            // the version is in loaded_
    bool is_gone = false;                              // only the loaded version is left

    [[nodiscard]] bool is_runner() const { return !found.is_shadowed && found.file.filename() == dropin::runner_file; }
    [[nodiscard]] bool is_usable() const { return !found.is_shadowed && why.empty(); }
    [[nodiscard]] bool offers(offer_kind kind, std::string_view name) const {
        return std::ranges::any_of(about.offers, [&](const offer& o) { return o.kind == kind && o.name == name; });
    }
};

std::string_view to_text(file_state state) noexcept {
    switch (state) {
        case file_state::ok: return "ok";
        case file_state::unusable: return "unusable";
        case file_state::incomplete: return "incomplete";
        case file_state::shadowed: return "shadowed";
    }
    return "unknown";
}

plugin_catalogue::plugin_catalogue(search_options options, std::shared_ptr<plugin_services> services, describer children,
                                   std::vector<plugin_version> loaded)
    : options_(std::move(options)), services_(std::move(services)), children_(std::move(children)), loaded_(std::move(loaded)) {
    scan();
    // With a catalogue of its own: this one is for one thread, and may be gone by then.
    if (services_)
        services_->open = [search = options_, versions = loaded_](std::string_view plugin) {
            return plugin_catalogue{search, nullptr, describer{}, versions}.open_by_name(plugin);
        };
}

plugin_catalogue::~plugin_catalogue() = default;

void plugin_catalogue::warn(std::string text) {
    if (std::ranges::find(warnings_, text) == warnings_.end()) warnings_.push_back(std::move(text));
}

// why: without the file's name, or with it at the front.
void plugin_catalogue::refuse(candidate& c, std::string why) {
    const std::string front = c.found.file.string() + ": ";
    if (why.starts_with(front)) why.erase(0, front.size());
    warn(front + why);
    c.why = std::move(why);
}

void plugin_catalogue::scan() {
    files_.clear();
    std::vector<found_file> found = find_files(options_);
    prefer_replacements(found);
    for (found_file& f : found) files_.emplace_back().found = std::move(f);
    for (const plugin_version& version : loaded_) stand_in(version);
    owner_check owners{options_.binary};
    for (candidate& c : files_)
        if (!c.found.is_shadowed && !c.is_loaded) examine(c, owners);
    if (std::ranges::any_of(files_, &candidate::is_runner)) return;
    for (candidate& c : files_)
        if (c.manifest) refuse(c, "needs the plugin command; add " + std::string{dropin::runner_file} + " to a plugin directory");
}

// The file at the version's path, or else one of the same plugin's name elsewhere.
plugin_catalogue::candidate* plugin_catalogue::file_of(const plugin_version& version) {
    const std::filesystem::path path = version.file;
    candidate* namesake = nullptr;
    for (candidate& c : files_) {
        if (c.found.is_shadowed || c.is_loaded || c.found.file.filename() != path.filename()) continue;
        if (c.found.file == path) return &c;
        if (!namesake && !name_in_file_name(path).empty()) namesake = &c;
    }
    return namesake;
}

void plugin_catalogue::stand_in(const plugin_version& version) {
    candidate* c = file_of(version);
    if (!c) {
        c = &files_.emplace_back();
        c->found.file = version.file;
        c->is_gone = true;
    }
    c->version = version;
    c->is_loaded = true;
    c->is_described = true;
    c->about = version.about;
    if (version.is_drop_in()) c->manifest = manifest_of(version);
}

core::result<std::optional<plugin_version>> plugin_catalogue::find_installed(const plugin_version& loaded) {
    const candidate* const c = file_of(loaded);
    std::error_code missing;
    const std::filesystem::path real = c ? std::filesystem::canonical(c->found.file, missing) : "";
    if (!c || missing) return std::optional<plugin_version>{};
    const auto unusable = [](const std::filesystem::path& file, const std::string& why) {
        return core::failure{core::status::bad_config, file.string() + ": " + why};
    };
    std::vector<loaded_file> parts = c->version ? c->version->companions : std::vector<loaded_file>{};
    parts.push_back({c->found.file.string()});
    for (const loaded_file& part : parts)
        if (read_lease{part.path}.has_writer()) return unusable(part.path, "is still open for writing; reload when it is complete");
    if (const std::string why = c->why.empty() ? fault_in_sum(*c) : c->why; !why.empty()) return unusable(c->found.file, why);
    if (c->version) return c->version;
    if (real.string() == loaded.main.path && has_same_contents(loaded.main, real)) return std::optional{loaded};

    const core::result<description> about = children_.describe(c->found.file);
    if (identity_of(real) != c->facts.identity) return unusable(c->found.file, changed_after_check);
    if (!about) return about.error();
    if (about->name != loaded.about.name) return unusable(c->found.file, "is another plugin, " + about->name);
    plugin_version installed{c->found.file.string(), *about, {real.string(), c->facts.identity, c->facts.build_id}};
    for (const std::string& path : about->private_libraries) installed.companions.push_back({path});
    return std::optional{std::move(installed)};
}

void plugin_catalogue::examine(candidate& c, owner_check& owners) {
    if (dropin::is_manifest(c.found.file)) {
        const core::result<drop_in> plugin = read_drop_in(c.found, options_);
        if (!plugin) return refuse(c, plugin.error().text);
        c.is_described = true;
        c.about = plugin->about;
        c.manifest = plugin->manifest;
        c.version = plugin->version;
        c.oldest_host = readable(c.manifest->oldest_host);
        c.tested = c.manifest->tested;
        return;
    }
    if (std::string why = fault_in_file(c.found.file, c.facts); !why.empty()) return refuse(c, std::move(why));
    if (!c.found.is_named) {
        std::string why = owners.fault_in_file(c.found.file, c.found.is_beside_binary);
        if (!why.empty()) {
            c.why = "is not trusted: " + why;
            return warn(untrusted_warning(c.found.file, options_.binary, c.found.is_beside_binary));
        }
        if (why = fault_in_bundle_owners(c.found, owners); !why.empty())
            return refuse(c, "is not trusted: " + why + "; install its archive with `mqbridge plugins install`");
    }
    take_index(c, owners);
    if (std::string why = dropin::fault_in_oldest_host(c.oldest_host); !why.empty()) return refuse(c, std::move(why));
    if (c.is_described && c.about.draft != MQB_ABI_DRAFT)
        refuse(c, "is built for another plugin interface: found draft " + std::to_string(c.about.draft) + ", wanted draft " +
                      std::to_string(MQB_ABI_DRAFT));
}

void plugin_catalogue::take_index(candidate& c, owner_check& owners) {
    std::filesystem::path path = c.found.file;
    path.replace_extension(".json");
    if (!c.found.is_named) {
        const std::string why = owners.fault_in_file(path, c.found.is_beside_binary);
        if (!why.empty()) return warn(path.string() + ": ignored, since it is not trusted: " + why);
    }
    sidecar index = read_sidecar(c.found.file, c.facts);
    c.oldest_host = std::move(index.oldest_host);
    c.tested = std::move(index.tested);
    if (!index.warning.empty() && dropin::fault_in_oldest_host(c.oldest_host).empty()) warn(index.warning);
    if (!index.is_valid) return;
    c.is_described = true;
    c.about = std::move(index.about);
}

void plugin_catalogue::describe(candidate& c) {
    if (c.manifest) {
        if (const auto opened = open(c); !opened) refuse(c, opened.error().text);
        return;
    }
    core::result<description> about = children_.describe(c.found.file);
    if (!about) return refuse(c, about.error().text);
    c.is_described = true;
    c.about = std::move(*about);
}

std::string plugin_catalogue::fault_in_sum(const candidate& c) const {
    if (options_.allowed_sha256.empty() || c.is_loaded) return {};
    const std::string sum = sha256_of_file(c.found.file);
    return std::ranges::count(options_.allowed_sha256, sum) != 0 ? "" : "its SHA-256 " + sum + " is not in the allow-list";
}

core::result<std::shared_ptr<const library>> plugin_catalogue::open(candidate& c) {
    if (const std::string why = fault_in_sum(c); !why.empty())
        return core::failure{core::status::bad_config, c.found.file.string() + ": " + why};
    if (c.manifest) {
        candidate& runner = *std::ranges::find_if(files_, &candidate::is_runner);  // without one, scan() has refused the manifest
        if (!runner.why.empty()) return core::failure{core::status::bad_config, runner.found.file.string() + ": " + runner.why};
        const auto command = open(runner);
        if (!command) return command.error();
        keep_installed_files(*c.version);
        auto preset = open_drop_in(*c.manifest, c.found.file, **command);
        if (preset && !std::exchange(c.is_loaded, true)) loaded_.push_back(*c.version);
        return preset;
    }
    // It is no error, because the SDK of 0.5.0 and earlier built such libraries.
    if (!c.is_loaded) {
        std::ifstream file{c.found.file, std::ios::binary};
        if (const std::string why = dropin::fault_in_search_path(file); !why.empty()) warn(c.found.file.string() + ": " + readable(why));
    }
    auto opened =
        c.is_loaded ? library::open_version(*c.version) : library::open(c.found.file, std::chrono::seconds{30}, &c.facts.identity);
    if (const std::string changed = restore_signals(); !changed.empty())
        warn(c.found.file.string() + ": changed the handler of " + changed + " when it was loaded; the host restored it");
    return opened;
}

std::string plugin_catalogue::open_by_name(std::string_view plugin) {
    for (candidate& c : files_) {
        if (dropin::is_manifest(c.found.file)) continue;
        if (c.found.is_shadowed || (c.is_described ? c.about.name : name_in_file_name(c.found.file)) != plugin) continue;
        if (!c.why.empty()) return c.found.file.string() + ": " + c.why;
        const auto opened = open(c);
        return opened ? std::string{} : opened.error().text;
    }
    return {};
}

core::result<identified_plugin> plugin_catalogue::identify(std::string_view plugin, bool needs_checksum) {
    const auto failure = [](std::string text) { return core::failure{core::status::bad_config, std::move(text)}; };
    std::vector<std::string> others;
    for (candidate& c : files_) {
        if (c.found.is_shadowed) continue;
        const std::string telling = name_in_file_name(c.found.file);
        if (c.is_usable() && !c.is_described && (c.found.is_named || telling == plugin)) describe(c);
        others.push_back(c.is_described ? c.about.name : telling);
        if (others.back() != plugin) continue;
        if (!c.why.empty()) return failure("the plugin cannot be used: " + c.found.file.string() + ": " + c.why);

        // An application may have opened the library with this catalogue or another one.
        std::optional<plugin_version> in_use = c.is_loaded ? c.version : std::nullopt;
        for (const plugin_version& version : versions_in_use())
            if (!in_use && !version.is_drop_in() && version.file == c.found.file.string()) in_use = version;
        identified_plugin found{c.found.file, in_use ? in_use->about.version : c.about.version, {}, in_use.has_value()};
        if (!needs_checksum) return found;
        const core::result<std::string> checksum = in_use ? plugin_checksum(*in_use) : plugin_checksum(c.found.file);
        if (!checksum) return failure("the checksum is unknown: " + checksum.error().text);
        found.checksum = *checksum;
        return found;
    }
    const std::string missing = "no plugin of this name is installed; ";
    for (const candidate& c : files_)
        if (std::ranges::contains(c.about.offers, plugin, &offer::name))
            return failure(missing + "write the name of the plugin that offers this type, " + c.about.name);
    const std::vector<std::string> near = core::nearest_of(plugin, others);
    return failure(missing + (near.empty() ? "add it with `mqbridge plugins install`" : "did you mean " + near.front() + '?'));
}

// Files that offer the name. Opens none; asks a child only for those that nothing else tells enough of.
std::vector<plugin_catalogue::candidate*> plugin_catalogue::claimants(offer_kind kind, std::string_view name) {
    auto collect = [&](auto may_be_described) {
        std::vector<candidate*> out;
        for (candidate& c : files_) {
            if (!c.is_usable()) continue;
            if (!c.is_described && may_be_described(c)) describe(c);
            if (c.is_usable() && c.offers(kind, name)) out.push_back(&c);
        }
        return out;
    };
    auto telling = [&](const candidate& c) { return c.found.is_named || name_in_file_name(c.found.file) == name; };
    std::vector<candidate*> found = collect(telling);
    const auto yields = [&](const candidate* c) { return is_replaceable(c->found, to_text(kind)) || is_replaceable(c->found, name); };
    const auto is_linked = [&](const candidate* c) { return is_only_linked(c->found, options_); };
    const auto is_fallback = [&](const candidate* c) { return yields(c) || is_linked(c); };
    if (std::ranges::all_of(found, is_fallback)) found = collect([](const candidate&) { return true; });
    if (!std::ranges::all_of(found, is_linked)) std::erase_if(found, is_linked);
    if (!std::ranges::all_of(found, yields)) std::erase_if(found, yields);
    return found;
}

lookup_failure plugin_catalogue::not_found(offer_kind kind, std::string_view name) const {
    const std::string what = std::string{to_text(kind)} + " \"" + std::string{name} + "\"";
    for (const candidate& c : files_)
        if (!c.why.empty() && (name_in_file_name(c.found.file) == name || c.offers(kind, name)))
            return {lookup_failure::reason::unusable, "the " + what + " cannot be used: " + c.found.file.string() + ": " + c.why};
    std::string text = "no plugin offers the " + what + optional_plugin_hint(kind, name);
    bool names_package = false;
    for (const packaged_type& known : packaged_types) {
        const auto is_its_file = [&](const candidate& file) { return name_in_file_name(file.found.file) == known.plugin; };
        if (kind == offer_kind::format && known.extensions.empty()) continue;
        if (known.type != name || std::ranges::any_of(files_, is_its_file)) continue;
        text.append("; the plugin ").append(known.plugin).append(" is in the package ").append(known.package);
        names_package = true;
    }
    const auto* const instead = std::ranges::find(endpoint_replacements, name, &endpoint_replacement::name);
    const bool has_replacement = kind == offer_kind::endpoint && instead != std::end(endpoint_replacements);
    if (has_replacement) text.append("; use ").append(instead->replacement);
    const std::vector<std::string> near = has_replacement ? std::vector<std::string>{} : near_matches(kind, name);
    for (std::size_t i = 0; i < near.size(); ++i) text += (i ? ", " : "; did you mean ") + near[i];
    text += near.empty() ? "; looked in" : "? Looked in";
    const std::vector<search_place> places = search_places(options_);
    for (std::size_t i = 0; i < places.size(); ++i) text += (i ? ", " : " ") + places[i].directory.string();
    if (places.empty()) text += " no directory, because the search path is empty";
    // Whoever named a file wants to know why it was not taken.
    for (const candidate& c : files_)
        if (c.found.is_named && !c.why.empty()) text += "; " + c.found.file.string() + ": " + c.why;
    return {lookup_failure::reason::not_offered, std::move(text), names_package, has_replacement || !near.empty()};
}

lookup_result<const library> plugin_catalogue::open_claimant(offer_kind kind, std::string_view name) {
    const std::string type = offered_name(kind, name);
    const std::vector<candidate*> claim = claimants(kind, type);
    if (claim.empty()) return not_found(kind, name);
    const auto unusable = [](std::string text) { return lookup_failure{lookup_failure::reason::unusable, std::move(text)}; };
    const std::string what = std::string{to_text(kind)} + " \"" + std::string{name} + "\"";
    if (claim.size() > 1)
        return unusable("the " + what + " is offered by two files: " + claim[0]->found.file.string() + " and " +
                        claim[1]->found.file.string());
    core::result<std::shared_ptr<const library>> opened = open(*claim[0]);
    if (!opened) {
        refuse(*claim[0], opened.error().text);
        return unusable("the " + what + " cannot be used: " + opened.error().text);
    }
    return *opened;
}

boost::system::result<offered, lookup_failure> plugin_catalogue::find(offer_kind kind, std::string_view name) {
    const auto opened = open_claimant(kind, name);
    if (!opened) return opened.error();
    const checked_factory* factory = (*opened)->find(kind, offered_name(kind, name));
    if (!factory) return index_mismatch(**opened, kind, name);
    return offered{*opened, factory};
}

lookup_result<plugin_format> plugin_catalogue::find_format(std::string_view name) {
    const auto opened = open_claimant(offer_kind::format, name);
    if (!opened) return opened.error();
    const auto format = format_in(*opened);
    if (!format) return lookup_failure{lookup_failure::reason::unusable, format.error().text};
    if (!*format) return index_mismatch(**opened, offer_kind::format, name);
    return *format;
}

std::vector<std::string> plugin_catalogue::formats_with_extension(std::string_view extension) {
    std::vector<std::string> names;
    if (extension.empty()) return names;
    for (candidate& file : files_) {
        if (dropin::is_manifest(file.found.file)) continue;
        if (file.is_usable() && !file.is_described) describe(file);
        // A broken library is presumed to claim its own name, so that such a file is not taken for plain text.
        const std::string name = name_in_file_name(file.found.file);
        if (!file.why.empty() && !file.is_described && extension.substr(1) == name) names.push_back(name);
        for (const offer& entry : file.about.offers)
            if (lists_word(entry.extensions, extension) && !is_replaceable(file.found, "format")) names.push_back(entry.name);
    }
    for (const packaged_type& known : packaged_types)
        if (names.empty() && lists_word(known.extensions, extension)) names.emplace_back(known.type);
    return names;
}

lookup_result<core::endpoint_factory> plugin_catalogue::find_endpoint(std::string_view name) {
    auto what = find(offer_kind::endpoint, name);
    if (!what) return what.error();
    return std::shared_ptr<core::endpoint_factory>{std::make_shared<plugin_endpoint_factory>(*what, services_)};
}

lookup_result<core::middleware_factory> plugin_catalogue::find_middleware(std::string_view name) {
    auto what = find(offer_kind::middleware, name);
    if (!what) return what.error();
    return std::shared_ptr<core::middleware_factory>{std::make_shared<plugin_middleware_factory>(*what, services_)};
}

lookup_result<core::handler_factory> plugin_catalogue::find_handler(std::string_view name) {
    auto what = find(offer_kind::handler, name);
    if (!what) return what.error();
    return std::shared_ptr<core::handler_factory>{std::make_shared<plugin_handler_factory>(*what, services_)};
}

lookup_result<plugin_store_factory> plugin_catalogue::find_store(std::string_view name) {
    auto what = find(offer_kind::store, name);
    if (!what) return what.error();
    return std::make_shared<plugin_store_factory>(*what, services_);
}

std::vector<std::filesystem::path> plugin_catalogue::files_that_offer(offer_kind kind, std::string_view name) {
    std::vector<std::filesystem::path> out;
    for (const candidate* c : claimants(kind, offered_name(kind, name)))
        if (!is_only_linked(c->found, options_)) out.push_back(c->found.file);
    return out;
}

std::vector<std::string> plugin_catalogue::near_matches(offer_kind kind, std::string_view name) const {
    std::vector<std::string> known;
    for (const candidate& c : files_) {
        if (!c.is_usable()) continue;
        for (const offer& o : c.about.offers)
            if (o.kind == kind) known.push_back(o.name);
        if (!c.is_described) known.push_back(name_in_file_name(c.found.file));
    }
    std::vector<std::string> near = core::nearest_of(name, known);
    if (!near.empty()) return near;
    // Other tools qualify a type with a role, a vendor or a client library, as in TYPE_server.
    const std::string words = '_' + std::string{name} + '_';
    const std::size_t separator = name.find('_');
    const bool has_stem = separator != name.npos && separator >= 3;
    std::ranges::sort(known);
    known.erase(std::unique(known.begin(), known.end()), known.end());
    for (const std::string& type : known)
        if (type != name && words.find('_' + type + '_') != words.npos) near.push_back(type);
    if (!near.empty() || !has_stem) return near;
    for (const std::string& type : known)
        if (type != name && type.starts_with(name.substr(0, separator))) near.push_back(type);
    return near;
}

core::result<void> plugin_catalogue::register_into(core::CustomEndpointFactory& endpoints, core::CustomMiddlewareFactory& middlewares,
                                                   core::CustomHandlerFactory& handlers, const needed_names& names) {
    std::string faults;
    const auto add = [&](const std::vector<std::string>& wanted, auto& to, auto find) {
        for (const std::string& name : wanted) {
            if (to.find(name)) continue;
            if (auto found = find(name))
                to.add(name, *found);
            else
                faults += (faults.empty() ? "" : "\n") + found.error().text;
        }
    };
    add(names.endpoints, endpoints, [this](const std::string& name) { return find_endpoint(name); });
    add(names.middlewares, middlewares, [this](const std::string& name) { return find_middleware(name); });
    add(names.handlers, handlers, [this](const std::string& name) { return find_handler(name); });
    if (!faults.empty()) return core::failure{core::status::bad_config, std::move(faults)};
    return {};
}

std::vector<std::string> plugin_catalogue::clashes(const std::function<bool(const offer&)>& is_built_in) const {
    std::vector<std::string> out;
    std::map<std::string, std::string> first_files;
    for (const candidate& c : files_)
        for (const offer& o : c.is_usable() && !c.is_gone ? c.about.offers : std::vector<offer>{}) {
            const std::string what = "the " + std::string{to_text(o.kind)} + " \"" + o.name + '"', file = c.found.file.string();
            if (is_built_in(o))
                out.push_back(what + " of " + file + " is not used, because the host has one of that name built in");
            else if (is_replaceable(c.found, to_text(o.kind)))
                continue;
            else if (const auto [first, is_new] = first_files.try_emplace(what, file); !is_new)
                out.push_back(what + " is offered by two files: " + first->second + " and " + file + "; remove one of them");
        }
    return out;
}

std::vector<catalogue_entry> plugin_catalogue::list(bool verify) {
    std::vector<catalogue_entry> out;
    for (candidate& c : files_) {
        catalogue_entry& e = out.emplace_back();
        e.sha256 = sha256_of_file(c.found.file);
        const bool is_allowed = options_.allowed_sha256.empty() || std::ranges::count(options_.allowed_sha256, e.sha256) != 0;
        if (c.is_usable() && (verify || !c.is_described || (c.about.has_needs && is_allowed))) describe(c);
        e.file = c.found.file;
        e.state = c.found.is_shadowed ? file_state::shadowed : c.why.empty() ? file_state::ok : file_state::unusable;
        e.why = c.found.is_shadowed ? "shadowed by " + c.found.shadowed_by.string() : c.why;
        e.name = c.about.name;
        e.version = c.about.version;
        e.licence = c.about.licence;
        e.abi = c.about.draft;
        e.offers = c.about.offers;
        e.oldest_host = c.oldest_host;
        e.tested = c.tested;
        if (e.state == file_state::ok && !is_allowed) {
            e.state = file_state::unusable;
            e.why = "its SHA-256 is not in the allow-list";
        } else if (e.state == file_state::ok && !c.about.missing.empty()) {
            e.state = file_state::incomplete;
            e.why = c.about.missing;
        }
    }
    return out;
}

}  // namespace mqb::loading
