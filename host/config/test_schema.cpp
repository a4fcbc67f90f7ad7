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
            "payload": {"additionalProperties": true, "description": "The payload. A string is used unchanged, a map or list is encoded as JSON, and null means no payload."},
            "payload_base64": {"type": "string", "description": "A binary payload in base64, instead of `payload`."},
            "metadata": {"type": "object", "additionalProperties": {"type": ["string", "number", "boolean", "null"]}, "description": "The metadata. A null value means that the key is absent."})";
        const std::string timed = message + R"(, "at_ms": {)" + ms +
                                  R"(, "description": "The time of the message, in milliseconds after the start of the test."})";
        const std::string expected = timed + R"(,
            "at": {"type": "string", "description": "The time of the message as a date, such as 2026-03-27T05:00:00Z."},
            "payload_has": {"type": "object", "additionalProperties": true, "description": "Fields that the JSON payload must contain. It may have more."})";
        const std::string sent = expected + R"(,
            "rendered": {"type": "object", "additionalProperties": {"type": ["string", "number", "boolean", "null"]}, "description": "The values of the output's templated options for this message, such as its topic. A null value means that the template has no value."})";
        const std::string input = timed + R"(,
            "id": {"type": "string", "description": "A label from which the message id is derived. Equal labels give equal ids."},
            "metadata_types": {"type": "object", "additionalProperties": {"type": "string", "enum": ["text", "json", "bool", "int64", "double", "bytes"]}, "description": "The types of the metadata entries that are not text. A value of the type `bytes` is written in base64."},
            "from": {"type": "string", "description": "The path of the input that delivers the message, if the route has several."})";
        const std::string answer = R"(
            "when": {"type": "string", "description": "A filter expression. The rule applies only to messages that match it."},
            "times": {"type": "integer", "minimum": 1, "description": "The maximum number of times that the rule applies."},
            "delay_ms": {)" + ms + R"(},
            "fail": {"type": "string", "enum": ["retryable", "permanent"]},
            "error": {"type": "string", "description": "The error message of the simulated failure."},
            "reply": {)" + map(message) +
                                   '}';
        const std::string expect =
            R"(
            "sent": {"type": "object", "description": "All messages that each output must have accepted, keyed by the output's path.", "additionalProperties": {)" +
            list(sent) + R"(}},
            "replies": {"description": "All replies that the input must have received.", )" +
            list(expected) + R"(},
            "dead_letters": {"description": "All expected dead letters. By default none are expected.", )" +
            list(expected + R"(, "error": {"type": "string", "description": "A substring of the failure reason."})") + R"(},
            "settled": {"type": "array", "description": "The expected outcome of each input message.", "items": {"type": "string",
                "enum": ["delivered", "replied", "filtered", "duplicate", "discarded", "dead_lettered", "rejected", "nacked", "unsettled"]}},
            "state": {"type": "string", "enum": ["running", "paused", "failed"], "default": "running", "description": "The expected state of the route at the end of the test."})";
        const std::string test = R"(
            "name": {"type": "string", "minLength": 1},
            "route": {"type": "string", "description": "The route to test, or a pattern such as `orders-*`. Required if there are several."},
            "skip": {"type": "array", "items": {"type": "string"}, "description": "The names or paths of steps that the test leaves out."},
            "start": {"type": "string", "description": "The date at which the simulated clock starts. The default is 2026-01-01T00:00:00Z."},
            "until_ms": {)" + ms +
                                 R"(, "default": 3600000, "description": "When the test ends, in milliseconds of simulated time."},
            "input": {)" + list(input) +
                                 R"(},
            "mocks": {"type": "object", "description": "Rules for how each mocked output responds, keyed by the output's path. The first matching rule applies.",
                      "additionalProperties": {)" +
                                 list(answer) + R"(}},
            "expect": {)" + map(expect) +
                                 '}';
        return read_schema(
                   R"({"type": "array", "description": "Test cases for `mqbridge test`.", "items": {"required": ["name", "expect"], )" +
                   map(test) + "}}")
            .value();
    }();
    return *made;
}

}  // namespace mqb::config
