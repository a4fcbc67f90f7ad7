// Derives the encodings and the columns of a row from its Connect schema, and remembers the recent ones.
#pragma once

#include "field_type.hpp"
#include "json/document.hpp"

#include <map>

namespace mqb::changes {

struct row_schema {
    field_type row;  // for an envelope, the type of `after`
    std::vector<column> columns;
    bool is_notice = false;  // Debezium's own record, such as a heartbeat
};

// Threads: one.
class row_schema_cache {
public:
    // Valid until `trim`. Throws rejected.
    const row_schema& get(const json::node& schema, bool is_envelope, origin server);
    void trim() noexcept;

private:
    std::map<std::pair<bool, origin>, std::map<std::string, row_schema, std::less<>>> schemas_;
    std::size_t bytes_ = 0;
};

}  // namespace mqb::changes
