// stored_form: a message as a document, and a document as a message.
#pragma once

#include "element_list.hpp"
#include "extended_json.hpp"
#include "typed_document.hpp"

#include <mqb/sdk/broker/headers.hpp>

namespace mqb::mongodb {

// Threads: one.
class document_writer {
public:
    document_writer(sdk::host_ref host, const config& with) : host_(host), config_(with) {}
    // Valid until the next call. With an address it has an `_id` of its own. Throws rejected.
    value of(sdk::message_view message, const broker::addressing* address);
    // Counts the headers that the document of this message lacks.
    void count_left_out(sdk::message_view message);

private:
    void add_id(sdk::message_view message, const std::optional<parsed_json>& parsed);
    std::optional<std::string> add_metadata(sdk::message_view message, const broker::addressing* address);
    void add_fields(sdk::message_view message, value fields);
    void wrap(sdk::message_view message, const broker::addressing* address);

    const sdk::host_ref host_;
    const config& config_;
    broker::omissions left_out_{host_};
    type_applier types_{host_};
    element_list whole_, metadata_;
    std::vector<std::pair<std::string_view, sdk::metadata_entry>> headers_;
    std::string text_;
};

// Threads: one.
class document_reader {
public:
    document_reader(sdk::host_ref host, const config& with) : config_(with), left_out_(host) {}
    // One that cannot be a text is a broken record, with its BSON. The payload may borrow from the document.
    void read(value stored);

    broker::arrival head;
    std::string_view payload;

private:
    void unwrap(value stored);
    std::string_view as_json(value content, json_style style);

    const config& config_;
    broker::omissions left_out_;
    std::string text_;
};

}  // namespace mqb::mongodb
