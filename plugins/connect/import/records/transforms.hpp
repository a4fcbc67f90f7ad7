// Reads a connector's transforms and predicates, and checks them with the code that will run them.
#pragma once

#include "../connector.hpp"
#include "connect/transform.hpp"

namespace mqb::connect_import {

struct imported_transform {
    /// The entry for the connect middleware.
    node entry;
    /// Its `uses` includes that of the predicate.
    connect::step step;
    /// An unconditional RegexRouter, which the importer can apply to a fixed topic.
    bool is_plain_router = false;
};

std::vector<imported_transform> take_transforms(connector& subject);

}  // namespace mqb::connect_import
