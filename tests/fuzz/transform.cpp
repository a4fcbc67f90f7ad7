// Reads the bytes as a payload, beside another reader, and puts them through transforms: what comes out is JSON, and what a schema has made
// once it leaves alone the second time. Also reads them as types, as a declaration, and as an expression whose types are derived.
#include "core/middlewares/transform/transform.hpp"
#include "core/expressions/json_document.hpp"
#include "core/middlewares/types/types_step.hpp"
#include "core/types_entry.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <cstdint>
#include <cstdlib>
#include <memory>
#include <string>
#include <vector>

using namespace mqb::core;

namespace {

std::unique_ptr<message_stage> stage(const char* config) {
    auto made = transform_factory{}.make(config, publisher_side);
    if (!made) std::abort();
    return std::move(*made);
}

void check_reader(std::string_view payload) {
    static expressions::json_document ours;
    boost::json::parse_options deep;
    deep.max_depth = expressions::json_document::deepest;
    boost::system::error_code wrong;
    (void)boost::json::parse(payload.substr(payload.starts_with("\xef\xbb\xbf") ? 3 : 0), wrong, {}, deep);
    const std::string_view why = ours.read(payload);
    const bool is_too_deep = why.ends_with("deeper than 1000 levels") || wrong == boost::json::error::too_deep;
    if (is_too_deep || payload.find("\\u") != std::string_view::npos) return;  // the two count and judge these each in its own way
    if (wrong == boost::json::error::exponent_overflow) return;                // a number of any size is JSON
    if (why.empty() != !wrong) std::abort();
}

void derive_types(message_stage& step, std::string_view notation) {
    constexpr std::string_view payload = R"({"id":1,"o":{"id":2},"l":[{"n":3}],"m":{"a":4}})";
    const text_edit entry = types_edit(notation);
    const counted_block metadata = edited({}, {&entry, 1});
    message m{.payload = {reinterpret_cast<const std::uint8_t*>(payload.data()), payload.size(), nullptr}, .metadata = metadata.get()};
    std::vector<counted_block> blocks;
    std::string why;
    if (step.apply(m, blocks, why) == staged::refused && why.empty()) std::abort();
}

void check_types(std::string_view text) {
    constexpr std::string_view notation = R"({"id":"date as days","o":{"id":"int8"},"l":[{"n":"json"}],"m":{"*":"double"}})";
    static const auto fixed = stage(R"x("mergeDeep(rename(omit($root, '**.n'), 'o.id', 'm.b'), {m: m ?? o, l: map(l, #.n)})")x");
    derive_types(*fixed, text);
    if (const auto declared = types_factory{}.make(text, publisher_side)) derive_types(**declared, notation);
    const std::string expression = boost::json::serialize(boost::json::string_view{text});
    if (const auto made = transform_factory{}.make(expression, publisher_side)) derive_types(**made, notation);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    static const auto typed = stage(R"({"schema": {"type": "object", "properties": {"id": {"type": "integer"}, "n": {"type": "number"},
        "b": {"type": "boolean"}, "s": {"type": "string", "enum": ["a", "1"]}, "l": {"type": "array", "items": {"type": "integer"}},
        "d": {"default": {"x": []}}, "o": {"properties": {"id": {"type": ["integer", "null"], "default": 1}}}}}})");
    static const auto content = stage(R"({"schema": {"properties": {"o": {"type": "string", "contentMediaType": "application/json",
        "contentSchema": {"properties": {"id": {"type": "integer"}}}}}}})");
    static const auto mapped = stage(R"({"mapping": {"a.b": "$.o.id", "a.c": "l[1]", "all": "$"}})");
    check_reader({reinterpret_cast<const char*>(data), size});
    check_types({reinterpret_cast<const char*>(data), size});
    static expressions::json_document again;
    for (message_stage* const one : {typed.get(), content.get(), mapped.get()}) {
        message m;
        m.payload = {data, size, nullptr};
        std::vector<counted_block> blocks;
        std::string why;
        const staged what = one->apply(m, blocks, why);
        if (what == staged::refused && why.empty()) std::abort();
        if (what != staged::changed) continue;
        if (!again.read(m.payload.text()).empty()) std::abort();
        if (one == typed.get() && one->apply(m, blocks, why) != staged::passes) std::abort();
    }
    return 0;
}
