// Finds the code page of a received body that the message reader has not converted. Errors are thrown as rejected.
#pragma once

#include "../code_page.hpp"
#include "config.hpp"

namespace mqb::ibmmq::rpc {

struct encoded_text {
    std::string_view bytes;
    int ccsid = ccsid_utf8;
    bool is_little_endian = true;
};

ebcdic_newline newline_rule(const config& options);

// The result is valid until the next use of `tables`.
std::string_view to_utf8(const encoded_text& text, const config& options, converter& tables);

// A byte order mark of UTF-16 decides the order.
encoded_text without_byte_order_mark(encoded_text text);

// A program that sets no format often leaves the queue manager's CCSID on UTF-8, so valid UTF-8 usually overrides that label.
int ccsid_of_unformatted(const encoded_text& body);

// None: the XML parser detects the encoding, which is a form of Unicode.
std::optional<int> ccsid_of_unformatted_xml(const encoded_text& body);

}  // namespace mqb::ibmmq::rpc
