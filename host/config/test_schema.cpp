#include "host/config/test_schema.hpp"

namespace mqb::config {

const schema& test_schema() {
    static const auto made = [] {
        const auto map = [](const std::string& fields) {
            return R"("type": "object", "additionalProperties": false, "properties": {)" + fields + '}';
        };
        const auto list = [&](const std::string& fields) { return R"("type": "array", "items": {)" + map(fields) + '}'; };
        const std::string ms = R"("type": "integer", "minimum": 0, "maximum": 1e10)";
        const std::string message = R"(
            "payload": {"additionalProperties": true, "description": "a text as it is; a map or a list as JSON; null: there is none"},
            "metadata": {"type": "object", "additionalProperties": {"type": ["string", "number", "boolean", "null"]}, "description": "null: not this key"})";
        const std::string timed = message + R"(, "at_ms": {)" + ms + R"(, "description": "after the start"})";
        const std::string expected = timed + R"(,
            "payload_has": {"type": "object", "additionalProperties": true, "description": "these fields, among others"})";
        const std::string input = timed + R"(,
            "id": {"type": "string", "description": "messages of the same text here have the same id"},
            "from": {"type": "string", "description": "the path of its input, where the route has several"})";
        const std::string answer = R"(
            "when": {"type": "string", "description": "only for messages of which this filter holds"},
            "times": {"type": "integer", "minimum": 1, "description": "only so often"},
            "delay_ms": {)" + ms + R"(},
            "fail": {"type": "string", "enum": ["retryable", "permanent"]},
            "error": {"type": "string", "description": "the text of the failure"},
            "reply": {)" + map(message) +
                                   '}';
        const std::string expect = R"(
            "sent": {"type": "object", "description": "by the path of an output: all that it has taken", "additionalProperties": {)" +
                                   list(expected) + R"(}},
            "replies": {"description": "all that the input has got back", )" +
                                   list(expected) + R"(},
            "dead_letters": {"description": "all of them; unset: none", )" +
                                   list(expected + R"(, "error": {"type": "string", "description": "a part of the reason"})") + R"(},
            "settled": {"type": "array", "description": "one for each message of the input", "items": {"type": "string",
                "enum": ["delivered", "replied", "filtered", "duplicate", "discarded", "dead_lettered", "rejected", "nacked", "unsettled"]}},
            "state": {"type": "string", "enum": ["running", "paused", "failed"], "default": "running", "description": "of the route, at the end"})";
        const std::string test = R"(
            "name": {"type": "string", "minLength": 1},
            "route": {"type": "string", "description": "needed where there are several"},
            "until_ms": {)" + ms +
                                 R"(, "default": 3600000, "description": "when the test ends, by its own clock"},
            "input": {)" + list(input) +
                                 R"(},
            "mocks": {"type": "object", "description": "by the path of an output: its answers; the first one that applies counts",
                      "additionalProperties": {)" +
                                 list(answer) + R"(}},
            "expect": {)" + map(expect) +
                                 '}';
        return read_schema(
                   R"({"type": "array", "description": "for `mqbridge test`", "items": {"required": ["name", "input", "expect"], )" +
                   map(test) + "}}")
            .value();
    }();
    return *made;
}

}  // namespace mqb::config
