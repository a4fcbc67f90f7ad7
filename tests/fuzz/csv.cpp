// Reads the bytes behind the first four, which choose a dialect, as CSV: rows are the same in one piece and in many, and in rooms of any size;
// each is a JSON object with the columns of the file; and rows of texts, written again, are read back equal.
#include "core/expressions/json_document.hpp"
#include "formats/csv/csv_reader.hpp"
#include "formats/csv/csv_writer.hpp"
#include "tests/fuzz/check.hpp"
#include "tests/fuzz/padded.hpp"

#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <memory>
#include <string>
#include <vector>

using namespace mqb::formats;

namespace {

csv_dialect dialect_of(const std::uint8_t* from) {
    csv_dialect made;
    made.separator = std::vector<std::optional<char>>{',', ';', '\t', '|', ' ', 'x', ':', std::nullopt}[from[0] % 8];
    made.quote = std::vector<std::optional<char>>{'"', '"', '\'', std::nullopt}[from[0] / 8 % 4];
    made.delimiter = "\n\n\x1en"[from[0] / 32 % 4];
    made.header = from[1] % 4 != 0;
    if (from[1] % 8 < 2) made.columns = {"a", "b", "c"};
    made.trim = from[2] / 64 == 1;
    made.drop_empty = from[2] / 64 == 2;
    made.escape_formulas = (from[1] & 8) != 0;
    made.keep_all_rows = from[3] % 2 == 0;
    if (from[3] % 8 >= 6) made.comment = from[3] % 16 < 8 ? "#" : "//";
    made.refuse_mismatch = (from[1] & 48) == 48;
    made.any_line_end = from[1] >= 128 && made.delimiter == '\x1e';
    if (made.any_line_end) made.delimiter = '\r';
    if (from[1] & 64) made.types = {{"a", csv_type::integer}, {"b", csv_type::number}, {"c", csv_type::boolean}};
    return made;
}

struct row {
    found what;
    std::size_t begin, size;
    std::string json;
    friend bool operator==(const row&, const row&) = default;
};
struct reading {
    std::vector<row> rows;
    std::vector<std::string> columns;
    unsigned oddities = 0;
    friend bool operator==(const reading&, const reading&) = default;
};

reading read(const csv_dialect& dialect, std::string_view text, std::size_t piece, std::size_t room, std::size_t longest) {
    csv_reader reader(dialect, longest);
    reading all;
    std::string unread;
    std::size_t position = 0;
    for (;;) {
        const bool is_last = text.empty();
        const padded block(unread);
        const std::unique_ptr<char[]> slab(new char[room + chunk_padding]);
        output_room out{slab.get(), slab.get() + room};
        const look seen = reader.next(block.text(), is_last, out);
        check(seen.taken <= unread.size() && out.at <= out.end);
        check(seen.what == found::record || out.at == slab.get());
        if (seen.what == found::record)
            all.rows.push_back({seen.what, position + seen.begin, seen.size, {slab.get(), static_cast<std::size_t>(out.at - slab.get())}});
        else if (is_broken(seen.what))
            all.rows.push_back({seen.what, position + seen.begin - seen.earlier, seen.size, {}});
        if (seen.what == found::wrong_type) check(!reader.why_wrong().empty());
        if (seen.what == found::no_room) room *= 2;
        check(room <= (std::size_t{1} << 24));
        all.oddities |= reader.take_oddities();
        unread.erase(0, seen.taken);
        position += seen.taken;
        if (seen.what != found::more && seen.what != found::too_much) continue;
        if (is_last) break;
        unread += text.substr(0, piece);
        text.remove_prefix(std::min(piece, text.size()));
        check(unread.size() <= longest + piece + 2);
    }
    all.columns = reader.columns();
    return all;
}

void check_json(const reading& of, bool drops_columns) {
    static mqb::core::expressions::json_document document;
    for (const row& one : of.rows) {
        if (one.what != found::record || one.json.empty()) continue;
        check(document.read(one.json).empty() && document.is_object(0));
        std::size_t members = 0;
        document.each_member(0, [&](std::uint32_t, std::uint32_t) { ++members; });
        check(members == of.columns.size() || (drops_columns && members > 0));
    }
}

void check_written(csv_dialect dialect, const reading& of) {
    if (!dialect.types.empty() || !dialect.separator || dialect.trim || dialect.drop_empty) return;
    dialect.columns.clear();
    dialect.header = true;
    csv_writer writer(dialect, false, false);
    text_buffer to;
    std::vector<std::string> written;
    for (const row& one : of.rows) {
        if (one.what != found::record || one.json.empty()) continue;
        const std::string_view why = writer.append(one.json, to.size() == 0, to);
        if (why.empty())
            written.push_back(one.json);
        else
            check(!dialect.quote || why.starts_with("the row equals the header") || why.ends_with("separator line"));
    }
    const reading again = read(dialect, to.text(), to.size() + 1, 1 << 12, 1 << 20);
    check(again.rows.size() == written.size());
    for (std::size_t i = 0; i < written.size(); ++i) check(again.rows[i].what == found::record && again.rows[i].json == written[i]);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    if (size < 4) return 0;
    const csv_dialect dialect = dialect_of(data);
    if (why_unreadable(dialect)) return 0;
    const std::string_view text{reinterpret_cast<const char*>(data) + 4, size - 4};
    const std::size_t piece = 1 + data[2] % 64;
    const std::size_t longest = data[3] < 128 ? 1 << 20 : data[3] - 127;
    const reading whole = read(dialect, text, size, 1 << 16, longest);
    reading pieces = read(dialect, text, piece, 1 + data[2], longest);
    if (longest < text.size()) pieces.oddities = whole.oddities;  // of a row that is too long as much is known as was converted
    check(whole == pieces);
    check_json(whole, dialect.drop_empty);
    check_written(dialect, whole);
    return 0;
}
