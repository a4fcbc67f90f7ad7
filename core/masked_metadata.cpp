#include "core/masked_metadata.hpp"

#include "core/metadata_entries.hpp"
#include "core/released_texts.hpp"

#include <mqb/base/credential_names.hpp>
#include <mqb/base/url.hpp>

#include <algorithm>
#include <cstring>

namespace mqb::core {

namespace {

constexpr std::string_view credential_mask = "***";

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

// In an encoded table, a name may be followed directly by a letter for its type.
bool names_a_credential(std::string_view bytes) {
    constexpr std::string_view letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ-_";
    constexpr std::size_t min_name_bytes = 3;
    while (!bytes.empty()) {
        const std::string_view word = bytes.substr(0, bytes.find_first_not_of(letters));
        bytes.remove_prefix(std::min(word.size() + 1, bytes.size()));
        if (word.size() < min_name_bytes) continue;
        for (const std::string_view name : {word, word.substr(0, word.size() - 1)})
            if (base::is_credential_name(name, base::credential_use::shown)) return true;
    }
    return false;
}

// An input may keep the headers once more in their wire format. That copy outlives a step that removes the header itself.
bool embeds_a_credential(const metadata_entry& entry, const std::vector<std::string_view>& credentials) {
    constexpr int first_private_type = 128;
    constexpr std::size_t max_searches = 64;
    const bool is_private = entry.type >= first_private_type;
    if (!is_private && entry.type != metadata_bytes_type) return false;
    if (credentials.size() > max_searches || (is_private && names_a_credential(entry.value))) return true;
    return std::ranges::any_of(credentials, [&](std::string_view credential) {
        return ::memmem(entry.value.data(), entry.value.size(), credential.data(), credential.size()) != nullptr;
    });
}

void append_little_endian(std::string& block, std::size_t number, unsigned bytes) {
    for (unsigned i = 0; i < bytes; ++i) block += static_cast<char>(number >> (8 * i));
}

}  // namespace

std::string masked_value(std::string_view key, std::string_view value) {
    if (released::is_caller_credential(key) || base::is_credential_name(key, base::credential_use::shown))
        return std::string{credential_mask};
    if (key.ends_with("query")) return masked_query(value);
    const std::string_view before_query = value.substr(0, value.find('?'));
    const bool is_url = before_query.starts_with('/') || base::has_scheme(before_query);
    if (!is_url || before_query.size() == value.size()) return std::string{value};
    return std::string{before_query} + '?' + masked_query(value.substr(before_query.size() + 1));
}

std::string masked_metadata(std::string_view block) {
    constexpr int masked_type = 2;  // text
    constexpr std::size_t min_searched_bytes = 6;
    std::string_view key;
    metadata_entry entry;
    std::vector<std::string> values;
    std::vector<std::string_view> credentials;
    for (std::string_view rest = block; take_metadata_entry(rest, key, entry);) {
        values.push_back(masked_value(key, entry.value));
        if (values.back() != entry.value && entry.value.size() >= min_searched_bytes) credentials.push_back(entry.value);
    }
    std::string masked;
    for (std::size_t i = 0; take_metadata_entry(block, key, entry); ++i) {
        const std::string_view value = embeds_a_credential(entry, credentials) ? credential_mask : std::string_view{values[i]};
        append_little_endian(masked, static_cast<std::size_t>(value == entry.value ? entry.type : masked_type), 2);
        append_little_endian(masked, key.size(), 2);
        append_little_endian(masked, value.size(), 4);
        masked.append(key).append(value);
    }
    masked.append(block);
    return masked;
}

}  // namespace mqb::core
