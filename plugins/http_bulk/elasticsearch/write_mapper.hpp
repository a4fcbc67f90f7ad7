// Decides what a message does to an index.
#pragma once

#include "config.hpp"
#include "document_scanner.hpp"

#include "changes/reader.hpp"
#include "json/document.hpp"

#include <mqb/sdk/broker/destination.hpp>

#include <set>

namespace mqb::elasticsearch {

// A string that does not apply is empty.
struct document_write {
    enum class effect : std::uint8_t { none, store, remove, truncate };

    std::string_view index, document;
    std::string id, routing, version;
    std::string old_id;                      // if the key has changed
    std::string journal_id;                  // the same for all messages of a key change, and on redelivery
    std::span<const std::string> unchanged;  // fields that `document` lacks, and that keep their stored values
    effect kind = effect::none;
    bool has_inferred_id = false;  // it is the field `id`, and nothing in the route says that messages should merge
    bool has_key = false;          // other messages can have this id
    bool is_change = false;        // of a captured row
    bool deletes_old_id = false;
    bool precedes_new_key = false;  // a delete whose document follows under another id
};

// Threads: one.
class write_mapper {
public:
    using fraction_handler = std::function<void(std::string_view index, std::string_view path)>;

    write_mapper(sdk::host_ref host, const config& settings, fraction_handler on_fraction);

    // Valid until the next call, and while the message is. Throws rejected.
    const document_write& map(sdk::message_view message);

private:
    void apply_operation_option(sdk::message_view message);
    document_write::effect effect_of_change();
    bool admits_tombstone() const;
    bool admits_truncate() const;
    void check_source_table(sdk::message_view message);
    void map_document(sdk::message_view message);
    void check_id_source(const changes::row_values& values);
    void check_template(std::string_view option, const sdk::name_field& field, std::string_view current, sdk::message_view message,
                        const changes::row_values& values);
    void assign_id(sdk::message_view message, const changes::row_values& values, const scanned_document& document);
    std::string id_of_message_key(std::string_view key);
    std::string old_id_of(const changes::row_values& values);
    std::string journal_id_of(sdk::message_view message, std::string_view old_id);
    void assign_journal_id(sdk::message_view message);
    void assign_version(sdk::message_view message, const scanned_document& document);
    std::string_view without_id_member(std::string_view document);
    void render(std::string_view option, const sdk::name_field& field, sdk::message_view message, std::string& text) const;
    void warn_once(const std::string& text);

    sdk::host_ref host_;
    const config& config_;
    std::string id_path_;
    sdk::broker::destination indexes_;
    changes::reader reader_;
    json::document_pool json_;
    document_scanner scanner_;
    std::set<std::string> warnings_;
    std::map<std::string, std::pair<std::string, std::string>, std::less<>> source_tables_;  // schema and table, by index
    changes::change change_;
    document_write write_;
    std::string operation_, stripped_, old_name_;
    bool follows_delete_ = false;
};

}  // namespace mqb::elasticsearch
