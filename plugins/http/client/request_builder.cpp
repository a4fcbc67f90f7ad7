#include "client/request_builder.hpp"

#include "body_digest.hpp"
#include "client/batch_writer.hpp"
#include "client/session.hpp"
#include "credentials.hpp"
#include "net/credential_names.hpp"

#include <mqb/base/url.hpp>

#include <boost/url/encode.hpp>
#include <boost/url/parse.hpp>
#include <boost/url/rfc/pchars.hpp>

namespace mqb::http {

namespace {

// Some servers decode a path before they normalize it, take a backslash for a slash, or ignore what follows a semicolon.
bool has_dot_segment(std::string_view decoded_path) noexcept {
    while (!decoded_path.empty()) {
        const std::string_view segment = decoded_path.substr(0, decoded_path.find_first_of("/\\;"));
        if (segment == "." || segment == "..") return true;
        decoded_path.remove_prefix(std::min(segment.size() + 1, decoded_path.size()));
    }
    return false;
}

// Escapes that the value has already are kept. The setters of boost::urls::url are not used, because they insert "/." into some paths.
std::string percent_encoded(std::string_view key, std::string_view value, const boost::urls::grammar::lut_chars& allowed) {
    if (!boost::urls::make_pct_string_view(value))
        throw sdk::rejected("the metadata ", key, " has an invalid percent-encoding: ", sdk::broker::quoted(value));
    std::string out;
    for (std::size_t escape = value.find('%'); escape != std::string_view::npos; escape = value.find('%')) {
        out += boost::urls::encode(value.substr(0, escape), boost::urls::pchars + allowed) + '%';  // it must not be given a set with '%'
        value.remove_prefix(escape + 1);
    }
    return out + boost::urls::encode(value, boost::urls::pchars + allowed);
}

codec::compression request_coding(const config& settings, const formats::format* format) {
    const bool is_inside_body = format != nullptr && format->info().compresses_itself;
    const codec::compression named = settings.layer_options().packing_of({}).compression;
    if (named != codec::compression::none && !is_inside_body) return named;
    return settings.compression_enabled ? codec::compression::gzip : codec::compression::none;
}

std::string joined_content_type(const config& settings, const formats::format* format) {
    if (format == nullptr) return std::string(media_type_of(settings.batch));
    const formats::format_info& info = format->info();
    const bool is_utf8_text = !info.is_plugin && info.media_type.starts_with("text/");
    return sdk::join(info.media_type, is_utf8_text ? "; charset=utf-8" : "");
}

std::string_view guessed_content_type(std::string_view payload) noexcept {
    return payload.starts_with('{') || payload.starts_with('[') ? "application/json" : "application/octet-stream";
}

}  // namespace

request_builder::request_builder(sdk::host_ref host, const config& with, const net::secret_watch& secrets, formats::format* format)
    : host_(host), settings_(with), secrets_(secrets), method_(net::upper_case(with.method.value_or(""))), fixed_url_(configured_url(with)),
      url_(host, "url", with.url), link_(host, "url_from", with.url_from), left_out_(host), format_(format),
      coding_(request_coding(with, format)), joined_type_(joined_content_type(with, format)) {
    net::assign_lower_case(id_header_, with.message_id_header);
    is_path_open_ = is_query_open_ = with.allow_metadata_override;
    if (link_.is_templated()) {
        link_hosts_.emplace(fixed_url_, with.allowed_hosts, with.tls.required);
    } else if (const auto url = boost::urls::parse_uri(fixed_url_)) {
        is_path_open_ = is_path_open_ || (with.forward_method && !with.path && url->encoded_path().size() <= 1);
        // A query belongs to its path, and can hold credentials under any name, such as `code` or `key`.
        const bool forwards_query = is_path_open_ || with.forward_credentials;
        is_query_open_ = is_query_open_ || (forwards_query && !url->has_query());
    }
    for (const auto& [name, value] : with.custom_headers) {
        custom_headers_.push_back({{}, "/headers/" + name, {host, "headers." + name, value}});
        net::assign_lower_case(custom_headers_.back().name, name);
    }
}

std::uint32_t request_builder::build(const sdk::send_call& call, std::uint32_t begin, std::uint32_t end, http_client::request& to,
                                     std::string& storage) {
    const sdk::message_view message = call[begin];
    set_target(message, to);
    std::string_view content_type;
    sdk::metadata_block forwarded;
    if (!settings_.joins_messages()) {
        end = begin + 1;
        to.body = message.text();
        forwarded = metadata_headers(message);
        content_type = content_type_of(message.metadata());
    } else {
        end = join_payloads(call, begin, end, to, storage);
        to.body = storage;
        content_type = joined_type_;
    }
    if (to.method != "GET" && to.method != "HEAD") {
        if (!is_custom("content-type"))
            to.headers.text("content-type", content_type.empty() ? guessed_content_type(to.body) : content_type);
        if (!is_custom("content-encoding") && !forwarded.view().get("content-encoding")) compress(to, storage);
    }
    if (!settings_.joins_messages()) add_metadata(message, std::move(forwarded), to);
    return end;
}

void request_builder::compress(http_client::request& to, std::string& storage) {
    if (coding_ != codec::compression::none && to.body.size() >= settings_.compression_threshold_bytes) {
        to.body = storage = encoder_.compress(coding_, to.body);
        to.headers.text("content-encoding", codec::name_of(coding_));
    }
}

bool request_builder::selects_target(sdk::message_view message) const noexcept {
    if (url_.is_templated() || link_hosts_) return true;
    if (is_path_open_ && message.metadata().get(keys::path)) return true;
    const std::string_view method = net::value_of(message.metadata(), keys::method);
    return is_method_open() && !method.empty() && method != "POST";
}

bool request_builder::selects_credentials(sdk::message_view message) const noexcept {
    if (settings_.oauth2 || settings_.token || settings_.basic_username || !settings_.basic_auth.is(sdk::json_kind::null)) return false;
    for (const custom_header& header : custom_headers_)
        if (is_credential(header.name)) return header.value.is_templated();
    for (const sdk::metadata_entry entry : message.metadata()) {
        if (!settings_.metadata_headers || is_own_key(entry.key()) || !is_credential(entry.key())) continue;
        if (settings_.forward_credentials || net::is_listed(entry.key(), settings_.keep_names)) return true;
    }
    return settings_.forward_credentials && message.metadata().get(keys::path);
}

bool request_builder::is_method_open() const noexcept {
    return settings_.forward_method && !settings_.joins_messages() && (method_.empty() || settings_.allow_metadata_override);
}

void request_builder::set_target(sdk::message_view message, http_client::request& to) {
    const std::string_view method = is_method_open() ? net::value_of(message.metadata(), keys::method) : std::string_view();
    if (!method.empty() &&
        (!net::is_token(method) || net::equals_ignoring_case(method, "CONNECT") || net::equals_ignoring_case(method, "TRACE")))
        throw sdk::rejected("the metadata http_method is not a supported method: ", sdk::broker::quoted(method));
    to.method = !method.empty() ? net::upper_case(method) : method_.empty() ? "POST" : method_;
    if (to.method != method_ && (to.method == "GET" || to.method == "HEAD") && !message.text().empty())
        throw sdk::rejected("the metadata http_method is ", to.method, ", which would not send the payload; set `method`");
    to.url = url_for(message);
    to.headers.clear();
    to.headers.reserve(256);
    for (auto& [name, pointer, value] : custom_headers_) {
        std::string text = value.of(message);
        if (value.is_templated()) secrets_.update_rendered(pointer, text);
        if (!net::is_header_value(text)) throw sdk::rejected("headers.", name, ": the value contains a control character");
        if (text.size() > (32U << 10)) throw sdk::rejected("headers.", name, ": the value exceeds 32 KiB");
        to.headers.text(name, text);
    }
}

std::string request_builder::url_for(sdk::message_view message) {
    const std::string_view path = is_path_open_ ? net::value_of(message.metadata(), keys::path) : std::string_view();
    const std::string query = is_query_open_ ? query_for(message.metadata()) : std::string();
    if (!url_.is_templated() && path.empty() && query.empty()) return fixed_url_;
    if (!url_.is_templated() && path == previous_target_.path && query == previous_target_.query) return previous_target_.url;
    std::string base = url_.is_templated() ? url_.of(message) : fixed_url_;
    if (url_.is_templated()) {
        secrets_.update_rendered("/url", base);
        remove_other_hosts(base);
    }
    const auto parsed = boost::urls::parse_uri(base);
    if (!parsed)
        throw sdk::rejected("url: the template does not give a valid URL; percent-encode the special characters in its fixed parts");

    if (settings_.tls.required && parsed->scheme_id() != boost::urls::scheme::https)
        throw sdk::rejected("tls.required is set, but url does not start with https://");
    if (!path.empty() && !path.starts_with('/'))
        throw sdk::rejected("the metadata http_path does not start with /: ", sdk::broker::quoted(path));
    const std::string whole_path = path.empty() ? std::string(parsed->encoded_path()) : percent_encoded(keys::path, path, "/");
    if (has_dot_segment(boost::urls::pct_string_view(whole_path).decode()))
        throw sdk::rejected("the message would put a . or .. segment into the path of the URL");
    std::string url = sdk::join(parsed->encoded_origin(), whole_path);
    if (!query.empty() || parsed->has_query())
        url += '?' + (query.empty() ? std::string(parsed->encoded_query()) : percent_encoded(keys::query, query, "/?"));
    if (url.size() > (32U << 10)) throw sdk::rejected("the URL exceeds 32 KiB");
    if (!url_.is_templated()) previous_target_ = {std::string(path), std::string(query), url};
    return url;
}

// Only the origin is searched, because a message can influence the rest.
void request_builder::remove_other_hosts(std::string& url) {
    const base::url_parts parts = base::split_url(url);
    if (parts.host.find(',') == std::string_view::npos) return;
    rendered_servers_ = http_sink::parse_servers(parts.origin);
    url = sdk::join(rendered_servers_->url, parts.target);
}

// The listener's query is used only if no middleware has changed it.
std::string request_builder::query_for(sdk::metadata_view metadata) {
    const std::string_view query = net::value_of(metadata, keys::query);
    const std::string_view original = settings_.forward_credentials ? net::value_of(metadata, keys::unmasked_query) : std::string_view();
    const bool is_masked = !original.empty() && query.find(net::masked_value) != std::string_view::npos;
    if (!is_masked || net::masked_query(original) != net::masked_query(query)) return net::without_masked_parameters(query);
    return net::without_masked_parameters(original);
}

namespace {

// The key that an output has derived from the message id, if no header can carry it. It is left out without a warning.
sdk::metadata_block generated_key(sdk::message_view message) {
    const std::string_view id(reinterpret_cast<const char*>(message.id().data()), message.id().size());
    const auto key = message.metadata().get("key");
    sdk::metadata_block block;
    if (key && key->value() == id && !net::is_header_value(id)) block.entry(*key);
    return block;
}

}  // namespace

// A configured header wins over metadata with its name. Only forward_credentials restores what a listener has masked.
sdk::metadata_block request_builder::metadata_headers(sdk::message_view message) {
    const sdk::metadata_view metadata = message.metadata();
    if (!settings_.metadata_headers || metadata.empty()) return {};
    sdk::metadata_block candidates;
    const sdk::metadata_block plain = settings_.plain_headers ? plain_metadata(metadata, left_out_) : sdk::metadata_block();
    add_outgoing_headers(candidates, settings_.plain_headers ? plain.view() : metadata, generated_key(message).view(), left_out_);
    sdk::metadata_block headers;
    headers.reserve(candidates.buffer().size);
    for (const sdk::metadata_entry header : candidates.view()) {
        if (is_custom(header.key())) continue;
        if (settings_.plain_headers && sdk::broker::describes_http_response(header.key(), metadata)) continue;
        const bool is_masked = header.value() == net::masked_value && net::is_credential_name(header.key());
        if (!settings_.forward_credentials) {
            if (!is_masked) add_without_credentials(headers, header, settings_.keep_names, left_out_);
            continue;
        }
        const bool may_be_masked = is_masked || header.value().find("=***") != std::string_view::npos;
        const auto original = may_be_masked ? metadata.get(sdk::join(keys::credential_prefix, header.key())) : std::nullopt;
        if (original && original->value() != net::masked_value)
            add_checked_header(headers, header.key(), *original, left_out_);
        else if (!is_masked)
            headers.entry(header);
    }
    return headers;
}

void request_builder::add_metadata(sdk::message_view message, sdk::metadata_block headers, http_client::request& to) {
    drop_stale_digests(headers, to.body, left_out_);
    to.headers.append(headers.view());
    if (id_header_.empty() || !message.has_id() || to.headers.view().get(id_header_)) return;
    constexpr std::size_t max_id_bytes = 1024;
    const std::string_view sender_id = sdk::broker::plain_id_of(settings_, message);
    if (!sender_id.empty() && sender_id.size() <= max_id_bytes && net::is_header_value(sender_id)) {
        to.headers.text(id_header_, sender_id);
        return;
    }
    std::array<char, sdk::uuid_text_size> id;
    sdk::put_uuid(id.data(), message.id().data());
    to.headers.text(id_header_, {id.data(), id.size()});
}

std::uint32_t request_builder::join_payloads(const sdk::send_call& call, std::uint32_t begin, std::uint32_t end,
                                             const http_client::request& first, std::string& to) {
    refusals_.clear();
    formats::string_sink body;
    body.bytes.swap(to);
    body.bytes.clear();
    try {
        const auto writer = format_ != nullptr ? format_->open_writer(body) : open_batch_writer(settings_, body.bytes);
        end = append_messages(call, begin, end, first, *writer);
        if (end != begin) writer->finish();
    } catch (const sdk::failure& error) {
        // A failure of the format itself must not reject a message.
        throw std::runtime_error(error.what());
    }
    if (end == begin) throw sdk::rejected(refusals_.at(0).reason);
    to = std::move(body.bytes);
    return end;
}

// A message starts the next request if it has another target, needs a new file, or does not fit `batch_format`.
// Returns `begin` if the first message is refused.
std::uint32_t request_builder::append_messages(const sdk::send_call& call, std::uint32_t begin, std::uint32_t end,
                                               const http_client::request& first, formats::writer& writer) {
    constexpr formats::append_result null_payload{formats::append_outcome::refused, "format cannot send a null payload"};
    for (std::uint32_t index = begin; index < end; ++index) {
        const sdk::message_view message = call[index];
        if (index != begin && !has_same_target(message, first)) return index;
        const formats::append_result result = format_ != nullptr && message.is_null() ? null_payload : writer.append(message);
        if (result.outcome == formats::append_outcome::accepted) continue;
        if (result.outcome == formats::append_outcome::needs_new_file) return index;
        if (format_ == nullptr && index != begin) return index;
        refusals_.push_back({index, std::string(result.reason)});
        if (index == begin) return index;
    }
    return end;
}

bool request_builder::has_same_target(sdk::message_view message, const http_client::request& first) try {
    set_target(message, next_target_);
    return next_target_.url == first.url && sdk::view(next_target_.headers.buffer()) == sdk::view(first.headers.buffer());
} catch (const sdk::failure&) { return false; }

bool request_builder::is_custom(std::string_view name) const noexcept {
    return std::ranges::find(custom_headers_, name, &custom_header::name) != custom_headers_.end();
}

}  // namespace mqb::http
