#include "host/tools/state/parked_files.hpp"

#include "host/tools/state/file_blocks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace mqb::host::state_tools {

namespace {

std::string parked_key(const std::string& suffix, std::uint64_t block) { return fmt::format("{}{}{:012}", suffix, '\0', block); }

std::vector<std::string> parked_suffixes(entry_table& table) {
    std::vector<std::string> suffixes;
    for (entry_page page = table.read(); !page.empty(); page = table.read(suffixes.back() + '\1')) {
        const std::string& key = page.front().key;
        suffixes.push_back(key.substr(0, key.find('\0')));
    }
    return suffixes;
}

void download_parked_file(entry_table& table, const std::string& suffix, const std::string& target) {
    const std::string prefix = suffix + '\0';
    std::uint64_t number = 0;
    for (entry_page page = table.read({}, prefix); !page.empty(); page = table.read(page.back().key, prefix))
        for (const state::server_entry& block : page) {
            if (block.key != parked_key(suffix, number) || !stays_in_path(suffix))
                throw checkpoint_error(target + ": its copy on the state server is damaged; restore a backup");
            if (number == 0) std::filesystem::remove(target);
            append_block(target, block.value);
            ++number;
        }
}

}  // namespace

void park_files(entry_table& table, const std::string& root, const std::vector<std::filesystem::path>& files) {
    table.clear();
    entry_page page;
    for (const std::filesystem::path& file : files) {
        std::uint64_t number = 0;
        read_blocks(root, file.string(), [&](const std::string& suffix, std::string_view block) {
            page.push_back({parked_key(suffix, number++), std::string{block}});
            if (page.size() == page_entries) table.put(std::exchange(page, {}));
        });
    }
    table.put(page);
}

bool unpark_files(entry_table& table, const std::string& root) {
    const std::vector<std::string> suffixes = parked_suffixes(table);
    if (std::ranges::any_of(suffixes, [&](const std::string& suffix) { return std::filesystem::exists(root + suffix); })) return false;
    const auto staged = [&](const std::string& suffix) { return root + suffix + ".new"; };
    for (const std::string& suffix : suffixes) download_parked_file(table, suffix, staged(suffix));
    sync_file_system(root);
    for (const std::string& suffix : suffixes) std::filesystem::rename(staged(suffix), root + suffix);
    sync_file_system(root);
    return true;
}

}  // namespace mqb::host::state_tools
