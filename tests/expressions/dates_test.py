"""Dates and durations agree with Python's datetime and zoneinfo."""

import email.utils
import unittest
from datetime import UTC, datetime, timedelta
from decimal import Decimal
from zoneinfo import ZoneInfo

from oracle import OracleTest

EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
MICROSECOND = timedelta(microseconds=1)
UNITS = {"ns": 1, "us": 10**3, "ms": 10**6, "s": 10**9, "m": 60 * 10**9, "h": 3600 * 10**9, "d": 86400 * 10**9}
DST_ZONES = ["Europe/Berlin", "America/New_York", "America/Santiago", "Australia/Lord_Howe", "Europe/Dublin"]
FORMATS = ["%d.%m.%Y %H:%M", "%d/%b/%Y:%H:%M:%S %z", "%Y%m%d%H%M%S%f", "%A, %B %d, %y %I:%M %p", "%Y-%j %H%%", "%a %Y-%m-%d %H:%M:%S.%f"]


def zone(rng):
    return rng.choice([*DST_ZONES, "UTC", "Asia/Kathmandu", "Pacific/Apia", "Africa/Casablanca", "America/Sao_Paulo"])


def unit(rng):
    return rng.choice(list(UNITS))


def microseconds(rng):
    return rng.randrange(3 * 10**15)


def nanoseconds(rng):
    return round(rng.randrange(-6 * 10**19, 25 * 10**19), -rng.choice([0, 3, 6, 9]))


def local(us, name="UTC"):
    return (EPOCH + us * MICROSECOND).astimezone(ZoneInfo(name))


def rfc3339(ns):
    fraction = f".{ns % 10**9:09}".removesuffix("000").removesuffix("000").removesuffix(".000")
    return local(ns // 1000).isoformat()[:19] + fraction + "Z"


def near_clock_change(rng):
    name = rng.choice(DST_ZONES)
    time = datetime(rng.randint(1990, 2110), rng.randint(1, 12), 1, tzinfo=ZoneInfo(name))
    for step in (timedelta(days=1), timedelta(minutes=30)):
        while (time + step).utcoffset() == time.utcoffset():
            time += step
    time += timedelta(minutes=15 * rng.randint(-5, 5))
    return {"text": time.strftime("%F %R"), "zone": name}


class Cases(OracleTest):
    def test_a_local_time_is_parsed_with_a_format(self):
        expression = '{at: parseDate(at, "%d.%m.%Y %H:%M", "Europe/Berlin").tz("UTC")}'
        self.gives(expression, '{"at":"2026-03-28T13:05:00Z"}', '{"at":"28.03.2026 14:05"}')
        self.gives(expression, '{"at":"2026-03-29T12:05:00Z"}', '{"at":"29.03.2026 14:05"}')

    def test_methods_around_a_clock_change(self):
        for hour, offset in (("00", "+02:00"), ("01", "+01:00")):
            for method in ('set("second", 0)', 'set("year", 2026)', 'add(0, "day")', 'sub("0M 0d")'):
                self.gives(f'd("2026-10-25T{hour}:30:00Z").tz("Europe/Berlin").{method}', f'"2026-10-25T02:30:00{offset}"')
        self.gives('d("2026-09-06T12:00:00", "America/Santiago").endOf("day")', '"2026-09-06T23:59:59.999-03:00"')
        self.gives('d("2023-10-15T12:00:00", "America/Asuncion").set("hour", 9)', '"2023-10-15T09:00:00-03:00"')

    def test_extreme_dates_are_not_changed(self):
        self.gives('parseDate("9999-12-31T23:59:59Z").tz("Europe/Berlin")', '"9999-12-31T23:59:59Z"')
        for seconds in ("-1.5", "-0.5"):
            self.fails(f'parseDate("{seconds}", "%s.%f")', "ambiguous")

    def test_microseconds_are_kept(self):
        payload = '{"at":"2026-03-01T11:00:00.123456+01:00","us":1772359200000789}'
        self.gives(
            '{at: parseDate(at), us: fromEpoch(us, "us")}',
            '{"at":"2026-03-01T10:00:00.123456Z","us":"2026-03-01T10:00:00.000789Z"}',
            payload,
        )
        self.gives("d(at)", '"2026-03-01T10:00:00.123Z"', payload)
        self.fails("d(us / 1000)", "fromEpoch", payload)

    def test_now_and_a_date_with_the_day_first(self):
        self.gives('abs(now().diff(d(), "h"))', "0")
        self.gives('parseDate("31/01/2026", "%d/%m/%Y")', '"2026-01-31T00:00:00Z"')
        self.fails('d("31/01/2026")', "parseDate")

    def test_methods_keep_nanoseconds(self):
        for expression, expected in {
            'X.add(1, "month").sub("1d").set("hour", 3).tz("Asia/Tokyo")': '"2026-02-27T12:00:00.123456789+09:00"',
            'd(X).add("1.5us").format()': '"2026-01-31T10:00:00.123458289Z"',
            'X.format("%f %L %N %1f %.f %.3f")': '"123456 123 123456789 1 .123456789 .123"',
            '[X.startOf("us").nanosecond(), X.endOf("ms").nanosecond(), X.set("us", 5).nanosecond()]': "[123456000,123999999,5000]",
            '[X < X.add(1, "ns"), X == X.add(1, "ns")]': "[true,false]",
            '[X.isBefore(X.add(1, "ns")), X.isSame(X.add(1, "ns"), "us")]': "[true,true]",
            '[X.add("1y").sub("1ns").diff(X, "y"), X.diff(X.add("1s").sub("1ns"), "s"), X.add("1y").diff(X, "y")]': "[0,0,1]",
        }.items():
            self.gives(expression.replace("X", 'parseDate("2026-01-31T10:00:00.123456789Z")'), expected)

    def test_common_forms(self):
        for text in ("20260301T100000Z", "2026-03-01 11:00:00+01", "2026-03-01t10:00z", "2026-03-01 10:00:00,000 UTC"):
            self.gives(f'parseDate("{text}")', '"2026-03-01T10:00:00Z"')
        self.gives('parseDate("2026 mar  1", "%Y %b %e")', '"2026-03-01T00:00:00Z"')
        self.gives('parseDate("2026-10-25 02:30 CET", "%F %R %Z", "Europe/Berlin")', '"2026-10-25T02:30:00+01:00"')
        self.gives('parseDate("1880-01-01", "%F", "Europe/Berlin")', '"1879-12-31T23:06:32Z"')

    def test_d_and_parse_date_read_the_same_forms(self):
        forms = ["2026-03-01T10:00:00Z", "2026-03-01 10:00:00+00", "2026-03-01T10:00Z", "2026-03-01 10:00:00 +0000", "2026-03-01t10:00:00z"]
        for text in [*forms, "2026-03-01T09:59:60Z", "20260301T100000Z", "2026-3-1 11:00:00,000 +01"]:
            for function in ("d", "parseDate"):
                self.gives(f"{function}(x)", '"2026-03-01T10:00:00Z"', f'{{"x":"{text}"}}')
        for text in ("2026-03-01T24:00:00Z", "10000-01-01"):
            self.gives("[d(x).isValid(), try(parseDate(x), null)]", "[false,null]", f'{{"x":"{text}"}}')
        self.gives('parseDate("2026-10-25 02:30 CET", "rfc3339", "Europe/Berlin")', '"2026-10-25T02:30:00+01:00"')
        self.gives('parseDate("2026/03/01", ["rfc3339", "%Y/%d/%m"])', '"2026-01-03T00:00:00Z"')
        self.gives('try(parseDate("2026/03/01"), parseDate("2026/03/01", "%Y/%d/%m"))', '"2026-01-03T00:00:00Z"')
        self.gives('parseDate("2026-03-01 10-15", ["rfc3339", "%F %H-%M"])', '"2026-03-01T10:15:00Z"')
        self.gives('parseDate("2026-03-01-10:30", ["rfc3339", "%F-%H:%M"])', '"2026-03-01T10:30:00Z"')

    def test_an_impossible_day_is_refused_with_its_position(self):
        for expression in ("parseDate(x)", 'parseDate(x, ["%FT%TZ", "%F %T"])', "date(x)", "d(x)", "d(x).year()", "d(x) < now()"):
            self.fails(expression, "no such day at character 9", '{"x":"2026-02-30T10:00:00Z"}')

    def test_a_format_without_a_year_takes_the_nearest(self):
        for days in (-180, -1, 0, 180):
            date = datetime.now(UTC) + timedelta(days=days)
            self.gives(f'parseDate("{date:%b %e} 23:59:59", "%b %e %T")', f'"{date:%F}T23:59:59Z"')
        self.fails('parseDate(x, "%b %e")', "no such day", '{"x":"Feb 30"}')

    def test_wrong_literals_fail_at_load(self):
        for expression, reason in {
            'parseDate(x, "Europe/Berlin")': "third argument",
            'parseDate(x, ["%F", "%Y %Q"])': "%Q",
            'parseDate(x, "%Y-%M-%d")': "%m is the month",
            'parseDate(x, "%F %I:%M")': "%p",
            'parseDate(x, "%b %T")': "needs a year",
            'parseDate(x, "%F", "Berlin")': "time zone",
            'parseDate(x, "%F", "UTC", "first")': "earlier",
            'formatDate(x, "yyyy-MM-dd")': "no directive",
            'fromEpoch(x, "month")': "unit",
            'floorDate(x, "0s")': "positive",
        }.items():
            self.fails(expression, "(?s)^invalid: .*" + reason)

    def test_bad_values_name_the_field(self):
        for expression, value, reason in [
            ('parseDate(x, "%m/%d/%Y")', '"31/01/2026"', "month .* character 1"),
            ('parseDate(x, "%Y%m%d")', '"2026111"', "day"),
            ('parseDate(x, "%F")', '"2026-01-31 10:00"', "after the date"),
            ('parseDate(x, "%a %F")', '"Mon 2026-01-31"', "another weekday"),
            ('parseDate(x, "%F %Z")', '"2026-01-31 IST"', "abbreviation"),
            ("parseDate(x)", '"2026-01-31T10:00:00.1234567891Z"', "9 digits"),
            ("parseDate(x)", "5", "fromEpoch"),
            ('fromEpoch(x, "ns")', "0.5", "finer"),
            ('fromEpoch(x, "s")', "1e999999", "too large"),
            *(("parseDuration(x)", f'"{text}"', "not a duration") for text in ("", "5", "P1M", "PT", "1 year")),
        ]:
            self.fails(expression, '^error: "x" .*' + reason, f'{{"x":{value}}}')
        self.fails('fromEpoch(x, "s")', "check the unit", '{"x":1772359200000}')


class Python(OracleTest):
    def test_epochs(self):
        self.agree('fromEpoch(ns, "ns")', rfc3339, ns=nanoseconds)
        self.agree('fromEpoch(s, "s")', lambda s: rfc3339(int(s * 10**9)), s=lambda rng: Decimal(nanoseconds(rng)).scaleb(-9))
        self.agree('toEpoch(string(fromEpoch(ns, "ns")), u)', lambda ns, u: ns // UNITS[u], ns=nanoseconds, u=unit)
        self.agree('floorDate(fromEpoch(ns, "ns"), "7" + u)', lambda ns, u: rfc3339(ns - ns % (7 * UNITS[u])), ns=nanoseconds, u=unit)

    def test_arithmetic(self):
        self.agree('fromEpoch(ns, "ns").sub(999, u)', lambda ns, u: rfc3339(ns - 999 * UNITS[u]), ns=nanoseconds, u=unit)
        self.agree(
            'fromEpoch(a, "ns").diff(fromEpoch(b, "ns"), u)',
            lambda a, b, u: Decimal(a - b) // UNITS[u],
            a=nanoseconds,
            b=nanoseconds,
            u=unit,
        )

    def test_formatting(self):
        pattern = " ".join([*FORMATS, "%e %u %w %V %G %Z %F %T %R %-d %-m %-H %-M %-j"])
        self.agree(
            f'formatDate(fromEpoch(us, "us"), "{pattern}", z)', lambda us, z: local(us, z).strftime(pattern), us=microseconds, z=zone
        )
        self.agree(
            'formatDate(fromEpoch(us, "us"), "rfc2822", z)',
            lambda us, z: email.utils.format_datetime(local(us, z)),
            us=microseconds,
            z=zone,
        )

    def check_parsing(self, pattern, write, read):
        def expected(text, z):
            time = read(text)
            return (time.replace(tzinfo=time.tzinfo or ZoneInfo(z)) - EPOCH) // MICROSECOND

        self.agree(
            f'toEpoch(parseDate(text, "{pattern}", z), "us")', expected, text=lambda rng: write(local(microseconds(rng), zone(rng))), z=zone
        )

    def test_parsing(self):
        for pattern in FORMATS:
            self.check_parsing(
                pattern,
                lambda time, pattern=pattern: time.strftime(pattern),
                lambda text, pattern=pattern: datetime.strptime(text, pattern),
            )
        self.check_parsing("rfc3339", datetime.isoformat, datetime.fromisoformat)
        self.check_parsing("rfc2822", email.utils.format_datetime, email.utils.parsedate_to_datetime)

    def test_impossible_days(self):
        self.agree(
            'parseDate(text, "%d.%m.%Y")',
            lambda text: datetime.strptime(text, "%d.%m.%Y").isoformat() + "Z",
            text=lambda rng: f"{rng.randint(28, 32)}.{rng.choice([0, 1, 2, 2, 4, 13])}.{rng.choice([1900, 2000, 2024, 2026])}",
        )

    def test_gaps_and_overlaps(self):
        def expected(at, choice="compatible"):
            time = datetime.fromisoformat(at["text"]).replace(tzinfo=ZoneInfo(at["zone"]))
            both = [int(time.replace(fold=fold).timestamp()) for fold in (0, 1)]
            if choice == "reject" and both[0] != both[1]:
                raise ValueError("skipped or repeated")
            return {"earlier": min(both), "later": max(both)}.get(choice, both[0])

        self.agree(
            'toEpoch(parseDate(at.text, "%F %R", at.zone, choice), "s")',
            expected,
            at=near_clock_change,
            choice=lambda rng: rng.choice(["compatible", "earlier", "later", "reject"]),
        )
        self.agree("date(d(at.text, at.zone))", expected, at=near_clock_change)

    def test_durations(self):
        parts = {name: lambda rng: Decimal(rng.randrange(10**5)).scaleb(-rng.randrange(4)) for name in "hms"}
        for text in ("`${h}h ${m} minutes ${s}s`", "`PT${h}H${m}M${s}S`"):
            self.agree(f"parseDuration({text})", lambda h, m, s: h * 3600 + m * 60 + s, **parts)
        self.agree('parseDuration(formatDuration(ns, "ns"), "ns")', lambda ns: ns, ns=nanoseconds)


if __name__ == "__main__":
    unittest.main()
