#include "account.hpp"

#include "aws/profile.hpp"

#include <mqb/base/url.hpp>
#include <mqb/sdk/broker/url.hpp>

namespace mqb::object_store::azure {

namespace {

using aws::environment;

constexpr std::string_view credential_names =
    "account_key, connection_string, sas_token, token, client_secret, federated_token_file and anonymous";

// Microsoft publishes this account, which every emulator has.
constexpr std::string_view emulator =
    "AccountName=devstoreaccount1;BlobEndpoint=http://127.0.0.1:10000/devstoreaccount1;"
    "AccountKey=Eby8vdM02xNOcqFlqUwJPLlmEtlCDXJ1OUzFT50uSRZ6IFsuFq2UVErCz4I6tq/K1SZFPTOtr/KBHBeksoGMGw==";

std::ptrdiff_t count_credentials(const settings& options) {
    const bool present[] = {options.account_key.has_value(),
                            options.connection_string.has_value(),
                            options.sas_token.has_value(),
                            options.token.has_value(),
                            options.client_secret.has_value(),
                            options.federated_token_file.has_value(),
                            options.anonymous};
    return std::ranges::count(present, true);
}

std::string without_final_slash(std::string url) {
    url.erase(url.find_last_not_of('/') + 1);
    return url;
}

void check_name(std::string_view name) {
    if (name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789") != std::string_view::npos)
        throw sdk::bad_config("azure.account: the name can have only lower-case letters and digits; give a URL as endpoint_url");
}

std::string decode_key(std::string_view option, std::string_view text) {
    std::string key;
    if (!sdk::broker::decode_base64(text, key) || key.empty())
        throw sdk::bad_config(option, ": the key is not base64; copy it whole, with any final =");
    return key;
}

aws::parameters parse_signature(std::string_view option, std::string_view text) {
    if (const std::size_t mark = text.find('?'); mark != std::string_view::npos) text.remove_prefix(mark + 1);
    aws::parameters fields;
    for (const std::string& part : sdk::broker::split(text, '&')) {
        const std::size_t equals = part.find('=');
        if (equals != std::string::npos) fields[part.substr(0, equals)] = base::percent_decoded(part.substr(equals + 1));
    }
    if (!fields.contains("sig"))
        throw sdk::bad_config(option, ": the shared access signature has no sig=; copy it whole, and quote it in a shell");
    return fields;
}

bool is_enabled(const char* variable) {
    const std::string value = base::lower_case(environment({variable}).value_or(""));
    return value == "true" || value == "1";
}

// The first that is set applies, in mq-bridge's order.
void add_credential_from_environment(settings& options) {
    const auto consider = [&](std::optional<std::string>& option, std::initializer_list<const char*> variables) {
        if (count_credentials(options) == 0) option = environment(variables);
    };
    options.anonymous = is_enabled("AZURE_SKIP_SIGNATURE");
    consider(options.token, {"AZURE_STORAGE_TOKEN"});
    consider(options.account_key,
             {"AZURE_STORAGE_ACCOUNT_KEY", "AZURE_STORAGE_ACCESS_KEY", "AZURE_STORAGE_MASTER_KEY", "AZURE_STORAGE_KEY"});
    consider(options.federated_token_file, {"AZURE_FEDERATED_TOKEN_FILE"});
    consider(options.client_secret, {"AZURE_STORAGE_CLIENT_SECRET", "AZURE_CLIENT_SECRET"});
    consider(options.sas_token, {"AZURE_STORAGE_SAS_KEY", "AZURE_STORAGE_SAS_TOKEN"});
    consider(options.connection_string, {"AZURE_STORAGE_CONNECTION_STRING"});
    if (count_credentials(options) == 0 && is_enabled("AZURE_STORAGE_USE_EMULATOR")) options.connection_string = emulator;
    if (count_credentials(options) == 0)
        throw sdk::bad_config("azure: there is no credential; set one of ", credential_names,
                              ", or a variable such as AZURE_STORAGE_ACCOUNT_KEY");
}

application find_application(settings options) {
    if (!options.tenant_id)
        options.tenant_id = environment({"AZURE_STORAGE_TENANT_ID", "AZURE_STORAGE_AUTHORITY_ID", "AZURE_TENANT_ID", "AZURE_AUTHORITY_ID"});
    if (!options.client_id) options.client_id = environment({"AZURE_STORAGE_CLIENT_ID", "AZURE_CLIENT_ID"});
    if (!options.authority_host) options.authority_host = environment({"AZURE_STORAGE_AUTHORITY_HOST", "AZURE_AUTHORITY_HOST"});
    if (!options.tenant_id || !options.client_id)
        throw sdk::bad_config("azure: OAuth needs tenant_id and client_id, or AZURE_TENANT_ID and AZURE_CLIENT_ID");
    std::string authority = without_final_slash(options.authority_host.value_or("login.microsoftonline.com"));
    if (!base::has_scheme(authority)) authority.insert(0, "https://");
    if (!authority.starts_with("https://")) throw sdk::bad_config("azure.authority_host: must begin with https://");
    return {sdk::join(authority, '/', base::percent_encoded(*options.tenant_id), "/oauth2/v2.0/token"), *options.client_id,
            options.client_secret.value_or(""), options.federated_token_file.value_or("")};
}

void add_name(account& target, const std::string& name) {
    if (name.empty()) return;
    check_name(name);
    if (!target.name.empty() && target.name != name)
        throw sdk::bad_config("azure: two accounts are named, ", target.name, " and ", name,
                              "; url, account and the connection string must agree");
    target.name = name;
}

account read_options(const settings& options) {
    account result;
    if (options.connection_string) result = parse_connection_string(*options.connection_string);
    if (options.account_key) result.key = decode_key("azure.account_key", *options.account_key);
    if (options.sas_token) result.signature = parse_signature("azure.sas_token", *options.sas_token);
    result.token = options.token.value_or("");
    if (std::ranges::any_of(result.token, [](unsigned char byte) { return byte <= ' '; }))
        throw sdk::bad_config("azure.token: cannot contain a space or a line break; give the token alone, without Bearer");
    add_name(result, options.account.value_or(""));
    return result;
}

// An account with a Data Lake endpoint serves the same data at its Blob endpoint.
std::string default_endpoint(const std::string& name, std::string url_host) {
    if (const auto custom = environment({"AZURE_STORAGE_ENDPOINT", "AZURE_ENDPOINT"})) return *custom;
    if (url_host.find('.') == std::string::npos) return name.empty() ? "" : sdk::join("https://", name, ".blob.core.windows.net");
    constexpr std::string_view data_lake = ".dfs.";
    if (const std::size_t start = url_host.find(data_lake); start != std::string::npos) url_host.replace(start, data_lake.size(), ".blob.");
    return "https://" + url_host;
}

void check_address(const account& target) {
    if (target.endpoint.empty() || (target.name.empty() && !target.key.empty()))
        throw sdk::bad_config("azure.account: is missing; set it or AZURE_STORAGE_ACCOUNT_NAME");
    const bool has_tls = target.endpoint.starts_with("https://");
    if ((!has_tls && !target.endpoint.starts_with("http://")) || target.endpoint.find_first_of("?#@ ") != std::string::npos)
        throw sdk::bad_config(
            "azure: the endpoint must be an https:// or http:// URL without a login or a query; give a signature as sas_token");
    if (!has_tls && (target.client || !target.token.empty())) throw sdk::bad_config("azure: OAuth needs an https:// endpoint");
}

}  // namespace

account parse_connection_string(std::string_view text) {
    constexpr std::string_view option = "azure.connection_string";
    aws::parameters fields{{"defaultendpointsprotocol", "https"}, {"endpointsuffix", "core.windows.net"}};
    for (const std::string& part : sdk::broker::split(text, ';')) {
        if (part.empty()) continue;
        const std::size_t equals = part.find('=');
        if (equals == std::string::npos) throw sdk::bad_config(option, ": each part must have the form NAME=VALUE");
        fields[base::lower_case(part.substr(0, equals))] = part.substr(equals + 1);
    }
    if (base::lower_case(fields["usedevelopmentstorage"]) == "true") return parse_connection_string(emulator);
    account result;
    add_name(result, fields["accountname"]);
    result.endpoint = without_final_slash(fields["blobendpoint"]);
    if (result.endpoint.empty() && result.name.empty()) throw sdk::bad_config(option, ": needs AccountName or BlobEndpoint");
    if (result.endpoint.empty())
        result.endpoint = sdk::join(fields["defaultendpointsprotocol"], "://", result.name, ".blob.", fields["endpointsuffix"]);
    const bool has_key = fields.contains("accountkey");
    if (has_key == fields.contains("sharedaccesssignature"))
        throw sdk::bad_config(option, ": needs either AccountKey or SharedAccessSignature");
    if (has_key)
        result.key = decode_key(option, fields["accountkey"]);
    else
        result.signature = parse_signature(option, fields["sharedaccesssignature"]);
    return result;
}

void check(const settings& options) {
    const std::ptrdiff_t credentials = count_credentials(options);
    if (credentials > 1) throw sdk::bad_config("azure: set only one of ", credential_names);
    const bool names_client = options.tenant_id || options.client_id || options.authority_host;
    if (names_client && credentials == 1 && !options.client_secret && !options.federated_token_file)
        throw sdk::bad_config("azure: tenant_id, client_id and authority_host apply only with client_secret or federated_token_file");
    read_options(options);
}

account find_account(settings options, const std::optional<std::string>& endpoint_url, const std::string& url_host) {
    if (count_credentials(options) == 0) add_credential_from_environment(options);
    check(options);
    account result = read_options(options);
    if (options.client_secret || options.federated_token_file) result.client = find_application(options);
    add_name(result, url_host.substr(0, url_host.find('.')));
    if (result.name.empty()) add_name(result, environment({"AZURE_STORAGE_ACCOUNT_NAME", "AZURE_STORAGE_ACCOUNT"}).value_or(""));
    if (result.endpoint.empty()) result.endpoint = default_endpoint(result.name, url_host);
    result.endpoint = without_final_slash(endpoint_url.value_or(result.endpoint));
    check_address(result);
    return result;
}

}  // namespace mqb::object_store::azure
