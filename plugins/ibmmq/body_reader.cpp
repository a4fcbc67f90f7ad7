// The part of message_reader that removes headers from the body and converts its text.
#include "jms.hpp"
#include "message.hpp"

#include <mqb/base/byte_order_mark.hpp>

namespace mqb::ibmmq {

namespace {

bool has_reversed_integers(const MQMD& descriptor) { return (descriptor.Encoding & MQENC_INTEGER_MASK) == MQENC_INTEGER_REVERSED; }

// A mark that agrees with Encoding is not needed to read the text, so it can be kept as a character.
bool has_redundant_mark(const MQMD& descriptor, std::string_view text) {
    const MQLONG ccsid = descriptor.CodedCharSetId;
    const bool is_utf16 = ccsid == 1200 || ccsid == 13488 || ccsid == 17584;
    return is_utf16 && text.starts_with(has_reversed_integers(descriptor) ? base::utf16le_mark.bytes : base::utf16be_mark.bytes);
}

}  // namespace

void message_reader::read_headers(MQMD& descriptor) {
    std::span<const header_kind> kinds;
    if (config_.parse_headers) kinds = *config_.parse_headers;
    try {
        header_chain chain = read_header_chain(descriptor, payload, kinds, config_.parse_rfh2, header_converter_);
        descriptor = chain.descriptor;
        payload = chain.body;
        std::ranges::move(chain.properties, std::back_inserter(properties_));
        for (const sdk::metadata_entry field : chain.fields.view()) head.entry(field);
    } catch (const sdk::failure& malformed) { head.set_fault(malformed.what()); }
}

void message_reader::read_body(MQMD descriptor, completion got) {
    const std::string_view format = text_in(descriptor.Format);
    const std::string_view original_body = payload;
    const MQLONG original_ccsid = descriptor.CodedCharSetId;
    const bool is_map = config_.map_messages == map_form::json && jms_field(properties_, jms::body_type) == "jms_map";
    const std::string failure =
        config_.convert && format == "MQSTR" ? convert_text(descriptor, is_map) : unconverted_cause(descriptor, got);
    if (!failure.empty()) {
        head.flag("ibmmq.unconverted", true).any("ibmmq.unconverted_reason", failure);
        host_.count("unconverted", 1);
        unconverted_notice_.warn("a message is delivered unconverted: ", failure, "; further ones are only counted");
    } else if (is_map && format == "MQSTR") {
        try {
            read_map_message();
        } catch (const sdk::failure& malformed) {
            head.set_fault(malformed.what());
            payload = original_body;
            descriptor.CodedCharSetId = original_ccsid;
        }
    }
    head.any(keys::format, format).number(keys::ccsid, descriptor.CodedCharSetId).number(keys::encoding, descriptor.Encoding);
}

// Returns the cause of a failure, which leaves the payload and the descriptor unchanged.
std::string message_reader::convert_text(MQMD& descriptor, bool is_map) {
    const MQLONG target = config_.received_ccsid();
    if (descriptor.CodedCharSetId == target && (target != ccsid_utf8 || sdk::is_utf8(payload))) return {};
    const bool follows_jms = is_map || config_.targets_jms();
    const mark_handling mark = config_.byte_order_mark.value_or(follows_jms ? mark_handling::remove : mark_handling::keep);
    conversion request{descriptor.CodedCharSetId, target, has_reversed_integers(descriptor), config_.newline_rule(follows_jms)};
    request.keeps_byte_order_mark = mark == mark_handling::keep && has_redundant_mark(descriptor, payload);
    const auto text = converter_.convert(payload, request);
    if (!text) return converter_.error();
    if (converter_.depended_on_newline() && !config_.newline && !follows_jms)
        newline_notice_.warn(
            "the EBCDIC newline 0x15 is treated as U+0085, which JSON and most programs do not accept as a line end; "
            "set ebcdic_newline: lf to treat it as a line feed, or nel to keep this");
    if (request.keeps_byte_order_mark && !config_.byte_order_mark)
        mark_notice_.warn(
            "the byte order mark of a UTF-16 message stays in the payload, where JSON does not accept it; "
            "set byte_order_mark: remove to drop it, or keep to leave it");
    payload = *text;
    descriptor.CodedCharSetId = target;
    return {};
}

// For a body that the plugin does not convert. Empty if no conversion is missing.
std::string message_reader::unconverted_cause(const MQMD& descriptor, completion got) {
    const std::string_view format = text_in(descriptor.Format);
    if (config_.manager_converts && format.empty()) return {};
    if (got.code != MQCC_OK && is_conversion_warning(got.reason)) return failure_of("MQGET", got.reason).what();
    if (!config_.convert || !head.fault().empty()) return {};
    if (format == "MQIMSVS" && descriptor.CodedCharSetId != config_.received_ccsid())
        return "the format MQIMSVS needs convert: queue_manager";

    const std::string_view option = header_option_for(format);
    if (option.empty()) return {};
    std::string cause =
        sdk::join("the payload starts with a header of the format ", format, "; add ", option, " to parse_headers to read it");
    try {
        const MQMD body = read_header_chain(descriptor, payload, all_header_kinds, true, header_converter_).descriptor;
        if (text_in(body.Format) == "MQSTR" && body.CodedCharSetId != config_.received_ccsid()) return cause;
    } catch (const sdk::failure&) {}  // the route has not asked for this header, so it need not be valid
    if (!config_.parse_headers) header_notice_.warn(cause);
    return {};
}

}  // namespace mqb::ibmmq
