// Converts the values of a document to the BSON types that match the types of its message (docs/details/types.md).
#pragma once

#include "document.hpp"
#include "json/document.hpp"
#include "types/plain_values.hpp"
#include "types/schema_cache.hpp"

#include <mqb/sdk/host.hpp>
#include <mqb/sdk/message.hpp>

#include <functional>

namespace mqb::mongodb {

// Errors: rejected. Threads: one.
class type_applier {
public:
    using parser = std::function<document(std::string_view json)>;

    explicit type_applier(sdk::host_ref host) : host_(host) {}

    // `row` is the message's JSON object, and `parse` converts such a text. Nothing if the message has no types.
    // The field `_id` is only decoded. Callers take it from `row`, so that types never change a document's identity.
    std::optional<document> apply(sdk::message_view message, std::string_view row, const parser& parse);

private:
    document convert_members(value stored, const json::node& written, const types::field& parent, const std::string& path);
    // Absent if the value stays as it is. It may borrow from `bytes_`.
    value convert_scalar(const json::node& written, const types::value_type& type, const std::string& path);
    value date_of(const json::node& written, types::type_kind kind, const std::string& path);

    const sdk::host_ref host_;
    types::schema_cache<types::schema> schemas_;
    json::document json_;
    std::string plain_, bytes_;
    bool has_warned_of_precision_ = false;
};

}  // namespace mqb::mongodb
