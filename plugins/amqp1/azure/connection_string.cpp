#include "connection_string.hpp"

#include <mqb/base/text.hpp>
#include <mqb/sdk/broker/url.hpp>

namespace mqb::amqp1 {

connection_string connection_string::parse(std::string_view text) {
    std::map<std::string, std::string> fields;
    for (const std::string& part : sdk::broker::split(text, ';')) {
        if (part.empty()) continue;
        const std::size_t equals = part.find('=');
        if (equals == std::string::npos) throw sdk::bad_config("azure.connection_string: each part must have the form NAME=VALUE");
        fields[base::lower_case(part.substr(0, equals))] = part.substr(equals + 1);
    }
    constexpr std::string_view scheme = "sb://";
    const std::string& endpoint = fields["endpoint"];
    if (!endpoint.starts_with(scheme))
        throw sdk::bad_config("azure.connection_string: needs Endpoint=sb://NAMESPACE.servicebus.windows.net/");
    if (base::lower_case(fields["transporttype"]) == "amqpwebsockets")
        throw sdk::bad_config("azure.connection_string: WebSockets are not supported; remove TransportType");
    const bool is_emulator = base::lower_case(fields["usedevelopmentemulator"]) == "true";
    connection_string result{.url = (is_emulator ? "amqp://" : "amqps://") + endpoint.substr(scheme.size()),
                             .key_name = fields["sharedaccesskeyname"],
                             .key = fields["sharedaccesskey"],
                             .signature = fields["sharedaccesssignature"],
                             .entity = fields["entitypath"]};
    const bool has_key = !result.key_name.empty() && !result.key.empty();
    if (has_key == !result.signature.empty())
        throw sdk::bad_config("azure.connection_string: needs either SharedAccessKeyName and SharedAccessKey, or SharedAccessSignature");
    return result;
}

}  // namespace mqb::amqp1
