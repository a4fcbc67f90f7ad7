#include "host/loading/library_file.hpp"

#include "host/loading/discovery.hpp"
#include "host/loading/disposable_thread.hpp"
#include "host/loading/file_copy.hpp"
#include "host/loading/library_memory.hpp"
#include "host/loading/load_error.hpp"

#include "plugin_packages.hpp"

#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>

#include <algorithm>
#include <fstream>
#include <map>
#include <mutex>
#include <set>
#include <system_error>

namespace mqb::loading {

namespace {

namespace fs = std::filesystem;

// What this process has loaded from paths, by base address.
struct loader_records {
    std::mutex mutex;
    std::map<std::uintptr_t, file_identity> plugins;
    std::map<std::uintptr_t, loaded_file> private_libraries;
};
loader_records& records() {
    static auto* const all = new loader_records;  // never destroyed, like what it describes
    return *all;
}

// Null unless the library is loaded.
const link_map* loaded_map(const char* name) {
    void* const handle = ::dlopen(name, RTLD_LAZY | RTLD_NOLOAD);
    link_map* map = nullptr;
    if (handle != nullptr) ::dlinfo(handle, RTLD_DI_LINKMAP, static_cast<void*>(&map));
    return map;
}

std::vector<dl_phdr_info> loaded_objects() {
    std::vector<dl_phdr_info> objects;
    const auto collect = [](dl_phdr_info* object, std::size_t, void* list) {
        static_cast<std::vector<dl_phdr_info>*>(list)->push_back(*object);
        return 0;
    };
    ::dl_iterate_phdr(collect, &objects);
    return objects;
}

std::vector<const char*> needed_names(const link_map& object) {
    std::uintptr_t strings = 0;
    for (const Elf64_Dyn* entry = object.l_ld; entry->d_tag != DT_NULL; ++entry)
        if (entry->d_tag == DT_STRTAB) strings = entry->d_un.d_ptr;
    if (strings < object.l_addr) strings += object.l_addr;  // the loader relocates it only on some architectures
    std::vector<const char*> names;
    for (const Elf64_Dyn* entry = object.l_ld; entry->d_tag != DT_NULL; ++entry)
        // NOLINTNEXTLINE(performance-no-int-to-ptr): the dynamic section has addresses as numbers
        if (entry->d_tag == DT_NEEDED) names.push_back(reinterpret_cast<const char*>(strings + entry->d_un.d_val));
    return names;
}

// Moves the libraries that `object` needs from `candidates` to `ordered`, each after its own dependencies.
void take_dependencies(const link_map& object, std::map<std::uintptr_t, loaded_file>& candidates, std::vector<loaded_file>& ordered) {
    for (const char* const name : needed_names(object)) {
        const link_map* const needed = candidates.empty() ? nullptr : loaded_map(name);
        if (needed == nullptr || !candidates.contains(needed->l_addr)) continue;
        loaded_file library = std::move(candidates.extract(needed->l_addr).mapped());
        take_dependencies(*needed, candidates, ordered);
        ordered.push_back(std::move(library));
    }
}

std::vector<loaded_file> private_libraries_of(const link_map& plugin) {
    std::unique_lock lock{records().mutex};
    std::map<std::uintptr_t, loaded_file> candidates = records().private_libraries;
    lock.unlock();
    std::vector<loaded_file> ordered;
    take_dependencies(plugin, candidates, ordered);
    return ordered;
}

// With the process id instead of `self`, a debugger can open it too.
std::string path_of_copy(int copy) {
    std::error_code ignored;
    return "/proc/" + fs::read_symlink("/proc/self", ignored).string() + "/fd/" + std::to_string(copy);
}

// -1 if that fails, or if the file has changed.
int copy_of(const loaded_file& file) {
    elf_facts facts;
    const int copy = fault_in_file(file.path, facts).empty() ? sealed_copy(file.path, facts.mapped_size) : -1;
    if (copy < 0 || identity_of(file.path) == file.identity) return copy;
    ::close(copy);
    return -1;
}

bool can_load_from_path(const plugin_version& version) {
    const auto is_intact = [](const loaded_file& file) { return has_same_contents(file, file.path); };
    if (!is_intact(version.main) || !std::ranges::all_of(version.companions, is_intact)) return false;
    const link_map* const earlier = loaded_map(version.main.path.c_str());
    if (earlier == nullptr) return true;
    const std::lock_guard lock{records().mutex};
    const auto known = records().plugins.find(earlier->l_addr);
    return known == records().plugins.end() || known->second == version.main.identity;
}

loaded_library open_by_loader(const std::string& name) {
    loaded_library library{::dlopen(name.c_str(), RTLD_NOW | RTLD_LOCAL), name, {}};
    if (library.handle == nullptr) library.why = explain_load_error(name, ::dlerror());  // NOLINT(concurrency-mt-unsafe): per thread
    return library;
}

// $ORIGIN means nothing for a copy, so its private libraries are loaded first, and then found by their sonames.
loaded_library load_from_copy(plugin_version& version) {
    if (version.main.copy < 0) version.main.copy = copy_of(version.main);
    if (!is_complete_copy(version.main.copy))
        return {nullptr, {}, "has changed since it was loaded, and cannot be copied; restart the host"};
    for (const loaded_file& library : version.companions) {
        if (loaded_map(fs::path{library.path}.filename().c_str()) != nullptr) continue;
        const std::string name = library.copy < 0 ? library.path : path_of_copy(library.copy);
        (void)::dlopen(name.c_str(), RTLD_LAZY | RTLD_LOCAL);  // if this fails, so does the plugin
    }
    return open_by_loader(path_of_copy(version.main.copy));
}

// Their directories in /proc. A listing can skip a thread if another one ends meanwhile, so several listings are merged.
std::set<fs::path> current_threads() {
    constexpr int listings = 3;
    std::set<fs::path> threads;
    for (int listing = 0; listing < listings; ++listing) {
        std::error_code error;
        for (fs::directory_iterator task{"/proc/self/task", error}, end; !error && task != end; task.increment(error))
            threads.insert(*task);
    }
    return threads;
}

// Empty if the thread has ended.
std::string name_of_thread(const fs::path& thread) {
    std::ifstream file{thread / "comm"};
    std::string name;
    std::getline(file, name);
    return name;
}

// A thread of the library has inherited the name of the loading thread, or has chosen one. Other parts of the process may start threads
// meanwhile, but those usually have a name that is in use.
bool has_library_thread(const std::set<fs::path>& earlier, const std::string& loader_name) {
    for (const fs::path& thread : current_threads()) {
        const std::string name = earlier.contains(thread) ? "" : name_of_thread(thread);
        if (name.empty()) continue;
        if (name == loader_name || std::ranges::count(earlier, name, name_of_thread) == 0) return true;
    }
    return false;
}

// The libraries that the project installs elsewhere or in an archive are a part of the installation, and can be very large.
bool is_part_of_installation(const plugin_version& version, const std::string& origin, const fs::path& library) {
    const bool is_bundled = std::ranges::count(packaged_types, name_in_file_name(version.file), &packaged_type::plugin) != 0;
    return is_bundled && (!library.lexically_normal().string().starts_with(origin) || is_archive_directory(fs::path{origin}.parent_path()));
}

// A child process reuses the copy that its host has made.
loaded_file private_library_at(const std::string& path, const plugin_version& version, bool needs_copy) {
    const auto inherited = std::ranges::find(version.companions, path, &loaded_file::path);
    if (inherited != version.companions.end()) return *inherited;
    elf_facts facts;
    (void)fault_in_file(path, facts);  // the loader has just accepted it
    loaded_file library{path, facts.identity, facts.build_id};
    if (needs_copy) library.copy = copy_of(library);
    return library;
}

void note_refusal(plugin_version& version, int error) {
    if (error != 0) version.exposure = "the system refuses to map a copy of it (" + std::generic_category().message(error) + ')';
}

// Copying the code is most of the work, so a start does not wait for it. Writers wait for the lease, which lasts until it is done.
int copy_and_detach_code(const dl_phdr_info& object, loaded_file& file, const std::shared_ptr<read_lease>& lease) {
    elf_facts facts;
    (void)fault_in_file(file.path, facts);  // the loader has just accepted it
    if (facts.identity == file.identity) file.copy = empty_copy(file.path);
    // The caller closes the copy if it refuses the plugin.
    const auto copy = std::make_shared<host::unique_fd>(::fcntl(file.copy, F_DUPFD_CLOEXEC, 0));
    const auto finish = [object, lease, copy, size = facts.mapped_size] {
        const bool is_filled = fill_and_seal(copy->get(), lease->descriptor(), size) == 0;
        return detach_code(object, copy->get(), is_filled);
    };
    return can_map_code(copy->get()) && run_detached(finish) ? 0 : finish();
}

void take_over_plugin(const dl_phdr_info& object, plugin_version& version, const std::shared_ptr<read_lease>& lease) {
    loaded_file& file = version.main;
    {
        const std::lock_guard lock{records().mutex};
        records().plugins[object.dlpi_addr] = file.identity;
    }
    if (version.exposure.empty()) note_refusal(version, detach_data(object));
    if (!version.exposure.empty()) {
        if (file.copy < 0) file.copy = copy_of(file);  // for isolated routes
    } else if (file.copy >= 0) {
        note_refusal(version, detach_code(object, file.copy, identity_of(file.path) == file.identity));
    } else {
        note_refusal(version, copy_and_detach_code(object, file, lease));
    }
}

void take_over_private_library(const dl_phdr_info& object, plugin_version& version, const std::string& origin) {
    const bool is_protected = !is_part_of_installation(version, origin, object.dlpi_name);
    const loaded_file library = private_library_at(object.dlpi_name, version, is_protected);
    if (is_protected && version.exposure.empty()) note_refusal(version, detach_data(object));
    if (is_protected && version.exposure.empty()) note_refusal(version, detach_code(object, library.copy, false));
    const std::lock_guard lock{records().mutex};
    records().private_libraries[object.dlpi_addr] = library;
}

loaded_library load_from_path(plugin_version& version, const file_identity& checked) {
    const auto lease = std::make_shared<read_lease>(version.main.path);
    const std::string thread_name = "load-" + std::to_string(::gettid());
    ::pthread_setname_np(::pthread_self(), thread_name.c_str());
    const std::set<fs::path> earlier_threads = current_threads();
    std::set<std::uintptr_t> earlier;
    for (const dl_phdr_info& object : loaded_objects()) earlier.insert(object.dlpi_addr);
    loaded_library library = open_by_loader(version.main.path);
    if (library.handle == nullptr) return library;

    // Such a thread could write to the library's data while that is being replaced.
    if (has_library_thread(earlier_threads, thread_name)) version.exposure = "it starts threads while it is being loaded";
    const std::string origin = fs::path{version.main.path}.remove_filename().string();
    for (const dl_phdr_info& object : loaded_objects()) {
        if (earlier.contains(object.dlpi_addr)) continue;
        if (object.dlpi_name == version.main.path)
            take_over_plugin(object, version, lease);
        else if (std::string_view{object.dlpi_name}.starts_with(origin))
            take_over_private_library(object, version, origin);
    }
    if (identity_of(version.main.path) != checked) return {nullptr, library.loader_name, changed_after_check};
    return library;
}

}  // namespace

loaded_library load_library_file(plugin_version& version, bool needs_copy) {
    version.exposure.clear();
    const file_identity checked = identity_of(version.main.path);
    loaded_library library = !needs_copy && can_load_from_path(version) ? load_from_path(version, checked) : load_from_copy(version);
    link_map* map = nullptr;
    if (library.handle != nullptr && ::dlinfo(library.handle, RTLD_DI_LINKMAP, static_cast<void*>(&map)) == 0)
        version.companions = private_libraries_of(*map);
    return library;
}

}  // namespace mqb::loading
