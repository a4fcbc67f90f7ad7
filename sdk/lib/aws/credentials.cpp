#include "credentials.hpp"

#include "endpoints.hpp"
#include "http_client/status.hpp"

#include <mqb/base/url.hpp>
#include <mqb/sdk/broker/secrets.hpp>
#include <mqb/sdk/broker/start_position.hpp>

#include <arpa/inet.h>
#include <pugixml.hpp>

namespace mqb::aws {

namespace {

using namespace std::chrono_literals;

http_client::client_options metadata_options() {
    http_client::client_options options;
    options.proxy = "";
    options.connect_timeout = 1s;
    return options;
}

http_client::client_options sts_options() {
    http_client::client_options options;
    options.ca_file = environment({"AWS_CA_BUNDLE"});
    return options;
}

std::string require_token_file(const std::string& path) {
    const std::optional<std::string> token = read_small_file(path);
    if (!token) throw sdk::bad_config("cannot read the token file '", path, "': ", std::generic_category().message(errno));
    return *token;
}

sdk::failure refusal(std::string_view source, int status, std::string_view detail = {}) {
    const bool is_transient = http_client::is_retryable_status(status) || detail.starts_with("Throttling") ||
                              detail.starts_with("ExpiredToken") || detail.starts_with("IDPCommunication") ||
                              detail.starts_with("InvalidIdentityToken");
    return {is_transient ? sdk::status::disconnected : sdk::status::bad_config,
            sdk::join("cannot get credentials: ", source, " responded with status ", status, detail.empty() ? "" : ": ",
                      detail.substr(0, 300))};
}

credentials complete(std::string_view source, credentials found) {
    if (found.access_key.empty() || found.secret_key.empty())
        throw sdk::disconnected("the response of ", source, " contains no credentials");
    return found;
}

// The response of the container and instance metadata services.
credentials from_json(std::string_view source, const http_client::response& response) {
    if (!response.is_success()) throw refusal(source, response.status);
    sdk::json_value document;
    try {
        document = sdk::parse_json(response.body);
    } catch (const sdk::json_error&) { throw sdk::disconnected("the response of ", source, " is not JSON"); }
    const auto text = [&](std::string_view name) { return document.find(name) != nullptr ? document.find(name)->text : ""; };
    return complete(source, {text("AccessKeyId"), text("SecretAccessKey"), text("Token"), parse_time(text("Expiration"))});
}

// The authorization token may be sent in the clear only to this machine or to the agents of ECS and EKS.
bool is_allowed_container_url(std::string_view url) {
    if (url.starts_with("https://")) return true;
    const std::string authority = authority_of(url);
    const std::string host = authority.substr(0, authority.starts_with('[') ? authority.find(']') + 1 : authority.find(':'));
    in_addr address{};
    const bool is_loopback = host.starts_with("127.") && ::inet_pton(AF_INET, host.c_str(), &address) == 1;
    return url.starts_with("http://") && authority.find('@') == std::string::npos &&
           (is_loopback || host == "localhost" || host == "[::1]" || host == "169.254.170.2" || host == "169.254.170.23" ||
            host == "[fd00:ec2::23]");
}

struct rereadable_settings : settings {
    static constexpr auto options() { return service_options(); }
};

credentials from_options(const settings& options) {
    rereadable_settings current{options};
    sdk::broker::reread_secrets(current);
    return {current.access_key.value_or(""), current.secret_key.value_or(""), current.session_token.value_or("")};
}

}  // namespace

std::string authority_of(std::string_view url) {
    const std::string_view authority = base::split_url(url).authority;
    return std::string(authority.substr(0, authority.find('#')));
}

std::optional<wall_clock::time_point> parse_time(const std::string& text) {
    constexpr std::int64_t year_2200 = 7'258'118'400;  // the clock's range ends soon after it
    const auto time = sdk::broker::parse_rfc3339(text);
    if (!time || time->seconds < 0) return {};
    return wall_clock::time_point(std::chrono::seconds(std::min(time->seconds, year_2200)) + std::chrono::nanoseconds(time->nanoseconds));
}

credential_provider::credential_provider(sdk::host_ref host, const settings& with, std::string region)
    : host_(host), settings_(with), region_(std::move(region)), sts_(sts_options()), metadata_(metadata_options()) {}

const credentials& credential_provider::current(wall_clock::time_point now) {
    if (current_ && now < renewal_) return *current_;
    try {
        credentials found = find(now);
        // Five minutes before they expire, or halfway for short-lived ones. Keys without an expiry may be rotated in their file.
        const wall_clock::duration lifetime = found.expiry ? *found.expiry - now : 10min;
        renewal_ = now + std::max<wall_clock::duration>({lifetime - 5min, lifetime / 2, 1s});
        return current_.emplace(std::move(found));
    } catch (const sdk::failure& failed) {
        if (!current_ || (current_->expiry && *current_->expiry <= now)) throw;
        host_.warning("the AWS credentials could not be renewed and stay in use: ", failed.what());
        renewal_ = std::min(now + 10s, current_->expiry.value_or(wall_clock::time_point::max()));
        return *current_;
    }
}

bool credential_provider::has_replaced(const credentials& used, wall_clock::time_point now) {
    if (!current_) return true;
    if (!current_->expiry) {
        renewal_ = now;
        current(now);
    }
    return current_->access_key != used.access_key || current_->secret_key != used.secret_key ||
           current_->session_token != used.session_token;
}

credentials credential_provider::find(wall_clock::time_point now) {
    if (settings_.access_key) return from_options(settings_);
    if (!settings_.profile) {
        const auto key = environment({"AWS_ACCESS_KEY_ID"}), secret = environment({"AWS_SECRET_ACCESS_KEY"});
        if (key.has_value() != secret.has_value())
            throw sdk::bad_config("AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY must be set together");
        if (key && secret) return {*key, *secret, environment({"AWS_SESSION_TOKEN"}).value_or("")};
    }
    const std::optional<std::string> named = settings_.profile ? settings_.profile : environment({"AWS_PROFILE"});
    if (named && !read_profile(*named)) throw sdk::bad_config("the AWS profile \"", *named, "\" does not exist");
    const auto role = environment({"AWS_ROLE_ARN"}), token_file = environment({"AWS_WEB_IDENTITY_TOKEN_FILE"});
    if (auto found = named || !token_file ? from_profile(named.value_or("default"), now, 0) : std::nullopt) return *found;
    if (role && token_file) return from_web_identity(*role, *token_file, environment({"AWS_ROLE_SESSION_NAME"}).value_or("mqbridge"));
    if (auto found = from_container()) return *found;
    if (auto found = from_instance()) return *found;
    throw sdk::bad_config(
        "no AWS credentials were found; set access_key and secret_key, AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or a profile");
}

std::optional<credentials> credential_provider::from_profile(const std::string& name, wall_clock::time_point now, int depth) {
    constexpr int max_depth = 5;
    if (depth > max_depth) throw sdk::bad_config("the source_profile settings of the AWS profile \"", name, "\" form a cycle");
    parameters profile = read_profile(name).value_or(parameters{});
    std::optional<credentials> keys;
    if (profile.contains("aws_access_key_id"))
        keys = {profile["aws_access_key_id"], profile["aws_secret_access_key"], profile["aws_session_token"]};
    if (keys && (depth > 0 || !profile.contains("role_arn"))) return keys;
    for (const char* const unsupported : {"credential_process", "credential_source", "sso_session", "sso_start_url", "mfa_serial"})
        if (profile.contains(unsupported))
            throw sdk::bad_config("the AWS profile \"", name, "\" uses ", unsupported,
                                  ", which is not supported; "
                                  "`aws configure export-credentials --format env` prints variables that are");
    if (!profile.contains("role_arn")) return {};
    const std::string session = profile.contains("role_session_name") ? profile["role_session_name"] : "mqbridge";
    if (profile.contains("web_identity_token_file"))
        return from_web_identity(profile["role_arn"], profile["web_identity_token_file"], session);
    const std::optional<credentials> caller =
        profile["source_profile"] == name ? keys : from_profile(profile["source_profile"], now, depth + 1);
    if (!caller) throw sdk::bad_config("the AWS profile \"", name, "\" has a role_arn, but no source_profile with credentials");
    parameters call{{"Action", "AssumeRole"}, {"RoleArn", profile["role_arn"]}, {"RoleSessionName", session}};
    if (profile.contains("external_id")) call["ExternalId"] = profile["external_id"];
    return assume_role(std::move(call), &*caller, now);
}

// The file is read for each renewal, because the platform replaces the token.
credentials credential_provider::from_web_identity(const std::string& role, const std::string& token_file, const std::string& session) {
    return assume_role({{"Action", "AssumeRoleWithWebIdentity"},
                        {"RoleArn", role},
                        {"RoleSessionName", session},
                        {"WebIdentityToken", require_token_file(token_file)}},
                       nullptr, {});
}

credentials credential_provider::assume_role(parameters call, const credentials* caller, wall_clock::time_point now) {
    call["Version"] = "2011-06-15";
    const endpoint_resolver endpoints(settings_.profile);
    const std::string endpoint = endpoints.custom_url("sts").value_or("https://" + endpoints.public_host("sts", region_));
    const std::string body = encode_form(call);
    parameters headers{{"host", authority_of(endpoint)}, {"content-type", "application/x-www-form-urlencoded"}};
    if (caller != nullptr) sign({"POST", "/", "", sha256_hex(body), region_, "sts"}, *caller, now, headers);
    http_client::request request;
    request.method = "POST";
    request.url = endpoint;
    request.body = body;
    request.timeout = 10s;
    for (const auto& [name, value] : headers) request.headers.text(name, value);
    http_client::response response;
    try {
        response = sts_.perform(std::move(request));
    } catch (const sdk::failure& failed) { throw sdk::disconnected("cannot get credentials from STS: ", failed.what()); }
    pugi::xml_document document;
    document.load_buffer(response.body.data(), response.body.size());
    const auto text = [&](std::string_view name) {
        return std::string(document.find_node([&](const pugi::xml_node& node) { return node.name() == name; }).child_value());
    };
    if (!response.is_success()) throw refusal("STS", response.status, sdk::join(text("Code"), ": ", text("Message")));
    return complete("STS", {text("AccessKeyId"), text("SecretAccessKey"), text("SessionToken"), parse_time(text("Expiration"))});
}

http_client::response credential_provider::ask_metadata(std::string_view method, const std::string& url, std::string_view header,
                                                        std::string_view value) {
    if (value.find_first_of("\r\n") != std::string_view::npos)
        throw sdk::bad_config("the token for ", authority_of(url), " contains a line break");
    http_client::request request;
    request.method = method;
    request.url = url;
    request.timeout = 2s;
    request.max_response_bytes = 1 << 20;
    if (!value.empty()) request.headers.text(header, value);
    return metadata_.perform(std::move(request));
}

std::optional<credentials> credential_provider::from_container() {
    const auto relative = environment({"AWS_CONTAINER_CREDENTIALS_RELATIVE_URI"});
    const auto url = relative ? "http://169.254.170.2" + *relative : environment({"AWS_CONTAINER_CREDENTIALS_FULL_URI"});
    if (!url) return {};
    if (!is_allowed_container_url(*url))
        throw sdk::bad_config("the URL of the container's credentials must use https, a loopback address, or that of the ECS or EKS agent");
    const auto token_file = environment({"AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"});
    const std::string token =
        token_file ? require_token_file(*token_file) : environment({"AWS_CONTAINER_AUTHORIZATION_TOKEN"}).value_or("");
    http_client::response response;
    try {
        response = ask_metadata("GET", *url, "authorization", token);
    } catch (const sdk::failure& failed) {
        throw sdk::failure(failed.answer, sdk::join("cannot get the container's credentials: ", failed.what()));
    }
    return from_json("the container's credential service", response);
}

// IMDSv2 only.
std::optional<credentials> credential_provider::from_instance() {
    constexpr std::string_view source = "the instance metadata service", token_header = "x-aws-ec2-metadata-token";
    if (const auto disabled = environment({"AWS_EC2_METADATA_DISABLED"}); disabled && ::strcasecmp(disabled->c_str(), "true") == 0)
        return {};
    std::string base = environment({"AWS_EC2_METADATA_SERVICE_ENDPOINT"}).value_or("http://169.254.169.254");
    base.erase(base.find_last_not_of('/') + 1);
    const std::string roles = base + "/latest/meta-data/iam/security-credentials/";
    try {
        const http_client::response token = ask_metadata("PUT", base + "/latest/api/token", "x-aws-ec2-metadata-token-ttl-seconds", "60");
        if (!token.is_success()) throw refusal(source, token.status);
        const http_client::response role = ask_metadata("GET", roles, token_header, token.body);
        if (role.status == 404) return {};
        if (!role.is_success()) throw refusal(source, role.status);
        return from_json(source, ask_metadata("GET", roles + base::percent_encoded(role.body.substr(0, role.body.find('\n'))), token_header,
                                              token.body));
    } catch (const sdk::failure& failed) {
        if (failed.answer != sdk::status::retry) throw;
        throw sdk::disconnected("no AWS credentials are configured, and ", source, " is not available: ", failed.what());
    }
}

}  // namespace mqb::aws
