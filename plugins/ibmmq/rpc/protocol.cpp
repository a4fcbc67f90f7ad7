#include "protocol.hpp"

#include "parameters.hpp"

#include <mqb/base/json_scanner.hpp>

namespace mqb::ibmmq::rpc {

namespace {

using sdk::json_kind;

struct signature {
    std::string_view name;
    operation what;
    std::array<std::string_view, 4> keys;
};
constexpr signature signatures[] = {{"open", operation::open, {}},
                                    {"send", operation::send, {"parameters", "correlation_id", "conversation"}},
                                    {"receive", operation::receive, {"wait_ms", "correlation_id", "conversation"}},
                                    {"call", operation::call, {"parameters", "wait_ms", "conversation"}},
                                    {"reply", operation::reply, {"parameters", "reply_address", "correlation_id", "conversation"}},
                                    {"commit", operation::commit, {"conversation"}},
                                    {"backout", operation::backout, {"conversation"}}};

std::optional<std::string> text_member(const sdk::json_value& object, std::string_view key) {
    const sdk::json_value* const value = object.find(key);
    if (value == nullptr) return {};
    if (!value->is(json_kind::text) || value->text.empty()) throw sdk::rejected(key, " must be a string that is not empty");
    return value->text;
}

operation operation_of(const sdk::json_value& object) {
    const std::string name = text_member(object, "operation").value_or("");
    const auto* const found = std::ranges::find(signatures, name, &signature::name);
    if (found == std::end(signatures)) throw sdk::rejected("operation must be send, receive, call, reply, open, commit or backout");
    for (const auto& [key, value] : object.members)
        if (key != "operation" && key != "id" && (key.empty() || std::ranges::count(found->keys, key) == 0))
            throw sdk::rejected("the operation ", name, " has no key ", broker::quoted(key));
    return found->what;
}

std::chrono::milliseconds wait_of(const sdk::json_value& object, std::uint32_t by_default, const config& with) {
    const sdk::json_value* const value = object.find("wait_ms");
    if (value == nullptr) return std::chrono::milliseconds(by_default);
    const auto wait = value->as_integer<std::uint32_t>();
    if (!wait || *wait > with.max_wait_ms) throw sdk::rejected("wait_ms must be an integer from 0 to max_wait (", with.max_wait_ms, " ms)");
    return std::chrono::milliseconds(*wait);
}

}  // namespace

void parse_request(std::string_view json, const config& with, request& out) {
    sdk::json_value object;
    try {
        object =
            sdk::parse_json(base::without_byte_order_mark(json), {.bytes = 6 * static_cast<std::size_t>(with.max_message_bytes) + 4096});
    } catch (const sdk::json_error& invalid) { throw sdk::rejected("the request is not valid JSON: ", std::string_view(invalid.what())); }
    out.id = text_member(object, "id");
    out.what = operation_of(object);
    out.conversation = text_member(object, "conversation").value_or("");
    out.correlation_id = text_member(object, "correlation_id");
    const bool is_call = out.what == operation::call, puts = is_call || out.what == operation::send;
    out.wait = wait_of(object, is_call ? with.call_timeout_ms : 0, with);
    out.deadline = broker::clock::now() + out.wait;
    if ((out.what == operation::commit || out.what == operation::backout) && out.conversation.empty())
        throw sdk::rejected("commit and backout need a conversation");
    if (is_call && !out.conversation.empty())
        throw sdk::rejected("call cannot be part of a conversation, because its request would stay invisible until the commit");
    if (puts && !with.output_queue) throw sdk::rejected("this server has no output_queue");
    if ((is_call || out.what == operation::receive) && !with.input_queue) throw sdk::rejected("this server has no input_queue");
    if (is_call && with.input_queue == with.output_queue) throw sdk::rejected("call needs an input_queue that differs from output_queue");
    if (out.what == operation::reply) out.requester = parse_reply_address(object.find("reply_address"), with);
    if (!puts && out.what != operation::reply) return;
    const sdk::json_value* const parameters = object.find("parameters");
    if (parameters == nullptr) throw sdk::rejected("send, call and reply need parameters");
    out.body = body_of(*parameters, with);
}

answer::answer(const error_code& code, std::string_view reason) : error_(reason), http_status_(code.http_status) {
    text("status", "error").text("code", code.name).text("error", reason);
}

answer& answer::text(std::string_view key, std::string_view value) {
    std::string valid, encoded;
    sdk::append_as_utf8(value, valid);
    sdk::append_json_text(encoded, valid);
    return json(key, encoded);
}

answer& answer::json(std::string_view key, std::string_view value) {
    members_ += members_.empty() ? '{' : ',';
    sdk::append_json_text(members_, key);
    members_.append(":").append(value);
    return *this;
}

}  // namespace mqb::ibmmq::rpc
