// Finds aliases of several indexes. A write by id reaches only the write index, so the document stays in the others.
#pragma once

#include "http_client/transfer.hpp"

#include <mqb/sdk/host.hpp>

#include <map>
#include <vector>

namespace mqb::elasticsearch {

// An alias is looked up whenever a write reveals a new write index, as after a rollover. Threads: one.
class alias_check {
public:
    explicit alias_check(sdk::host_ref host) : host_(host) {}

    // The server has applied a write for `name` to `index`.
    void note_write(std::string_view name, std::string_view index);

    bool has_query() const noexcept { return !unchecked_.empty(); }
    std::string take_query();
    // Takes the response to NAME/_alias.
    void report(std::string_view name, const http_client::response& response) const;

private:
    sdk::host_ref host_;
    std::map<std::string, std::string, std::less<>> write_indexes_;
    std::vector<std::string> unchecked_;
};

}  // namespace mqb::elasticsearch
