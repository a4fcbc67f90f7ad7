#include "config.hpp"

#include <mqb/sdk/source_metadata.hpp>

namespace mqb::nats {

namespace {

constexpr broker::scheme schemes[] = {{"nats", 4222}, {"tls", 4222, true}};

void check_name(std::string_view field, const std::optional<std::string>& name) {
    if (name && (!is_subject(*name, false) || name->find_first_of(".*>/\\") != name->npos))
        throw sdk::bad_config(field, ": \"", *name, "\" is no name: it has no blanks and none of . * > / \\");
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

std::vector<broker::url> config::servers() const {
    std::vector<broker::url> all;
    for (const std::string& one : broker::split(url, ',')) {
        const broker::url& server = all.emplace_back(one, schemes);
        if (!server.parameters.empty()) throw sdk::bad_config("url: there is no parameter \"", server.parameters.begin()->first, '"');
    }
    return all;
}

void config::check(std::uint32_t side) const {
    check_shared();
    (void)servers();
    const bool reads = side == MQB_SIDE_CONSUMER;
    if (!subject.empty() && !is_subject(subject, reads))
        throw sdk::bad_config("subject: \"", subject, "\" is none: words with dots between them, without blanks",
                              reads ? ", > only at the end" : " and wildcards");
    check_name("stream", stream);
    check_name("durable", durable);
    if (reads && !stream && !no_jetstream) throw sdk::bad_config("stream: an input needs one, or no_jetstream: true");
    if (durable && (subscriber_mode || no_jetstream)) throw sdk::bad_config("durable: not with subscriber_mode or no_jetstream");
    if (nkey.has_value() != nkey_seed_file.has_value()) throw sdk::bad_config("nkey and nkey_seed_file go together");
    if (tls.cert_password) throw sdk::bad_config("tls.cert_password: the client of NATS takes only keys that are not encrypted");
}

config config::in_route(const sdk::context& made) const {
    config out = *this;
    if (subject.empty()) out.subject = made.route();
    out.source_metadata = source_metadata || sdk::environment_asks_for_source();
    out.check(made.side());
    for (const broker::url& server : servers()) {
        out.tls.required = out.tls.required || server.has_tls;
        if (out.username || out.token) continue;
        (server.password ? out.username : out.token) = server.user;
        out.password = server.password;
    }
    warn_of_risks(made.host(), servers()[0].address(), (out.password || out.token) && !out.tls.is_on());
    return out;
}

}  // namespace mqb::nats
