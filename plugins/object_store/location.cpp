// Reads the URL of a bucket, a container or a directory.
#include "bucket.hpp"

#include <mqb/base/url.hpp>
#include <mqb/sdk/broker/url.hpp>

namespace mqb::object_store {

namespace {

// A question mark that does not begin NAME=VALUE is a wildcard.
void refuse_parameters(std::string_view option, std::string_view address) {
    for (std::size_t mark = address.find('?'); mark != std::string_view::npos; mark = address.find('?', mark + 1)) {
        const std::size_t end = address.find_first_of("=/?", mark + 1);
        const bool has_value = end != std::string_view::npos && address[end] == '=';
        if (has_value || option != "url")
            throw sdk::bad_config(option, ": the parameter ", broker::quoted(address.substr(mark + 1, end - mark - 1)),
                                  " is not an option of object_store");
    }
}

std::string decoded_path(std::string_view path) {
    constexpr broker::scheme schemes[] = {{"s3", 1}};
    std::string url = "s3://host/";
    for (const char byte : path) url += byte == '?' ? "%3F" : std::string(1, byte);
    return broker::url(url, schemes).path;
}

bool is_name_of(std::string_view name, std::string_view other_characters) {
    const std::string allowed = sdk::join("abcdefghijklmnopqrstuvwxyz0123456789-", other_characters);
    return !name.empty() && name.find_first_not_of(allowed) == std::string_view::npos;
}

void read_container(std::string_view option, std::string_view authority, location& result) {
    const std::size_t separator = authority.find('@');
    const bool has_host = separator != std::string_view::npos;
    result.bucket = authority.substr(0, separator);
    if (has_host) result.account_host = authority.substr(separator + 1);
    if (!is_name_of(result.bucket, "$") || (has_host && !is_name_of(result.account_host, ".")))
        throw sdk::bad_config(option,
                              ": the container name is not valid; use az://CONTAINER/PREFIX or "
                              "abfss://CONTAINER@ACCOUNT.dfs.core.windows.net/PREFIX, in lower case");
}

}  // namespace

location::location(std::string_view option, std::string_view url) {
    const base::url_parts parts = base::split_url(url);
    const std::string_view scheme = parts.has_scheme ? parts.scheme : url;
    const std::string_view address = parts.has_scheme ? parts.after_scheme : "";
    if (scheme == "gs" || scheme == "gcs")
        throw sdk::bad_config(option, ": ", scheme,
                              ":// is not supported yet; use s3:// with an HMAC key and endpoint_url: https://storage.googleapis.com");
    refuse_parameters(option, address);
    const bool is_local = scheme == "file" || scheme == "local-store";
    is_azure = scheme == "az" || scheme == "azure" || scheme == "abfs" || scheme == "abfss";
    if (address.empty() || (!is_local && !is_azure && scheme != "s3" && scheme != "s3a"))
        throw sdk::bad_config(option, ": must be s3://BUCKET/PREFIX, az://CONTAINER/PREFIX, file:///PATH or local-store:///PATH");
    const std::string_view authority = address.substr(0, address.find('/'));
    path = decoded_path(is_local ? address : address.substr(std::min(authority.size() + 1, address.size())));
    prefix = path;
    if (is_local) return;
    if (authority.empty() && !is_azure)
        throw sdk::bad_config(option, ": the bucket is missing; use s3://BUCKET/PREFIX, or local-store:///PATH for a directory");
    bucket = authority;
    if (is_azure)
        read_container(option, authority, *this);
    else if (!is_name_of(bucket, "ABCDEFGHIJKLMNOPQRSTUVWXYZ._"))
        throw sdk::bad_config(
            option, ": the bucket name is not valid; give the server as endpoint_url, and credentials as access_key and secret_key");
    if (!prefix.empty() && !is_key_prefix(prefix)) throw sdk::bad_config(option, ": the prefix ", key_prefix_rule);
    if (!prefix.empty() && !prefix.ends_with('/')) prefix += '/';
}

}  // namespace mqb::object_store
