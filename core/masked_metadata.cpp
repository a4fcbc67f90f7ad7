#include "core/masked_metadata.hpp"

#include "core/metadata_entries.hpp"

#include <mqb/base/credential_names.hpp>
#include <mqb/base/url.hpp>

namespace mqb::core {

namespace {

constexpr std::string_view credential_mask = "***";
// Listeners keep the credentials of their callers under this prefix.
constexpr std::string_view caller_credential_prefix = "mqb.src.http_";

std::string masked_query(std::string_view query) {
    std::string masked;
    while (true) {
        const std::string_view parameter = query.substr(0, query.find('&'));
        const std::string_view name = parameter.substr(0, parameter.find('='));
        if (name.size() < parameter.size() && base::is_credential_name(name, base::credential_use::shown_parameter))
            masked.append(name).append("=").append(credential_mask);
        else
            masked.append(parameter);
        if (parameter.size() == query.size()) return masked;
        masked += '&';
        query.remove_prefix(parameter.size() + 1);
    }
}

void append_little_endian(std::string& block, std::size_t number, unsigned bytes) {
    for (unsigned i = 0; i < bytes; ++i) block += static_cast<char>(number >> (8 * i));
}

}  // namespace

std::string masked_value(std::string_view key, std::string_view value) {
    if (key.starts_with(caller_credential_prefix) || base::is_credential_name(key, base::credential_use::shown))
        return std::string{credential_mask};
    if (key.ends_with("query")) return masked_query(value);
    const std::string_view before_query = value.substr(0, value.find('?'));
    const bool is_url = before_query.starts_with('/') || base::has_scheme(before_query);
    if (!is_url || before_query.size() == value.size()) return std::string{value};
    return std::string{before_query} + '?' + masked_query(value.substr(before_query.size() + 1));
}

std::string masked_metadata(std::string_view block) {
    constexpr int masked_type = 2;  // text
    std::string masked;
    std::string_view key;
    metadata_entry entry;
    while (take_metadata_entry(block, key, entry)) {
        const std::string value = masked_value(key, entry.value);
        append_little_endian(masked, static_cast<std::size_t>(value == entry.value ? entry.type : masked_type), 2);
        append_little_endian(masked, key.size(), 2);
        append_little_endian(masked, value.size(), 4);
        masked.append(key).append(value);
    }
    masked.append(block);
    return masked;
}

}  // namespace mqb::core
