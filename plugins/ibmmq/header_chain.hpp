// The chain of IBM MQ headers at the start of a body. The MQMD describes the first header, and each header describes what follows it.
#pragma once

#include "code_page.hpp"
#include "properties.hpp"

namespace mqb::ibmmq {

enum class header_kind { dlh, cih, iih, rfh };
inline constexpr header_kind all_header_kinds[] = {header_kind::dlh, header_kind::cih, header_kind::iih, header_kind::rfh};

struct header_chain {
    MQMD descriptor;                        // describes `body`
    std::string_view body;                  // what follows the headers
    std::vector<property> properties = {};  // of MQRFH2 headers
    sdk::metadata_block fields = {};        // of the other headers
};

// The value of `parse_headers` that reads this format. Empty if there is none.
std::string_view header_option_for(std::string_view format);

// Reads up to the first header that is not selected. Of several headers of one kind, the fields of the last are kept.
// Throws rejected for a malformed header.
header_chain read_header_chain(const MQMD& descriptor, std::string_view data, std::span<const header_kind> kinds, bool reads_rfh2,
                               converter& code_pages);

}  // namespace mqb::ibmmq
