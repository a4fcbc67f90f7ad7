// One table of a store or of the state server, read and written in pages.
#pragma once

#include "host/config/state_inventory.hpp"
#include "host/state/state_server.hpp"
#include "host/tools/state/idle_route.hpp"

namespace mqb::host::state_tools {

using entry_page = std::vector<state::server_entry>;
inline constexpr std::uint32_t page_entries = 128;

// Reading does not create a missing store. Errors: std::runtime_error.
class entry_table {
public:
    entry_table(state::state_server& server, std::string name) : server_(&server), name_(std::move(name)) {}
    entry_table(idle_route& store_host, config::state_item item) : store_host_(&store_host), item_(std::move(item)) {}
    ~entry_table();
    entry_table(const entry_table&) = delete;
    entry_table& operator=(const entry_table&) = delete;

    // Creates a missing store.
    void connect();
    // In key order, and empty at the end.
    [[nodiscard]] entry_page read(const std::string& after = {}, const std::string& prefix = {});
    // Durable when it returns.
    void put(const entry_page& page);
    void remove(const entry_page& page) { write(page, core::store_verb::remove); }
    void clear();

private:
    void write(const entry_page& page, core::store_verb verb);
    void write_to_server(const entry_page& page, core::store_verb verb);

    state::state_server* server_ = nullptr;  // null for a store
    std::string name_;
    idle_route* store_host_ = nullptr;
    config::state_item item_;
    std::unique_ptr<core::store> store_;
};

// Writes what the file system of this path has buffered to its disk.
void sync_file_system(const std::string& path);

}  // namespace mqb::host::state_tools
