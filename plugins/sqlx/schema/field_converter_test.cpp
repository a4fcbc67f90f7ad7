#include "field_converter.hpp"

#include "dialects/dialects.hpp"
#include "sql/literals.hpp"

#include <mqb/sdk/testing/host.hpp>

#include <doctest/doctest.h>

using namespace mqb;
using namespace mqb::sqlx;

namespace {

// For an output that rejects rounding.
struct conversion {
    const dialect& language;
    std::string column_type;
    changes::origin source = changes::origin::unknown;
    std::optional<std::string> date_order = {};

    // The parameter for a JSON string, or the error after the name of the column.
    std::string of(std::string_view text) const {
        sdk::testing::host host;
        config options{};
        options.on_rounding = rounding_policy::reject;
        options.date_order = date_order;
        schema::field_converter converter(sdk::host_ref(&host), options, language);
        const type kind = parse_type(language, column_type).value().is_number() ? type::number : type::timestamp;
        converter.adopt({"t", {{"c", kind, column_type}}, {}, {}});
        converter.set_source(source);
        std::string scratch;
        try {
            return std::string(converter.convert({"c", {type::text, text}, text}, 0, scratch).data);
        } catch (const sdk::failure& error) {
            const std::string reason = error.what();
            return reason.substr(reason.find(") of t") + 6);
        }
    }
};

}  // namespace

TEST_CASE("a timestamp with an offset is stored in UTC") {
    for (const conversion& column : {conversion{postgres_dialect(), "timestamp"}, conversion{mariadb_dialect(), "datetime(6)"}}) {
        for (const std::string_view text :
             {"2026-03-01T10:00:00Z", "2026-03-01 10:00:00+00", "2026-03-01T10:00Z", "2026-03-01 10:00:00 +0000", "2026-03-01t10:00:00z",
              "20260301T113000+0130", "2026/03/01 10:00:00 UTC", " 2026-02-28_24:00:00-10 ", "2026-3-1 9:00:00-01",
              "2026-03-01 12:00:00.+02"}) {
            INFO(text);
            CHECK(column.of(text) == "2026-03-01 10:00:00");
        }
        CHECK(column.of("2024-02-29T23:30:00.250-01:00") == "2024-03-01 00:30:00.250");
        CHECK(column.of("2026-03-01T10:00:00") == "2026-03-01T10:00:00");
        CHECK(column.of("2026-03-01T10:00:00.0000001Z").starts_with(" would round"));
        CHECK(column.of("2026-03-01T10:00:00,0000001Z").starts_with(" would round"));
    }
}

TEST_CASE("PostgreSQL reads the times that ISO 8601 cannot express") {
    for (const std::string_view text : {"infinity", "0044-03-15 10:00:00+00 BC", "0001-12-31 10:00:00+00 BC", "12026-03-01 10:00:00+00"})
        CHECK(conversion{postgres_dialect(), "timestamp"}.of(text) == text);
}

TEST_CASE("30 February is refused with its position") {
    for (const conversion& column : {conversion{postgres_dialect(), "date"}, conversion{postgres_dialect(), "timestamptz"},
                                     conversion{mariadb_dialect(), "date"}, conversion{mariadb_dialect(), "datetime"}}) {
        CHECK(column.of("2026-02-30") == " cannot store \"2026-02-30\": the calendar has no such day at character 9");
        CHECK(column.of("2100-02-29T10:00:00.5Z").ends_with(": the calendar has no such day at character 9"));
        CHECK(calendar_fault("0005-02-29 10:00:00 CET BC").empty());
    }
    const conversion american{.language = sqlite_dialect(), .column_type = "date", .date_order = "mdy"};
    CHECK(american.of("2/29/24") == "2024-02-29");
    CHECK(american.of("2/30/24").ends_with(": the calendar has no such day at character 3"));
}

TEST_CASE("the zero and invalid dates of a MySQL capture are left to a MySQL target") {
    for (const std::string_view text : {"2026-02-30", "0000-00-00", "2026-00-15"})
        CHECK(conversion{mariadb_dialect(), "date", changes::origin::mysql}.of(text) == text);
    CHECK(conversion{postgres_dialect(), "date", changes::origin::mysql}.of("0000-00-00").starts_with(" cannot store a zero date"));
}

TEST_CASE("a number is written only if its column keeps every digit") {
    const conversion integer{mariadb_dialect(), "bigint unsigned"};
    CHECK(integer.of(" +1.20e2 ") == "120");
    CHECK(integer.of("-0.0") == "0");
    CHECK(integer.of("18446744073709551615") == "18446744073709551615");
    CHECK(integer.of("1.5").starts_with(" would round"));
    CHECK(integer.of("1,5").starts_with(" needs a number"));
    const conversion decimal{postgres_dialect(), "numeric(5,2)"};
    CHECK(decimal.of("999.990") == "999.990");
    CHECK(decimal.of(".001").starts_with(" would round"));
    CHECK(decimal.of("NaN") == "NaN");
    const conversion real{postgres_dialect(), "real"};
    CHECK(real.of("16777216") == "16777216");
    CHECK(real.of("16777217").starts_with(" would round"));
}
