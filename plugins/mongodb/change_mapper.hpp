// Turns a captured change, a Debezium event or a tombstone into writes by `_id`.
#pragma once

#include "change_write.hpp"
#include "changes/reader.hpp"
#include "config.hpp"
#include "json/document.hpp"
#include "key_change_journal.hpp"
#include "typed_document.hpp"

#include <map>
#include <set>

namespace mqb::mongodb {

// Each write replaces or deletes whole documents, so a replay in order ends in the same state. An id is a document {_id: VALUE}.
// Errors: rejected. Threads: one.
class change_mapper {
public:
    // Returns the matching document after all earlier writes, or an empty one.
    using finder = std::function<document(const document& filter)>;

    change_mapper(sdk::host_ref host, const config& settings, key_change_journal& journal);

    // False if the message needs no write.
    bool read(sdk::message_view message);
    // Notices a second source table for the collection of the message that was read last.
    void check_collection(const std::string& collection);
    // At least one write for the message that was read last.
    std::vector<change_write> writes(sdk::message_view message, const std::string& collection, const finder& find);

private:
    bool admits_tombstone() const;
    bool admits_truncate() const;
    void check_source(sdk::message_view message);
    document parse(std::string_view json);
    document id_of_key(const document& key) const;
    document id_of(sdk::message_view message, const document& row, std::string_view key);
    document old_id_of(std::string_view old_key);
    document deletion_filter(sdk::message_view message, const changes::row_values& values);
    std::vector<change_write> replacement_writes(sdk::message_view message, const changes::row_values& values, const finder& find);
    document previous_version(const document& id, const document& old_id, const finder& find) const;
    document journal_id_of(sdk::message_view message, value old_id);
    document unchanged_source(sdk::message_view message, const document& id, const document& old_id, std::span<const std::string> unchanged,
                              const finder& find);
    void warn_once(const std::string& text);
    std::string source_table() const;

    const sdk::host_ref host_;
    const config& config_;
    key_change_journal& journal_;
    changes::reader reader_;
    json::document_pool json_;
    type_applier types_{host_};
    changes::change change_;
    std::string collection_;  // of that change
    // What the delete of the last key change removed, for the values that the new row may lack.
    document moved_;
    std::string moved_table_;
    std::map<std::string, std::string> source_tables_;  // by collection
    std::set<std::string> warnings_;
    bool follows_delete_ = false;
};

}  // namespace mqb::mongodb
