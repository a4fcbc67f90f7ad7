// Derives a document's `_id` from a key or a row. An empty result means that there is none. Errors: rejected.
#pragma once

#include "json/document.hpp"

namespace mqb::elasticsearch {

// A key of one field gives that field's value, so {"_id":{"$oid":"65f…"}} gives 65f…. A key of several fields gives a JSON object with
// the fields sorted by name, because their order differs between producers.
std::string id_of_key(json::document_pool& json, std::string_view key);
// `path` has dots between the levels.
std::string id_at_path(json::document_pool& json, std::string_view object, std::string_view path);

}  // namespace mqb::elasticsearch
