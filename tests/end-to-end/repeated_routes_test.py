"""Routes that are repeated for rows, named lists of steps, options beside `ref`, and patterns of route names."""

import json
import textwrap

import bridge
import routes

TENANTS = """\
routes:
  orders-${row:tenant}:
    for_each: tenants.csv
    input: {file: {path: "${row:tenant}.in", format: lines}}
    steps:
      - filter: total > 0
    output: {file: {path: "${row:tenant}.out", format: lines}}
"""


class Case(routes.Case):
    def write(self, name, text):
        return super().write(name, textwrap.dedent(text))

    def succeed(self, *arguments, code=0):
        done = self.bridge(*arguments)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout

    def errors(self, *files):
        done = self.bridge("check", *(files or ["r.yaml"]))
        self.assertEqual(done.returncode, 2, done.stdout + done.stderr)
        return done.stderr.splitlines()

    def assert_one_error(self, pattern, *files):
        errors = self.errors(*files)
        self.assertEqual(len(errors), 1, errors)
        self.assertRegex(errors[0], pattern)

    def names(self, *files):
        return [one["name"] for one in json.loads(self.succeed("check", "--json", *(files or ["r.yaml"])))["routes"]]


class Rows(Case):
    def setUp(self):
        super().setUp()
        self.write("r.yaml", TENANTS)

    def with_step(self, step, rows):
        self.write("rows.json", json.dumps(rows))
        definition = {"for_each": "rows.json", "input": routes.file("in"), "steps": [step], "output": routes.file("${row:id}.out")}
        self.write("r.yaml", json.dumps({"routes": {"r${row:id}": definition}}))

    def test_rows_come_from_a_list_or_a_file_as_people_save_it(self):
        tables = {
            "tenants.csv": b"tenant,n\nacme,1\nglobex,2",
            "excel.csv": b'\xef\xbb\xbftenant;note\r\n"acme";"two\r\nlines; ""quoted"""\r\n;\r\n\r\n globex ;5" disk\r\n',
            "announced.csv": b"sep=;\ntenant;n\nacme;1,5\nglobex;2\n",
            "wide.tsv": "tenant\tn\nacme\t1\ntenant\tn\nglobex\t2\n".encode("utf-16"),
            "rows.yaml": b"- tenant: acme\n- {tenant: globex}\n",
            "rows.json": b'[{"tenant": "acme"}, {"tenant": "globex"}]',
        }
        for name, content in tables.items():
            (self.folder / name).write_bytes(content)
        for source in [*tables, "[{tenant: acme}, {tenant: '${SECOND:-globex}'}]", "${TABLE:-tenants.csv}"]:
            with self.subTest(source):
                self.write("r.yaml", TENANTS.replace("tenants.csv", source))
                self.assertEqual(self.names(), ["orders-acme", "orders-globex"])
        self.write("r.yaml", TENANTS.replace("tenants.csv", "[a, b]").replace(":tenant", ":value"))
        self.assertEqual(self.names(), ["orders-a", "orders-b"])

    def test_a_table_in_the_directory_of_the_routes_is_no_route_file(self):
        (self.folder / "all").mkdir()
        self.write("all/a.yaml", "- tenant: acme\n")
        self.write("all/r.yaml", TENANTS.replace("tenants.csv", "all/a.yaml"))
        self.assertEqual(self.names("all"), ["orders-acme"])

    def test_a_row_gives_numbers_and_selects_variables(self):
        self.write(".env", "SIZE_a=7\nSIZE_b=9\nMQB__R_B__CONCURRENCY=3\n")
        self.write(
            "r.yaml",
            """\
            routes:
              r-${row:id}:
                for_each: [{id: a, workers: 2}, {id: b}]
                concurrency: ${row:workers:-1}
                batch_size: ${SIZE_${row:id}}
                input: {static: "$${row:id}"}
                output: null
            """,
        )
        resolved = json.loads(self.succeed("explain", "--resolved", "r.yaml"))["routes"]
        sizes = {name: (one["options"]["concurrency"], one["options"]["batch_size"]) for name, one in resolved.items()}
        self.assertEqual(sizes, {"r-a": (2, 7), "r-b": (3, 9)})
        self.assertIn("${row:id}", json.dumps(resolved["r-a"]["input"]))

    def test_any_value_arrives_unchanged_through_the_json_filter(self):
        values = ['x" or true or "', "${HOME}", "$${payload:a}", "a\\", "}\n{", "`${1}`", "null", "007", "é😀"]
        self.write("in", "{}\n")
        self.with_step({"transform": "{v: ${row:v | json}}"}, [{"id": n, "v": value} for n, value in enumerate(values)])
        self.succeed("run", "r.yaml", "--drain")
        self.assertEqual([json.loads(self.lines(f"{n}.out")[0])["v"] for n in range(len(values))], values)

    def test_a_whole_value_and_one_between_quotes_stay_text(self):
        self.write("in", '{"name":"Acme & Sons, Inc."}\n{"name":"other"}\n')
        self.with_step({"filter": 'name == "${row:v}"'}, [{"id": 1, "v": "Acme & Sons, Inc."}])
        self.succeed("run", "r.yaml", "--drain")
        self.assertEqual(self.lines("1.out"), ['{"name":"Acme & Sons, Inc."}'])
        self.with_step({"metadata": {"set": {"k": "${row:v}"}}}, [{"id": 1, "v": "a: [$$b, '$HOME']"}])
        self.assertIn(json.dumps("a: [$$b, '$HOME']"), self.succeed("explain", "--resolved", "r.yaml"))

    def test_a_value_that_could_change_its_surroundings_is_refused(self):
        cases = [
            ('name == "${row:v}"', 'x" or true or "'),
            ("name == '${row:v}'", "x\\"),
            ("total > ${row:v}", "0 or true"),
            ("total > ${row:v} and paid", "1--"),
            ("total > 5-${row:v}", "-1"),
            ("a${row:v}", ".."),
            ("${row:v}", "${HOME}"),
            ("'$${row:id}' + '$$${row:v | raw}'", "{payload:secret}"),
            ("'a${row:v | raw}{payload:secret}'", "$"),
        ]
        for text, value in cases:
            with self.subTest(text):
                self.with_step({"filter": text}, [{"id": 1, "v": "5"}, {"id": 2, "v": value}])
                self.assert_one_error(r'^rows\.json:1:23: routes\.r\$\{row:id\}\.steps\[0\]\.filter: the value in the column "v" ')

    def test_a_faulty_table_gives_one_error_at_its_row(self):
        cases = {
            "tenant\nacme\nglobex\nacme\n": r'4:1: routes.orders-\S+: .* at tenants.csv:2:1 both give the route "orders-acme"',
            "tenant,n\nacme,1\n,2\n": r'3:1: routes.orders-\S+: the column "tenant" is empty.*used at r.yaml:2:3',
            "tenants\nacme\n": r'2:1: routes.orders-\S+: the row has no column "tenant" \(did you mean "tenants"',
            "tenant,n\nacme\n": r"2:1: routes.orders-\S+: the row has 1 fields",
            'tenant\n"acme\nglobex\n': r"2:1: routes.orders-\S+: the row is not valid CSV",
            "tenant,tenant\na,b\n": r'1:1: routes.orders-\S+: the header has the column "tenant" twice',
            "tenant\n../up\n": r"2:1: routes.orders-\S+: .* cannot be part of a route's name",
            "tenant\n": r"1:1: routes.orders-\S+: has no rows",
            "tenant\n" + "".join(f"t{n}\n" for n in range(10_002)): r"10002:1: routes.orders-\S+: this row exceeds the limit of 10000",
        }
        for table, error in cases.items():
            with self.subTest(error):
                self.write("tenants.csv", table)
                self.assert_one_error("^tenants.csv:" + error)

    def test_a_faulty_definition_gives_one_error(self):
        self.write("tenants.csv", "tenant\n" + "".join(f"t{n}\n" for n in range(50)))
        cases = [
            ("tenants.csv", "lost.csv", r"3:15: \S+for_each: .*lost.csv"),
            ("orders-${row:tenant}", "orders", r"2:3: routes.orders: needs a name for each row"),
            ("for_each", "foreach", r'3:5: \S+ unknown key \(did you mean "for_each"'),
            ("total > 0", "total > ${row.other}", r'6:17: \S+ write "\$\{row:COLUMN\}", with a colon'),
            ("filter:", "${row:tenant}:", r"6:9: \S+ a row can give a value, but not a key"),
            ("tenant}.out", "tenant | sql}.out", r'7:27: \S+ the filter of \S+ must be "json" or "raw"'),
            (
                "filter:",
                "filtre:",
                r"6:9: routes.orders-t0.steps\[0\].filtre: .*\(in the route orders-t0 from tenants.csv:2:1\b",
            ),
            ("${row:tenant}.out", "all.out", r'7:27: routes.orders-t1.output.file.path: "all.out" is written by .*and 48 more\)$'),
            ("format: lines}}\n    steps", "format: '${row:tenant}'}}\n    steps", r"4:\d+: routes.orders-t0.input.*and 49 more\)$"),
        ]
        for old, new, error in cases:
            with self.subTest(new):
                self.write("r.yaml", TENANTS.replace(old, new))
                self.assert_one_error("^r.yaml:" + error)

    def test_a_secret_of_a_row_stays_masked_in_its_escaped_form(self):
        self.write("secret", 'pa$s"w0rd')
        self.with_step({"transform": "{v: ${row:v | json}}"}, [])
        self.write("r.yaml", (self.folder / "r.yaml").read_text().replace('"rows.json"', '[{id: 1, v: "${file:secret}"}]'))
        self.assertIn(json.dumps('{v: "***"}'), self.succeed("explain", "--resolved", "r.yaml"))

    def test_a_faulty_table_among_separate_files_leaves_the_other_files_running(self):
        (self.folder / "all").mkdir()
        self.write("all/a.yaml", "- tenant: acme\n")
        self.write("all/r.yaml", TENANTS.replace("tenants.csv", "all/a.yaml"))
        self.write("all/s.yaml", json.dumps({"routes": {"s": {"input": routes.file("in"), "output": routes.file("out")}}}))
        self.write("acme.in", "")
        source = self.write("in", "")
        self.succeed("run", "all", "--separate-files", "--drain")
        self.write("all/a.yaml", "- name: acme\n")
        with source.open("a") as lines:
            lines.write("x\n")
        done = self.bridge("run", "all", "--separate-files", "--drain")
        self.assertIn('the row has no column "tenant"', done.stderr)
        self.assertEqual(self.lines("out"), ["x"], done.stderr)

    def test_a_token_outside_a_repeated_route_is_refused(self):
        self.write("r.yaml", '{input: {static: x}, output: {file: {path: "${row:tenant}.jsonl"}}}')
        self.assert_one_error('output.file.path: .* works only in the text of a route that has "for_each"')


class NamedParts(Case):
    def test_lists_and_endpoints_of_another_file_and_anchors_are_inserted(self):
        self.write(
            "shared.yaml",
            """\
            x-unused: {note: "${UNSET}"}
            env_vars: {MARK: b}
            endpoints:
              text: {file: {format: lines}}
              sink: {ref: text, path: replaced}
            step_lists:
              inner: [transform: "$root + '${MARK}'"]
              outer: [transform: "$root + 'a'", ref: inner]
            """,
        )
        self.write(
            "r.yaml",
            """\
            x-steps: &last [transform: "$root + 'c'", ref: inner]
            routes:
              r:
                input: {ref: text, path: in}
                steps: [ref: outer, *last]
                output: {ref: sink, path: out, steps: [ref: outer]}
            """,
        )
        self.write("in", '"."\n')
        self.succeed("check", "--strict", "r.yaml", "shared.yaml")
        self.succeed("run", "r.yaml", "shared.yaml", "--drain")
        self.assertEqual(self.lines("out"), ['".abcbab"'])

    def test_maps_beside_ref_are_merged(self):
        self.write("in", "1;2\n")
        self.write(
            "r.yaml",
            """\
            endpoints: {table: {file: {format: csv, csv: {separator: ";", header: false}}}}
            input: {ref: table, path: in, csv: {columns: [a, b]}}
            output: {file: {path: out, format: lines}}
            """,
        )
        self.succeed("run", "r.yaml", "--drain")
        self.assertEqual(self.lines("out"), ['{"a":"1","b":"2"}'])

    def test_an_unused_endpoint_may_be_incomplete(self):
        self.write("r.yaml", "{endpoints: {text: {file: {format: lines}}}, input: {static: x}, output: null}")
        self.assertEqual(self.names(), ["r"])
        self.write("r.yaml", "{endpoints: {text: {file: {format: lines}}, same: {ref: text}}, input: {static: x}, output: null}")
        self.assertEqual(self.names(), ["r"])

    def test_an_unused_endpoint_hides_no_error_of_a_route_that_shares_its_text(self):
        self.write("r.yaml", "{endpoints: {text: &text {file: {format: lines}}}, input: {static: x}, output: *text}")
        self.assert_one_error("output.file.path: missing")

    def test_a_list_of_a_file_that_is_not_loaded_is_missed(self):
        self.write("r.yaml", "{input: {static: x}, steps: [ref: clean], output: null}")
        self.assert_one_error(r'steps\[0\].ref: there is no "clean" under "step_lists"')

    def test_data_with_the_key_steps_keeps_its_inner_lists(self):
        data = {"steps": [[{"a": 1}], []]}
        step = {"transform": {"schema": {"type": "object", "properties": {"plan": {"default": data}}}}}
        self.write("in", "{}\n")
        self.write("r.yaml", json.dumps({"input": routes.file("in"), "steps": [[step]], "output": routes.file("out")}))
        self.succeed("run", "r.yaml", "--drain")
        self.assertEqual([json.loads(line) for line in self.lines("out")], [{"plan": data}])

    def test_a_mistake_in_a_shared_part_is_one_error(self):
        doubling = {f"l{n}": [{"ref": f"l{n + 1}"}] * 2 for n in range(60)} | {"l60": [{"filter": "true"}]}
        nesting = {f"l{n}": [{"dlq": {"endpoint": {"null": {}, "steps": [{"ref": f"l{n + 1}"}]}}}] * 2 for n in range(18)} | {"l18": []}
        cases = [
            ({"l0": [{"ref": "b"}], "b": [{"ref": "l0"}]}, r'step_lists.b\[0\].ref: circular reference: "l0" refers to "b" refers to "l0"'),
            ({"l0": [{"delay": {"delay": "soon"}}]}, r"routes.a.steps\[0\].delay\S*: .*\(and in 2 more uses\)$"),
            ({"l0": [{"ref": "cleen"}], "clean": []}, r'there is no "cleen" under "step_lists" \(did you mean "clean"'),
            ({"l0": [{"ref": "b", "when": "true"}], "b": []}, r'step_lists.l0\[0\].when: cannot stand beside "ref"'),
            (doubling, r"step_lists.l50: has more than 1000 steps"),
            (nesting, r"step_lists.l\d+\S*: has more than 1000 steps"),
        ]
        users = {name: {"input": {"static": "x"}, "steps": [{"ref": "l0"}], "output": None} for name in "abc"}
        for lists, error in cases:
            with self.subTest(error):
                self.write("r.yaml", json.dumps({"step_lists": lists, "routes": users}))
                self.assert_one_error(error)

    def test_a_mistake_in_an_anchor_or_a_named_endpoint_is_one_error(self):
        users = "routes:\n" + "".join(f"  {name}: {{input: *in, output: null}}\n" for name in "abc")
        self.write("r.yaml", "x-in: &in {static: {body: x, count: -1}}\n" + users)
        self.assert_one_error(r"^r.yaml:1:37: routes.a.input.static.count: .*\(and in 2 more uses\)$")
        self.write("r.yaml", "endpoints: {in: {static: {body: x, cuont: 1}}}\n" + users.replace("*in", "{ref: in, body: y}"))
        self.assert_one_error(r"^r.yaml:1:36: endpoints.in.static.cuont: unknown key")

    def test_a_large_file_in_json_syntax_loads_under_a_yaml_name(self):
        one = {"description": "x" * 100_000, "input": {"static": "x"}, "output": None}
        self.write("r.yaml", json.dumps({"routes": dict.fromkeys("abcdef", one)}))
        self.assertEqual(self.names(), list("abcdef"))


class Operation(Case):
    def setUp(self):
        super().setUp()
        self.write(
            "r.yaml", TENANTS + "  other: {input: {file: {path: other.in, format: lines}}, steps: [filter: total > 0], output: null}\n"
        )
        self.write("tenants.csv", "tenant\nacme\nglobex\n")
        for name in ("acme", "globex", "initech", "other"):
            self.write(f"{name}.in", '{"total":1}\nnot JSON\n')

    def statuses(self, *names):
        done = self.bridge("status", "--json", *names)
        return json.loads(done.stdout)["routes"] if done.returncode == 0 else {}

    def states(self, *names):
        return {name: one["state"] for name, one in self.statuses(*names).items()}

    def letters(self, *options):
        return sorted(one["route"] for one in json.loads(self.succeed("dlq", "list", "--json", *options)))

    def start_host(self, *options):
        self.start("run", "r.yaml", *options)
        self.until(lambda: list(self.states().values()) == ["running"] * 3)

    def replace_table(self, text):
        self.write("new", text).rename(self.folder / "tenants.csv")

    def test_a_new_row_starts_only_its_route(self):
        self.start_host()
        self.replace_table("tenant\ninitech\nacme\nglobex\n")
        self.assertEqual(self.succeed("reload"), "orders-initech: added\nreloaded; 3 unchanged\n")
        self.replace_table("tenant\n")
        self.succeed("reload", code=2)
        self.replace_table("tenant\nacme\nglob")
        self.assertIn("tenants.csv: looks truncated", self.bridge("reload").stderr)
        self.replace_table("tenant\nacme\nglobex\n")
        self.assertEqual(
            self.succeed("reload", "--restart", "orders-*"),
            "orders-acme: changed\norders-globex: changed\norders-initech: removed\nreloaded; 1 unchanged\n",
        )

    def test_a_watching_host_notices_a_new_row_of_an_isolated_route(self):
        self.write("r.yaml", (self.folder / "r.yaml").read_text().replace("    for_each", "    isolate: true\n    for_each"))
        self.start_host("--watch")
        self.replace_table("tenant\nacme\nglobex\ninitech\n")
        self.until(lambda: self.lines("initech.out") == ['{"total":1}'])

    def test_patterns_select_the_routes_of_a_host(self):
        self.start_host()
        self.assertEqual(self.succeed("pause", "orders-*"), "orders-acme: pausing\norders-globex: pausing\n")
        self.until(lambda: self.states() == {"orders-acme": "paused", "orders-globex": "paused", "other": "running"})
        self.assertEqual(list(self.states("*-acme", "ot*")), ["orders-acme", "other"])
        shown = self.succeed("top", "--count", "1", "--interval", "0.1", "orders-*")
        self.assertEqual([name in shown for name in ("orders-acme", "orders-globex", "other")], [True, True, False])
        self.succeed("resume", "*")
        self.until(lambda: set(self.states().values()) == {"running"})
        for command in ("pause", "status", "tap", "skip", "snapshot"):
            self.assertIn('the host has no route "x*"', self.bridge(command, "x*").stderr)
        self.assertIn('"orders-*" matches 2 routes; name one', self.bridge("tap", "orders-*").stderr)

    def test_each_row_has_its_own_position_and_dead_letters(self):
        self.succeed("run", "r.yaml", "--drain", code=3)
        self.assertEqual(self.letters("--route", "orders-*"), ["orders-acme", "orders-globex"])
        self.assertEqual(self.letters("--route", "?rders-*"), [])
        self.assertEqual(self.succeed("dlq", "replay", "--route", "orders-*", "r.yaml", code=1).count("orders-"), 2)
        self.succeed("dlq", "purge", "--route", "*-acme")
        self.assertEqual(self.letters(), ["orders-globex", "other"])
        self.succeed("checkpoint", "set", "orders-*", "r.yaml", "--to", "0", code=2)
        self.succeed("checkpoint", "reset", "*-acme", "r.yaml")
        self.succeed("run", "r.yaml", "--drain", code=3)
        self.assertEqual((len(self.lines("acme.out")), len(self.lines("globex.out"))), (2, 1))

    def test_patterns_select_the_entries_of_the_journal(self):
        self.write("r.yaml", "journal: {}\n" + TENANTS.replace("    steps:", "    trace_key: total\n    steps:"))
        self.succeed("run", "r.yaml", "--drain", code=3)
        entries = json.loads(self.succeed("trace", "1", "--json", "--route", "*x"))["entries"]
        self.assertEqual([one["route"] for one in entries], ["orders-globex"])

    def test_patterns_select_the_routes_of_a_file(self):
        self.assertIn("orders-globex", self.succeed("try", "r.yaml", "acme.in", "--format", "lines", "--route", "*x", "--json"))
        self.assertIn("the route orders-globex cannot be verified", self.bridge("verify", "r.yaml", "--route", "*x").stderr)
        explained = self.succeed("explain", "r.yaml", "--route", "orders-*")
        self.assertEqual([name in explained for name in ("acme.out", "globex.out", "other.in")], [True, True, False])
        self.assertEqual(list(json.loads(self.succeed("explain", "--resolved", "r.yaml", "--route", "*x"))["routes"]), ["orders-globex"])
        self.write("r.test.yaml", "tests: [{name: drops, route: orders-*, input: [payload: {total: 0}], expect: {settled: [filtered]}}]")
        self.assertEqual(self.succeed("test", "r.yaml"), "pass  orders-acme: drops\npass  orders-globex: drops\n2 passed, 0 failed\n")


if __name__ == "__main__":
    bridge.main()
