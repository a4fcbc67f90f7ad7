#include "host/cli/credential_mask.hpp"

#include "host/state/metadata_entry.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>

namespace mqb::host {

namespace {

constexpr std::string_view credential_mask = "***";
// Listeners keep the credentials of their callers under this prefix.
constexpr std::string_view caller_credential_prefix = "mqb.src.http_";

// In lower case and without separators, so that X-Api-Key, api_key and apiKey end alike.
std::string folded_name(std::string_view name) {
    std::string folded;
    for (const char character : name) {
        if (character == '-' || character == '_') continue;
        const bool is_upper = character >= 'A' && character <= 'Z';
        folded += is_upper ? static_cast<char>(character - 'A' + 'a') : character;
    }
    return folded;
}

bool is_credential_name(std::string_view name) {
    constexpr std::string_view endings[] = {"authorization", "cookie",      "token",        "secret",         "password", "passwd",
                                            "credential",    "credentials", "jwt",          "apikey",         "authkey",  "accesskey",
                                            "secretkey",     "privatekey",  "functionskey", "subscriptionkey"};
    const std::string folded = folded_name(name);
    if (folded.ends_with("resumetoken")) return false;  // a position
    return std::ranges::any_of(endings, [&](std::string_view ending) { return folded.ends_with(ending); });
}

bool is_credential_parameter(std::string_view name) {
    const std::string folded = folded_name(name);
    return is_credential_name(name) || folded == "key" || folded == "auth" || folded == "sig" || folded.ends_with("signature");
}

std::string masked_query(std::string_view query) {
    std::string masked;
    while (true) {
        const std::string_view parameter = query.substr(0, query.find('&'));
        const std::string_view name = parameter.substr(0, parameter.find('='));
        if (name.size() < parameter.size() && is_credential_parameter(name))
            masked.append(name).append("=").append(credential_mask);
        else
            masked.append(parameter);
        if (parameter.size() == query.size()) return masked;
        masked += '&';
        query.remove_prefix(parameter.size() + 1);
    }
}

std::string masked_value(std::string_view key, std::string_view value) {
    if (key.starts_with(caller_credential_prefix) || is_credential_name(key)) return std::string{credential_mask};
    if (key.ends_with("query")) return masked_query(value);
    const std::string_view before_query = value.substr(0, value.find('?'));
    const bool is_url = before_query.starts_with('/') || before_query.find("://") != std::string_view::npos;
    if (!is_url || before_query.size() == value.size()) return std::string{value};
    return std::string{before_query} + '?' + masked_query(value.substr(before_query.size() + 1));
}

void append_little_endian(std::string& block, std::size_t number, unsigned bytes) {
    for (unsigned i = 0; i < bytes; ++i) block += static_cast<char>(number >> (8 * i));
}

}  // namespace

std::string masked_metadata(std::string_view block) {
    std::string masked;
    state::metadata_walk walk{block};
    while (const auto entry = walk.next()) {
        const std::string value = masked_value(entry->key, entry->value);
        const state::metadata_type type = value == entry->value ? entry->type : state::metadata_type::text;
        append_little_endian(masked, static_cast<std::size_t>(type), 2);
        append_little_endian(masked, entry->key.size(), 2);
        append_little_endian(masked, value.size(), 4);
        masked.append(entry->key).append(value);
    }
    masked.append(walk.left());
    return masked;
}

state::letter masked_letter(state::letter record) {
    boost::system::error_code malformed;
    boost::json::value source = boost::json::parse(record.source, malformed);
    if (!source.is_object()) return record;
    for (auto& field : source.get_object()) {
        boost::json::string* const text = field.value().if_string();
        if (text == nullptr) continue;
        const std::string masked = masked_value({field.key().data(), field.key().size()}, {text->data(), text->size()});
        text->assign(masked.data(), masked.size());
    }
    record.source = boost::json::serialize(source);
    return record;
}

}  // namespace mqb::host
