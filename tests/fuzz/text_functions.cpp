// Gives any bytes to the parsers and decoders of the expression library. A result must be valid JSON, and each writer's output must
// parse to its input.
#include "core/expressions/evaluator.hpp"
#include "core/expressions/json_document.hpp"
#include "tests/fuzz/check.hpp"

#include <vector>

using namespace mqb::core::expressions;

namespace {

std::vector<program> compile_all(std::initializer_list<std::string_view> sources) {
    std::vector<program> programs;
    for (const std::string_view source : sources) programs.push_back(compile(source, purpose::transform).value());
    return programs;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    static const auto parsers = compile_all({
        "$text",
        "toJson(parseJson($bytes), 'sorted')",
        "parseUrl($text)",
        "parseQuery($text)",
        "parseKeyValue($text)",
        "parseKeyValue($text, ', ', ':')",
        "parseCsv($text)",
        "parseCommonLog($text)",
        "parseSyslog($text)",
        "htmlUnescape($text)",
        "decodeBase64($bytes)",
        "decodeHex($bytes)",
        "decodeText($bytes, 'UTF-16LE')",
        "parseInt($text)",
        "parseNumber($text, ',')",
        "sprintf($text, -15)",
        "inCidr('::1', $text)",
        "isUuid($text)",
        "snakeCase($text)",
        R"(splitPattern($text, '\B|a*'))",
    });
    static const auto round_trips = compile_all({
        "decodeBase64(base64($text)) == $text",
        "htmlUnescape(htmlEscape($text)) == $text",
        "parseJson(toJson($text)) == $text",
        "row = [$text, $text]; parseCsv(toCsv(row)) == row",
        "pair = {[$text]: $text}; parseQuery(toQuery(pair)) == pair and parseKeyValue(toKeyValue(pair)) == pair",
    });
    static evaluator engine;
    static json_document document;
    mqb::core::buffer payload;
    payload.data = data;
    payload.size = size;
    for (const program& parser : parsers) {
        const auto result = engine.json(parser, payload, {});
        check(!result || document.read(*result).empty());
    }
    const bool is_text = size != 0 && engine.json(parsers.front(), payload, {}).has_value();
    if (!is_text) return 0;
    for (const program& round_trip : round_trips) check(engine.json(round_trip, payload, {}).value() == "true");
    return 0;
}
