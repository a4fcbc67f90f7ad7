#include "host/config/row_table.hpp"

#include "core/expressions/evaluator.hpp"
#include "host/config/document.hpp"
#include "host/config/expression_file.hpp"
#include "host/config/scalar.hpp"
#include "host/config/secret_file.hpp"
#include "host/config/text_decoding.hpp"
#include "host/config/tree_builder.hpp"

#include <mqb/base/text.hpp>

#include <boost/json/parse.hpp>

#include <algorithm>
#include <filesystem>
#include <format>
#include <mutex>
#include <set>

namespace mqb::config {

namespace {

constexpr std::size_t max_row_file_bytes = 16U << 20U;

// Divides a CSV text into records, whose fields the function `parseCsv` of the expressions reads.
class csv_records {
public:
    explicit csv_records(std::string_view text)
        : rest_(text), separator_(separator_in(text)),
          parser_(core::expressions::compile(std::format("parseCsv($text, {})", json_string({&separator_, 1})),
                                             core::expressions::purpose::transform)
                      .value()) {}

    // The trimmed fields of the next record that has any text; empty at the end. Throws `unreadable`.
    std::vector<std::string> next() {
        while (!rest_.empty()) {
            const std::string_view record = take_record();
            if (record.find_first_not_of(std::string{separator_} + " \t\"") != std::string_view::npos) return fields_of(record);
        }
        return {};
    }

    // Of the last record.
    [[nodiscard]] position at() const noexcept { return {line_, 1}; }

private:
    // The first line is the header, and names contain none of these.
    static char separator_in(std::string_view text) {
        const std::string_view start = base::trim(text, "\n ");
        const std::string_view header = start.substr(0, start.find('\n'));
        const std::size_t first = header.find_first_of(",;\t|");
        return first == std::string_view::npos ? ',' : header[first];
    }

    // A quote protects a line break only in a field that starts with one.
    std::string_view take_record() {
        line_ = next_line_++;
        bool is_in_quotes = false;
        bool may_open_quotes = true;
        std::size_t end = 0;
        for (; end < rest_.size() && (is_in_quotes || rest_[end] != '\n'); ++end) {
            const bool is_quote = rest_[end] == '"' && (is_in_quotes || may_open_quotes);
            if (is_quote) is_in_quotes = !is_in_quotes;
            may_open_quotes = is_quote || rest_[end] == separator_;
            if (rest_[end] == '\n') ++next_line_;
        }
        const std::string_view record = rest_.substr(0, end);
        rest_.remove_prefix(std::min(end + 1, rest_.size()));
        return record;
    }

    std::vector<std::string> fields_of(std::string_view record) {
        const core::buffer payload{reinterpret_cast<const std::uint8_t*>(record.data()), record.size(), nullptr};
        const auto list = evaluator_.json(parser_, payload, {});
        if (!list) throw unreadable(at(), "the row is not valid CSV; close each quote, and double the quotes inside a quoted value");
        const boost::json::value parsed = boost::json::parse(*list);
        std::vector<std::string> fields;
        for (const boost::json::value& field : parsed.as_array()) fields.emplace_back(base::trim(field.as_string()));
        return fields;
    }

    std::string_view rest_;
    char separator_;
    core::expressions::program parser_;
    core::expressions::evaluator evaluator_;
    std::uint32_t line_ = 0;
    std::uint32_t next_line_ = 1;
};

void refuse_repeated_columns(const std::vector<std::string>& header, position at) {
    std::set<std::string_view> seen;
    for (const std::string& name : header)
        if (!name.empty() && !seen.insert(name).second) throw unreadable(at, std::format(R"(the header has the column "{}" twice)", name));
}

void add_csv_row(const std::vector<std::string>& header, const std::vector<std::string>& fields, position at, tree_builder& tree) {
    if (fields.size() != header.size())
        throw unreadable(at, std::format("the row has {} fields, but the header in the first line has {}", fields.size(), header.size()));
    tree.start_map(at);
    for (std::size_t i = 0; i < fields.size(); ++i) {
        if (header[i].empty()) continue;
        tree.scalar(at, header[i], true);
        tree.scalar(at, fields[i], true);
    }
    tree.end();
}

// The start of a table is a valid table, whose last value may be cut. True if the file ended with a line break when this process read it before.
bool has_lost_last_line_break(const std::string& name, std::string_view text) {
    static std::mutex mutex;
    static std::set<std::filesystem::path> files_with_one;
    std::error_code ignored;
    const std::filesystem::path file = std::filesystem::absolute(name, ignored);
    const std::lock_guard lock{mutex};
    if (!text.ends_with('\n')) return files_with_one.contains(file);
    files_with_one.insert(file);
    return false;
}

node_ptr read_row_file(const node& source, const std::string& path, findings& to) {
    const std::string& name = source.text;
    const std::string extension = base::lower_case(std::filesystem::path{name}.extension().string());
    const bool is_csv = extension == ".csv" || extension == ".tsv";
    if (!is_csv && extension != ".yaml" && extension != ".yml" && extension != ".json") {
        to.error(source.at, path, "must be a list of rows, or the path of a .csv, .tsv, .yaml or .json file");
        return nullptr;
    }
    remember_included_file(name);
    const auto bytes = read_small_file(name, max_row_file_bytes);
    if (!bytes) {
        to.error(source.at, path, bytes.error().text);
        return nullptr;
    }
    const std::string route_file = to.file();
    to.in_file(name);
    node_ptr rows;
    const auto text = decode_text(*bytes, to);
    if (text && extension != ".json" && has_lost_last_line_break(name, *text))
        to.error({}, "", "looks truncated, because it no longer ends with a line break; add one if the file is complete");
    else if (text)
        rows = is_csv ? read_csv_rows(*text, path, to) : read_document(name, *text, to);
    to.in_file(route_file);
    return rows;
}

node_ptr row_of_one_value(const node_ptr& value) {
    auto row = std::make_shared<node>();
    row->what = shape::map;
    row->at = value->at;
    row->entries.push_back({"value", value->at, value});
    return row;
}

}  // namespace

node_ptr read_csv_rows(std::string_view text, const std::string& path, findings& to) {
    tree_builder tree{to.source(to.file())};
    try {
        csv_records records{text};
        if (text.starts_with("sep=")) records.next();  // Excel's note of the separator
        const std::vector<std::string> header = records.next();
        refuse_repeated_columns(header, records.at());
        tree.start_list({1, 1});
        for (std::vector<std::string> fields = records.next(); !fields.empty(); fields = records.next())
            if (fields != header) add_csv_row(header, fields, records.at(), tree);  // joined files repeat their header
        return tree.end();
    } catch (const unreadable& fault) {
        to.error(tree.placed(fault.at), path, fault.what());
        return nullptr;
    }
}

std::optional<std::vector<node_ptr>> read_rows(const node& source, const std::string& path, findings& to) {
    const node_ptr file = source.what == shape::scalar ? read_row_file(source, path, to) : nullptr;
    if (source.what == shape::scalar && !file) return std::nullopt;
    const node& list = file ? *file : source;
    if (list.what == shape::map) {
        to.error(list.at, path, "must be a list of rows, each a map of its columns");
        return std::nullopt;
    }
    // A file that has lost its content must not stop all its routes.
    if (list.items.empty()) {
        to.error(list.at, path, "has no rows; add one, or remove the route");
        return std::nullopt;
    }
    std::vector<node_ptr> rows;
    for (const node_ptr& item : list.items) {
        if (item->what != shape::map && item->what != shape::scalar) {
            to.error(item->at, path, std::format("row {} must be a map of columns to values, or one value", rows.size() + 1));
            return std::nullopt;
        }
        rows.push_back(item->what == shape::map ? item : row_of_one_value(item));
    }
    return rows;
}

}  // namespace mqb::config
