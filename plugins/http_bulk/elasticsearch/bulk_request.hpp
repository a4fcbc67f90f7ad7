// Builds the body of one request to _bulk.
#pragma once

#include "responses.hpp"
#include "write_mapper.hpp"

#include <deque>

namespace mqb::elasticsearch {

// The documents that recent key changes have deleted, newest first. They supply unchanged values where the journal cannot.
struct moved_document {
    std::string address, source;
};
using moved_documents = std::deque<moved_document>;

struct document_lookup {
    std::string address = {}, journal_id = {};
    std::string source = {};  // empty if the document does not exist
    bool is_moved = false;

    bool is_journaled() const noexcept { return !journal_id.empty(); }
};

// A write with unchanged fields leaves a gap in the body, which `fill_gaps` closes with values from a request to _mget.
// That lookup precedes the whole request, so it must not read a document that an earlier action of the request changes.
class bulk_request {
public:
    explicit bulk_request(const config& settings) : config_(settings) {}

    // False if the write has to wait for the next request. An empty request takes any write but a truncate.
    bool add(const document_write& write, std::size_t message);

    bool needs_lookup() const noexcept { return !lookups_.empty(); }
    std::string lookup_body() const;
    // Throws retry_later.
    void read_lookups(std::string_view response);
    std::span<document_lookup> lookups() noexcept { return lookups_; }
    // Returns the number of documents whose unchanged values were not found.
    std::int64_t fill_gaps(moved_documents& moved);

    std::string& body() noexcept { return body_; }
    std::span<const action> actions() const noexcept { return actions_; }
    std::span<const std::size_t> messages() const noexcept { return messages_; }  // of each action
    // Whether a write must find the document that an earlier one has stored.
    bool replaces_documents() const noexcept { return replaces_documents_; }
    // These two take the body as it was sent. The first takes the position of an action, and the second is batch::target_of.
    std::string_view index_of(std::size_t position, std::string_view body) const;
    std::optional<std::string> target_of(std::size_t message, std::string_view body) const;
    // The number of messages with an inferred id that met an existing document. `items` has the result of each action.
    std::int64_t merged_messages(std::span<const item_result> items) const;

private:
    struct gap {
        std::size_t offset = 0;  // behind the document's last member
        std::size_t first_lookup = 0;
        std::vector<std::string> fields;
        bool has_old_id = false;  // in the next lookup
    };

    void append_address(const document_write& write, std::string_view id, std::string& json) const;
    bool has_room_for(const document_write& write) const noexcept;
    bool add_lookups(const document_write& write);
    void add_action(action kind, const document_write& write, std::string_view id, std::size_t message);
    std::string_view previous_source(const gap& place, const moved_documents& moved) const;

    const config& config_;
    std::string body_;
    std::vector<action> actions_;
    std::vector<std::size_t> messages_;
    std::vector<std::size_t> inferred_actions_;                   // the indexes of the actions with an inferred id
    std::vector<std::pair<std::size_t, std::size_t>> addresses_;  // of each action: offset and size in the body
    std::vector<document_lookup> lookups_;
    std::vector<gap> gaps_;
    std::vector<bool> has_key_;  // of each action
    bool replaces_documents_ = false;
};

}  // namespace mqb::elasticsearch
