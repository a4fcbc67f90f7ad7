// Turns a message into an item of a write request.
#pragma once

#include "changes/reader.hpp"
#include "write/settings.hpp"

namespace mqb::http_bulk {

enum class write_kind : std::uint8_t { upsert, update, remove, truncate, skip };

struct write_item {
    std::string text;    // the document with its action, or the id to delete
    std::string old_id;  // after a key change: the id to delete as well
    write_kind kind = write_kind::skip;
};

// The settings must outlive it. Threads: one.
class write_encoder {
public:
    write_encoder(sdk::host_ref host, const write_settings& requests, const change_settings& rules);

    // The result is valid until the next call. Throws rejected.
    const write_item& encode(sdk::message_view message);

    // Until the id field is known, `encode` assumes that the index is empty.
    bool knows_id_field() const noexcept { return knows_id_field_; }
    bool needs_id_field(sdk::message_view message);
    void set_id_field(std::string name);

private:
    changes::operation operation_of(sdk::message_view message, changes::operation captured);
    void encode_truncate(const changes::change& change);
    void encode_delete(bool is_tombstone);
    void encode_row(sdk::message_view message, const changes::change& change);
    bool has_other_id_before(const changes::row_values& values);
    void encode_old_id(const changes::row_values& values);
    void encode_document(const upsert_settings& request, const mqb_message& message);
    std::string_view checked_document(std::string_view payload);
    void refuse_ignored_fields(const json::node& document) const;
    void report_merge(std::string_view column);
    void report_partial_key(const changes::row_values& values);
    // As JSON, and valid until the parser is used again. Empty unless it is a string or a number.
    std::string_view id_in(std::string_view object);
    std::string id_item(std::string_view id) const;

    sdk::host_ref host_;
    const write_settings& requests_;
    const change_settings& rules_;
    std::string id_field_;
    changes::reader reader_;
    json::document parser_;
    write_item item_;
    std::string rendered_, rewritten_;
    bool knows_id_field_ = requests_.index_path.empty();
    bool has_reported_merge_ = false;
    bool has_reported_partial_key_ = false;
};

}  // namespace mqb::http_bulk
