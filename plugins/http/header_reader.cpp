#include "header_reader.hpp"

#include "credentials.hpp"
#include "mapping.hpp"
#include "net/credential_names.hpp"

namespace mqb::http {

namespace {

// Metadata for which an output deletes or expires data. A broker output sends PROTOCOL.header.NAME as NAME, which the next route
// would act on.
bool can_destroy_data(std::string_view name, std::string_view value) noexcept {
    if (name == "persistent") return value != "true" && value != "1";
    static constexpr std::string_view names[] = {"timestamp", "expiry",      "amqp.expiration", "amqp.headers",           "mqtt.retain",
                                                 "nats-ttl",  "nats-rollup", "kv-operation",    "mqb.aggregate.overwrite"};
    if (std::ranges::find(names, name) != std::end(names)) return true;
    if (name == "amqp1.ttl" || name.starts_with("amqp1.annotation.")) return true;
    if (name.starts_with("mysql.") || name.starts_with("cdc.") || name.starts_with("__debezium.")) return true;
    return name.starts_with("postgres.") || name.starts_with("mongodb.") || name.find(".header.") != std::string_view::npos;
}

// The headers that Connection declares to be for one hop (RFC 9110, 7.6.1).
class hop_headers {
public:
    explicit hop_headers(sdk::metadata_view headers) {
        constexpr std::size_t max_names = 200;
        for (const sdk::metadata_entry header : headers) {
            if (header.key() != "connection") continue;
            for (std::string_view list = header.value(); !list.empty() && names_.size() < max_names;)
                names_.push_back(net::pop_element(list));
        }
    }

    bool contains(std::string_view name) const noexcept {
        return std::ranges::any_of(names_, [name](std::string_view listed) { return net::equals_ignoring_case(name, listed); });
    }

private:
    std::vector<std::string_view> names_;
};

}  // namespace

bool header_reader::is_forwarded(std::string_view name) const noexcept { return !request_names_ || net::is_listed(name, *request_names_); }

void header_reader::add_request(sdk::metadata_block& metadata, sdk::metadata_view headers, bool is_authorized) {
    const hop_headers dropped(headers);
    for (const sdk::metadata_entry header : headers) {
        if (header.key() == "content-encoding" || dropped.contains(header.key()) || !is_forwarded(header.key())) continue;
        if (is_authorized && header.key() == "authorization") continue;
        // It would let a caller choose where the consumer of a broker sends its reply.
        if (header.key() == "reply_to" && !net::is_listed("reply_to", kept_names_))
            add_renamed(metadata, header.key(), header.value(), "chooses where a consumer sends its reply");
        else
            add_hiding_credentials(metadata, header.key(), header.value());
    }
}

void header_reader::add_marks(sdk::metadata_block& metadata, sdk::metadata_view headers, std::string_view id_header) const {
    for (const sdk::metadata_entry header : headers) {
        const std::string_view name = header.key();
        if (!is_forwarded(name)) continue;
        if (name == id_header && metadata.view().get(name) && !net::is_credential_name(name))
            net::add_value(metadata, sdk::broker::keys::received_id, header.value());
        if (sdk::broker::is_ambiguous_key(name) && !net::is_listed(name, kept_names_))
            net::add_value(metadata, sdk::join(sdk::broker::keys::header_mark, name), header.value());
    }
}

void header_reader::add_query(sdk::metadata_block& metadata, std::string_view query) {
    const std::string masked = net::masked_query(query, kept_names_);
    net::add_value(metadata, keys::query, masked);
    if (masked == query) return;
    net::add_value(metadata, keys::unmasked_query, query);
    warn_of_masking("a query parameter");
}

sdk::metadata_block header_reader::response_metadata(const http_client::response& response, bool hides_credentials) {
    const hop_headers dropped(response.headers.view());
    sdk::metadata_block metadata;
    std::string cookies;
    for (const sdk::metadata_entry header : response.headers.view()) {
        if (!net::is_token(header.key()) || net::is_connection_header(header.key()) || dropped.contains(header.key())) continue;
        if (hides_credentials)
            add_hiding_credentials(metadata, header.key(), header.value());
        else if (header.key() == "set-cookie")
            cookies.append(cookies.empty() ? "" : "\n").append(header.value());
        else
            add_header(metadata, header.key(), header.value());
    }
    if (!cookies.empty()) net::add_value(metadata, "set-cookie", cookies);
    metadata.text(keys::status, std::to_string(response.status)).text(keys::version, response.version);
    return metadata;
}

void header_reader::add_header(sdk::metadata_block& metadata, std::string_view name, std::string_view value) {
    const bool is_destructive = can_destroy_data(name, value) && !net::is_listed(name, kept_names_);
    const bool sets_types = name == "mqb.types" && !net::is_listed(name, kept_names_);
    if (is_destructive) return add_renamed(metadata, name, value, "could make an output delete or expire data");
    if (!sets_types && !is_own_key(name)) return net::add_value(metadata, name, value);
    net::add_value(metadata, sdk::join(keys::renamed_prefix, name), value);
}

void header_reader::add_renamed(sdk::metadata_block& metadata, std::string_view name, std::string_view value, std::string_view danger) {
    net::add_value(metadata, sdk::join(keys::renamed_prefix, name), value);
    if (std::exchange(has_warned_of_prefix_, true)) return;
    host_.warn(sdk::join("the header \"", name, "\" ", danger, ", so its metadata gets the prefix ", keys::renamed_prefix,
                         " If the sender is trusted, add the name to keep_names; this is reported once"));
}

// A masked entry stays under the header's name, so that a middleware that removes it also keeps a proxy from sending the credential.
void header_reader::add_hiding_credentials(sdk::metadata_block& metadata, std::string_view name, std::string_view value) {
    if (repeats_url(name) && !net::is_listed(name, kept_names_)) return add_url(metadata, name, value);
    const bool is_never_forwarded = net::is_credential_header(name);
    const bool is_credential = is_never_forwarded || net::is_credential_name(name);
    if (!is_credential || net::is_listed(name, kept_names_)) return add_header(metadata, name, value);
    net::add_value(metadata, sdk::join(keys::credential_prefix, name), value);
    if (is_never_forwarded) return;
    add_header(metadata, name, net::masked_value);
    warn_of_masking(sdk::join("the header \"", name, '"'));
}

void header_reader::add_url(sdk::metadata_block& metadata, std::string_view name, std::string_view url) {
    const std::string masked = masked_url(url, kept_names_);
    add_header(metadata, name, masked);
    if (masked == url) return;
    net::add_value(metadata, sdk::join(keys::credential_prefix, name), url);
    warn_of_masking(sdk::join("a parameter in the header \"", name, '"'));
}

void header_reader::warn_of_masking(std::string_view subject) {
    if (std::exchange(has_warned_of_masking_, true)) return;
    host_.warn(sdk::join(subject,
                         " looks like a credential, so its value is masked in the metadata. If the route needs the value, add the name to "
                         "keep_names; this is reported once"));
}

}  // namespace mqb::http
