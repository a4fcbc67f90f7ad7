#include "document.hpp"

#include <mqb/base/json_scanner.hpp>

#include <limits>
#include <stdexcept>
#include <string>

namespace mqb::json_schema {

namespace {

constexpr std::size_t max_values = 1'000'000;
constexpr std::uint64_t max_path_bytes = 1u << 30;

// Counts the values inside the root.
struct value_limit : base::json_listener {
    std::size_t values = 0;

    void on_scalar(std::string_view) {
        if (values++ > max_values) throw std::runtime_error("has more than 1000000 values");
    }
    void on_open(const char*) { on_scalar({}); }
};

// Valijson would read an integer beyond int64 as a negative one.
void prepare(json& value, std::uint64_t own_path, std::uint64_t& all_paths) {
    all_paths += own_path;
    if (value.is_number_unsigned() && value.get<std::uint64_t>() > std::uint64_t{std::numeric_limits<std::int64_t>::max()})
        value = value.get<double>();
    if (!value.is_structured()) return;
    for (auto child = value.begin(); child != value.end(); ++child)
        prepare(*child, own_path + sizeof(std::string) + (value.is_object() ? child.key().size() : 0), all_paths);
}

}  // namespace

document read_document(std::string_view text) {
    value_limit limit;
    const base::scanned_json scanned = base::scan_json(text, base::json_rules::standard, limit);
    if (!scanned) throw std::runtime_error("is not valid JSON: " + scanned.fault());
    document out;
    try {
        out.root = json::parse(scanned.value);
    } catch (const json::out_of_range&) { throw std::runtime_error("has a number beyond the range of a double"); }
    prepare(out.root, 0, out.path_bytes);
    if (out.path_bytes > max_path_bytes) throw std::runtime_error("has too many values under long or deeply nested keys");
    return out;
}

}  // namespace mqb::json_schema
