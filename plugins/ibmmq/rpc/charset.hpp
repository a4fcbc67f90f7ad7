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

// The body of a message whose format is not MQSTR, without its byte order mark and with the code page in which to read it. That is the
// first of: the mark's, `configured_ccsid`, that of an XML declaration, and the message's own CCSID.
encoded_text unformatted_text(encoded_text body, std::optional<int> configured_ccsid, bool is_xml);

// For the format MQSTR, in which only the mark of UTF-16 is not a part of the text. It decides the byte order.
encoded_text without_utf16_mark(encoded_text text);

}  // namespace mqb::ibmmq::rpc
