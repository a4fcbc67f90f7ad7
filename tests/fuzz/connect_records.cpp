// Reads a value with its schema from the first line, and a transform's properties from the others. A result must be valid JSON.
#include "connect/converter.hpp"
#include "connect/transform.hpp"

#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace mqb::connect;
    const std::string_view text(reinterpret_cast<const char*>(data), size);
    const std::vector<std::string> lines = split_list(text, '\n');
    if (lines.empty() || !mqb::sdk::is_utf8(text)) return 0;
    setting_map values;
    for (const std::string& line : lines)
        if (const auto pair = split_list(line, '='); pair.size() == 2) values[pair[0]] = pair[1];
    try {
        record item;
        item.topic = "shop.orders";
        item.value = datum_reader().read(lines.front(), form::connect_json);
        settings properties(std::move(values));
        if (!make_transform(properties).apply(item)) return 0;
        fill_all_defaults(item.value);
        make_decimals_numeric(item.value);
        const auto json = write_datum(item.value, form::connect_json);
        if (json && !mqb::json::document_pool().try_read(*json).is_object()) std::abort();
        write_datum(item.value, form::string);
    } catch (const setting_error&) {
    } catch (const mqb::sdk::failure& error) {
        if (error.answer != mqb::sdk::status::rejected) std::abort();
    }
    return 0;
}
