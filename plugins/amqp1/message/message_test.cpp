#include "reader.hpp"
#include "writer.hpp"

#include <mqb/sdk/testing/host.hpp>

#include <doctest/doctest.h>

// NOLINTBEGIN(performance-inefficient-string-concatenation)
namespace {

using namespace mqb::amqp1;
namespace sdk = mqb::sdk;
using strings = std::vector<std::string>;

// The encodings below are written from the specification and share no code with the plugin.
std::string hex(std::string_view digits) {
    std::string bytes;
    for (std::size_t i = 0; i < digits.size(); i += 2) bytes += static_cast<char>(std::stoi(std::string(digits.substr(i, 2)), nullptr, 16));
    return bytes;
}
std::string four_bytes(std::size_t number) {
    return {static_cast<char>(number >> 24), static_cast<char>(number >> 16), static_cast<char>(number >> 8), static_cast<char>(number)};
}
std::string compound(const char* code, std::size_t count, const std::string& content) {
    return hex(code) + four_bytes(content.size() + 4) + four_bytes(count) + content;
}
std::string list(const strings& items, const char* code = "d0") {
    std::string content;
    for (const std::string& item : items) content += item;
    return compound(code, items.size(), content);
}
std::string map(const strings& items) { return list(items, "d1"); }
std::string str(const std::string& text, const char* code = "a1") { return hex(code) + static_cast<char>(text.size()) + text; }
std::string symbol(const std::string& text) { return str(text, "a3"); }
std::string null() { return hex("40"); }
std::string uuid() { return hex("98123e4567e89b12d3a456426614174000"); }

std::string durable() { return hex("005370") + list({hex("41")}); }
std::string annotations(const strings& items) { return hex("005372") + map(items); }
std::string jms_type(const char* number) { return annotations({symbol("x-opt-jms-msg-type"), hex("51") + hex(number)}); }
std::string properties(const strings& items) { return hex("005373") + list(items); }
std::string application(const strings& items) { return hex("005374") + map(items); }
std::string data_section(const std::string& bytes) { return hex("005375") + str(bytes, "a0"); }
std::string sequence(const strings& items) { return hex("005376") + list(items); }
std::string value_section(const std::string& encoded) { return hex("005377") + encoded; }

struct test_message {
    std::string payload;
    sdk::metadata_block metadata{};
    sdk::message_id id{};
    std::string fault{};
    mutable mqb_message raw{};

    std::string operator[](std::string_view key) const {
        const auto entry = metadata.view().get(key);
        return entry ? sdk::text_form(*entry) : "(absent)";
    }
    sdk::message_view view() const {
        std::ranges::copy(id, raw.id);
        raw.payload = {sdk::bytes_of(payload).data(), payload.size(), nullptr};
        raw.metadata = metadata.buffer();
        return sdk::message_view(&raw);
    }
};

struct codec_fixture {
    sdk::testing::host host;
    broker::omissions omissions{sdk::host_ref(&host)};
    message_reader reader{sdk::host_ref(&host), omissions};
    message_options options;

    test_message read(const std::string& delivery) {
        broker::arrival arrival;
        const std::string payload(reader.read(delivery, arrival).payload);
        return {payload, sdk::metadata_block(arrival.metadata()), arrival.id.value_or(sdk::message_id{}), std::string(arrival.fault())};
    }
    std::string write(const test_message& message, const send_context& context = {}) {
        return std::string(
            message_writer(sdk::host_ref(&host), options, broker::id_policy::automatic, omissions).write(message.view(), context));
    }
    std::string transformed(const std::string& delivery, const std::string& payload) {
        test_message message = read(delivery);
        message.payload = payload;
        return write(message);
    }
    std::string reply_to(const std::string& delivery, const std::string& payload) {
        const test_message request = read(delivery);
        send_context context;
        context.request = request.view();
        return write({payload}, context);
    }
};

std::vector<std::pair<std::string, std::string>> values_and_json() {
    return {
        {null(), "null"},
        {hex("41"), "true"},
        {hex("50ff"), "255"},
        {hex("60ffff"), "65535"},
        {hex("70ffffffff"), "4294967295"},
        {hex("80ffffffffffffffff"), "18446744073709551615"},
        {hex("5180"), "-128"},
        {hex("618000"), "-32768"},
        {hex("7180000000"), "-2147483648"},
        {hex("810000000000000005"), "5"},
        {hex("818000000000000000"), "-9223372036854775808"},
        {hex("723dcccccd"), "0.1"},
        {hex("727f7fffff"), "3.4028235e+38"},
        {hex("7200000001"), "1e-45"},
        {hex("828000000000000000"), "-0.0"},
        {hex("827ff8000000000000"), R"("nan")"},
        {hex("82fff0000000000000"), R"("-inf")"},
        {hex("7401020304"), R"("AQIDBA==")"},
        {hex("7300000041"), R"("A")"},
        {hex("730001f600"), R"("😀")"},
        {hex("8300000000000003e9"), R"("1970-01-01T00:00:01.001Z")"},
        {uuid(), R"("123e4567-e89b-12d3-a456-426614174000")"},
        {str("5"), R"("5")"},
        {symbol("s"), R"("s")"},
        {list({hex("b000000001ff")}), R"(["/w=="])"},
        {map({symbol("a"), hex("5001"), hex("5002"), null(), hex("45"), str("x")}), R"({"a":1,"2":null,"RQ==":"x"})"},
        {compound("f0", 2, hex("560100")), "[true,false]"},
        {compound("f0", 1, hex("005301b30000000161")), R"(["a"])"},
        {compound("f0", 0, hex("71")), "[]"},
        {hex("00") + symbol("com.microsoft:timespan") + hex("810000000000000009"), "9"},
    };
}

}  // namespace

TEST_CASE_FIXTURE(codec_fixture, "every AMQP type is JSON in a body, and is written back as it came") {
    for (const auto& sample : values_and_json()) {
        CAPTURE(sample.second);
        const std::string delivery = durable() + application({str("p"), sample.first}) + sequence({sample.first});
        const test_message message = read(delivery);
        CHECK(message.payload == "[" + sample.second + "]");
        CHECK(write(message) == delivery);

        test_message as_text{message.payload};
        for (const sdk::metadata_entry entry : message.metadata.view()) as_text.metadata.text(entry.key(), sdk::text_form(entry));
        CHECK(write(as_text) == delivery);
    }
}

TEST_CASE_FIXTURE(codec_fixture, "short encodings and symbolic descriptors are read") {
    CHECK(read(hex("00") + symbol("amqp:amqp-value:*") + hex("c00c0743445205530654ff55fe45")).payload == "[0,0,5,6,-1,-2,[]]");
}

TEST_CASE_FIXTURE(codec_fixture, "every kind of body keeps its type and its sections") {
    const std::vector<strings> samples = {
        {data_section("abc"), "abc", "(absent)"},
        {data_section(""), "", "(absent)"},
        {data_section("AAA") + data_section("") + data_section("BB"), "AAABB", "bytes"},
        {value_section(str("abc", "a0")), "abc", "bytes"},
        {value_section(str("")), "", "text"},
        {value_section(null()), "", "none"},
        {value_section(hex("5007")), "7", "value"},
        {sequence({str("a")}) + sequence({str("b"), null()}), R"(["a","b",null])", "stream"},
        {jms_type("01") + data_section(hex("aced0005")), hex("aced0005"), "object"},
        {jms_type("01") + value_section(map({})), "{}", "map"},
        {jms_type("02") + value_section(map({})), "{}", "map"},
        {jms_type("04") + value_section(list({})), "[]", "stream"},
        {jms_type("05") + value_section(null()), "", "text"},
        {jms_type("05") + data_section("abc"), "abc", "text"},
    };
    for (const strings& sample : samples) {
        const test_message message = read(durable() + sample[0]);
        CHECK(message.payload == sample[1]);
        CHECK(message["amqp1.body_type"] == sample[2]);
        CHECK(write(message) == durable() + sample[0]);
    }
    CHECK(write(read(durable())) == durable() + value_section(null()));
}

TEST_CASE_FIXTURE(codec_fixture, "a body may have more values than Proton's codec holds") {
    const std::string delivery = durable() + sequence(strings(70'000, hex("5001")));
    CHECK(write(read(delivery)) == delivery);
}

TEST_CASE_FIXTURE(codec_fixture, "the fields have canonical names and are written back as they came") {
    const std::string delivery =
        hex("005370") + list({hex("42"), hex("5009"), hex("700000ea60")}) +
        annotations({symbol("x-opt-jms-reply-to"), hex("5101"), symbol("x-mine"), hex("610007")}) +
        properties({uuid(), null(), str("orders"), str("Order"), str("answers"), hex("800000000000000011"), symbol("text/csv"),
                    symbol("gzip"), null(), hex("8300000000000003e8"), str("g"), hex("7000000002"), str("h")}) +
        application({str("priority"), str("high")}) + data_section("x") + hex("005378") + map({symbol("x-sum"), str("1")});
    const test_message message = read(delivery);
    CHECK(message["persistent"] == "false");
    CHECK(message["priority"] == "9");
    CHECK(message["amqp1.header.priority"] == "high");
    CHECK(message["type"] == "Order");
    CHECK(message["reply_to"] == "answers");
    CHECK(message["amqp1.reply_to_type"] == "topic");
    CHECK(message["correlation_id"] == "17");
    CHECK(message["timestamp"] == "1970-01-01T00:00:01Z");
    CHECK(message["amqp1.annotation.x-mine"] == "7");
    CHECK(message.id == sdk::id_from_text("123e4567-e89b-12d3-a456-426614174000"));
    CHECK(write(message) == delivery);
}

TEST_CASE_FIXTURE(codec_fixture, "a message from another protocol is one durable data section") {
    CHECK(write({"x"}) == durable() + data_section("x"));
    options.persistent = false;
    CHECK(read(write({"x"}))["persistent"] == "false");
}

TEST_CASE_FIXTURE(codec_fixture, "a transformed payload is sent, with the types that still fit it") {
    const std::string original =
        durable() + jms_type("02") +
        value_section(map({str("a"), hex("5101"), str("b"), hex("5101"), str("c"), hex("723dcccccd"), str("card"), str("secret")}));
    CHECK(transformed(original, R"({"a":2,"b":300,"c":16777217})") ==
          durable() + jms_type("02") +
              value_section(map({str("a"), hex("5102"), str("b"), hex("710000012c"), str("c"), hex("7101000001")})));
    CHECK(transformed(original, "a,b") == durable() + jms_type("05") + value_section(str("a,b")));
    CHECK(transformed(original, "\xff") == durable() + jms_type("03") + data_section("\xff"));
    CHECK(transformed(durable() + data_section("a") + data_section("b"), "xyz") == durable() + data_section("xyz"));
    CHECK(transformed(durable() + jms_type("00"), "new") == durable() + jms_type("05") + value_section(str("new")));

    const test_message message = read(original);
    for (const sdk::metadata_entry entry : message.metadata.view()) CHECK(entry.value().find("secret") == std::string_view::npos);
}

TEST_CASE_FIXTURE(codec_fixture, "a recorded type never changes a value") {
    test_message message{"x"};
    message.metadata.text("code", "007").text("amqp1.types", R"({"code":"int"})");
    CHECK(write(message) == durable() + application({str("code"), str("007")}) + data_section("x"));
}

TEST_CASE_FIXTURE(codec_fixture, "a binary is restored from its bytes or from their base64") {
    const std::string delivery =
        durable() + properties({str("abcd", "a0")}) + application({str("p"), str("abcd", "a0")}) + data_section("x");
    const test_message original = read(delivery);
    for (const char* text : {"abcd", "YWJjZA=="}) {
        test_message message{"x", {}, original.id};
        message.metadata.text("amqp1.message_id", text).text("p", text).text("amqp1.types", original["amqp1.types"]);
        CHECK(write(message) == delivery);
    }
}

TEST_CASE_FIXTURE(codec_fixture, "a part of a message does not inherit its message-id") {
    test_message part = read(properties({str("ID:1")}) + data_section("x"));
    part.id = sdk::id_from_text("1");
    CHECK(read(write(part))["amqp1.message_id"] == "00000000-0000-0000-0000-000000000001");
}

TEST_CASE_FIXTURE(codec_fixture, "a reply has the body type of its request, and its correlation id or else its message id") {
    for (const std::string& id : {uuid(), hex("800000000000000011"), str("17"), str("17", "a0")}) {
        const std::string expected =
            durable() + jms_type("05") + properties({null(), null(), null(), null(), null(), id}) + value_section(str("a"));
        CHECK(reply_to(properties({str("m"), null(), null(), null(), str("r"), id}) + value_section(str("q")), "a") == expected);
        CHECK(reply_to(properties({id, null(), null(), null(), str("r")}) + value_section(str("q")), "a") == expected);
    }
    const std::string map_request = properties({null(), null(), null(), null(), str("r")}) + value_section(map({}));
    CHECK(reply_to(map_request, R"({"ok":true})") == durable() + jms_type("02") + value_section(map({str("ok"), hex("41")})));
}

TEST_CASE_FIXTURE(codec_fixture, "a request has its correlation id as message-id, and keeps its identity") {
    const test_message message = read(properties({uuid(), null(), null(), null(), str("old"), hex("5301")}) + data_section("x"));
    const broker::addressing addressing{"new", "2"};
    send_context context;
    context.addressing = &addressing;
    const test_message request = read(write(message, context));
    CHECK(request["reply_to"] == "new");
    CHECK(request["correlation_id"] == "2");
    CHECK(request["amqp1.message_id"] == "2");
    CHECK(request["amqp1.types"] == "(absent)");
    CHECK(request.id == message.id);
    CHECK(request["mq_bridge.message_id"] == "(absent)");
    CHECK(write(request) == write(message, context));
}

TEST_CASE_FIXTURE(codec_fixture, "the user and the annotations of the source broker are not forwarded") {
    const test_message message =
        read(durable() + annotations({symbol("x-routing-key"), str("k")}) + properties({null(), str("ada", "a0")}) + data_section("x"));
    CHECK(message["amqp1.user_id"] == "ada");
    CHECK(message["amqp1.annotation.x-routing-key"] == "k");
    CHECK(write(message) == durable() + data_section("x"));
}

TEST_CASE_FIXTURE(codec_fixture, "a repeated name is sent once and reported, and a value that fits no field is a property") {
    test_message message{"x"};
    message.metadata.text("a", "1").text("a", "2").text("priority", "high");
    CHECK(write(message) == durable() + application({str("a"), str("2"), str("priority"), str("high")}) + data_section("x"));
    REQUIRE_FALSE(host.events().empty());
    CHECK(host.events().back().text.find("one value for each name") != std::string::npos);
}

TEST_CASE_FIXTURE(codec_fixture, "a configured type rejects a message that does not fit it") {
    options.body = body_type::map;
    options.property_types = {{"n", "byte"}};
    test_message message{"[]"};
    CHECK_THROWS_WITH(write(message), "body_type is map, but the payload is not a JSON object");
    message.payload = "{}";
    message.metadata.text("n", "128");
    CHECK_THROWS_WITH(write(message), "property_types: n is \"128\", which is not a valid byte");
    options.property_types = {{"n", "integer"}};
    CHECK_THROWS_AS(options.check_encoding(), sdk::failure);
}

TEST_CASE_FIXTURE(codec_fixture, "a malformed message keeps its bytes, names the cause and does not affect the next") {
    std::string deep = null();
    for (int level = 0; level < 1000; ++level) deep = list({deep});
    const std::vector<strings> samples = {
        {durable() + hex("005375a00541"), "in the data section at byte 13, a value is truncated: it has 1 of 5 bytes"},
        {"plain text", "the descriptor is missing"},
        {hex("00537940"), "the descriptor is unknown"},
        {std::string(100'000, '\0'), "the format code 0 is unknown"},
        {durable() + durable(), "the section is repeated"},
        {data_section("a") + value_section(null()), "already has a body"},
        {hex("005373") + str("x"), "the content is not a list"},
        {hex("005370") + list({str("yes")}), "durable has the type string instead of boolean"},
        {application({str("a")}), "a key without a value"},
        {value_section(str("\xff")), "a string is not UTF-8"},
        {value_section(map({str("a"), null(), symbol("a"), null()})), "two keys with the same text"},
        {value_section(compound("d0", 1, hex("4040"))), "bytes after its last element"},
        {value_section(deep), "nested more than 64 levels"},
        {value_section(compound("f0", 4'000'000'000, null())), "would expand more than 16 times"},
    };
    for (const strings& sample : samples) {
        const test_message message = read(sample[0]);
        CAPTURE(message.fault);
        CHECK(message.fault.find(sample[1]) != std::string::npos);
        CHECK(message.payload == sample[0]);
        CHECK(read(data_section("a") + data_section("b")).payload == "ab");
    }
}
// NOLINTEND(performance-inefficient-string-concatenation)
