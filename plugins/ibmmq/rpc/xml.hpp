// The mapping between JSON parameters and XML documents (docs/components/ibm-mq.md#rpc-access-to-ibm-mq). Errors are thrown as rejected.
#pragma once

#include <mqb/sdk/json.hpp>

namespace mqb::ibmmq::rpc {

bool is_xml_name(std::string_view name);

// The result is UTF-8. Its declaration names `charset`, into which the caller converts it.
std::string xml_of(const sdk::json_value& parameters, const std::string& root, const std::string& charset);

// Returns the content of the root element as JSON. The document is UTF-8, whatever it declares.
std::string json_of_xml(std::string_view document);

}  // namespace mqb::ibmmq::rpc
