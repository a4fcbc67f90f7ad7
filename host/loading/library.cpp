#include "host/loading/library.hpp"

#include "host/loading/abi_text.hpp"
#include "host/loading/descriptor.hpp"
#include "host/loading/discovery.hpp"
#include "host/loading/disposable_thread.hpp"
#include "host/loading/elf_file.hpp"
#include "host/loading/enter.hpp"
#include "host/loading/file_copy.hpp"
#include "host/loading/library_file.hpp"
#include "host/loading/plugin_format.hpp"
#include "host/loading/surface_table.hpp"
#include "sdk/crash/library_ranges.hpp"

#include <mqb/reloadable.h>

#include <dlfcn.h>
#include <pthread.h>

#include <algorithm>
#include <mutex>
#include <system_error>

namespace mqb::loading {

namespace {

namespace fs = std::filesystem;

constexpr std::chrono::seconds opening_limit{30};

// A file that was opened and then refused stays open too, but is not listed.
struct open_libraries {
    std::mutex mutex;
    std::vector<std::shared_ptr<const library>> all;  // the oldest first
    std::vector<plugin_version> in_use;
};
open_libraries& all_open() {
    static auto& all = *new open_libraries;  // never destroyed, like what it holds
    return all;
}

// No thread may get a library while another is still replacing its memory.
std::unique_lock<std::mutex> wait_for_turn_to_open() {
    static auto* turn = new std::mutex;
    // A describer that forks has only one thread, which is not the holder.
    [[maybe_unused]] static const int registered = ::pthread_atfork(nullptr, nullptr, [] { turn = new std::mutex; });
    return std::unique_lock{*turn};
}

template <class Predicate>
std::shared_ptr<const library> find_open(Predicate matches) {
    const std::lock_guard lock{all_open().mutex};
    const auto found = std::ranges::find_if(all_open().all, [&](const auto& one) { return matches(one->version()); });
    return found == all_open().all.end() ? nullptr : *found;
}

core::result<std::shared_ptr<const library>> put_to_use(core::result<std::shared_ptr<const library>> opened) {
    const std::lock_guard lock{all_open().mutex};
    if (opened) all_open().in_use.push_back((*opened)->version());
    return opened;
}

core::failure fault(const fs::path& file, std::string_view why) {
    return {core::status::bad_config, file.string() + ": " + std::string{why}};
}

// The part of opening that runs code of the file, shared with a thread that may never end.
struct opening {
    plugin_version version;
    bool needs_copy = false;
    loaded_library loaded = {};
    std::string why = {};  // not empty: it failed
    const mqb_plugin* plugin = nullptr;
};

void open_and_ask(opening& o) {
    const call_place& place = place_of(fs::path{o.version.main.path}.filename().string());
    enter(
        place[entry_point::open], [&] { o.loaded = load_library_file(o.version, o.needs_copy); },
        [&](const call_site&, std::string_view text) { o.loaded.why = "threw while it was opened: " + std::string{text}; });
    o.why = o.loaded.why;
    if (!o.why.empty()) return;
    const auto door = reinterpret_cast<const mqb_plugin* (*)()>(::dlsym(o.loaded.handle, "mqb_plugin_v1"));
    if (!door) {
        o.why = "is not an mqbridge plugin: it has no function mqb_plugin_v1";
        return;
    }
    o.plugin = enter(place[entry_point::mqb_plugin_v1], static_cast<const mqb_plugin*>(nullptr), door,
                     [&](const call_site&, std::string_view text) { o.why = "mqb_plugin_v1 threw: " + readable(text); });
}

void name_in_crash_reports(const opening& o) {
    const fs::path real = o.version.main.path;
    const std::string telling = name_in_file_name(real);
    std::string label = real.filename().string();
    if (!o.version.about.version.empty()) label += ", version " + o.version.about.version;
    crash::note_library_ranges(o.loaded.loader_name, telling.empty() ? real.filename().string() : telling, label);
}

}  // namespace

core::result<std::shared_ptr<const library>> library::open(const fs::path& file, std::chrono::milliseconds limit,
                                                           const file_identity* as_checked) {
    elf_facts facts;
    if (std::string why = fault_in_file(file, facts); !why.empty()) return fault(file, why);
    std::error_code e;
    const fs::path real = fs::canonical(file, e);
    if (e) return fault(file, e.message());
    const auto turn = wait_for_turn_to_open();
    // `plugins install` changes where a link leads, so the path as it was found counts too.
    const auto is_same_file = [&](const plugin_version& one) {
        return one.main.path == real.string() || one.main.identity == facts.identity || (file.is_absolute() && one.file == file.string());
    };
    if (auto known = find_open(is_same_file)) return known;

    if (identity_of(real) != (as_checked ? *as_checked : facts.identity)) return fault(file, changed_after_check);
    return put_to_use(load({.file = file.string(), .main = {real.string(), facts.identity, facts.build_id}}, limit, false));
}

core::result<std::shared_ptr<const library>> library::open_version(const plugin_version& version) {
    const auto turn = wait_for_turn_to_open();
    if (auto known = find_open([&](const plugin_version& one) { return one.main.identity == version.main.identity; })) return known;
    return put_to_use(load(version, opening_limit, false));
}

core::result<std::shared_ptr<const library>> library::open_new_version(const plugin_version& installed) {
    const auto turn = wait_for_turn_to_open();
    if (auto known = find_open([&](const plugin_version& one) { return one.main.identity == installed.main.identity; })) return known;
    const fs::path real = installed.main.path;
    const read_lease without_writers{real};
    plugin_version version = installed;
    version.companions.clear();  // those of the version in use serve it
    // All of it is copied, because a debugger reads its symbols there.
    std::error_code e;
    version.main.copy = sealed_copy(real, fs::file_size(real, e));
    const std::string copy_error = std::generic_category().message(errno);
    if (without_writers.has_writer() || identity_of(real) != installed.main.identity) {
        ::close(version.main.copy);
        return fault(installed.file, changed_after_check);
    }
    if (version.main.copy >= 0) return load(version, opening_limit, true);
    return fault(installed.file, "cannot be copied to a file in memory (" + copy_error + "); allow memfd_create, or restart the host");
}

core::result<std::shared_ptr<const library>> library::load(const plugin_version& version, std::chrono::milliseconds limit,
                                                           bool needs_copy) {
    const auto o = std::make_shared<opening>(opening{version, needs_copy});
    const work_end end = run_with_limit([o] { open_and_ask(*o); }, limit);
    if (end != work_end::in_time) return fault(version.file, "mqb_plugin_v1 " + to_text(end, limit));
    core::result<std::shared_ptr<library>> made = fault(version.file, o->why);
    if (o->why.empty()) made = from_descriptor(o->plugin, version.file);
    if (made) o->version.about = (*made)->about_;
    if (o->loaded.handle != nullptr) name_in_crash_reports(*o);
    if (!made) {
        // If the loader knows a library by a descriptor, no other may get that number.
        const bool is_known_by_copy = o->loaded.handle != nullptr && o->loaded.loader_name != version.main.path;
        const bool owns_copy = needs_copy || version.main.copy < 0;
        if (owns_copy && !is_known_by_copy) ::close(o->version.main.copy);
        return made.error();
    }
    if (const auto format = format_in(*made); format && *format) o->version.about.offers.push_back((*format)->what);
    (*made)->version_ = o->version;
    const std::lock_guard lock{all_open().mutex};
    return all_open().all.emplace_back(*made);
}

core::result<std::shared_ptr<const library>> library::adopt(const mqb_plugin* plugin, const fs::path& file) {
    const core::result<std::shared_ptr<library>> made = from_descriptor(plugin, file);
    if (!made) return made.error();
    return std::shared_ptr<const library>{*made};
}

core::result<std::shared_ptr<library>> library::from_descriptor(const mqb_plugin* plugin, const fs::path& file) {
    core::result<checked_descriptor> checked = check_descriptor(plugin);
    if (!checked) return fault(file, checked.error().text);
    std::shared_ptr<library> made{new library};
    made->file_ = file;
    made->about_ = std::move(checked->about);
    made->factories_ = std::move(checked->factories);
    made->table_ = checked->table;
    // A plugin with one table of another kind may return that for any id.
    made->about_.is_reloadable = made->table(MQB_RELOADABLE_ID) != nullptr && made->table("mqb.none") == nullptr;
    const core::result<void> merged = add_surfaces(static_cast<const char*>(made->table(surface_table_id)), made->factories_);
    if (!merged) return fault(file, merged.error().text);
    return made;
}

const checked_factory* library::find(offer_kind kind, std::string_view name) const noexcept {
    auto at = std::ranges::find_if(factories_, [&](const checked_factory& f) { return f.what.kind == kind && f.what.name == name; });
    return at == factories_.end() ? nullptr : &*at;
}

const call_place& library::place(std::string_view route, std::string_view path) const {
    const std::string file = file_.filename().string();
    return place_of(about_.name, route, path, name_in_file_name(file_) == about_.name || file.find(".so") == std::string::npos ? "" : file);
}

const void* library::table(std::string_view id) const noexcept {
    if (!table_) return nullptr;
    return enter(
        place()[entry_point::table], static_cast<const void*>(nullptr), [&] { return table_(text_of(id)); },
        [](const call_site&, std::string_view) {});
}

std::vector<plugin_version> versions_in_use() {
    const std::lock_guard lock{all_open().mutex};
    return all_open().in_use;
}

void use_versions(std::vector<plugin_version> versions) {
    const std::lock_guard lock{all_open().mutex};
    for (plugin_version& earlier : all_open().in_use) {
        const auto replaces_it = [&](const plugin_version& one) { return !one.is_drop_in() && one.about.name == earlier.about.name; };
        if (!earlier.is_drop_in() && std::ranges::none_of(versions, replaces_it)) versions.push_back(std::move(earlier));
    }
    all_open().in_use = std::move(versions);
}

const void* table_of_open_library(std::string_view plugin, std::string_view id) noexcept {
    std::shared_ptr<const library> found;
    {
        std::lock_guard lock{all_open().mutex};
        for (const plugin_version& version : all_open().in_use)
            for (const std::shared_ptr<const library>& one : all_open().all)
                if (version.about.name == plugin && one->version().main == version.main) found = one;
    }
    return found ? found->table(id) : nullptr;
}

}  // namespace mqb::loading
