// Reads any bytes as a GTID set, and as events: a byte for the kind of server, then a type, two bytes of length and a body for each.
#include "binlog/assembler.hpp"
#include "binlog/rows.hpp"

#include <cstdlib>

namespace {

using namespace mqb::sqlx::binlog;

struct all_tables final : capture_scope {
    bool selects(const table_name& /*name*/) const override { return true; }
    void convert_to_utf8(query_event& /*query*/) override {}
};

void decode_rows(spool& events, bool is_mariadb) {
    std::map<std::uint64_t, table_map> tables;
    row_image before, after;
    while (const std::optional<event> next = events.next()) {
        if (next->type == event_type::table_map) tables[table_id(next->body)] = table_map::parse(next->body, is_mariadb);
        const auto table = tables.find(table_id(next->body));
        if (next->type == event_type::table_map || table == tables.end()) continue;
        for (row_reader rows(*next, table->second); rows.next(before, after);)
            if (std::max(before.cells.size(), after.cells.size()) != table->second.columns.size()) std::abort();
    }
}

void decode_events(byte_reader input) {
    const bool is_mariadb = input.byte() != 0;
    all_tables scope;
    event_parser parser;
    assembler transactions(scope, {});
    while (!input.empty()) {
        std::string bytes(4, '\0');
        append_little(bytes, input.byte(), 5);
        const std::string_view body = input.bytes(input.little(2));
        append_little(bytes, event_header::encoded_size + body.size(), 4);
        bytes.resize(event_header::encoded_size);
        bytes += body;
        if (std::optional<transaction> completed = transactions.add(parser.parse(bytes))) decode_rows(completed->rows, is_mariadb);
    }
}

void reprint_gtids(std::string_view text) {
    gtid_set parsed;
    try {
        parsed = gtid_set::parse(text);
    } catch (const mqb::sdk::failure&) { return; }
    const gtid_set reparsed = gtid_set::parse(parsed.text());
    if (!reparsed.contains(parsed) || reparsed.encoded() != parsed.encoded()) std::abort();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string_view bytes(reinterpret_cast<const char*>(data), size);
    reprint_gtids(bytes);
    try {
        decode_events(byte_reader(bytes));
    } catch (const unreadable&) { return 0; }
    return 0;
}
