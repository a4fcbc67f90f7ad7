// Reads the endpoint of a publisher or a consumer from YAML or JSON.
#pragma once

#include "core/nested.hpp"
#include "core/result.hpp"
#include "embedding/endpoint.hpp"

#include <string>
#include <vector>

namespace mqb::bindings {

struct endpoint_source {
    std::string text;
    std::string file_name;
    std::string name;  // of an entry of `endpoints`, `publishers` or `consumers`; empty if the document is the endpoint
    core::side side;
    bool requests_dialect;  // it is mq-bridge's even without a mark
};

struct written_endpoint {
    embedding::endpoint endpoint;  // in our language
    bool states_edition = false;
    std::string dialect_note = {};  // empty unless it was translated
    std::vector<std::string> warnings = {};
};

[[nodiscard]] core::result<written_endpoint> read_endpoint(const endpoint_source& source);

}  // namespace mqb::bindings
