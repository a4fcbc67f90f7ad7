// Reads any bytes as a table's definition, and as three lines with two column types and a value.
// It also reads them as a mirror's position in a log.
#include "dialects/dialects.hpp"
#include "dialects/postgres_text.hpp"
#include "output/mirror_progress.hpp"
#include "schema/source_table.hpp"
#include "sql/capacity.hpp"
#include "sql/literals.hpp"

#include <mqb/sdk/broker/url.hpp>

#include <cstdlib>

namespace {

using namespace mqb::sqlx;
using namespace mqb::sqlx::schema;

void try_types(const dialect& language, const std::vector<std::string>& lines) {
    const auto current = parse_type(language, lines[0]);
    const auto wanted = parse_type(language, lines[1]);
    if (current) postgres_rounds_elements(*current, lines[2]);
    if (!current || current->group == family::other) return;
    if (parse_type(language, current->sql()) != current) std::abort();
    holds(*current, {type::text, lines[2]});
    if (wanted) widened(*current, *wanted);
}

void try_position(std::string_view bytes, const std::vector<std::string>& lines) {
    mirror_progress progress = mirror_progress::decode(mqb::base::to_hex(bytes)).value_or(mirror_progress());
    change_place place;
    if (place.read_binlog(lines[0], lines[1], 1)) progress.add(place.span, true);
    if (progress.loss_of(progress.mark()) || !mirror_progress::decode(progress.encode())) std::abort();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string_view text(reinterpret_cast<const char*>(data), size);
    std::vector<std::string> lines = mqb::sdk::broker::split(text, '\n');
    lines.resize(3);
    try_position(text, lines);
    try_types(postgres_dialect(), lines);
    try_types(mariadb_dialect(), lines);
    if (const auto moment = parse_time(lines[2])) utc_text(*moment);
    if (const auto date = reorder_date(lines[2], "dmy"); !date.text.empty() && !begins_with_year(date.text)) std::abort();
    try {
        source_table::parse(text);
    } catch (const mqb::sdk::failure&) { return 0; }
    return 0;
}
