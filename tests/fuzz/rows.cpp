// Reads a table of rows, and substitutes it into texts: no value may add a variable, a token or a second word to an expression.
#include "core/expressions/lexer.hpp"
#include "host/config/row_table.hpp"
#include "host/config/row_tokens.hpp"
#include "host/config/text_decoding.hpp"

#include <cstdint>
#include <cstdlib>
#include <string>

namespace {

namespace config = mqb::config;
namespace expressions = mqb::core::expressions;

void require_one_string(const char* text, const config::node& row) {
    config::node written;
    written.text = text;
    const auto made = config::with_row_values(written, row);
    if (!made) return;
    const std::string& source = made->text;
    expressions::lexer words{source, 0, static_cast<std::uint32_t>(source.size())};
    if (source.contains('$') || words.next().what != expressions::word::text || words.next().what != expressions::word::end) std::abort();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    config::findings found;
    found.in_file("rows.csv");
    const auto text = config::decode_text({reinterpret_cast<const char*>(data), size}, found);
    if (!text) return 0;
    const config::node_ptr rows = config::read_csv_rows(*text, "for_each", found);
    if ((rows == nullptr) != found.has_errors()) std::abort();
    if (!rows) return 0;
    for (const config::node_ptr& row : rows->items) {
        for (const char* const token : {"'${row:a}'", "\"${row:a}\"", "'x${row:a}'", "${row:a | json}"}) require_one_string(token, *row);
        if (const auto name = config::route_name_for_row("r-${row:a}", *row); name && name->find_first_of("/*$ ") != std::string::npos)
            std::abort();
    }
    config::node written;
    written.text = *text;
    if (!rows->items.empty()) (void)config::with_row_values(written, *rows->items.front());
    return 0;
}
