// Recognizes the credentials among headers, and keeps those of a message from leaving over HTTP.
#pragma once

#include <mqb/sdk/broker/headers.hpp>

namespace mqb::http {

// These take a name in lower case.
bool is_credential(std::string_view name) noexcept;
// Browsers and reverse proxies repeat a URL, with its query, in these headers.
bool repeats_url(std::string_view name) noexcept;

// Masks the credentials in the query, unless `kept` lists their names.
std::string masked_url(std::string_view url, std::span<const std::string> kept);

// Appends a header unless it is a credential that `kept` does not list. A header that repeats a URL is masked instead.
void add_without_credentials(sdk::metadata_block& to, const sdk::metadata_entry& header, std::span<const std::string> kept,
                             sdk::broker::omissions& left_out);

}  // namespace mqb::http
