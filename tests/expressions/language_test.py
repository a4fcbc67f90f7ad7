"""Closures, indexes, errors, and the functions on arrays and objects."""

import collections
import unittest

from oracle import OracleTest, document, number, text


def small(rng):
    return rng.randint(-7, 7)


def integers(rng):
    return [small(rng) for _ in range(rng.randrange(8))]


def documents(rng):
    return rng.choices([document(rng, 2) for _ in range(8)], k=rng.randrange(24))


def rows(rng):
    return [{"k": rng.choice("abé"), "n": number(rng), "i": small(rng)} for _ in range(rng.randrange(24))]


def record(rng):
    return {text(rng, longest=3): document(rng, 2) for _ in range(rng.randrange(20))}


def tree(rng, depth=3):
    return {key: tree(rng, depth - 1) if depth > 1 else rng.choice([None, 1, "x", [2]]) for key in rng.sample("abc", rng.randrange(4))}


def path(rng):
    return ".".join(rng.choices("abc", k=rng.randint(1, 3)))


class Agreement(OracleTest):
    def test_order_and_sets(self):
        for expression, query in {
            "sort(a)": ".a | sort",
            "sort(a, 'desc')": ".a | sort | reverse",
            "sort(distinct(a))": ".a | unique",
            "groupBy(a, #)": ".a | group_by(.)",
            "sort(union(a, b))": ".a + .b | unique",
            "difference(a, b)": ".a - .b",
            "intersection(a, b)": ".a - (.a - .b)",
            "[concat(a, b), append(a, b), zip(a, b)]": "[.a + .b, .a + [.b], ([.a, .b] | transpose)]",
            "[first(a), last(a), reverse(a), flattenDeep(a)]": ".a | [first, last, reverse, flatten]",
        }.items():
            self.agree(expression, query, a=documents, b=documents)
        self.agree("[a < b, a >= b, reverse(a)]", lambda a, b: [a < b, a >= b, a[::-1]], a=text, b=text)
        self.agree("distinct(a)", lambda a: list(dict.fromkeys(a)), a=integers)

    def test_rename_refuses_a_path_through_an_array(self):
        self.fails('rename($root, "l.a", "l.b")', "through an array", '{"l":[{"a":1}]}')
        self.fails('rename($root, "a", "b")', "through an array", '[{"a":1}]')

    def test_a_malformed_number_is_not_json(self):
        for token in ("01", "1.", "1.2.3", "1 2", "0 1", "1x", "1.e1", "00.1", '1"a"'):
            self.fails("a", "not structured JSON", f'{{"a":1,"b":{token}}}')

    def test_closures(self):
        for expression, oracle in {
            "sortBy(a, [#.k, #.i])": ".a | sort_by(.k, .i)",
            "sortBy(a, #.k, 'desc')": lambda a: sorted(a, key=lambda row: row["k"], reverse=True),
            "groupBy(a, row => row.k)": ".a | group_by(.k)",
            "sortBy(distinctBy(a, #.i), #.i)": ".a | unique_by(.i)",
            "[minBy(a, #.i), maxBy(a, #.i)]": ".a | [min_by(.i), (reverse | max_by(.i))]",
            "keyBy(a, #.i)": ".a | INDEX(.i)",
            "countBy(a, #.k)": lambda a: collections.Counter(row["k"] for row in a),
            "sumBy(a, #.n)": lambda a: sum(row["n"] for row in a),
            "reduce(a, 0, (total, row, i) => total + row.n * i)": lambda a: sum(row["n"] * i for i, row in enumerate(a)),
            "[find(a, #.i > 5), findIndex(a, #.i > 5)]": ".a | [map(select(.i > 5))[0], (map(.i > 5) | index(true) // -1)]",
            "partition(a, #.i > 0)": ".a | [map(select(.i > 0)), map(select(.i <= 0))]",
            "map(a, (x, i) => count(a, (y, j) => j < i and x.k == y.k))": lambda a: [
                sum(x["k"] == y["k"] for y in a[:i]) for i, x in enumerate(a)
            ],
            "omit($root, 'a[0]', 'a[2]', 'a.n')": "del(.a[0], .a[2], .a[].n)",
            "pick($root, 'a[*].k')": ".a |= map({k})",
            "update($root, 'a[*].i', # + 1)": ".a[].i += 1",
            "get($root, 'a.*.n')": "[.a[].n]",
            "explode($root, 'a')": "[{a: .a[]}]",
        }.items():
            self.agree(expression, oracle, a=rows)

    def test_indexes(self):
        for sequence in (integers, text):
            self.agree("a[i]", lambda a, i: a[i] if -len(a) <= i < len(a) else None, a=sequence, i=small)
            self.agree("[a[i:j], slice(a, i, j)]", lambda a, i, j: [a[i : j + 1 or None], a[i:j]], a=sequence, i=small, j=small)
        self.agree("string(bytes(a)[i:j])", lambda a, i, j: a.encode()[i : j + 1 or None].decode(), a=text, i=small, j=small)
        self.agree("range(i, j, k)", lambda i, j, k: list(range(i, j, k)), i=small, j=small, k=small)
        self.agree("chunk(a, abs(n))", lambda a, n: [a[i : i + abs(n)] for i in range(0, len(a), abs(n))], a=integers, n=small)
        self.agree("isInteger(n)", lambda n: n == int(n), n=number)

    def test_objects(self):
        for expression, query in {
            "entries(a)": ".a | to_entries",
            "fromEntries(concat(entries(a), entries(b)))": ".a + .b",
            "merge(a, mapValues(b, [#]))": ".a + (.b | map_values([.]))",
            "omit(a, map(keys(b), [#]))": "(.b | keys | map([.])) as $paths | .a | delpaths($paths)",
            "mapKeys(a, # + '!')": '.a | with_entries(.key += "!")',
            "mapKeysDeep(a, # + '!')": '.a | walk(if type == "object" then with_entries(.key += "!") end)',
            "filterKeys(a, # < 'b')": '.a | with_entries(select(.key < "b"))',
            "filterValues(a, isString(#) or isBool(#))": ".a | map_values(strings, booleans)",
            "walk(a, isArray(#) ? sort(#) : #)": '.a | walk(if type == "array" then sort end)',
            "removeNulls(a)": ".a | del(.. | nulls)",
            "removeEmpty(a)": '.a | walk(select(IN(null, "", [], {}) | not)) // {}',
        }.items():
            self.agree(expression, query, a=record, b=record)

    def test_paths(self):
        for expression, query in {
            "get(a, p)": "getpath($p)",
            "has(a, p)": "any(paths; . == $p)",
            "set(a, p, 7)": "setpath($p; 7)",
            "omit(a, [p, q])": "delpaths([$p, $q])",
            "omit(a, '**.b')": "del(.. | objects | .b)",
            "pick(a, [p, q])": ". as $a | reduce (paths | select(IN($p, $q))) as $x ({}; setpath($x; $a | getpath($x)))",
            "rename(a, string(p), string(q))": "if any(paths; . == $p) then getpath($p) as $v | delpaths([$p]) | setpath($q; $v) end",
            "flattenKeys(a, '.', true)": '[paths(. == {} or . < []) as $x | {($x | join(".")): getpath($x)}] | add // {}',
            "unflattenKeys(flattenKeys(a, '__'), '__')": ".",
        }.items():
            self.agree(expression, f'(.p / ".") as $p | (.q / ".") as $q | .a | {query}', a=tree, p=path, q=path)


class Language(OracleTest):
    def test_remove_and_rename(self):
        expression = 'rename(omit($root, "password", "card.cvv"), "uid", "user_id")'
        payload = '{"uid":9007199254740993,"password":"x","card":{"cvv":"123","exp":"12/29"},"fee":1.10}'
        self.gives(expression, '{"card":{"exp":"12/29"},"fee":1.10,"user_id":9007199254740993}', payload)
        self.gives(expression, '{"note":"new","user_id":2}', '{"uid":2,"note":"new"}')
        self.gives(expression, '{"card":[{}]}', r'{"password":1,"p\u0061ssword":2,"card":[{"cvv":3}],"card.cvv":4}')
        self.gives("rename($root, 'a', 'b', 'b', 'a')", '{"b":1,"a":null}', '{"a":1,"b":null}')

    def test_group_and_sort(self):
        payload = '{"lines":[{"cat":"tool","n":2},{"cat":"food","n":1},{"cat":"tool","n":5}]}'
        self.gives(
            "map(groupBy(lines, #.cat), g => {cat: g[0].cat, n: sumBy(g, #.n)})", '[{"cat":"food","n":1},{"cat":"tool","n":7}]', payload
        )

    def test_negative_slice(self):
        self.gives("card[-4:]", '"1234"', '{"card":"4000123412341234"}')

    def test_catch(self):
        self.gives("map($root, try(number(#), #))", '[1,"x"]', '["1","x"]')
        self.gives("map([1], try(map([2], error('x')), e => [#, e]))", '[[1,"x"]]')
        self.gives("try($root, {line: $text})", '{"line":"{broken"}', "{broken")
        self.gives("[try(1, error('unused')), try(d('x'), 2)]", "[1,2]")
        self.gives("len(try(error(s), e => e))", "334", '{"s":"' + "日" * 2000 + '"}')

    def test_limits_cannot_be_caught(self):
        self.fails("try(len([1..20000000]), 0)", "10000000 steps")
        self.fails("try(range(-9223372036854775807, 9223372036854775807), 0)", "64 MiB")
        self.fails("try(reduce([1..99], 'x', (s, i) => s + s), 0)", "64 MiB")
        self.fails("try(flattenDeep(reduce([1..99], 1, (a, i) => [a, a])), 0)", "64 MiB")
        self.fails("try(string(reduce([1..9999], 1, (a, i) => [a])), 0)", "deeper than 1000")

    def test_no_field_is_lost_silently(self):
        for expression in ("flattenKeys({a: {b: 1}, 'a.b': 2})", "unflattenKeys({a: 1, 'a.b': 2})", "unflattenKeys({a: {b: 1}, 'a.b': 2})"):
            self.fails(expression, "would be lost")
        self.fails("rename($root, 'a.b', 'c')", "ambiguous", '{"a":{"b":1},"a.b":2}')
        self.fails("set({a: 1}, 'a.b', 2)", "cannot be set")
        self.fails("set([], '[5]', 2)", "outside an array")

    def test_scopes_and_comments(self):
        self.gives("[try, sort, error, map([5], sort => sort + $root.sort), sort]", "[1,2,3,[7],2]", '{"try":1,"sort":2,"error":3}')
        self.gives("x = 1; x = x + 1; [(x = x * 5; x), x]", "[10,2]")
        self.gives("{a: 1, [k]: 2, `${k}b`: 3, [1]: 4}", '{"a":2,"ab":3,"1":4}', '{"k":"a"}')
        self.gives("// it's\n[4 /* a */ / 2, // b\n '//']", '[2,"//"]')

    def test_errors_at_load_give_the_fix_and_the_position(self):
        for expression, advice in {
            "del(.a)": "use omit",
            "sort_by(a)": '"sortBy"',
            "uppercase(a)": "use upper",
            "this.a.uppercase()": "only dates have methods, so use upper",
            "a.trim()": "use trim",
            "root = this": "write set",
            "root.a = 1": "write set",
            ".a": "leading dot",
            "a // 1": r"a \?\? b",
            "if a { 1 }": r"c \? a : b",
            "map(a, x -> x)": "x => ",
            "parse_json!(a)": "without",
            "omit($root)": "at least 2 arguments",
            "omit($root, password)": "in quotes",
            "omit($root, ['a..b'])": "not a path",
            "omit($root, 'secret_*')": "not a path",
            "set($root, 'a[*]', 1)": "wildcard",
            "set($root, 'a', 1, 'b')": "its value",
            "sortBy(a, 'price')": "#.name",
            "sort(a, 'down')": '"desc"',
            "sort(a, x => x)": "not a closure",
            "reduce(a, 0, #)": "total, x",
            "map(a, (x, i, j) => x)": "at most 2",
            "map(a, (x, x) => x)": "twice",
            "env(a)": "literal",
            "1 /* a": "not terminated",
        }.items():
            self.fails(expression, rf"^invalid: .*{advice}.*\n.*\n +\^")


if __name__ == "__main__":
    unittest.main()
