// The rules by which stream items become metadata, and metadata becomes headers.
#pragma once

#include "http_client/transfer.hpp"
#include "item_splitter.hpp"
#include "net/headers.hpp"

#include <mqb/sdk/broker/plain_headers.hpp>

namespace mqb::http {

namespace keys {
inline constexpr std::string_view method = "http_method", path = "http_path", query = "http_query", version = "http_version",
                                  status = "http_status_code", trailer_prefix = "http_trailer.", correlation_id = "correlation_id";
inline constexpr std::string_view renamed_prefix = "http.header.";
// Outputs do not send `mqb.src.` entries on.
inline constexpr std::string_view credential_prefix = "mqb.src.http_", unmasked_query = "mqb.src.http_query";
}  // namespace keys

// True for a key of the endpoint or the host, which a header must not pass for.
bool is_own_key(std::string_view key) noexcept;

// The metadata that is left with `plain_headers`. A header with an original name gets it after keys::renamed_prefix.
sdk::metadata_block plain_metadata(sdk::metadata_view metadata, sdk::broker::omissions& left_out);
// Appends the metadata that can be sent as headers, with names in lower case, except for entries that `unchanged` has too.
void add_outgoing_headers(sdk::metadata_block& to, sdk::metadata_view metadata, sdk::metadata_view unchanged,
                          sdk::broker::omissions& left_out);
// Appends one header, unless its name or value is not valid.
void add_checked_header(sdk::metadata_block& to, std::string_view name, const sdk::metadata_entry& value, sdk::broker::omissions& left_out);
// The Content-Type that the metadata gives under the header's name or the standard key. Empty if it has no valid one.
std::string_view content_type_of(sdk::metadata_view metadata) noexcept;

// For the value of Content-Type, or the first suitable type of Accept.
std::optional<item_format> item_format_of(std::string_view media_types) noexcept;
// For a received body. The option `stream_format` overrides its Content-Type.
std::optional<item_format> stream_format_of(sdk::metadata_view headers, const std::optional<std::string>& configured);
inline std::string_view name_of(item_format format) noexcept { return format == item_format::sse ? "sse" : "ndjson"; }
// What all the items of a stream share.
sdk::metadata_block stream_metadata(sdk::metadata_view base, std::string_view stream_id, std::string_view format);
sdk::metadata_block item_metadata(const sdk::metadata_block& of_stream, std::uint64_t index, const item& one);

}  // namespace mqb::http
