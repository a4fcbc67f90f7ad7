#include "csv_file_header.hpp"

#include <unordered_set>

#include <mqb/base/byte_order_mark.hpp>

#include "csv_header.hpp"
#include "csv_row_end.hpp"

namespace mqb::formats {

csv_file_header read_csv_header(std::string_view start, bool is_all, const csv_dialect& dialect) {
    start = base::without_byte_order_mark(start);
    const bool returns = dialect.delimiter == '\n';
    while (!start.empty() && (start.front() == dialect.delimiter || (returns && start.starts_with("\r\n")))) start.remove_prefix(1);
    if (start.empty() && is_all) return {};
    csv_row_end row(std::string_view(&*dialect.separator, 1), dialect.quote, dialect.delimiter);
    const auto end = row.find(start);
    if (!end && !is_all) return {{}, "its first record is longer than " + std::to_string(longest_csv_header) + " bytes"};
    if (!end && row.inside_quotes()) return {{}, "its first record ends inside quotes"};
    std::string_view record = start.substr(0, end.value_or(start.size()));
    if (returns && record.ends_with('\r')) record.remove_suffix(1);
    csv_file_header header{csv_fields(record, dialect), {}, std::string(record)};
    make_unique(header.columns);
    return header;
}

std::string difference(const std::vector<std::string>& in_file, const std::vector<std::string>& configured) {
    std::string text;
    const auto name_those = [&text](const char* verb, const std::vector<std::string>& of, const std::vector<std::string>& not_of) {
        bool any = false;
        const std::unordered_set<std::string_view> others(not_of.begin(), not_of.end());
        for (const std::string& name : of) {
            if (others.contains(name)) continue;
            text += any ? ", '" : text.empty() ? std::string(verb) + " '" : std::string(" and ") + verb + " '";
            text += name + '\'';
            any = true;
        }
    };
    name_those("lacks", configured, in_file);
    name_those("has", in_file, configured);
    if (text.empty() && in_file != configured) text = "has them in a different order";
    return text;
}

}  // namespace mqb::formats
