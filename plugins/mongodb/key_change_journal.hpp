// Saves the old document of a key change in the collection mqb_key_changes, before the change deletes it.
//
// That document has the only copy of the row's unchanged values. When the change is repeated, its old id may be gone or belong to
// another row. An entry is therefore named after the change, and never overwritten.
#pragma once

#include "client.hpp"

namespace mqb::mongodb {

// Throws only disconnected. Any other failure is a warning, because most key changes need no entry. Threads: one.
class key_change_journal {
public:
    key_change_journal(sdk::host_ref host, std::function<const client&()> server) : host_(host), server_(std::move(server)) {}

    void save(const document& entry_id, const document& content);
    // Empty if there is no such entry.
    document load(const document& entry_id);

private:
    void create_expiry_index() const;
    void warn_once(const sdk::failure& error);

    const sdk::host_ref host_;
    const std::function<const client&()> server_;
    bool has_index_ = false, has_warned_ = false;
};

}  // namespace mqb::mongodb
