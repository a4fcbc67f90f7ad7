// Expressions over large arrays and objects: their results, within the default limits of steps and memory.
#include "core/expressions/trial_test.hpp"

#include <doctest/doctest.h>

#include <functional>

using namespace mqb::core::expressions;

namespace {

std::string listed(int count, const std::function<std::string(const std::string&)>& item) {
    std::string text;
    for (int i = 0; i < count; ++i) text += (i == 0 ? "" : ",") + item(std::to_string(i));
    return text;
}

std::string plain_number(const std::string& n) { return n; }
std::string quoted_key(const std::string& n) { return "\"k" + n + '"'; }
std::string numbered_member(const std::string& n) { return quoted_key(n) + ':' + n; }

const std::string& catalogue() {
    constexpr int size = 50'000;
    static const std::string payload = "{\"ids\":[" + listed(size, quoted_key) + "],\"price\":{" + listed(size, numbered_member) +
                                       "},\"time\":[" + listed(size, plain_number) + "],\"value\":[" + listed(size, plain_number) + "]}";
    return payload;
}

constexpr const char* catalogue_sum = "1249975000";

void check_catalogue(std::initializer_list<std::pair<const char*, const char*>> cases) {
    for (const auto& [expression, expected] : cases)
        CHECK_MESSAGE(transformed(expression, catalogue()) == std::string{expected}, std::string{expression});
}

}  // namespace

TEST_CASE("each of 50,000 members and elements can be looked up") {
    check_catalogue({{"sum(map(ids, price[#]))", catalogue_sum},
                     {"sum(map(ids, get(price, #, 0)))", catalogue_sum},
                     {"sum(map(ids, get($root, 'price.' + #)))", catalogue_sum},
                     {"count(ids, has(price, #) and not has(price, # + 'x'))", "50000"},
                     {"byId = keyBy(time, `k${#}`); sum(map(ids, byId[#]))", catalogue_sum},
                     {"map(time, (t, i) => {t: t, v: value[i]})[49999]", R"({"t":49999,"v":49999})"},
                     {"count(time, value[-1 - #] + time[#] == 49999 and value[# + 50000] == null)", "50000"},
                     {"count(time, get(value, #) == last(time) - len(ids) + 1 + #)", "50000"},
                     {"count(time, len(price) == 50000 and not isEmpty(price))", "50000"}});
}

TEST_CASE("get and has keep no memory") {
    // 1.1 million lookups, each of which would otherwise keep the 64 bytes of its path.
    check_catalogue({{"count([1..11], all(ids, has(price, #)) and none(ids, get(price, #) == null))", "11"}});
}

TEST_CASE("the limit on steps bounds the notes about slices") {
    // 250,000 different slices, in which the search ends at once.
    const std::string result = transformed("count([100..104], size => all(time, (t, i) => t in time[i:i + size]))", catalogue());
    CHECK_MESSAGE(result.contains("takes more than 10000000 steps"), result);
}

TEST_CASE("each of 50,000 values can be searched for in an array") {
    check_catalogue(
        {{"count(time, # in value and # + 0.5 not in value and # * 1.00 in value)", "50000"},
         {"count(keys(price), contains(ids, #))", "50000"},
         {"sum(map(ids, indexOf(ids, #)))", catalogue_sum},
         {"same = map(time, # % 2); [sum(map(time, indexOf(same, 1))), sum(map(time, lastIndexOf(same, 0)))]", "[50000,2499900000]"},
         {"rows = map(time, {a: #, b: [1]}); count(time, {b: [1.0], a: #} in rows)", "50000"}});
}

TEST_CASE("objects of 50,000 members can be compared, merged and cut") {
    check_catalogue({{"price == mapValues(price, #)", "true"},
                     {"price == fromEntries(reverse(entries(price)))", "true"},
                     {"price == set(fromEntries(reverse(entries(price))), 'k7', 8)", "false"},
                     {"sum(values(mergeDeep({p: price}, {p: mapValues(price, # * 2)}).p)) / 2", catalogue_sum},
                     {"sum(values(mergeDeep(map(time, {p: {[`k${#}`]: #}})).p))", catalogue_sum},
                     {"sum(values(merge(map(time, {[`k${#}`]: #}))))", catalogue_sum},
                     {"omit(price, ids[1:])", R"({"k0":0})"},
                     {"pick($root, map(ids, 'price.' + #)) == {price: price}", "true"},
                     {"omit(ids, time[:49998])", R"(["k49999"])"}});
}

TEST_CASE("arrays of 50,000 elements can be sorted, grouped and used as sets") {
    check_catalogue({{"[len(distinct(ids)), len(groupBy(time, # % 1000)), len(countBy(ids, #))]", "[50000,1000,50000]"},
                     {"[len(union(ids, ids)), len(intersection(ids, ids)), difference(ids, ids[1:])]", R"([50000,50000,["k0"]])"},
                     {"[sort(ids, 'desc')[0], len(mapKeys(price, upper(#))), len(flattenKeys({p: price}))]", R"(["k9999",50000,50000])"}});
}

TEST_CASE("reduce can build an array or a string of 50,000 parts") {
    check_catalogue({{"reduce(ids, [], (all, id) => append(all, id)) == ids", "true"},
                     {"reduce(ids, [], (all, id) => concat(all, [id])) == ids", "true"},
                     {"reduce(ids, '', (all, id) => all + id + ',') == join(ids, ',') + ','", "true"},
                     {"reduce(ids, '', (all, id) => `${all}${id},`) == join(ids, ',') + ','", "true"}});
}

TEST_CASE("a value that grows in place leaves the values that share it unchanged") {
    check_catalogue(
        {{"a = append(append(ids, 1), 2); b = append(a, 3); c = append(a, 4); [a[-2:], b[-2:], c[-2:], append(b[1:], 5)[-2:]]",
          "[[1,2],[2,3],[2,4],[3,5]]"},
         {"a = join(ids, '') + '1' + '2'; b = a + '3'; c = a + '4'; [a[-2:], b[-2:], c[-2:], (b + b)[-2:]]", R"(["12","23","24","23"])"}});
}

TEST_CASE("an indexed object has the last of repeated keys, and reads escapes") {
    const std::string payload = R"({"o":{"a":1,"\u0062":2,"n":null,)" + listed(5'000, numbered_member) + R"(,"\u0061":3}})";
    CHECK(transformed("distinct(map([1..99], [o['a' + ''], get(o, 'b'), has(o, 'n'), has(o, 'c')]))", payload) == "[[3,2,true,false]]");
}

TEST_CASE("5,000 literals are not scanned") {
    const std::string keys = '[' + listed(5'000, quoted_key) + ']';
    const std::string numbers = '[' + listed(5'000, plain_number) + ']';
    CHECK(transformed("count(ids, # in " + keys + ')', catalogue()) == "5000");
    CHECK(transformed("count(time, # in " + keys + ')', catalogue()) == "0");
    CHECK(transformed("count(ids, has({" + listed(4'000, numbered_member) + "}, #))", catalogue()) == "4000");
    CHECK(filtered("x in " + numbers, R"({"x":49.990e2})") == "keep");
    CHECK(filtered("x in " + numbers, R"({"x":"4999"})") == "keep");
    CHECK(filtered("x in " + numbers, R"({"x":-1})") == "drop");
    CHECK(filtered("x in " + numbers, "{}") == "drop");
}

TEST_CASE("an indexed array refuses the same unconverted strings as a short one") {
    const std::string refusal = transformed("x in ['a', '7']", R"({"x":7})");
    CHECK(refusal.starts_with("error: a string is compared with a number"));
    CHECK(transformed("x in [" + listed(100, quoted_key) + ", '7']", R"({"x":7})") == refusal);
    CHECK(transformed("x in [" + listed(100, plain_number) + ']', R"({"x":"7"})") == refusal);
}
