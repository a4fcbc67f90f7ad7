// Link headers, and the URLs that a server names.
#pragma once

#include <mqb/sdk/metadata.hpp>

#include <optional>
#include <string>

namespace mqb::http_pages {

// The target with the relation `next` in one value of Link (RFC 8288), or in any Link header. Throws rejected for a malformed
// value that may name one.
std::optional<std::string_view> next_link(std::string_view value);
std::optional<std::string_view> next_link(sdk::metadata_view headers);

// These throw rejected, and no error repeats a path or a query.

// An absolute http or https URL, without a user, a password or a fragment.
std::string resolve_url(const std::string& base, std::string_view reference);
// scheme://host:port, in lower case.
std::string origin_of(const std::string& url);

// Removes the query parameters that repeat a credential of the configured URL.
std::string without_credentials(const std::string& url, const std::string& configured);
// Adds the user, the password and the credential parameters of the configured URL to a result of resolve_url.
std::string with_credentials(std::string url, const std::string& configured);

}  // namespace mqb::http_pages
