// finding: one thing that is wrong in a route file, with its place and its path of keys.
#pragma once

#include "host/config/position.hpp"

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace mqb::config {

enum class severity { warning, error };

// The findings that a command treats specially. `wrong_shape`: a key or a kind of value does not belong in its place.
enum class finding_code { other, retired_name, unused_endpoint, unset_variable, wrong_shape };

struct finding {
    severity how = severity::error;
    std::string file;
    position at;
    std::string path;  // "orders.input.file.path"; empty: the file as a whole
    std::string text;
    std::string excerpt = {};  // lines that show the place; they stand below
    finding_code code = finding_code::other;
    std::string route = {};  // that was being checked; empty: none

    // "routes.yaml:12:7: orders.input.file.pth: unknown key", and the excerpt below it; without control characters, which
    // names and values of a file may hold
    [[nodiscard]] std::string line() const;
};

// "orders" and "input": "orders.input". The path of a file's top is empty.
[[nodiscard]] std::string joined(std::string_view path, std::string_view key);

// Collects what is wrong, so that all of it is told in one go.
class findings {
public:
    // Following findings without a source of their own are about this file. Answers the number of the source.
    std::uint32_t in_file(std::string_view name);
    [[nodiscard]] const std::string& file() const noexcept { return file_; }
    // Following findings arise while this route is checked, although they may be in a part that it shares. Empty: no route.
    void in_route(std::string_view name) { route_ = name; }
    // The route is the result of `for_each` for the row at this position.
    void note_row(const std::string& route, position at) { rows_.emplace(route, at); }
    // Null unless the route was made from a row.
    [[nodiscard]] const position* row_of(const std::string& route) const;
    // The number of a file or an environment variable that values come from.
    [[nodiscard]] std::uint32_t source(std::string_view name);
    // "routes.yaml:12:7"
    [[nodiscard]] std::string place_text(position at) const;
    void error(position at, std::string_view path, std::string text, std::string excerpt = {});
    void warning(position at, std::string_view path, std::string text, finding_code code = finding_code::other);
    void error(position at, std::string_view path, std::string text, finding_code code);
    // An error about a name that an earlier release accepted.
    void retired(position at, std::string_view path, std::string text);
    [[nodiscard]] bool has_retired_names(std::string_view file) const noexcept;
    // Withdraws the errors at exactly this position.
    void drop_errors_at(position at);
    // Appends the text to each error of that kind in the file.
    void append_to_retired(std::string_view file, std::string_view text);

    [[nodiscard]] std::size_t error_count() const noexcept { return error_count_; }
    // Where something is wrong with the value there already, it counts once more, and is told once. False: there is nothing.
    bool repeat_error(position at, std::string_view path);
    [[nodiscard]] bool has_errors() const noexcept { return error_count() != 0; }
    // Files in the order in which they were read, places in the order of the file; the same thing once.
    [[nodiscard]] std::vector<finding> sorted() const;
    // Takes these in place of all findings so far.
    void replace_all(std::vector<finding> others);
    // The file or variable that a position is in.
    [[nodiscard]] const std::string& name_of(position at) const noexcept;

private:
    void add(finding made);

    std::string file_;
    std::string route_;
    std::map<std::string, position> rows_;  // by route
    std::size_t error_count_ = 0;
    std::vector<std::string> sources_;  // number 1 is the first
    std::vector<finding> all_;
};

}  // namespace mqb::config
