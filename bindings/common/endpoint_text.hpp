// Reads the endpoint of a publisher or a consumer from YAML or JSON.
#pragma once

#include "core/result.hpp"
#include "embedding/endpoint.hpp"

#include <string>

namespace mqb::bindings {

struct written_endpoint {
    embedding::endpoint endpoint;
    int edition = 1;
};

// Without a name, the document is the endpoint. With one, the endpoint is that entry of `endpoints`, `publishers` or `consumers`.
[[nodiscard]] core::result<written_endpoint> read_endpoint(const std::string& text, const std::string& file_name, const std::string& name,
                                                           int default_edition);

}  // namespace mqb::bindings
