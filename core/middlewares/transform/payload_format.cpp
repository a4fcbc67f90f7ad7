#include "core/middlewares/transform/payload_format.hpp"

#include <simdjson.h>

namespace mqb::core {

payload_format payload_format_named(std::string_view name) noexcept {
    if (name == "text") return payload_format::text;
    return name == "bytes" ? payload_format::bytes : payload_format::json;
}

expressions::outcome<std::string_view> evaluate_payload(expressions::evaluator& evaluator, const expressions::program& expression,
                                                        const message& input, payload_format format) {
    if (format == payload_format::json) return evaluator.json(expression, input);
    const auto evaluation = evaluator.evaluate(expression, input);
    if (!evaluation) return evaluation.error();
    const auto error = [&](std::string text) {
        return expressions::mistake{0, static_cast<std::uint32_t>(expression.source().size()), std::move(text)};
    };
    const expressions::kind type = evaluation->what;
    const bool is_bytes = type == expressions::kind::bytes;
    if (type == expressions::kind::null) return error("the result is null; give it a default with ??, or use the option tombstone");
    if (format == payload_format::bytes && !is_bytes && type != expressions::kind::text)
        return error("format: bytes needs bytes or a string, but the result is of type " + std::string{expressions::type_name(type)});
    if (format == payload_format::text && is_bytes && !simdjson::validate_utf8(evaluation->bytes))
        return error("the result is not UTF-8; use format: bytes");
    return evaluation->bytes;
}

}  // namespace mqb::core
