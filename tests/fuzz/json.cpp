// The JSON library and core's index give the same verdict on any bytes, and the values are those that Boost.JSON reads.
#include "core/expressions/json_document.hpp"
#include "json/path.hpp"
#include "json/text.hpp"
#include "json/tree.hpp"
#include "support/json_of.hpp"

#include <mqb/sdk/status.hpp>

#include <boost/json/parse.hpp>

#include <cstdlib>

namespace {

void check(bool holds) {
    if (!holds) std::abort();
}

void compare_with_boost(std::string_view text, const mqb::json::node& root) {
    boost::json::parse_options options;
    options.max_depth = mqb::base::max_json_depth;
    boost::system::error_code error;
    const boost::json::value expected = boost::json::parse(mqb::base::without_byte_order_mark(text), error, {}, options);
    if (error == boost::json::error::exponent_overflow) return;  // a number of any size is JSON
    check(root.exists() != error.failed());
    if (!root.exists()) return;
    check(boost::json::parse(mqb::support::json_of(mqb::json::read_tree(text)), {}, options) == expected);
    check(boost::json::parse(mqb::json::compact(root.raw), {}, options) == expected);
}

void check_forwarding(std::string_view text, bool is_valid) try {
    static mqb::json::document document({.rules = mqb::base::json_rules::forwarding, .levels = 2});
    const mqb::json::node root = document.try_read(text);
    check(root.exists() || !is_valid);
    for (const mqb::json::node& child : root)
        for (const mqb::json::node& inner : child) check(scan_json(inner.raw, mqb::base::json_rules::forwarding).value == inner.raw);
} catch (const mqb::sdk::failure&) { check(!is_valid); }

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string_view text(reinterpret_cast<const char*>(data), size);
    static mqb::json::document document;
    const mqb::json::node root = document.try_read(text);
    check(mqb::core::expressions::json_document().read(text).empty() == root.exists());
    check(mqb::base::scan_json(text).offset <= size);
    compare_with_boost(text, root);
    check_forwarding(text, root.exists());
    return 0;
}
