// Encodes any ASCII text as a value of each type. The result is JSON, or nothing if the encoding refuses the value.
#include "events/debezium/value_writer.hpp"

#include <simdjson.h>
#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace mqb::sqlx::events::debezium;
    static simdjson::dom::parser parser;
    std::string text;
    for (const std::uint8_t byte : std::span(data, size)) text += static_cast<char>(byte & 0x7f);
    value_writer writer(false);
    for (int kind = 0; kind <= static_cast<int>(encoding::mysql_geometry); ++kind) {
        for (const int scale : {-2, 3, 6}) {
            const field_type field{.kind = static_cast<encoding>(kind),
                                   .scale = scale,
                                   .is_array = text.ends_with('}'),
                                   .is_money = text.starts_with('$') && static_cast<encoding>(kind) == encoding::decimal};
            std::string json;
            const bool is_refused = writer.append_value(json, field, {mqb::sqlx::type::text, text}) == fidelity::impossible;
            if (is_refused != json.empty()) std::abort();
            const bool may_exceed_parser = field.kind == encoding::integer;  // simdjson stops at 64 bits
            if (!is_refused && !may_exceed_parser && parser.parse(json).error() != simdjson::SUCCESS) std::abort();
        }
    }
    return 0;
}
