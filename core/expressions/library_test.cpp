// The parts of a message that expressions read, and the limits of every function.
#include "core/expressions/functions.hpp"
#include "core/expressions/machine.hpp"
#include "core/expressions/trial_test.hpp"

#include <doctest/doctest.h>

#include <set>

using namespace mqb::core::expressions;

namespace {

std::string result_for(std::string_view source, const mqb::core::message& input) {
    evaluator engine;
    const auto result = engine.evaluate(compile(source, purpose::transform).value(), input);
    return result ? std::string{type_name(result->what)} + ' ' + std::string{result->bytes} : "error: " + result.error().text;
}

enum class ending : std::uint8_t { result, error, limit };

// Evaluates with small limits, and with the value as `state`.
ending ending_of(const std::string& source, const value& state) {
    const auto compiled = compile(source, purpose::fold);
    if (!compiled) return ending::error;
    const code& tree = compiled->internal();
    workspace work{256u << 10, 10'000};
    work.locals.assign(tree.locals.size(), state);
    try {
        (void)machine{tree, work, nullptr}.run(tree.start);
    } catch (const limit_exceeded&) { return ending::limit; } catch (const arena::exhausted&) {
        return ending::limit;
    } catch (const mistake&) { return ending::error; }
    return ending::result;
}

// Calls of up to three arguments, with `state` in each position.
std::vector<std::string> calls_of(const function& callee) {
    std::vector<std::string> calls;
    for (const std::string_view arguments :
         {"state", "state, state", "state, 1", "state, 'a'", "state, '**.a'", "state, #", "state, # == null", "'a', state",
          "state, 'a', 'b'", "state, '**.x', #", "state, 1, 2", "'a', state, 'b'", "'a', 'a', state", "state, 0, (n, x) => x"}) {
        const std::string source = std::string{callee.name} + '(' + std::string{arguments} + ')';
        if (compile(source, purpose::fold)) calls.push_back(source);
    }
    return calls;
}

// Each level holds the level below it `width` times.
value nested_value(arena& memory, value inner, int depth, std::size_t width, bool is_object) {
    for (int level = 0; level < depth; ++level) {
        if (is_object) {
            const auto children = memory.array<member>(width);
            for (std::size_t i = 0; i < width; ++i) children[i] = {i == 0 ? "p" : "q", inner};
            inner = value::of(std::span<const member>{children});
        } else {
            const auto children = memory.array<value>(width);
            std::ranges::fill(children, inner);
            inner = value::of(std::span<const value>{children});
        }
    }
    return inner;
}

}  // namespace

TEST_CASE("the payload is read as text or bytes without being parsed") {
    mqb::core::message input;
    input.payload = bytes_of("GET /é");
    CHECK(result_for("split($text, ' ')[-1]", input) == "string /é");
    CHECK(result_for("[len($text), len($bytes), $bytes[-1]]", input) == "array [6,7,169]");
    input.payload = bytes_of("\xff\x01z");
    CHECK(result_for("$bytes[:1] + bytes('!')", input) == "bytes \xff\x01!");
    CHECK(result_for("$text", input) == "error: the payload is not UTF-8 text; read it with $bytes");
    for (const char* source : {"string($bytes)", "`${$bytes}`", "[$bytes]", "{[$bytes]: 1}"})
        CHECK(result_for(source, input).starts_with("error: "));
}

TEST_CASE("a tombstone differs from an empty payload") {
    mqb::core::message input;
    CHECK(result_for("[$tombstone, $text, $bytes]", input) == "array [true,null,null]");
    input.payload = bytes_of("");
    CHECK(result_for("[$tombstone, $text]", input) == R"(array [false,""])");
    CHECK(filtered("not $tombstone and a == 1", "", {{"mqb.kafka.tombstone", "true"}}) == "drop");
}

TEST_CASE("the id and all metadata can be read") {
    mqb::core::message input;
    CHECK(result_for("[$id, $meta]", input) == "array [null,{}]");
    const auto block = block_of({{"a.b", "1"}, {"binary", "\xff"}, {"k", "v"}});
    input.metadata = block.get();
    input.id.back() = 0xab;
    CHECK(result_for("$id", input) == "string 00000000-0000-0000-0000-0000000000ab");
    CHECK(result_for("pick($meta, 'a.b', 'k')", input) == R"(object {"a.b":"1","k":"v"})");
    CHECK(result_for("$meta.binary", input) == "bytes \xff");
}

TEST_CASE("closures in a filter tolerate missing fields and numeric strings") {
    CHECK(filtered("some(l, x => x > 1)", R"({"l":["2"]})") == "keep");
    CHECK(filtered("find(l, #.on) == null", R"({"l":[{}]})") == "keep");
    CHECK(filtered("reduce(l, 0, (n, x) => n + x) > 0", "{}") == "drop");
}

TEST_CASE("a program knows whether the message alone determines its result") {
    for (const char* source : {"d()", "rand(a)", "counter()", "d(at).isToday()"})
        CHECK_MESSAGE(compile(source, purpose::transform).value().generates(), std::string{source});
    for (const char* source : {"d(at).format('%Y')", "year(at)", "$id", "env('MQB_UNSET', a)"})
        CHECK_MESSAGE(!compile(source, purpose::transform).value().generates(), std::string{source});
}

TEST_CASE("every function ends on values that are exponentially large or very deep") {
    arena memory{workspace::most_memory};
    const std::string leaf(1u << 20, 'x');
    const value large_text = value::of(leaf, kind::raw_text);
    const value subjects[] = {nested_value(memory, large_text, 100, 2, false),
                              nested_value(memory, large_text, 100, 2, true),
                              nested_value(memory, {}, 100'000, 1, false),
                              nested_value(memory, {}, 100'000, 1, true),
                              value::of(decimal::of(INT64_MAX)),
                              value::of(decimal::of(INT64_MIN))};
    std::set<std::string_view> names;
    for (const function& callee : all_functions()) {
        CHECK_MESSAGE(names.insert(callee.name).second, callee.name);
        for (const std::string& source : calls_of(callee)) {
            CAPTURE(source);
            for (const value& state : subjects) CHECK_NOTHROW((void)ending_of(source, state));
        }
    }
    for (const char* source : {"walk(state, #)", "sort([state])", "omit(state, '**.a')", "state == state", "try(removeNulls(state), 0)"})
        for (const value& state : std::span{subjects}.first(4))
            CHECK_MESSAGE(ending_of(source, state) == ending::limit, std::string{source});
}

TEST_CASE("every function charges for a large subject unless it takes constant time") {
    const std::set<std::string_view> exempt = {"array",  "bytes",   "clamp",     "first",    "get",       "has",      "isArray",
                                               "isBool", "isEmpty", "isInteger", "isNumber", "isNumeric", "isObject", "isString",
                                               "last",   "len",     "required",  "slice",    "try",       "type"};
    const std::set<std::string_view> passes_strings = {"mapKeysDeep", "removeEmpty", "removeNulls", "string", "walk"};
    const std::set<std::string_view> tests_strings = {"isIp", "isIpv4", "isIpv6", "isUuid"};
    const std::string digits(4u << 20, '1');
    const std::vector<value> numbers(20'000, value::of(decimal::of(1)));
    std::vector<member> members(20'000);
    for (std::size_t i = 0; i < members.size(); ++i) members[i].key = std::string_view{digits}.substr(0, i % 100);
    for (const function& callee : all_functions()) {
        if (exempt.contains(callee.name)) continue;
        for (const std::string& source : calls_of(callee)) {
            if (source.find("(state") == std::string::npos) continue;
            const std::string loop = "map([1..50], " + source + ")";
            CAPTURE(source);
            if (!passes_strings.contains(callee.name)) CHECK(ending_of(loop, value::of(std::string_view{digits})) != ending::result);
            if (tests_strings.contains(callee.name)) continue;
            CHECK(ending_of(loop, value::of(std::span{numbers})) != ending::result);
            CHECK(ending_of(loop, value::of(std::span<const member>{members})) != ending::result);
        }
    }
}
