"""The copybook middleware, compared with the records that GnuCOBOL writes and reads."""

import decimal
import json
import os
import random
import shutil
import subprocess
import unittest

import bridge
from file_records_test import RDW, with_rdw

PART = "01 PART. 05 ID PIC 9(4). 05 NAME PIC X(6). 05 AMOUNT PIC S9(5)V99 COMP-3."
BOLT = bytes.fromhex("F0F0F4F2C2D6D3E340400012345D")
BOLT_JSON = '{"ID":42,"NAME":"BOLT","AMOUNT":-123.45}'
PAYMENT = """01 PAYMENT. 05 N PIC 9. 05 PART OCCURS 0 TO 3 DEPENDING ON N OF PAYMENT ASCENDING KEY IS KIND INDEXED BY I.
  10 CARD PIC 9(4). 10 FILLER REDEFINES CARD. 15 BANK PIC XX. 10 KIND PIC X. 88 BY-BANK VALUES 'A' THRU 'B', 'Z'. 05 TOTAL PIC 99."""
RULES = [{"use": "CARD", "when": "PART.KIND", "is": ["C", "D"]}, {"use": "bank", "when": "BY-BANK"}]


def ebcdic(text):
    return text.encode("cp037")


def parsed(line):
    return json.loads(line, parse_float=decimal.Decimal)


class Copybook(bridge.Case):
    def route(self, options, side="input", source=RDW, target=RDW):
        route = {"input": {"file": source | {"path": "in", "resume": False}}, "output": {"file": target | {"path": "out"}}}
        route[side]["steps"] = [{"copybook": options}]
        return self.write("r.json", json.dumps({"routes": {"r": route}}))

    def run_route(self, content, route, errors=()):
        (self.folder / "in").write_bytes(content)
        self.write("out", "")
        running = self.start("run", "--drain", route)
        running.end()
        self.log = running.text
        self.assertEqual(running.ledgers()["r"]["dead_lettered"], len(errors), running.text)
        letters = self.bridge("dlq", "list", "--json").stdout if errors else ""
        for error in errors:
            self.assertIn(json.dumps(error)[1:-1], letters)
        return (self.folder / "out").read_bytes()

    def decode(self, records, errors=(), side="input", **options):
        route = self.route(options | {"to": "json"}, side, target={"format": "jsonl"})
        return self.run_route(with_rdw(records), route, errors).decode().split("\n")[:-1]

    def encode(self, lines, errors=(), side="output", **options):
        return self.run_route(with_rdw(line.encode() for line in lines), self.route(options | {"to": "copybook"}, side), errors)

    def assert_both_ways(self, pairs, **options):
        self.assertEqual(self.decode(pairs, **options), list(pairs.values()))
        self.assertEqual(self.encode(pairs.values(), **options), with_rdw(pairs))


class Exports(Copybook):
    def test_a_rule_compares_the_text_that_the_json_shows(self):
        rules = [{"use": "B", "when": "K", "is": "C"}, {"use": "A"}]
        for clause, keys in (("", ["C\0\0", "C\0 ", "C  "]), ("JUSTIFIED", ["  C", "\0\0C"])):
            layout = f"01 R. 05 K PIC XXX {clause}. 05 A PIC X. 05 B REDEFINES A PIC 9."
            lines = self.decode([ebcdic(key + "1") for key in keys], layout=layout, variants=rules)
            self.assertEqual(lines, ['{"K":"C","B":1}'] * len(keys))

    def test_a_rule_for_the_exact_bytes_precedes_one_that_ignores_padding(self):
        layout = "01 R. 05 K PIC XX. 88 UNSET VALUE LOW-VALUES.\n05 A PIC X. 05 B REDEFINES A PIC 9."
        rules = [{"use": "A", "when": "K", "is": " "}, {"use": "B", "when": "UNSET"}]
        lines = self.decode([ebcdic("  1"), ebcdic("\0\0" + "1")], layout=layout, variants=rules)
        self.assertEqual(lines, ['{"K":"","A":"1"}', '{"K":"","B":1}'])

    def test_padded_numbers(self):
        for picture, values, refused in (
            ("9(6)", {"    12": "12", "12\0\0\0\0": "12"}, ["1 2   ", "   -12", "  1.5 ", "12A   ", "     +"]),
            ("S9(4)V99", {"   12J": "-1.21", "-  120": "-1.20", "1.5-  ": "-1.50"}, ["120   ", "12345."]),
            ("9(3).99", {"7.09  ": "7.09"}, ["709   "]),
        ):
            layout = f"01 R. 05 N PIC {picture}."
            lines = self.decode(map(ebcdic, [*values, *refused]), ["not a valid"] * len(refused), layout=layout, padded_numbers=True)
            self.assertEqual(lines, [f'{{"N":{value}}}' for value in values.values()])
        self.decode([ebcdic("7.09  ")], ["`padded_numbers: true`"], layout=layout)

    def types_of(self, record, **options):
        route = self.route(options | {"to": "json", "source_types": True}, target={"format": "envelope"})
        return json.loads(json.loads(self.run_route(with_rdw([record]), route))["metadata"]["mqb.types"])

    def test_the_types_cover_every_variant_and_every_readable_value(self):
        part = {"CARD": "int32", "BANK": "string", "KIND": "string"}
        self.assertEqual(self.types_of(ebcdic("012"), layout=PAYMENT, variants=RULES), {"N": "int32", "PART": [part], "TOTAL": "int32"})
        types = {
            "PIC S9(5)V99 COMP-3": "decimal(7,2)",
            "PIC 9(19)": "decimal(19,0)",
            "PIC 9(8)PP": "int64",
            "PIC VPP9": "decimal(3,3)",
            "PIC 9(4) COMP": "uint16",
            "PIC S9V9 COMP": "decimal(5,1)",
            "COMP-1": "double",
            "POINTER": "uint32",
        }
        layout = "01 R.\n" + "".join(f"05 F{index} {clause}.\n" for index, clause in enumerate(types))
        self.assertEqual(list(self.types_of(bytes(64), layout=layout, blank_as_null=True).values()), list(types.values()))


class Records(Copybook):
    def test_a_record_is_converted_both_ways_on_both_sides(self):
        for side in ("input", "output"):
            self.assert_both_ways({BOLT: BOLT_JSON}, layout=PART, side=side)

    def test_a_bad_record_is_one_dead_letter_that_names_the_field(self):
        bad = {
            BOLT[:7]: "field NAME at byte 4: the record is too short",
            BOLT[:-2] + b"\x3a\x5d": "field AMOUNT at byte 10: X'00123A5D' is not a valid packed number",
            BOLT[:-1] + b"\x55": "field AMOUNT at byte 10: X'00123455'",
            ebcdic("004K") + BOLT[4:]: "field ID at byte 0: X'F0F0F4D2'",
            ebcdic("    ") + BOLT[4:]: "blank_as_null",
            BOLT * 2: "has 28 bytes, but the copybook describes 14",
        }
        self.assertEqual(self.decode([BOLT, *bad, BOLT + b"\x40"], bad.values(), layout=PART), [BOLT_JSON] * 2)

    def test_a_value_is_never_cut_or_rounded(self):
        bad = {
            '{"ID":10000}': 'field ID at byte 0: "10000" does not fit in PIC 9(4)',
            '{"ID":-1}': "unsigned",
            '{"ID":1e999999999}': "too many digits",
            '{"ID":"4x"}': '"4x" is not a number',
            '{"ID":null}': "the number is null",
            '{"AMOUNT":0.125}': 'field AMOUNT at byte 10: "0.125" does not fit without rounding',
            '{"NAME":"WASHERS"}': "field NAME at byte 4: a text of 7 bytes",
            '{"NAME":"€"}': "no character U+20AC",
            '{"NAME":true}': "expected a string",
            '{"name":"x"}': 'no field "name"',
            "[]": "must be a JSON object",
        }
        self.assertEqual(
            self.encode([*bad, '{"AMOUNT":-1234.500e-1,"NAME":"BOLT","ID":"0042"}'], bad.values(), layout=PART), with_rdw([BOLT])
        )
        self.assertEqual(self.encode(['{"A":32768}'], ["field A at byte 0"], layout="01 A PIC S9(4) COMP-5."), b"")

    def test_the_representations_of_ibm(self):
        fields = [
            ("PIC S99", "F1D2", "-12"),
            ("PIC S9(18) COMP-5 SYNC", "40408000000000000000", str(-(2**63))),
            ("PIC S99 LEADING", "C1F2", "12"),
            ("PIC S9 TRAILING SEPARATE", "F160", "-1"),
            ("PIC 9 COMP", "0007", "7"),
            ("COMP-1", "C276A000", "-118.625"),
            ("COMP-2", "401999999999999A", "0.1"),
            ("PIC N(2)", "20AC0020", '"€"'),
            ("PIC X(3) JUST", "404A9F", '"Ä€"'),
            ("PIC $(3).$(2)9,99", "405BF14BF2F3F46BF5F0", "1234.50"),
            ("PIC SPP9 COMP-3", "1D", "-0.001"),
            ("PIC +$(3)9", "60405BF1F2", "-12"),
            ("PIC 999 COMP-3", "4040", "null"),
        ]
        layout = "\n".join(f"05 F{number} {field[0]}." for number, field in enumerate(fields))
        line = "{" + ",".join(f'"F{number}":{field[2]}' for number, field in enumerate(fields)) + "}"
        record = bytes.fromhex("".join(field[1] for field in fields))
        self.assert_both_ways({record: line}, layout=layout, encoding="ibm1141", decimal_comma=True, blank_as_null=True)

    def test_synchronized_fields_in_a_table_have_slack_bytes(self):
        layout = "01 R. 05 A PIC X. 05 T OCCURS 2. 10 B PIC X. 10 C PIC 9(6) COMP SYNC. 05 A PIC X."
        line = '{"A":"a","T":[{"B":"b","C":1},{"B":"c","C":2}],"A_2":"d"}'
        self.assert_both_ways({b"ab  \0\0\0\1 c  \0\0\0\2 d": line}, layout=layout, encoding="latin1")

    def test_variants_in_a_table_of_variable_length(self):
        options = {"layout": PAYMENT, "variants": RULES}
        line = '{"N":2,"PART":[{"CARD":1234,"KIND":"D"},{"BANK":"DE","KIND":"B"}],"TOTAL":7}'
        self.assert_both_ways({ebcdic("21234DDE  B07"): line, ebcdic("009"): '{"N":0,"PART":[],"TOTAL":9}'}, **options)
        bad = {"4": "N is 4, but the table has 0 to 3", "11234X00": 'field KIND is "X"', "21234C1?34C00": "field PART[1].CARD at byte 6"}
        self.assertEqual(self.decode(map(ebcdic, bad), bad.values(), **options), [])
        bad = {
            '{"N":1,"PART":[]}': "0 elements, but N is 1",
            '{"PART":[{},{},{},{}]}': "4 elements does not fit",
            '{"PART":[{"CARD":1,"BANK":"x"}]}': "CARD and BANK share their bytes",
            '{"PART":[{"CARD":1,"KIND":"Z"}]}': "has CARD, but `variants` selects BANK",
        }
        self.assertEqual(self.encode([*bad, line.replace('"N":2,', "")], bad.values(), **options), with_rdw([ebcdic("21234DDE  B07")]))

    def test_several_records_and_padding(self):
        options = {"layout": "01 HEAD. 05 T PIC 9 VALUE 1. 01 ROW. 05 T PIC 9 VALUE 2. 05 A PIC XXX.", "encoding": "utf-8"}
        rules = [{"use": "HEAD", "when": "T", "is": 1}, {"use": "ROW"}]
        self.assert_both_ways({b"1": '{"HEAD":{"T":1}}', b"2ab ": '{"ROW":{"T":2,"A":"ab"}}'}, variants=rules, **options)
        self.assertEqual(self.decode([b"2a\r"], record="ROW", pad_short_records=True, **options), ['{"T":2,"A":"a"}'])
        self.assertEqual(self.decode([b"\x01\r"], layout="01 A PIC S999 COMP-3.", pad_short_records=True), ['{"A":-10}'])
        self.assertEqual(self.decode([b"2a"], record="ROW", pad_short_records=True, trim=False, **options), ['{"T":2,"A":"a  "}'])
        self.assertEqual(self.encode(['{"ROW":{"x":1}}'], record_bytes=6, on_unknown_field="ignore", **options), with_rdw([b"2     "]))

    def test_padding_is_never_read_as_a_value(self):
        for clause in ("PIC 9(4) COMP", "COMP-1", "PIC 9(4) COMP-6", "PIC N"):
            options = {"layout": f"05 A PIC X. 05 N {clause}.", "pad_short_records": True}
            self.assertEqual(self.decode([b"\xc1"], ["too short: it has 1"], **options), [])
            self.assertEqual(self.decode([b"\xc1", b"\xc1\1"], ["it has 2"], blank_as_null=True, **options), ['{"A":"A","N":null}'])

    def test_a_field_after_a_padded_table(self):
        options = {"layout": "05 N PIC 9. 05 A PIC X OCCURS 1 TO 3 DEPENDING ON N. 05 Z PIC XX.", "dialect": "gnucobol"}
        line = '{"N":1,"A":["a"],"Z":"ZZ"}'
        self.assertEqual(self.decode([b"1a  ZZ", b"1aZZ  "], ["set `variable_tables`"], **options), [line])
        self.assertIn("`compact` (logged once)", self.log)
        self.assert_both_ways({b"1a  ZZ": line}, variable_tables="padded", **options)
        self.assertEqual(self.decode([b"1aZZ??"], variable_tables="compact", **options), [line])
        line = '{"N":1,"PART":[{"CARD":1234,"KIND":"D"}],"TOTAL":7}'
        self.assert_both_ways({ebcdic("11234D" + " " * 10 + "07"): line}, layout=PAYMENT, variants=RULES, variable_tables="padded")

    def test_text_that_would_change_is_rejected(self):
        records = self.encode(['{"A":"¥"}', '{"A":"‾"}', '{"A":"円"}'], ["U+00A5", "U+203E"], layout="01 A PIC XX.", encoding="shift_jis")
        self.assertEqual(records, with_rdw(["円".encode("shift_jis")]))
        records = self.encode(['{"A":5}', '{"A":"+5.0E+00"}'], ["in the form of PIC"], layout="01 A PIC +9.9E+99.")
        self.assertEqual(records, with_rdw([ebcdic("+5.0E+00")]))

    def test_likely_mistakes_are_reported_once(self):
        for line, warning in (('{"id":1,"NAME":"a"}', "is spelled ID"), ('{"x":1}', "only defaults")):
            self.encode([line] * 2, layout=PART, on_unknown_field="ignore")
            self.assertEqual(self.log.count(warning), 1, self.log)
        for record, options, warning in (
            ("Müllab  ".encode(), {"layout": "05 A PIC X(4). 05 B PIC X(4).", "encoding": "utf-8"}, "widths are bytes"),
            (b"\x12\x3f", {"layout": "       01 A".ljust(64) + "PIC 99V99\n           COMP-3."}, "cut at column 72"),
        ):
            self.decode([record] * 2, **options)
            self.assertEqual(self.log.count(warning), 1, self.log)
        self.decode([with_rdw([b"AA", b"BB"])], ["block descriptor words"], layout="01 A PIC XX.")

    def test_ascii_is_not_read_as_the_default_ebcdic(self):
        self.assertEqual(self.decode([b"abcd"] * 2, ["looks like ASCII"] * 2, layout="01 A PIC X(4)."), [])

    def test_a_declared_name_keeps_its_key(self):
        self.assert_both_ways({ebcdic("123"): '{"A":1,"A_3":2,"A_2":3}'}, layout="05 A PIC 9. 05 A PIC 9. 05 A_2 PIC 9.")

    def test_high_values_in_utf8_can_be_null(self):
        self.assertEqual(self.decode([b"\xff"], layout="01 A PIC X.", encoding="utf-8", blank_as_null=True), ['{"A":null}'])

    def test_source_forms_give_the_same_record(self):
        lines = [
            " 01  part.",
            "* It's a comment.",
            "     05 ID pic 9(4)",
            "        value 42. *> it's",
            "        88 NONE VALUE ZERO.",
            "/",
            " EJECT",
        ]
        lines += ["     05 NA", "-       ME PICTURE IS X(6), VALUE".ljust(63) + "'BO", "-       'LT'."]
        lines += ["     05 AMOUNT USAGE IS COMPUTATIONAL-3 PIC S9(5)V99.", " 66  OTHER RENAMES ID THRU NAME."]
        forms = [
            "".join(f"{number:06}{line:66}PART{number:04}\r\n" for number, line in enumerate(lines)) + "\x1a",
            "\ufeff" + "".join(f"      {line}\n" for line in lines),
            "".join(f"{line:66}{number:08}\n" for number, line in enumerate(lines)),
            "\t" + PART.replace("9(4)", "9(4) VALUE 42").replace("X(6)", "X(6) VALUE X'C2D6D3E3'"),
        ]
        for form in forms:
            self.write("part.cpy", form)
            self.assertEqual(self.encode(['{"AMOUNT":-123.45}', BOLT_JSON], layout_file="part.cpy"), with_rdw([BOLT] * 2), form)

    def test_a_wrong_copybook_fails_the_check_with_its_line(self):
        for layout, options, problem in (
            ("01 A.\n05 B PIC X\n05 C PIC X.", {}, "line 3: expected a supported clause, or the period that ends B"),
            ("01 A.\n05 B PIC 9(39).", {}, "line 2: B: PIC 9(39)"),
            ("01 A PIC $$9.", {}, "give each $ a count"),
            ("01 A PIC Z.ZZ9,99.", {}, "decimal_comma"),
            ("01 A.\nCOPY B.", {}, "line 2: COPY is not supported"),
            ("01 A OCCURS 99999. 05 B PIC X(99999).", {}, "larger than 16 MiB"),
            ("01 A PIC X OCCURS 1 TO 2 DEPENDING N.", {}, "no item N"),
            ("01 A PIC X. 01 B PIC X.", {}, "choose with `record` or `variants`"),
            ("05 A PIC X. 05 B REDEFINES A PIC XX.", {}, "A is shorter"),
            (PAYMENT, {"variants": [{"use": "CARD", "when": "TOTAL", "is": 1}]}, "TOTAL follows a table of variable length"),
            (PART, {"variants": [{"use": "ID"}]}, "ID neither redefines"),
            ("01 A OCCURS 2. 05 B PIC 9(9) COMP SYNC. 05 C PIC X.", {"dialect": "gnucobol"}, "FILLER PIC X(3)"),
            (PART, {"encoding": "utf-16"}, "PIC N"),
        ):
            result = self.bridge("check", self.route({"to": "json", "layout": layout} | options))
            self.assertNotEqual(result.returncode, 0, layout)
            self.assertIn(problem, result.stdout + result.stderr)


# The clauses, the digits, the scale, and whether there is a sign.
SPECIAL_FIELDS = [
    ("ZZ,ZZ9.99-", 7, 2, True),
    ("$$$,$$9.99CR", 7, 2, True),
    ("+++,+++.++", 7, 2, True),
    ("-(5)9", 5, 0, True),
    ("$**,**9.9DB", 6, 1, True),
    ("+999.9", 4, 1, True),
    ("ZZZ.ZZ", 5, 2, False),
    ("***.**", 5, 2, False),
    ("99/99B99", 6, 0, False),
    ("$$$9+", 3, 0, True),  # before a floating $, GnuCOBOL 3.1 writes the same sign for every value
    ("999 BLANK WHEN ZERO", 3, 0, False),
    ("S999PP", 3, -2, True),
    ("VPP99", 2, 4, False),
    ("9(5) COMP-6", 5, 0, False),
    ("9(7) COMP-X", 7, 0, False),
    ("S9(36)V99 COMP-3", 38, 2, True),
]
USAGES = ["", "COMP-3", "COMP", "COMP-5", "COMP SYNC", "SIGN LEADING", "SIGN LEADING SEPARATE", "SIGN TRAILING SEPARATE"]
PROGRAM = """IDENTIFICATION DIVISION. PROGRAM-ID. oracle.
ENVIRONMENT DIVISION. INPUT-OUTPUT SECTION. FILE-CONTROL.
SELECT THEIRS ASSIGN "theirs" ORGANIZATION SEQUENTIAL. SELECT OURS ASSIGN "out" ORGANIZATION SEQUENTIAL.
DATA DIVISION. FILE SECTION.
FD THEIRS RECORD VARYING 1 TO 4000 DEPENDING ON REC-SIZE. 01 THEIR-REC PIC X(4000).
FD OURS RECORD VARYING 1 TO 4000 DEPENDING ON REC-SIZE. 01 OUR-REC PIC X(4000).
WORKING-STORAGE SECTION. 01 REC-SIZE PIC 9(4).
COPY "rec.cpy".
{variables}
PROCEDURE DIVISION. OPEN OUTPUT THEIRS INPUT OURS.
PERFORM {count} TIMES
MOVE SPACES TO REC
{accepts}
MOVE FUNCTION LENGTH(REC) TO REC-SIZE WRITE THEIR-REC FROM REC
READ OURS MOVE OUR-REC TO REC
{displays}
END-PERFORM. CLOSE THEIRS OURS. STOP RUN.
"""


@unittest.skipUnless(shutil.which("cobc"), "needs GnuCOBOL")
class GnuCobol(Copybook):
    def compare(self, seed, flags, usages, options):
        generator = random.Random(seed)
        fields = list(SPECIAL_FIELDS)
        for usage in usages:
            for digits in (generator.randint(1, 2), generator.randint(3, 4), generator.randint(5, 9), generator.randint(10, 18)):
                if "SYNC" in usage and digits > 9 and options["dialect"] == "ibm":
                    continue  # GnuCOBOL has no flag for IBM's alignment of these
                scale = generator.randint(0, digits)
                signed = "SIGN" in usage or generator.random() < 0.7
                fields.append((f"{'S' * signed}{'9' * (digits - scale)}V{'9' * scale} {usage}", digits, scale, signed))
        generator.shuffle(fields)
        entries = "".join(f"05 F{number} PIC {field[0]}.\n" for number, field in enumerate(fields))
        floats = {"S": -1.5, "L": 1024.25} if options["dialect"] == "gnucobol" else {}
        entries += "05 S COMP-1. 05 L COMP-2.\n" * bool(floats)
        self.write("rec.cpy", f"01 REC.\n{entries}05 N PIC 9. 05 T PIC XX OCCURS 0 TO 3 DEPENDING ON N.\n")
        variables, accepts, displays = [], [], []
        for number, (_, digits, scale, _) in enumerate(fields):
            variables.append(f"01 W{number} PIC S{'9' * (digits - scale)}V{'9' * scale} LEADING SEPARATE.")
            accepts.append(f"ACCEPT W{number}(1:) MOVE W{number} TO F{number}")
            displays.append(f"MOVE F{number} TO W{number} DISPLAY W{number}(1:)")
        accepts += [f"MOVE {value} TO {name}" for name, value in floats.items()] + ["ACCEPT N MOVE 'ab' TO T(1) T(2) T(3)"]

        lines, typed, shown = [], [], []
        for row in range(200):
            members = []
            for number, (_, digits, scale, signed) in enumerate(fields):
                value = generator.choice([10**digits - 1, *(generator.randrange(10**size) for size in range(digits + 1))])
                value *= generator.choice([1, -1]) if signed else 1
                members.append(f'"F{number}":{value}e{-scale}')
                shown.append(f"{value:+0{max(digits, scale) + 1}}" + "0" * -scale)
            typed += [*shown[-len(fields) :], str(row % 4)]
            lines.append("{" + ",".join(members) + "," + json.dumps(floats | {"N": row % 4, "T": ["ab"] * (row % 4)})[1:])
        parts = {"variables": variables, "accepts": accepts, "displays": displays}
        self.write("oracle.cob", PROGRAM.format(count=len(lines), **{name: "\n".join(part) for name, part in parts.items()}))
        subprocess.run(["cobc", "-x", "-free", "-O0", *flags, "oracle.cob"], cwd=self.folder, check=True)

        framing, jsonl = RDW | {"length_includes_rdw": False}, {"format": "jsonl"}
        options = options | {"layout_file": "rec.cpy"}
        ours = self.run_route("\n".join(lines).encode(), self.route(options | {"to": "copybook"}, source=jsonl, target=framing))
        output = subprocess.check_output(["./oracle"], cwd=self.folder, input="\n".join(typed) + "\n", text=True)
        for number, (actual, expected) in enumerate(zip(output.split(), shown, strict=True)):
            clauses = fields[number % len(fields)][0]
            start = int(clauses.endswith("DB"))  # GnuCOBOL writes this sign, but ignores it when reading
            self.assertEqual(actual[start:], expected[start:], clauses)
        theirs = (self.folder / "theirs").read_bytes()
        decoded = self.run_route(theirs, self.route(options | {"to": "json"}, source=framing, target=jsonl))
        for actual, expected in zip(decoded.splitlines(), lines, strict=True):
            self.assertEqual(parsed(actual), parsed(expected))
        self.assertEqual(ours, theirs)

    def test_seeded_records_agree_byte_for_byte(self):
        for seed in range(10 if os.environ.get("MQB_LONG") else 1):
            self.compare(seed, [], USAGES, {"dialect": "gnucobol"})
            portable = [usage for usage in USAGES if usage != "COMP-5"]
            self.compare(seed, ["-fbinary-size=2-4-8", "-fsign=EBCDIC"], portable, {"dialect": "ibm", "encoding": "latin1"})


if __name__ == "__main__":
    bridge.main()
