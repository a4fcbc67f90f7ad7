#include "alias_check.hpp"

#include "json/document.hpp"

#include <algorithm>

namespace mqb::elasticsearch {

void alias_check::note_write(std::string_view name, std::string_view index) {
    constexpr std::size_t max_aliases = 10'000;
    if (index.empty() || index == name) return;
    const auto known = write_indexes_.find(name);
    if (known != write_indexes_.end() && known->second == index) return;
    if (known == write_indexes_.end() && write_indexes_.size() == max_aliases) return;
    write_indexes_.insert_or_assign(std::string(name), index);
    if (std::ranges::count(unchecked_, name) == 0) unchecked_.emplace_back(name);
}

std::string alias_check::take_query() {
    std::string name = std::move(unchecked_.back());
    unchecked_.pop_back();
    return name;
}

void alias_check::report(std::string_view name, const http_client::response& response) const {
    if (response.status == 404 || response.failure == http_client::fault::cancelled) return;  // a pipeline can redirect documents
    json::document document;
    const json::node indexes = document.try_read(response.body);
    if (!response.is_success() || !indexes.is_object()) {
        host_.warn(sdk::join("cannot list the indexes of the alias ", name, " (status ", response.status,
                             "); if it has several, updates and deletes miss the older ones. The check needs view_index_metadata"));
        return;
    }
    if (indexes.size() < 2) return;
    host_.count("aliases_with_several_indexes", 1);
    host_.warn(sdk::join("the alias ", name, " has ", indexes.size(),
                         " indexes, but updates and deletes reach only its write index, so searches still find old and deleted documents; "
                         "write to one index, without rollover"));
}

}  // namespace mqb::elasticsearch
