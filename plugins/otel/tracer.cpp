#include "tracer.hpp"

#include <mqb/base/hex.hpp>
#include <mqb/sdk/broker/plain_headers.hpp>
#include <mqb/sdk/utf8.hpp>

#include <unistd.h>
#include <algorithm>

namespace mqb::otel {

namespace {

// Trace Context allows only lower case.
bool read_hex(std::string_view text, std::span<char> to) {
    for (std::size_t i = 0; i < to.size(); ++i) {
        const int byte = base::hex_byte(text.substr(2 * i));
        if (byte < 0 || base::is_upper(text[2 * i]) || base::is_upper(text[2 * i + 1])) return false;
        to[i] = static_cast<char>(byte);
    }
    return true;
}

// W3C Trace Context, 3.2: VERSION-TRACE-PARENT-FLAGS; a later version may have more behind a dash.
bool read_parent(std::string_view text, span& into) {
    char version[1], flags[1];
    if (text.size() < 55 || text[2] != '-' || text[35] != '-' || text[52] != '-' || !read_hex(text, version) || text.starts_with("ff") ||
        (text.size() > 55 && (version[0] == 0 || text[55] != '-')) || !read_hex(text.substr(53), flags))
        return false;
    into.is_open = flags[0] & 1;
    return read_hex(text.substr(3), into.trace) && read_hex(text.substr(36), into.parent) && into.trace != decltype(into.trace){} &&
           into.parent != decltype(into.parent){};
}

// A number from 0 to below 1 that all spans of a trace share. The last seven bytes of a trace id are its random part.
double position_of(const std::array<char, 16>& trace) {
    double position = 0;
    for (const char byte : std::span(trace).subspan(9, 6)) position = 256 * position + static_cast<unsigned char>(byte);
    return position / 0x1p48;
}

// A collector refuses a whole request for one text that is no UTF-8.
void add_text(protozero::pbf_writer& to, protozero::pbf_tag_type field, std::string_view text) {
    if (text = text.substr(0, 512); sdk::is_utf8(text)) to.add_string(field, text.data(), text.size());
}

void add_known_attribute(protozero::pbf_writer& to, protozero::pbf_tag_type field, std::string_view key, std::string_view text) {
    text = text.substr(0, 1024);
    if (!text.empty() && sdk::is_utf8(text)) add_attribute(to, field, key, text);
}

std::string local_host_name() {
    std::array<char, 256> name{};
    return ::gethostname(name.data(), name.size() - 1) == 0 ? name.data() : "";
}

}  // namespace

tracer::tracer(const sdk::context& made, const config& with)
    : host_(made.host()), is_input_(made.side() == MQB_SIDE_CONSUMER), propagates_(with.propagate), route_(made.route()),
      path_(made.path()) {
    std::vector<std::string> warnings;
    const destination where = with.where(warnings);
    if (!where.url.empty()) {
        sampler_ = with.sampling(warnings);
        to_ = exporter::of(where, with);
        if (!where.resource.contains("host.name")) host_name_ = local_host_name();
    }
    for (const std::string& warning : warnings) host_.warning("otel: ", warning);
}

tracer::~tracer() {
    if (!to_) return;
    to_->flush();
    if (const std::string why = to_->take_trouble().why; !why.empty()) host_.warning("otel: spans are not exported: ", why);
}

void tracer::begin(span& made, mqb_message& of) {
    const sdk::metadata_view given(of.metadata);
    bool has_parent = false;
    for (const sdk::metadata_entry& one : given)
        if (one.key() == "traceparent") has_parent = read_parent(one.value(), made);
    if (!has_parent) {
        made.trace = std::bit_cast<decltype(made.trace)>(std::array{random_() | 1, random_()});
        made.parent = {};
    }
    if (!has_parent || !sampler_.follows_parent) made.is_open = position_of(made.trace) < sampler_.ratio;
    made.id = std::bit_cast<decltype(made.id)>(random_() | 1);
    made.began_ns = host_.wall();
    made.metadata.clear();
    std::size_t entries = 0;
    made.metadata.append_without(
        given, [&](std::string_view key) { return ++entries, key == "traceparent" || (key == "tracestate" && !has_parent); });
    made.metadata.text("traceparent", sdk::join("00-", base::to_hex(made.trace), '-', base::to_hex(made.id), made.is_open ? "-01" : "-00"));
    if (!propagates_) return;
    if (entries < MQB_META_MAX_ENTRIES && made.metadata.buffer().size <= MQB_META_MAX_SIZE) of.metadata = made.metadata.buffer();
}

void tracer::end(span& one, const mqb_message& of, std::string_view outcome) {
    if (!std::exchange(one.is_open, false)) return;
    // trace.proto: ScopeSpans, Span, Status.
    enum : protozero::pbf_tag_type {
        spans = 2,
        trace_id = 1,
        span_id,
        trace_state,
        parent_span_id,
        name,
        kind,
        start_time,
        end_time,
        attributes
    };
    enum : protozero::pbf_tag_type { status = 15, code = 3 };
    constexpr int kind_producer = 4, kind_consumer = 5, code_error = 2;
    protozero::pbf_writer all(ended_), to(all, spans);
    to.add_bytes(trace_id, one.trace.data(), one.trace.size());
    to.add_bytes(span_id, one.id.data(), one.id.size());
    for (const sdk::metadata_entry& entry : one.metadata.view())
        if (entry.key() == "tracestate") add_text(to, trace_state, entry.value());
    if (one.parent != decltype(one.parent){}) to.add_bytes(parent_span_id, one.parent.data(), one.parent.size());
    to.add_string(name, name_);
    to.add_enum(kind, is_input_ ? kind_consumer : kind_producer);
    to.add_fixed64(start_time, one.began_ns);
    to.add_fixed64(end_time, std::max(host_.wall(), one.began_ns));
    add_attribute(to, attributes, "messaging.system", "mqbridge");
    add_attribute(to, attributes, "messaging.operation.type", is_input_ ? "process" : "send");
    add_attribute(to, attributes, "messaging.message.id", base::to_hex(of.id));
    add_attribute(to, attributes, "mqb.route", route_);
    add_attribute(to, attributes, "mqb.path", path_);
    add_attribute(to, attributes, "mqb.outcome", outcome);
    add_known_attribute(to, attributes, "host.name", host_name_);
    const sdk::message_view message(&of);
    add_known_attribute(to, attributes, "mqb.sender_id", sdk::broker::sender_id(message).text);
    if (const auto correlation = message.metadata().get("correlation_id"))
        add_known_attribute(to, attributes, "messaging.message.conversation_id", correlation->value());
    for (const sdk::metadata_entry& entry : one.attributes.view()) add_known_attribute(to, attributes, entry.key(), entry.value());
    constexpr std::string_view failures[] = {"again", "refused", "uncertain", "dead_lettered", "returned"};
    if (std::ranges::count(failures, outcome) != 0) protozero::pbf_writer(to, status).add_enum(code, code_error);
    ++count_;
}

void tracer::report() {
    if (count_ == 0) return;
    to_->add(ended_, std::exchange(count_, 0));
    ended_.clear();
    const exporter::trouble seen = to_->take_trouble();
    if (seen.dropped != 0) host_.count("otel.dropped_spans", seen.dropped);
    if (!seen.why.empty()) host_.warning("otel: spans are not exported: ", seen.why);
}

}  // namespace mqb::otel
