// Saves the old document of each key change in an index of its own, before the change deletes it.
//
// That document has the only copy of the row's unchanged values. When the change is repeated, its old id may be gone or belong to
// another row. An entry is therefore named after the change, and never overwritten.
#pragma once

#include "bulk_request.hpp"

namespace mqb::elasticsearch::journal {

inline constexpr std::string_view index_path = "/mqb_key_changes";
inline constexpr std::string_view index_definition = R"({"settings":{"number_of_shards":1,"auto_expand_replicas":"0-1","hidden":true},)"
                                                     R"("mappings":{"dynamic":false,"properties":{"saved_at":{"type":"long"}}}})";

// For _mget. Empty if no lookup has a journal id.
std::string read_body(std::span<const document_lookup> lookups);
// Replaces the source of each lookup that has an entry. Returns the lookups that are still to be saved. Throws retry_later.
std::vector<const document_lookup*> restore(std::string_view response, std::span<document_lookup> lookups);
// For _bulk, with one create for each lookup.
std::string write_body(std::span<const document_lookup* const> lookups);
// For _delete_by_query.
std::string expiry_body();
// The server does not let this client use the journal, so that a retry is futile.
bool is_refused(int status, std::string_view response) noexcept;

}  // namespace mqb::elasticsearch::journal
