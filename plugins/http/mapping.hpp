// The rules by which headers and stream items become metadata, and metadata becomes headers.
#pragma once

#include "http_client/transfer.hpp"
#include "item_splitter.hpp"
#include "net/headers.hpp"

#include <mqb/sdk/broker/headers.hpp>

namespace mqb::http {

namespace keys {
inline constexpr std::string_view method = "http_method", path = "http_path", query = "http_query", version = "http_version",
                                  status = "http_status_code", trailer_prefix = "http_trailer.", correlation_id = "correlation_id";
}  // namespace keys

// For a header name in lower case. A name that could pass for one of the endpoint's or the host's keys gets a prefix.
void add_header(sdk::metadata_block& to, std::string_view name, std::string_view value);
// The same, but a credential goes under `mqb.src.`, which no output sends on.
void add_incoming_header(sdk::metadata_block& to, std::string_view name, std::string_view value);

// The status, version and headers of a response. Several Set-Cookie headers become one value with a line for each.
sdk::metadata_block response_metadata(const http_client::response& response, bool hides_credentials);

// Appends the metadata that can be sent as headers, with names in lower case, except for entries that `unchanged` has too.
void add_outgoing_headers(sdk::metadata_block& to, sdk::metadata_view metadata, sdk::metadata_view unchanged,
                          sdk::broker::omissions& left_out);
// Appends one header, unless its name or value is not valid.
void add_checked_header(sdk::metadata_block& to, std::string_view name, const sdk::metadata_entry& value, sdk::broker::omissions& left_out);
// The Content-Type that the metadata gives under the header's name or the standard key. Empty if it has no valid one.
std::string_view content_type_of(sdk::metadata_view metadata) noexcept;

// For the value of Content-Type, or the first suitable type of Accept.
std::optional<item_format> item_format_of(std::string_view media_types) noexcept;
// What all the items of a stream share.
sdk::metadata_block stream_metadata(sdk::metadata_view base, std::string_view stream_id, item_format format);
sdk::metadata_block item_metadata(const sdk::metadata_block& of_stream, std::uint64_t index, const item& one);

}  // namespace mqb::http
