#include "config.hpp"

#include "code_page.hpp"
#include "field.hpp"

#include <mqb/sdk/broker/url.hpp>
#include <mqb/sdk/source_metadata.hpp>

namespace mqb::ibmmq {

namespace {

void check_name(std::string_view field, const std::optional<std::string>& name) {
    if (name && !is_object_name(*name))
        throw sdk::bad_config(field, ": \"", *name, "\" is not a valid IBM MQ name: 1 to 48 of A-Z a-z 0-9 . _ / %");
}

void check_length(std::string_view field, const std::optional<std::string>& text, std::size_t most) {
    if (text && text->size() > most) throw sdk::bad_config(field, ": has at most ", most, " bytes");
}

void check_connection(const config& of) {
    if (!of.url.empty() + of.ccdt_url.has_value() + of.bindings != 1)
        throw sdk::bad_config("needs exactly one of url, ccdt_url and bindings");
    if (of.url.empty() != of.channel.empty()) throw sdk::bad_config("url and channel must be set together");
    if (of.url.find_first_of("@/") != std::string::npos) throw sdk::bad_config("url: must be host(port), without a scheme or credentials");
    if (of.password && !of.username) throw sdk::bad_config("password: needs username");
    of.check_token();
    check_length("application_name", of.application_name, sizeof(MQCNO::ApplName));
    const channel_tls& tls = of.security;
    if (of.bindings && tls.is_on()) throw sdk::bad_config("tls: cannot be combined with bindings, which use no channel");
    if (of.ccdt_url && (tls.required || tls.cipher_spec || tls.peer_name))
        throw sdk::bad_config(
            "tls: with ccdt_url, the channel table decides on TLS; write required: false, and set neither cipher_spec nor peer_name");
    check_length("url", of.connection_name(), sizeof(MQCD::ConnectionName));
    check_length("channel", of.channel, sizeof(MQCD::ChannelName));
    check_length("queue_manager", of.queue_manager, sizeof(MQCD::QMgrName));
    check_length("tls.cipher_spec", tls.cipher_spec, sizeof(MQCD::SSLCipherSpec));
    check_length("tls.key_repository", tls.key_repository, sizeof(MQSCO::KeyRepository));
    check_length("tls.certificate_label", tls.certificate_label, sizeof(MQSCO::CertificateLabel));
}

enum class converted_by { nobody, plugin, queue_manager };

converted_by conversion_mode(const sdk::json_value& option) {
    if (option.is(sdk::json_kind::null)) return converted_by::plugin;
    if (option.is(sdk::json_kind::boolean)) return option.boolean ? converted_by::plugin : converted_by::nobody;
    if (option.text == "queue_manager") return converted_by::queue_manager;
    if (::strcasecmp(option.text.c_str(), "true") == 0) return converted_by::plugin;
    if (::strcasecmp(option.text.c_str(), "false") == 0) return converted_by::nobody;
    throw sdk::bad_config("convert: ", broker::quoted(option.text), " is not true, false or queue_manager");
}

void check_conversion(const config& options) {
    const converted_by mode = conversion_mode(options.convert_option);
    if (options.ccsid && !is_known_ccsid(*options.ccsid))
        throw sdk::bad_config("ccsid: this system does not know the code page ", *options.ccsid);
    if (options.ccsid && options.ccsid != ccsid_utf8 && options.format.value_or("MQSTR") != "MQSTR")
        throw sdk::bad_config("ccsid: only text in the format MQSTR can be converted; remove format or ccsid");
    if (options.ccsid && !options.format && options.reply_format == reply_format_from::none)
        throw sdk::bad_config("ccsid: sends replies in the format MQSTR, so it cannot be combined with reply_format: none");
    if (mode == converted_by::plugin && options.convert_to && !is_known_ccsid(*options.convert_to))
        throw sdk::bad_config("convert_to: this system does not know the code page ", *options.convert_to);
    if (options.convert_to && mode == converted_by::nobody) throw sdk::bad_config("convert_to: needs convert: true");
    if (options.byte_order_mark && mode != converted_by::plugin) throw sdk::bad_config("byte_order_mark: needs convert: true");
    if (options.newline && mode != converted_by::plugin && !options.ccsid)
        throw sdk::bad_config("ebcdic_newline: needs convert: true or ccsid");
    const bool receives_utf8 = mode != converted_by::nobody && options.received_ccsid() == ccsid_utf8;
    if (options.map_messages == map_form::json && !receives_utf8)
        throw sdk::bad_config("map_messages: json needs UTF-8, so it cannot be combined with convert: false or convert_to");
}

}  // namespace

void config::check_token() const {
    if (!token) return;
    if (username) throw sdk::bad_config("token: cannot be combined with username");
    if (token->empty()) throw sdk::bad_config("token: is empty");
    check_length("token", token, MQ_CSP_TOKEN_LENGTH);
}

void config::warn_of_unused_options(sdk::host_ref host) const {
    const bool sets_reading_option = parse_headers || byte_order_mark || manager_converts || map_messages == map_form::json;
    if (sets_reading_option && !request_reply)
        host.warn("parse_headers, byte_order_mark, map_messages and convert have no effect on an output without request_reply");
    if (newline && !ccsid && !request_reply) host.warn("ebcdic_newline has no effect on an output without ccsid or request_reply");
    if (reply_format && format) host.warn("reply_format has no effect with format");
}

std::string config::connection_name() const {
    constexpr broker::scheme schemes[] = {{"ibmmq", 1414}};
    std::string all;
    for (std::string one : broker::split(url, ',')) {
        if (!url.empty() && !one.ends_with(')'))
            one = [](const broker::url& at) { return sdk::join(at.host, '(', at.port, ')'); }({one, schemes});
        all += (all.empty() ? "" : ",") + one;
    }
    return all;
}

int config::report_options() const {
    const std::map<std::string_view, int> known{
        {"coa", MQRO_COA}, {"cod", MQRO_COD}, {"expiration", MQRO_EXPIRATION}, {"exception", MQRO_EXCEPTION},
        {"pan", MQRO_PAN}, {"nan", MQRO_NAN}};
    int all = 0;
    for (const std::string& word : report) {
        if (!known.contains(word))
            throw sdk::bad_config("report: \"", word, "\" is unknown; use coa, cod, expiration, exception, pan or nan");
        all |= known.at(word);
    }
    return all;
}

void config::check(std::uint32_t side) const {
    if (!queue.is_set() && !topic) throw sdk::bad_config("queue: is missing; name the queue, or set topic");
    if (resume.has_value() && !topic) throw sdk::bad_config("resume: needs topic; to leave the messages in a queue, set browse: true");
    if (resume == true && !subscription) throw sdk::bad_config("resume: true needs a group");
    if (resume == false && subscription) throw sdk::bad_config("group: cannot be combined with resume: false; remove one of them");
    check_settings(side);
}

void config::check_settings(std::uint32_t side) const {
    broker::check_name_field("queue", queue, side);
    if (topic) broker::check_name_field("topic", *topic, side);
    check_connection(*this);
    if (!queue.empty()) check_name("queue", queue);
    check_name("reply_queue", reply_queue);
    check_name("reply_queue_manager", reply_queue_manager);
    check_length("format", format, sizeof(MQMD::Format));
    if (topic && queue.is_set()) throw sdk::bad_config("topic: cannot be combined with queue");
    if (subscription && !topic) throw sdk::bad_config("group: needs topic");
    if (browse && topic) throw sdk::bad_config("browse: cannot be combined with topic");
    if (report_options() != 0 && !reply_queue && !request_reply) throw sdk::bad_config("report: needs reply_queue");
    if (reply_queue && *reply_queue == queue)
        throw sdk::bad_config("reply_queue: must differ from queue, or each request would be its own response");
    if (request_reply && topic) throw sdk::bad_config("request_reply: needs a queue: each subscriber of a topic sees different ids");
    check_length("selector", selector, MQ_SELECTOR_LENGTH);
    check_conversion(*this);
    if (side == MQB_SIDE_CONSUMER) support::parse_id_retention(id_retention);
    if (!target_queue_manager) return;
    if (topic) throw sdk::bad_config("target_queue_manager: cannot be combined with topic");
    if (!target_queue_manager->has_tokens()) return check_name("target_queue_manager", *target_queue_manager);
    if (!queue.has_tokens()) throw sdk::bad_config("target_queue_manager: can be a template only if queue is one");
}

config config::apply_target(std::uint32_t side) const {
    config out = *this;
    if (!readers) return out;
    const bool is_input = side == MQB_SIDE_CONSUMER;
    if (is_input && !reply_correlation)
        out.reply_correlation = targets_jms() ? reply_correlation_by::correlation_id : reply_correlation_by::report_options;
    if (targets_jms()) return out;
    const bool converts_received = (is_input || request_reply) && conversion_mode(convert_option) == converted_by::plugin;
    if (!newline && (converts_received || (!is_input && ccsid))) out.newline = ebcdic_newline::next_line;
    if (!byte_order_mark && converts_received) out.byte_order_mark = mark_handling::keep;
    if (!reply_format && !is_input && !format) out.reply_format = reply_format_from::request;
    return out;
}

config config::in_route(const sdk::context& made) const {
    config out = *this;
    const converted_by mode = conversion_mode(convert_option);
    out.convert = mode != converted_by::nobody;
    out.manager_converts = mode == converted_by::queue_manager;
    out.source_metadata = source_metadata || sdk::environment_asks_for_source();
    out.tls.accept_invalid_certs = security.accept_invalid_certs;
    const bool sends_secret = (password || token) && !url.empty() && !url.starts_with("localhost(");
    out.warn_of_exposure(made.host(), url.empty() ? queue_manager : url, broker::encryption_if(security.is_on()), sends_secret);
    return out;
}

}  // namespace mqb::ibmmq
