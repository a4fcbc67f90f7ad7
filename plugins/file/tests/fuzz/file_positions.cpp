// Reads any bytes as a line of saved positions, of this release or an earlier one. What is accepted must survive saving.
#include "checkpoint/entry_text.hpp"
#include "checkpoint/old_positions.hpp"
#include "tests/fuzz/check.hpp"

#include <mqb/base/fnv.hpp>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace mqb::file;
    // Without its checksum, no mutation would get past the first test.
    std::string line(reinterpret_cast<const char*>(data), size);
    line += ' ';
    line += std::to_string(mqb::base::fnv1a(line));

    const auto text_of = [](const journal_line& parsed) { return std::visit([](const auto& value) { return line_of(value); }, parsed); };
    if (const std::optional<journal_line> parsed = parse_journal_line(line)) {
        const std::string saved = text_of(*parsed);
        const std::optional<journal_line> again = parse_journal_line(std::string_view(saved).substr(0, saved.size() - 1));
        check(again && text_of(*again) == saved);
    }
    if (const std::optional<old_fingerprint> old = old_fingerprint::parse(line)) check(old->file.print.tail.size <= old->file.print.length);
    old_pattern_journal journal;
    journal.add_line(line);
    for (const saved_file& file : journal.files()) check(file.print.tail.size <= file.print.length);
    return 0;
}
