// Takes the first line as a notation and the rest as a payload. A type survives its notation, and a plain payload is JSON.
#include "json/document.hpp"
#include "types/nested_values.hpp"
#include "types/plain_values.hpp"

#include <algorithm>
#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    namespace types = mqb::types;
    const std::string_view whole{reinterpret_cast<const char*>(data), size};
    const std::size_t end = std::min(whole.find('\n'), size);
    std::string notation;
    std::string plain;
    std::string typed;
    try {
        types::field root = types::parse_notation(whole.substr(0, end), "types");
        notation = types::notation_of(root);
        types::json_nulls nulls;
        types::append_plain(plain, whole.substr(end), root, &nulls);
        types::mark_json_nulls(root, nulls);
        if (!mqb::json::document().try_read(plain).exists()) std::abort();
        types::append_as_typed_json(typed, plain, root);
    } catch (const types::type_error&) { typed = "null"; }
    if (!notation.empty() && types::notation_of(types::parse_notation(notation, "types")) != notation) std::abort();
    if (!mqb::json::document().try_read(typed).exists()) std::abort();
    return 0;
}
