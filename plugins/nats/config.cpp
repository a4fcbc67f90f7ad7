#include "config.hpp"

#include <mqb/sdk/source_metadata.hpp>

namespace mqb::nats {

namespace {

constexpr broker::scheme schemes[] = {{"nats", 4222}, {"tls", 4222, true}};

void check_name(std::string_view field, const std::optional<std::string>& name) {
    if (name && (!is_subject(*name, false) || name->find_first_of(".*>/\\") != name->npos))
        throw sdk::bad_config(field, ": \"", *name, "\" is not a valid name: it must not contain spaces or any of . * > / \\");
}

void check_prefix(std::string_view field, const std::optional<std::string>& prefix) {
    constexpr std::size_t max_size = 256;
    if (prefix && (!is_subject(*prefix, false) || prefix->size() > max_size))
        throw sdk::bad_config(field, ": \"", *prefix, "\" is not a valid prefix: use at most ", max_size,
                              " bytes of tokens separated by dots, without spaces, wildcards or a final dot");
}

}  // namespace

bool is_subject(std::string_view text, bool takes_wildcards) {
    constexpr std::size_t longest = 2048;  // the server closes a connection for a line of 4096
    if (text.size() > longest || std::ranges::any_of(text, [](unsigned char c) { return c <= ' ' || c == 0x7f; })) return false;
    const auto tokens = broker::split(text, '.');
    return std::ranges::none_of(tokens, [&](const std::string& one) {
        return one.empty() || (takes_wildcards ? one == ">" && &one != &tokens.back() : one == "*" || one == ">");
    });
}

bool overlap(std::string_view first, std::string_view second) {
    const auto a = broker::split(first, '.'), b = broker::split(second, '.');
    for (std::size_t i = 0; i < a.size() && i < b.size(); ++i) {
        if (a[i] == ">" || b[i] == ">") return true;
        if (a[i] != b[i] && a[i] != "*" && b[i] != "*") return false;
    }
    return a.size() == b.size();
}

bool covers(std::string_view outer, std::string_view inner) {
    const auto a = broker::split(outer, '.'), b = broker::split(inner, '.');
    for (std::size_t i = 0; i < a.size() && i < b.size(); ++i) {
        if (a[i] == ">") return true;
        if (b[i] == ">" || (a[i] != b[i] && a[i] != "*")) return false;
    }
    return a.size() == b.size();
}

broker::url parse_server(std::string_view url) { return {url, schemes}; }

std::string config::start_policy() const {
    constexpr const char* names[] = {"all", "new", "by_start_sequence", "by_start_time"};
    return start ? names[static_cast<int>(broker::start_position::parse(*start).from)] : deliver_policy;
}

std::string config::api_subject(std::string_view operation) const {
    if (domain) return sdk::join("$JS.", *domain, ".API.", operation);
    return sdk::join(api_prefix ? std::string_view(*api_prefix) : "$JS.API", '.', operation);
}

std::string config::api_setting() const {
    if (domain) return "domain: " + *domain;
    return api_prefix ? "api_prefix: " + *api_prefix : "";
}

bool config::is_inbox(std::string_view address) const noexcept {
    return address.starts_with("_INBOX.") || (address.starts_with(inbox_prefix) && address.substr(inbox_prefix.size()).starts_with('.'));
}

std::vector<broker::url> config::servers() const {
    std::vector<broker::url> all;
    for (const std::string& one : broker::split(url, ',')) {
        const broker::url& server = all.emplace_back(one, schemes);
        if (!server.parameters.empty()) throw sdk::bad_config("url: unknown parameter \"", server.parameters.begin()->first, '"');
    }
    return all;
}

void config::check(std::uint32_t side) const {
    check_shared();
    (void)servers();
    const bool reads = side == MQB_SIDE_CONSUMER;
    broker::check_name_field("subject", subject, side);
    const std::vector<std::string> subjects = subject.names();
    for (auto one = subjects.begin(); one != subjects.end(); ++one) {
        if (!is_subject(*one, reads))
            throw sdk::bad_config("subject: \"", *one, "\" is not a valid subject: use tokens separated by dots, without spaces",
                                  reads ? ", > only at the end" : " or wildcards");
        for (auto other = subjects.begin(); other != one; ++other)
            if (overlap(*one, *other)) throw sdk::bad_config("subject: \"", *other, "\" and \"", *one, "\" overlap");
    }
    for (const std::string& one : stream_subjects)
        if (!is_subject(one, true)) throw sdk::bad_config("stream_subjects: \"", one, "\" is not a valid subject");
    if (start_policy() != deliver_policy && deliver_policy != "all") throw sdk::bad_config("start: cannot be combined with deliver_policy");
    if (tls_handshake_first && NATS_VERSION_NUMBER < 0x030900)
        throw sdk::bad_config("tls_handshake_first: needs nats.c 3.9 or later, and this plugin was built with " NATS_VERSION_STRING);
    check_name("stream", stream);
    check_name("group", durable);
    check_name("domain", domain);
    check_prefix("api_prefix", api_prefix);
    check_prefix("inbox_prefix", inbox_prefix);
    if (domain && api_prefix) throw sdk::bad_config("domain: cannot be combined with api_prefix");
    if (reads && !stream && jetstream) throw sdk::bad_config("stream: is required on an input, unless jetstream is false");
    if (durable && (!resume || !jetstream)) throw sdk::bad_config("group: cannot be combined with resume: false or jetstream: false");
    if (browse && resume) throw sdk::bad_config("browse: needs resume: false");
    if (reads && wants_work_queue() && (!resume || start_policy() != "all"))
        throw sdk::bad_config(
            "stream_retention: a work queue delivers every message to one consumer; remove resume, start and deliver_policy");
    if (nkey.has_value() != nkey_seed_file.has_value()) throw sdk::bad_config("nkey and nkey_seed_file must be set together");
    if (tls.cert_password) throw sdk::bad_config("tls.cert_password: the NATS client does not support encrypted keys");
}

config config::in_route(const sdk::context& made) const {
    config out = *this;
    out.source_metadata = source_metadata || sdk::environment_asks_for_source();
    out.check(made.side());
    const std::vector<broker::url> all = servers();
    out.tls.required = tls.required || tls_handshake_first || std::ranges::any_of(all, &broker::url::has_tls);
    const broker::encryption mode = out.tls.is_on() ? broker::encryption::on : broker::encryption::optional;
    for (const broker::url& server : all) warn_of_exposure(made.host(), server.address(), mode, password || token || server.user);
    return out;
}

}  // namespace mqb::nats
