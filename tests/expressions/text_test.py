"""String, pattern, number, encoding, hash, parser and id functions against jq and Python."""

import base64
import csv
import hashlib
import hmac
import html
import html.entities
import io
import ipaddress
import json
import logging.handlers
import math
import re
import socket
import subprocess
import time
import unittest
import uuid
import zlib
from datetime import datetime, timedelta, timezone
from decimal import ROUND_HALF_EVEN, ROUND_HALF_UP, Decimal
from functools import partial, reduce
from urllib import parse

from oracle import OracleTest, document, driver, dumps, evaluate, loads, number, text

nonempty = partial(text, shortest=1)
repetitive = partial(text, alphabet="aaé, ")
part = partial(repetitive, shortest=1, longest=2)
word = partial(text, alphabet="abcé", shortest=2, longest=4)


def between(low, high):
    return lambda rng: rng.randint(low, high)


def one_of(*choices):
    return lambda rng: rng.choice(choices)


def list_of(generate, shortest=0):
    return lambda rng: [generate(rng) for _ in range(rng.randint(shortest, 5))]


def in_turn(*generators):
    return lambda rng: "".join(generate(rng) for generate in generators)


def binary(rng):
    return rng.randbytes(rng.randrange(1, 200)).hex()


def fields(rng):
    return {text(rng): rng.choice([text, list_of(text, 2)])(rng) for _ in range(rng.randrange(5))}


class Tasks(OracleTest):
    def test_replace_join_and_pad(self):
        self.gives('{subject: replace(topic, "/", "."), tags: join(tags, ","), ref: padStart(no, 6, "0")}',
                   '{"subject":"plant.3.line.7.temp","tags":"hot,new","ref":"000042"}',
                   '{"topic":"plant/3/line/7/temp","tags":["hot","new"],"no":42}')

    def test_parse_a_log_line(self):
        self.gives("l = parseCommonLog($text); [l.ip, l.method, l.path, l.status, l.bytes]", '["192.0.2.7","GET","/cart",404,512]',
                   '192.0.2.7 - - [01/Mar/2026:10:00:00 +0000] "GET /cart HTTP/1.1" 404 512')

    def test_hash_and_mask(self):
        self.gives("[sha256(lower(email)), mask(card, 4)]",
                   '["d159ef624ed86697b4f1f3ff086aacddfdfd42d463a8003694f775e1e2d95e2c","************1234"]',
                   '{"email":"User@Example.org","card":"4000123412341234"}')

    def test_decode_base64_json(self):
        expression = "parseJson(decodeBase64(message.data))"
        self.gives(expression, '{"id":7,"eur":1.50}', '{"message":{"data":"eyJpZCI6NywiZXVyIjoxLjUwfQ=="}}')
        for damaged in ("e!==", "eyJpZ", "eyJ", "YQ=", "YQ===", "YQ==YQ==", "="):
            self.fails(expression, '"message.data" is not valid base64', dumps({"message": {"data": damaged}}))

    def test_ids_differ_in_their_tails_and_between_processes(self):
        for expression in ("uuid()", "uuidV7()", "ulid()", "nanoid()", "hex(randomBytes(7))"):
            ids = evaluate(expression, [{}] * 200) + evaluate(expression, [{}] * 200)
            self.assertEqual(len({identifier[-14:] for identifier in ids}), 400, expression)

    def test_a_forked_process_does_not_repeat_its_parent(self):
        self.assertEqual(len(set(subprocess.check_output([driver(), "--fork"], input=b"", timeout=600).split())), 3)


class Strings(OracleTest):
    def test_searching_and_cutting(self):
        for expression, oracle in {
            "replace(s, p, 'é$1')": lambda s, p, n: s.replace(p, "é$1"),
            "replace(s, p, '', n)": lambda s, p, n: s.replace(p, "", n),
            "replaceMany(s, {aa: 'é', a: p, 'é': 1})": lambda s, p, n: re.sub("aa|a|é", lambda m: {"aa": "é", "a": p, "é": "1"}[m[0]], s),
            "[trim(s, p), trimStart(s, p), trimEnd(s, p)]": lambda s, p, n: [s.strip(p), s.lstrip(p), s.rstrip(p)],
            "[trim(s), trimStart(s), trimEnd(s)]": ".s | [trim, ltrim, rtrim]",
            "[trimPrefix(s, p), trimSuffix(s, p)]": ".p as $p | .s | [ltrimstr($p), rtrimstr($p)]",
            "[startsWith(s, p), endsWith(s, p)]": ".p as $p | .s | [startswith($p), endswith($p)]",
            "[before(s, p), after(s, p)]": lambda s, p, n: s.partition(p)[::2],
            "[indexOf(s, p), lastIndexOf(s, p), lastIndexOf(s, '')]": lambda s, p, n: [s.find(p), s.rfind(p), len(s)],
            "[indexOf(chars(s), p), lastIndexOf(chars(s), p)]": '.p as $p | .s / "" | [index($p) // -1, rindex($p) // -1]',
            "[split(s, p), split(s, p, n + 1)]": lambda s, p, n: [s.split(p), s.split(p, n)],
            "repeat(s, n)": lambda s, p, n: s * n,
            "[padStart(s, n), padEnd(s, n, p)]": lambda s, p, n: [s.rjust(n), (s + p * n)[:max(n, len(s))]],
            "padStart(3 - len(s), n, '0')": lambda s, p, n: str(3 - len(s)).zfill(n),
            "[truncate(s, n), truncate(s, n + 1, '…')]": lambda s, p, n: [s[:n], s if len(s) <= n + 1 else s[:n] + "…"],
            "mask(s, n)": lambda s, p, n: (s[len(s) - n:] if n < len(s) else "").rjust(len(s), "*"),
        }.items():
            self.agree(expression, oracle, s=repetitive, p=part, n=between(0, 8))

    def test_splitting_and_joining(self):
        self.agree("[chars(s), words(s), lines(s)]", lambda s: [list(s), s.split(), s.splitlines()], s=in_turn(text, one_of("", "\r\n")))
        self.agree("[codePoints(s), fromCodePoints(codePoints(s))]", ".s | [explode, .]", s=text)
        self.agree("join(l, p)", ".p as $p | .l | join($p)", l=list_of(partial(document, depth=1)), p=part)
        self.agree("[min(l), max(l)]", ".l | [min, max]", l=list_of(word, 1))

    def test_case_styles(self):
        def styles(w):
            return ["_".join(w), "-".join(w), "".join(map(str.title, w)), w[0] + "".join(map(str.title, w[1:]))]

        for source in ("join(w, ' - ')", "upper(join(w, '_'))", "join(map(w, capitalize(#)))"):
            self.agree(f"s = {source}; [snakeCase(s), kebabCase(s), pascalCase(s), camelCase(s)]", styles, w=list_of(word, 1))
        self.agree("titleCase(s)", lambda s: s.title(), s=partial(text, alphabet="aBéÉ -"))

    def test_patterns(self):
        for pattern in ("(?<x>a+)(?<y>é)?", "(?<x>^.)|(?<y>, *)", "(?i)(?<x>É)(?<y>.*?),"):
            for expression, query in {
                "findAll(s, P)": '[match(P; "g").string]',
                "extractAll(s, P)": '[match(P; "g") | [.string, .captures[].string]]',
                "capture(s, P)": "capture(P) // error",
                "captureAll(s, P)": '[capture(P; "g")]',
                "splitPattern(s, P)": "[splits(P)]",
                "replacePattern(s, P, '$2$$$<x>_${1}$y')": 'gsub(P; .y + "$" + .x + "_" + .x + .y)',
                "replacePattern(s, P, '', 1)": 'sub(P; "")',
                "replaceWith(s, P, (m, groups) => len(groups[1] ?? ''))": "gsub(P; .x | length | tostring)",
            }.items():
                self.agree(re.sub(r"\bP\b", dumps(pattern), expression), ".s | " + query.replace("P", dumps(pattern)), s=repetitive)

    def test_patterns_keep_characters_whole_and_message_text_literal(self):
        self.agree("replacePattern(s, '', '-')", lambda s: re.sub("", "-", s), s=text)
        self.gives("replacePattern('baaé', 'a*', '-')", '"-b-é-"')
        self.fails(r"findAll('é', '\C')", "part of a character")
        self.gives("replacePattern('a', '(a)', r)", '"$1"', '{"r":"$1"}')


class Numbers(OracleTest):
    def test_floating_point(self):
        def operand(rng):
            return Decimal(rng.randint(-999, 9999)).scaleb(-rng.randrange(6))

        def approximate(name, **operands):
            return Decimal(repr(getattr(math, name)(*operands.values())))

        for name in ("sqrt", "log", "log2", "log10", "exp", "sin", "cos", "tan", "asin", "acos", "atan"):
            self.agree(f"{name}(x)", partial(approximate, name), x=operand)
        for name in ("pow", "atan2"):
            self.agree(f"{name}(x, y)", partial(approximate, name), x=operand, y=one_of(0.5, -1.25, 100.5))
        self.agree("[pow(b, n), log(b ^ n, b)]", lambda b, n: [b**n, n], b=between(2, 20), n=between(0, 12))

    def test_decimals(self):
        def nearest(x, n, rule=ROUND_HALF_UP):
            return x.quantize(Decimal(1).scaleb(-n), rule) + 0

        for expression, oracle in {
            "[sign(x), clamp(x, -n, 1e6)]": lambda x, n: [x.compare(0), max(-n, min(x, 10**6))],
            "roundEven(x / 2, n)": lambda x, n: nearest(x / 2, n, ROUND_HALF_EVEN),
            "formatNumber(x, n, ',')": lambda x, n: f"{nearest(x, n):,f}",
            "parseNumber(formatNumber(x, n, '.'), '.', ',')": nearest,
            "sprintf('%+012.2f%%%f', x, x)": lambda x, n: f"{nearest(x, 2):+012f}%{x:.6f}",
        }.items():
            self.agree(expression, oracle, x=number, n=between(0, 4))
        for damaged in ("1,5", "0,123", "1234,567", "1.2.3", "", "1,234,"):
            self.fails("parseNumber(s, ',')", 'parseNumber: "s"', dumps({"s": damaged}))

    def test_integers(self):
        wide = between(-2**80, 2**80)
        self.agree("[bitAnd(a, b), bitOr(a, b), bitXor(a, b), bitNot(a), shiftLeft(a, n), shiftRight(a, n), parseInt(formatInt(a, n), n)]",
                   lambda a, b, n: [a & b, a | b, a ^ b, ~a, a << n, a >> n, a], a=wide, b=wide, n=between(2, 36))
        self.agree("parseInt(s, b)", lambda s, b: int(s, b), s=partial(text, alphabet="00011bxF- ", longest=5), b=one_of(2, 10, 16, 36))
        self.agree("sprintf('%5d %-5x %05X %+o %b %6.3s', n, n, n, n, n, s)",
                   lambda n, s: f"{n:5d} {n:<5x} {n:05X} {n:+o} {n:b} {s:>6.3}", n=between(-999, 999), s=text)
        for expression in ("shiftLeft(1, 127)", "shiftLeft(-1, 127)", "bitNot(1e38)", "bitNot(1.5)", "parseInt(repeat('9', 39))"):
            self.fails(expression, "38")


class Encodings(OracleTest):
    def test_base64_and_hex(self):
        def forms(h):
            return [base64.b64encode(bytes.fromhex(h)).decode(), base64.urlsafe_b64encode(bytes.fromhex(h)).decode().rstrip("="), h]

        self.agree("b = decodeHex(upper(h), 'bytes'); [base64(b), base64Url(b), hex(decodeBase64Url(base64Url(b), 'bytes'))]",
                   forms, h=binary)
        self.agree("hex(decodeBase64(s, 'bytes'))", lambda s: base64.b64decode(s).hex(),
                   s=lambda rng: base64.encodebytes(rng.randbytes(rng.randrange(99))).decode())
        self.agree("decodeHex(s)", lambda s: bytes.fromhex(s).decode(), s=partial(text, alphabet=["41", "c3", "A9", "4", "g"], longest=3))

    def test_an_acronym_keeps_its_plural(self):
        self.gives("map(['userIDs', 'URLsSeen', 'openAPIs', 'URLIsOk'], snakeCase(#))", '["user_ids","urls_seen","open_apis","url_is_ok"]')

    def test_a_character_set_substitutes_nothing(self):
        for name in ("SHIFT_JIS", "sjis", "CP932", "EUC-JP"):
            self.gives(f"decodeText(encodeText(s, '{name}'), '{name}') == s", "true", r'{"s":"C:\\表~"}')
            self.fails(f"encodeText(s, '{name}')", "unconvertible", '{"s":"¥"}')

    def test_character_sets(self):
        for name in ("ISO-8859-1", "UTF-16LE", "IBM037", "ISO-2022-JP"):
            self.agree(f"b = encodeText(s, '{name}'); [hex(b), decodeText(b, '{name}')]",
                       lambda s, name=name: [s.encode(name).hex(), s], s=partial(text, alphabet="abcé日", longest=4))
        self.gives("len(decodeText(encodeText(repeat('é', 50000), 'UTF-16'), 'UTF-16'))", "50000")
        self.fails("parseSyslog(decodeHex('3c31333ee9', 'bytes'))", "use decodeText")
        self.fails("decodeText(decodeHex('410042', 'bytes'), 'UTF-16LE')", "at offset 2")

    def test_url_and_html(self):
        self.agree("[urlEncode(s), urlDecode(urlEncode(s)), base64(s)]", ".s | [@uri, ., @base64]", s=text)
        self.agree("urlDecode(s)", ".s | @urid", s=partial(text, alphabet=["%C3%a9", "%", "41", "+", "z", "%ff"], longest=4))
        self.agree("htmlEscape(s)", lambda s: html.escape(s).replace("&#x27;", "&#39;"), s=text)
        references = [f"&{name};" for name in html.entities.name2codepoint] + ["&", "a", "&#233;", "&#x1F600;", "&#146;", "&zz;"] * 20
        self.agree("htmlUnescape(s)", html.unescape, s=partial(text, alphabet=references))

    def test_json(self):
        self.agree("[toJson(d), parseJson(toJson(d, 'pretty'))]", ".d | [tojson, .]", d=document)
        self.agree("[toJson(d, 'pretty'), toJson(d, 'sorted')]",
                   lambda d: [json.dumps(d, indent=2, ensure_ascii=False), dumps(dict(sorted(d.items())))], d=fields)
        self.agree("parseJson(s)", lambda s: loads(s), s=lambda rng: dumps(document(rng))[:rng.randrange(80)])
        exact = f"[1.10,-0.0,1e400,{'7' * 60}]"
        self.gives("[parseJson(s), parseJson('{\"a\":1,\"a\":[2]}'), l]", f'[{exact},{{"a":[2]}},[3]]', dumps({"s": exact, "l": [3]}))

    def test_hashes(self):
        def digests(h, k, a):
            name = a.replace("-", "_")
            return [hashlib.new(name, bytes.fromhex(h)).hexdigest(), hmac.digest(bytes.fromhex(k), bytes.fromhex(h), name).hex()]

        def encodings(s):
            digest = hashlib.md5(s.encode()).digest()
            return [base64.b64encode(digest).decode(), base64.urlsafe_b64encode(digest).decode()[:-2], int.from_bytes(digest[:8])]

        def checksums(s):
            castagnoli = 0xFFFFFFFF
            for byte in s.encode():
                castagnoli = reduce(lambda crc, _: crc >> 1 ^ 0x82F63B78 * (crc & 1), range(8), castagnoli ^ byte)
            fnv = reduce(lambda state, byte: (state ^ byte) * 1099511628211 % 2**64, s.encode(), 14695981039346656037)
            return [f"{zlib.crc32(s.encode()):08x}", castagnoli ^ 0xFFFFFFFF, fnv]

        short = ["md5", "sha1", "sha256", "sha512"]
        algorithm = one_of(*short, "sha224", "sha384", "sha512-256", "sha3-224", "sha3-256", "sha3-384", "sha3-512")
        self.agree("b = decodeHex(h, 'bytes'); [hash(b, a), hmac(b, decodeHex(k, 'bytes'), a)]", digests, h=binary, k=binary, a=algorithm)
        self.agree("[md5(s), sha1(s), sha256(s), sha512(s)]", lambda s: [hashlib.new(a, s.encode()).hexdigest() for a in short], s=text)
        self.agree("[md5(s, 'base64'), md5(s, 'base64url'), md5(s, 'number')]", encodings, s=text)
        self.agree("[crc32(s), crc32c(s, 'number'), fnv1a(s, 'number')]", checksums, s=text)
        self.agree("secureEquals(a, b)", ".a == .b", a=part, b=part)

    def test_hostname_is_the_name_of_the_machine_and_hides_no_field(self):
        self.assertEqual(evaluate("[hostname(), hostname]", [{"hostname": "field"}]), [[socket.gethostname(), "field"]])

    def test_ids(self):
        spaces = [uuid.NAMESPACE_URL, uuid.NAMESPACE_DNS, uuid.NAMESPACE_OID, uuid.NAMESPACE_X500]
        self.agree("[uuidV5(s), uuidV5(s, 'dns'), uuidV5(s, 'oid'), uuidV5(s, 'x500'), uuidV5(s, n), isUuid(n), isUuid(n + s)]",
                   lambda s, n: [str(uuid.uuid5(space, s)) for space in [*spaces, uuid.UUID(n)]] + [True, not s],
                   s=text, n=lambda rng: str(uuid.UUID(bytes=rng.randbytes(16))))
        started = time.time_ns() // 10**6
        rows = evaluate("[uuid(), uuidV7(), ulid(), random(), randomInt(-2, 2)]", [{}] * 300)
        period = range(started, time.time_ns() // 10**6 + 1)
        for v4, v7, ulid, fraction, _ in rows:
            self.assertEqual([uuid.UUID(v4).version, uuid.UUID(v7).version, len(ulid), math.floor(fraction)], [4, 7, 26, 0])
            self.assertIn(uuid.UUID(v7).int >> 80, period)
            self.assertIn(int(ulid[:10].translate(str.maketrans("JKMNPQRSTVWXYZ", "IJKLMNOPQRSTUV")), 32), period)
        self.assertEqual({row[4] for row in rows}, {-2, -1, 0, 1, 2})


class Parsers(OracleTest):
    def test_urls(self):
        def query(s):
            return {key: found if found[1:] else found[0] for key, found in parse.parse_qs(s, keep_blank_values=True).items()}

        def parts(s):
            url = parse.urlsplit(s)
            return {"scheme": url.scheme or None, "user": url.username, "password": url.password and parse.unquote(url.password),
                    "host": url.hostname, "port": url.port, "path": url.path, "query": query(url.query), "fragment": url.fragment or None}

        self.agree("parseQuery(s)", query, s=partial(text, alphabet=[*"aab&&==+é", "%26"]))
        self.agree("toQuery(o)", lambda o: parse.urlencode(o, doseq=True, quote_via=parse.quote), o=fields)
        self.agree("parseUrl(s)", parts, s=in_turn(
            one_of("HTTP://", "a+b://", "//", "/", "urn:"), one_of("", "u@", "u:p%40@", "u:@@"), one_of("Example.org", "[::1]", "[::1", ""),
            one_of("", ":80", ":", ":65536"), one_of("/", "?", "#"), partial(text, alphabet="ab/?#=&@:")))

    def test_key_value(self):
        for separators in ("", ", ',', ':'", ", '; ', '=>'", r", '\n'"):
            self.agree(f"parseKeyValue(toKeyValue(o{separators}){separators})", ".o", o=fields)
        self.agree("parseKeyValue(`a=${w} \t b=${q} c= d`)", lambda w, q: {"a": w, "b": json.loads(q), "c": "", "d": True},
                   w=word, q=lambda rng: json.dumps(text(rng)))
        self.fails("parseKeyValue($text)", "not closed", 'a="b\\"')

    def test_csv(self):
        def write(row):
            out = io.StringIO()
            csv.writer(out).writerow(row)
            return [out.getvalue()[:-2], row]

        def read(s):
            try:
                return next(csv.reader([s], delimiter=";", strict=True))
            except csv.Error as error:
                raise ValueError from error

        self.agree("[toCsv(row), parseCsv(toCsv(row))]", write, row=list_of(text, 1))
        self.agree("parseCsv(s, ';')", read, s=partial(nonempty, alphabet='aé ;;""'))

    def test_logs(self):
        def moment(rng):
            return datetime.fromtimestamp(rng.randrange(2**31), timezone(timedelta(minutes=30 * rng.randint(-20, 20))))

        def priority(p):
            handler = logging.handlers.SysLogHandler
            return handler.facility_names[p[0]] * 8 + handler.priority_names[p[1]]

        def syslog_case(rng):
            p = [rng.choice(["kern", "auth", "cron", "ftp", "local0", "local7"]), rng.choice(["emerg", "err", "notice", "debug"])]
            at, host, app, message, item = moment(rng), word(rng), word(rng), text(rng) + ".", text(rng)
            if rng.randrange(2):
                stamp = at.ctime()[4:19]
                return [f"<{priority(p)}>{stamp} {host} {app}[7]: {message}", *p, stamp, host, app, "7", None, {}, message]
            escaped = re.sub(r'["\\\]]', r"\\\g<0>", item + "]")
            line = f'<{priority(p)}>1 {at.isoformat()} {host} {app} - ID [x@1 k="{escaped}"][y] \ufeff{message}'
            return [line, *p, at.isoformat(), host, app, None, "ID", {"x@1": {"k": item + "]"}, "y": {}}, message]

        def access_case(rng):
            at, user, path, agent = moment(rng), word(rng), word(rng), nonempty(rng, 'a "\\')
            line = f'::1 - {user} [{at:%d/%b/%Y:%H:%M:%S %z}] "GET {path} HTTP/2" 304 - "-" {dumps(agent)} 0.5\n'
            return [line, "::1", None, user, at.isoformat(), "GET", path, "HTTP/2", 304, None, None, agent, "0.5"]

        self.agree("values(parseSyslog(c[0]))", lambda c: c[1:], c=syslog_case)
        self.agree("values(parseCommonLog(c[0]))", lambda c: c[1:], c=access_case)

    def test_a_syslog_line_with_a_priority_always_parses(self):
        stamp = "2026-03-01T10:00:00Z"
        unknown = ["", "hello", "%ASA-6-302013: x", "Mar 01 2026 10:00:00 h : x", "12: Mar  1 10:00:00: x", "1 Mar  1 10:00:00 h x"]
        cases = [[rest, None, None, rest] for rest in unknown] + [
            ["Mar  1 10:00:00", "Mar  1 10:00:00", None, ""],
            [f"1 {stamp} h", stamp, "h", ""],
            [f"1 {stamp} h app - - no data", stamp, "h", "no data"],
            [f'1 {stamp} h app - - [x k="cut', stamp, "h", '[x k="cut'],
        ]
        fields = "map([parseSyslog(`<166>${c[0]}`)], [#.facility, #.severity, #.time, #.host, #.message])[0]"
        self.agree(fields, lambda c: ["local4", "info", *c[1:]], c=one_of(*cases))

    def test_addresses(self):
        def expected(a, b, n):
            network = ipaddress.ip_network((b, n), strict=False)
            address = ipaddress.ip_address(a)
            return [address in network, str(network.network_address), address.version == 4, address.version == 6, True]

        v4 = in_turn(one_of("192.0.2.", "198.51.100."), lambda rng: str(rng.randrange(270)))
        v6 = in_turn(one_of("2001:db8::", "2001:DB8:0:f::"), lambda rng: f"{rng.randrange(70000):x}")
        for address, bits in ((v4, 32), (v6, 128)):
            self.agree("[inCidr(a, `${b}/${n}`), ipSubnet(b, n), isIpv4(a), isIpv6(a), isIp(a)]", expected,
                       a=address, b=address, n=between(0, bits + 1))


class BadInput(OracleTest):
    def test_a_wrong_literal_fails_at_load_with_its_position(self):
        for call, literal in [
            ("findAll(s, @)", "'('"), ("findAll(s, @)", "p"), ("capture(s, @)", "'(a)'"), ("replacePattern(s, '(a)', @)", "'$2'"),
            ("hash(s, @)", "'sha257'"), ("sha256(s, @)", "'b64'"), ("hmac(s, @)", "''"), ("hmac(s, k, @)", "'hex'"),
            ("inCidr(s, @)", "['::/129']"), ("sprintf(@, a)", "'%s %s'"), ("sprintf(@, a)", "'%q'"), ("toJson(s, @)", "2"),
            ("decodeText(s, @)", "'klingon'"), ("encodeText(s, @)", "'ASCII//IGNORE'"), ("uuidV5(s, @)", "'x'"),
        ]:
            self.fails(call.replace("@", literal), rf"(?s)^invalid: .*\n {{{call.index('@') + 2}}}\^{{{len(literal)}}}$")

    def test_an_error_names_the_field_but_no_value_or_key(self):
        for call in ("parseJson(x.y)", "decodeHex(x.y)", "urlDecode(x.y)", "parseUrl(x.y)", "parseSyslog(x.y)", "parseCommonLog(x.y)",
                     "parseCsv(x.y)", "parseKeyValue(x.y)", "parseInt(x.y)", "inCidr(x.y, '::1')", "hmac(x, 'secret')"):
            self.fails(call, r'^error: (?!.*secret)\w+: "x(\.y)?" ', dumps({"x": {"y": '"secret%'}}))

    def test_time_and_memory_are_bounded(self):
        payload = dumps({"s": "a" * 200000})
        for expression in (
            "repeat(s, 9e18)", "padStart(s, 9e18)", "replace(s, 'a', s)", "join([1..9999], s)", "mask(s, 0, s)", "nanoid(9e18)",
            "randomBytes(9e18)", "replacePattern(s, '', s)", "formatNumber(1e999999, 0, s)", "map([1..999], sha1(s))",
            "trim(s, upper(s) + 'a')", "findAll(s, 'a.*z|a')",
        ):
            self.fails(expression, "more than (64 MiB|10000000 steps)", payload)
        self.fails("parseJson(repeat('[', 9999))", "deeper than 1000")
        self.gives("len(findAll(s, 'a{10}'))", "20000", payload)


if __name__ == "__main__":
    unittest.main()
