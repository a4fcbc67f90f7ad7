// Reads each line as a row. The first suitable one gives a layout, whose results must be those of the schema's general path.
#include "check.hpp"
#include "core/middlewares/transform/row_comparison_test.hpp"

#include <algorithm>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using mqb::core::row_comparison;
    constexpr std::string_view schema = R"({"properties": {"i": {"type": "integer"}, "n": {"type": ["number", "null"]},
        "b": {"type": "boolean"}, "m": {"type": ["boolean", "integer", "number"]}, "e": {"enum": ["a", 1]}, "d": {"default": []}}})";
    static row_comparison comparison{schema, {.empty_is_null = true}};
    comparison.forget();
    for (std::string_view rest{reinterpret_cast<const char*>(data), size}; !rest.empty();) {
        const std::string_view row = rest.substr(0, rest.find('\n'));
        check(comparison.compare(row) != row_comparison::verdict::different);
        rest.remove_prefix(std::min(rest.size(), row.size() + 1));
    }
    return 0;
}
