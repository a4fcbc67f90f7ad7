// The member `source` of Debezium's events.
#pragma once

#include "events/change.hpp"

namespace mqb::sqlx::events::debezium {

class source_block {
public:
    source_block(const stream_identity& stream, std::string_view topic_prefix, const table_definition& table);
    // `now_us` stands in for the commit time that a snapshot row lacks.
    void append_to(std::string& to, const change& event, std::int64_t now_us) const;

private:
    std::string head_, database_, table_;  // the constant text between the values
    bool is_postgres_;
};

}  // namespace mqb::sqlx::events::debezium
