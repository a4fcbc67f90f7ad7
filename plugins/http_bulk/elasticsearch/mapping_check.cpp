#include "mapping_check.hpp"

#include "responses.hpp"

#include <mqb/sdk/status.hpp>

namespace mqb::elasticsearch {

void mapping_check::note_fraction(std::string_view index, std::string_view path) {
    constexpr std::size_t max_fields = 1000;
    constexpr std::size_t max_query_bytes = 1000;  // encoded, they fit the server's request line of 4 KiB
    if (count_ == max_fields || path.empty() || path.size() > max_query_bytes) return;
    if (const auto fields = noted_.find(index); fields != noted_.end() && fields->second.contains(path)) return;
    noted_[std::string(index)].emplace(path);
    ++count_;
    if (has_query() && unchecked_.back().index == index && unchecked_.back().paths.size() + path.size() < max_query_bytes)
        unchecked_.back().paths.append(",").append(path);
    else
        unchecked_.push_back({std::string(index), std::string(path)});
}

mapping_check::query mapping_check::take_query() {
    query next = std::move(unchecked_.back());
    unchecked_.pop_back();
    return next;
}

void mapping_check::report(std::string_view index, std::string_view response) const try {
    for (const std::string& path : read_integer_fields(response))
        host_.warn(sdk::join("the field \"", path, "\" of the index ", index,
                             " has an integer type and receives fractions, which searches and aggregations ignore; reindex with the type "
                             "double or scaled_float"));
} catch (const sdk::failure&) {
    // The documents are stored, and a writer may lack the privilege to read the mapping.
}

}  // namespace mqb::elasticsearch
