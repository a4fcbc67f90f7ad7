// Finds mistakes in the login options, and explains a login that has failed.
#pragma once

#include "../config.hpp"

#include <librdkafka/rdkafka.h>

namespace mqb::kafka {

// Throws bad_config for options with which no login can succeed.
void check_login(const config& settings, rd_kafka_type_t type);
void warn_of_login_risks(sdk::host_ref host, const config& settings, rd_kafka_type_t type);

// Whether an error of the TLS or SASL handshake needs an operator.
bool is_permanent(rd_kafka_resp_err_t error, std::string_view text);
// Advice to append to the text of such an error; it may be empty.
std::string login_hint(std::string_view text);
// Names the option to change if the report suggests that the client and the listener disagree on TLS; otherwise empty.
std::string listener_hint(const config& settings, std::string_view text);

}  // namespace mqb::kafka
