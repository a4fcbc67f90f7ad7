#include "host/tools/state/entry_table.hpp"

#include "host/server/state/state_record.hpp"
#include "host/unique_fd.hpp"

#include <fcntl.h>
#include <algorithm>
#include <utility>

namespace mqb::host::state_tools {

namespace {

core::store_entry borrowed_entry(core::store_verb verb, const std::string& key, const std::string& value) {
    core::store_entry entry;
    entry.verb = verb;
    entry.key = {key.data(), key.size()};
    entry.value = {reinterpret_cast<const std::uint8_t*>(value.data()), value.size()};
    return entry;
}

}  // namespace

// It opens a directory, because closing a descriptor of a SQLite file would release this process's locks on it.
void sync_file_system(const std::string& path) {
    std::filesystem::path folder = std::filesystem::absolute(path);
    while (!std::filesystem::is_directory(folder)) folder = folder.parent_path();
    const unique_fd file{::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)};
    if (file.get() < 0 || ::syncfs(file.get()) != 0) throw std::system_error(errno, std::generic_category(), path);
}

entry_table::~entry_table() {
    if (store_) store_host_->close_store(*store_);
}

void entry_table::connect() {
    if (server_ == nullptr && !store_) store_ = store_host_->connect_store(*item_.store);
}

entry_page entry_table::read(const std::string& after, const std::string& prefix) {
    if (server_ != nullptr) return server_->scan(name_, prefix, after, page_entries).value();
    entry_page page;
    if (!item_.local_path.empty() && !path_has_state(item_.local_path)) return page;
    connect();
    core::store_entry scan = borrowed_entry(core::store_verb::scan, prefix, after);
    scan.limit = page_entries;
    page = store_host_->apply_all(*store_, item_.path, std::span<const core::store_entry>{&scan, 1});
    std::ranges::sort(page, {}, &state::server_entry::key);
    // A scan of an embedded store begins after the empty key.
    const bool has_empty_key = !page.empty() && page.front().key.empty();
    if (has_empty_key || item_.local_path.empty() || !after.empty() || !prefix.empty()) return page;
    const core::store_entry lookup = borrowed_entry(core::store_verb::get, prefix, after);
    const entry_page found = store_host_->apply_all(*store_, item_.path, std::span<const core::store_entry>{&lookup, 1});
    page.insert(page.begin(), found.begin(), found.end());
    return page;
}

void entry_table::put(const entry_page& page) {
    write(page, core::store_verb::put);
    if (!page.empty() && !item_.local_path.empty()) sync_file_system(item_.local_path);
}

void entry_table::clear() {
    if (server_ != nullptr) {
        const state::server_operation operation{state::server_verb::clear, name_};
        server_->transact({operation}).value();
        return;
    }
    for (entry_page page = read(); !page.empty(); page = read(page.back().key)) remove(page);
}

void entry_table::write(const entry_page& page, core::store_verb verb) {
    if (page.empty()) return;
    if (server_ != nullptr) return write_to_server(page, verb);
    connect();
    std::vector<core::store_entry> entries;
    entries.reserve(page.size());
    for (const state::server_entry& source : page) {
        entries.push_back(borrowed_entry(verb, source.key, source.value));
        entries.back().expiry_ns = source.expires_in_ns;
    }
    store_host_->apply_all(*store_, item_.path, entries);
}

void entry_table::write_to_server(const entry_page& page, core::store_verb verb) {
    constexpr std::size_t transaction_bytes = 4U << 20U;
    std::vector<state::server_operation> operations;
    std::size_t bytes = 0;
    for (const state::server_entry& source : page) {
        state::server_operation operation{state::server_verb::remove, name_, source.key};
        if (verb == core::store_verb::put) {
            operation.verb = state::server_verb::put;
            operation.value = source.value;
            operation.expiry_ns = source.expires_in_ns;
        }
        bytes += operation.value.size();
        operations.push_back(std::move(operation));
        if (bytes < transaction_bytes && &source != &page.back()) continue;
        const state::server_reply reply = server_->transact(std::exchange(operations, {})).value();
        if (!reply.is_committed) throw checkpoint_error("the state server did not write " + name_);
        bytes = 0;
    }
}

}  // namespace mqb::host::state_tools
