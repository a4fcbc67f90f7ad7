// Reads JSON one level at a time, without converting its numbers.
#pragma once

#include <mqb/sdk/json.hpp>

#include <memory>

namespace mqb::changes {

// An absent value is a null with an empty `raw`.
struct json_node {
    std::string_view name = {};  // of an object's member
    std::string_view raw = {};   // as written
    std::string_view text = {};  // a string's content; otherwise `raw`
    sdk::json_kind kind = sdk::json_kind::null;

    bool exists() const noexcept { return !raw.empty(); }
    bool is_null() const noexcept { return kind == sdk::json_kind::null; }
    bool is_number() const noexcept { return kind == sdk::json_kind::number; }
    bool is_string() const noexcept { return kind == sdk::json_kind::text; }
    bool is_array() const noexcept { return kind == sdk::json_kind::array; }
    bool is_object() const noexcept { return kind == sdk::json_kind::object; }
    std::string_view string() const noexcept { return is_string() ? text : std::string_view(); }
};
using json_nodes = std::vector<json_node>;

json_node member(const json_nodes& members, std::string_view name) noexcept;
bool is_number_text(std::string_view text) noexcept;

// Nodes borrow from the parsed text, and from the parser until `clear`. A level is validated only when it is read. Threads: one.
class json_parser {
public:
    json_parser();
    ~json_parser();

    // Absent unless the text is exactly one value.
    json_node parse(std::string_view text);
    // The members of an object or the elements of an array; none for other values. Throws rejected.
    json_nodes children(const json_node& parent);
    void clear();

private:
    struct buffers;
    std::unique_ptr<buffers> buffers_;
};

// Building JSON: both append a comma unless `json` ends with an opening bracket.
void begin_element(std::string& json);
void begin_member(std::string& json, std::string_view name);

}  // namespace mqb::changes
