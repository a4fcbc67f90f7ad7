"""Section 4 of behaviour.md: expressions, each as that of a transform. Two rows here are one line of its table."""
from rows import Row, error

PAYLOAD = '{"a":7,"b":2,"s":"ab","t":"5","n":null,"l":[3,1,2],"o":{"x":1,"y":{"z":2}}}'


def row(results, begins=None, differs=""):
    """Of expressions and the payloads that they make."""
    def observe(s):
        return {text: s.through({"transform": {"expression": text.replace("${", "$${")}}, PAYLOAD) for text in results}
    return Row(begins or next(iter(results)), observe, results, differs)


ROWS = [
    row({"a / b": "3.5"}),
    row({"a % b": "1"}),
    row({"2 ^ 3 ^ 2": "512"}),
    row({"-a + b": "-5"}),
    row({'s + "c"': '"abc"'}),
    row({"s + a": error('"+" does not work with the types string and number')}),
    row({"t + 1": error('"+" does not work with the types string and number')}),
    row({'a > 3 ? "hi" : "lo"': '"hi"'}),
    row({'n ?? "d"': '"d"'}),
    row({"missing ?? 1": "1"}),
    row({"missing + 1": error('"missing" is missing or null')}),
    row({"not (a == 7)": "false"}),
    row({"a in [1..7]": "true"}),
    row({"a in (1..7)": "false"}),
    row({"a in [7, 8]": "true"}),
    row({'"a" in s': error('"in" needs an array or a range')}),
    row({"len(s)": "2", "len(l)": "3"}),
    row({"sum(l)": "6", "avg(l)": "2", "max(l)": "3", "median(l)": "2"}, begins="sum avg max median"),
    row({"map(l, # * 2)": "[6,2,4]"}),
    row({"filter(l, # > 1)": "[3,2]"}),
    row({"count(l, # > 1)": "2"}),
    row({"some(l, # == 2)": "true", "all(l, # > 0)": "true"}),
    row({"round(2.5)": "3", "round(-2.5)": "-3"}),
    row({"round(2.345, 2)": "2.35"}),
    row({"floor(-1.5)": "-2", "trunc(1.99)": "1"}),
    row({'number("1e3")': "1000"}),
    row({'number("x")': error('the string "x" cannot be converted to a number')}),
    row({"string(1.50)": '"1.50"'}),
    row({"string(null)": '"null"'}),
    row({'bool("")': error('the string "" cannot be converted to a boolean')}, differs="an error"),
    row({'bool("abc")': error('the string "abc" cannot be converted to a boolean')}, differs="an error"),
    row({'bool("true")': "true"}),
    row({"type(l)": '"array"'}),
    row({"keys(o)": '["x","y"]', "values(o)": '[1,{"z":2}]'}),
    row({"o.y.z": "2", 'o["x"]': "1"}),
    row({"l[0]": "3", "l[9]": "null"}),
    row({"l[-1]": "2"}, differs="the last element"),
    row({"l[0:1]": "[3,1]", "s[0:0]": '"a"'}),
    row({'split("a,b", ",")': '["a","b"]'}),
    row({'extract("a1b2","([0-9]).*([0-9])")': '["1b2","1","2"]'}),
    row({"`v=${a}`": '"v=7"'}, begins="v=${a}"),
    row({"0.1 + 0.2": "0.3"}),
    row({"1 / 3": "0." + "3" * 28}, differs="28 digits, because numbers are [decimals](../decisions/0019-decimals-of-our-own.md)"),
    row({"1/0": error("division by zero")}, differs="an error"),
    row({'a == "7"': "false", "t == 5": "false"}),
    row(dict.fromkeys(["t > 4", '"a" < "b"', '1 < "2"'], error("only two numbers, two strings or two dates can be ordered")) | {'"a" < "b"': "true"},
        differs="two strings can be ordered"),
    row({"{k: a, j: b}": '{"k":7,"j":2}'}, differs='the order is kept, `{"k":7,"j":2}`'),
    row({"$root.a": "7"}),
    row({'d("2026-01-31").add(1,"month").format("%Y-%m-%d")': '"2026-02-28"'}),
    row({'d("2026-01-31T10:00:00Z").timestamp()': "1769853600000"}),
    row({'date("2026-01-31")': "1769817600"}),
    row({"merge([{q:1},{r:2}])": '{"q":1,"r":2}'}),
    row({'fuzzyMatch("abc","abd")': "0.666666666666667"}),
    row({"9007199254740993": "9007199254740993"}),
    row({"a = 3; a + 1": "4"}),
    row({"min([])": error("is undefined for an empty array")}),
    row({'isNumeric("1.0")': "true", "contains(l, 3)": "true"}),
    row({"null == missing": "true"}),
    row({"sort(l)": "[1,2,3]"}, differs="the sorted array"),
    row({"flatMap([[1],[2]], #)": "[1,2]"}),
]
