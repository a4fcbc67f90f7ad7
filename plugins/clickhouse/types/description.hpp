// The columns of a table or a query, as the server describes them.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace mqb::clickhouse {

struct described_column {
    std::string name, type, default_kind;
};

// `text` is the result of DESCRIBE as JSONCompactEachRow. Throws retry_later if it is malformed.
std::vector<described_column> parse_description(std::string_view text);

}  // namespace mqb::clickhouse
