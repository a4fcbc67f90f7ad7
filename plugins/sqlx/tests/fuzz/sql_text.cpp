// Reads any bytes as a statement with tokens, and as a JSON payload.
#include "dialects/dialects.hpp"
#include "sql/query_template.hpp"

#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace mqb::sqlx;
    const std::string_view text(reinterpret_cast<const char*>(data), size), query = text.substr(0, text.find('\n'));
    if (query.find("expr#") != query.npos) return 0;  // needs a host
    mqb_message message{};
    message.payload = mqb::sdk::borrowed(text.substr(query.size()));
    try {
        const std::array languages{&postgres_dialect(), &mariadb_dialect(), &sqlite_dialect()};
        query_template parsed("query", query, *languages.at(size % 3), "t");
        if (parsed.bind({}, mqb::sdk::message_view(&message)).size() != parsed.parameter_count()) std::abort();
    } catch (const mqb::sdk::failure&) { return 0; }
    return 0;
}
