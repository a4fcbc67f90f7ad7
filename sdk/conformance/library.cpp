#include "library.hpp"

#include "crash_trail.hpp"
#include "sdk/dropin/file_name.hpp"
#include "sdk/dropin/preset.hpp"

#define BOOST_DLL_USE_STD_FS  // without Boost.Filesystem
#include <boost/dll/shared_library.hpp>

#include <dlfcn.h>
#include <elf.h>
#include <unistd.h>

#include <cstring>
#include <deque>
#include <filesystem>
#include <fstream>
#include <mutex>
#include <stdexcept>

namespace mqb::conformance {
namespace {
std::mutex own_guard;
std::set<int> own_threads;

std::set<int> numbers_in(const char* folder) {
    std::set<int> out;
    std::error_code ignored;
    for (const auto& e : std::filesystem::directory_iterator(folder, ignored)) out.insert(std::atoi(e.path().filename().c_str()));
    return out;
}
// To open a pipe would wait for somebody who writes to it.
void require_regular(const std::string& path) {
    std::error_code ec;
    const auto status = std::filesystem::status(path, ec);
    if (std::filesystem::exists(status) && !std::filesystem::is_regular_file(status))
        fail(rules::loadable, path + " is not a regular file");
}
template <class T>
T at(const std::string& file, std::size_t offset) {
    T out;
    if (offset + sizeof out > file.size()) throw std::runtime_error("the file is truncated");
    std::memcpy(&out, file.data() + offset, sizeof out);
    return out;
}
const mqb_plugin* open_drop_in(const library& plugin) {
    if (plugin.runner.empty()) fail(rules::loadable, "no trusted libmqb_command.so is on the plugin search path; name it with --runner");
    const mqb_plugin host_side = as_known(library{plugin.runner}.open());
    dropin::runner offers;
    for (std::uint32_t i = 0; i < host_side.factory_count; ++i) offers.factories.push_back(as_known(host_side.factories[i]));
    offers.table = [&](std::string_view id) { return host_side.table ? host_side.table({id.data(), id.size()}) : nullptr; };
    try {
        return dropin::make_plugin(dropin::read_manifest(plugin.path), offers);
    } catch (const std::runtime_error& error) { fail(rules::loadable, plugin.path + ": " + error.what()); }
}
}  // namespace

bool library::is_drop_in() const { return dropin::is_manifest(path); }

const mqb_plugin* (*library::door() const)(void) {
    static auto* const loaded = new std::deque<boost::dll::shared_library>;  // never destroyed, because the host unloads no plugin either
    require_regular(path);
    mark("dlopen");
    std::error_code error;
    const boost::dll::shared_library& file = loaded->emplace_back(path, boost::dll::load_mode::rtld_now, error);
    if (error) fail(rules::loadable, dlerror());  // the code is the same for every cause
    name_in_crashes(path);
    const bool has_symbol = file.has("mqb_plugin_v1");
    mark(nullptr);
    if (!has_symbol) fail(rules::symbol, path + " has no symbol mqb_plugin_v1: " + dlerror());
    return &file.get<const mqb_plugin*()>("mqb_plugin_v1");
}

const mqb_plugin* library::open() const {
    if (linked) return linked;
    if (is_drop_in()) return open_drop_in(*this);
    auto* call = door();
    const mqb_plugin* p = enter("mqb_plugin_v1", [&] { return call(); });
    if (!p) fail(rules::looking, "mqb_plugin_v1 returned null");
    return p;
}

std::string as_string(mqb_text t) { return t.size ? std::string(t.data, t.size) : std::string(); }

std::vector<std::string> exported_symbols(const std::string& path) {
    require_regular(path);
    std::ifstream in(path, std::ios::binary);
    if (!in) throw std::runtime_error("cannot be read");
    std::string file(std::filesystem::file_size(path), '\0');
    if (!in.read(file.data(), std::ssize(file))) throw std::runtime_error("cannot be read");
    const auto head = at<Elf64_Ehdr>(file, 0);
    if (std::memcmp(head.e_ident, ELFMAG, SELFMAG) != 0 || head.e_ident[EI_CLASS] != ELFCLASS64)
        throw std::runtime_error("not a 64-bit ELF file");
    std::vector<std::string> names;
    for (unsigned i = 0; i < head.e_shnum; ++i) {
        const auto section = at<Elf64_Shdr>(file, head.e_shoff + i * head.e_shentsize);
        if (section.sh_type != SHT_DYNSYM) continue;
        const auto strings = at<Elf64_Shdr>(file, head.e_shoff + section.sh_link * head.e_shentsize);
        for (std::size_t k = 0; k + sizeof(Elf64_Sym) <= section.sh_size; k += sizeof(Elf64_Sym)) {
            const auto symbol = at<Elf64_Sym>(file, section.sh_offset + k);
            if (symbol.st_shndx == SHN_UNDEF || symbol.st_shndx == SHN_ABS || ELF64_ST_BIND(symbol.st_info) == STB_LOCAL) continue;
            const std::size_t from = strings.sh_offset + symbol.st_name;
            if (from >= file.size()) throw std::runtime_error("the file is truncated");
            names.emplace_back(file.data() + from, strnlen(file.data() + from, file.size() - from));
        }
    }
    return names;
}

std::set<int> threads_now() {
    std::set<int> all = numbers_in("/proc/self/task");
    std::lock_guard lock(own_guard);
    for (int t : own_threads) all.erase(t);
    return all;
}
void this_thread_is_the_kits() {
    std::lock_guard lock(own_guard);
    own_threads.insert(gettid());
}
int descriptors_now() { return static_cast<int>(numbers_in("/proc/self/fd").size()); }

}  // namespace mqb::conformance
