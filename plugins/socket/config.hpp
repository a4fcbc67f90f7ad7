// The options of the socket endpoint.
#pragma once

#include "formats/format_options.hpp"
#include "net/settings.hpp"

namespace mqb::sockets {

struct socket_address {
    std::string host;
    std::uint16_t port = 0;
    std::string path;  // not empty: a Unix socket
    bool has_datagrams = false, has_tls = false;
};

struct config : formats::format_options {
    std::string url, format_name, on_partial_record;
    bool bind = false, source_metadata = false;
    net::tls_settings tls;
    std::optional<std::uint32_t> max_connections, idle_timeout_ms;
    int connect_timeout_ms = 0;
    bool is_check = false;  // set by the input

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(
            option("url", &config::url)
                .required()
                .not_empty()
                .consumer_alias("listen")
                .uri_driver()
                .suggested("tcp://127.0.0.1:5140")
                .warns(R"([{"listens":true,"matches":"t*","with":{"bind":"true"}}])")
                .doc("The socket's address: `tcp://HOST:PORT`, `tls://HOST:PORT`, `udp://HOST:PORT`, `unix:///PATH` or `unixgram:///PATH`. "
                     "As `listen`, it is the address on which an input listens."),
            option("bind", &config::bind).by_default(false).consumer_only().doc("Listens on `url` instead of connecting to it."),
            option("format", &config::format_name)
                .by_default("lines")
                .value("lines")
                .value("raw")
                .value("jsonl")
                .value("syslog")
                .value("fixed")
                .value("rdw")
                .value("datagram")
                .doc("How the bytes are divided into messages."),
            option("delimiter", &config::delimiter)
                .doc("The bytes that end a line, as text or as hex after `0x`. The default is a line feed."),
            verbatim_option(), option("record_start", &config::record_start).not_empty().consumer_only().doc(record_start_doc),
            record_timeout_option(),
            option("record_bytes", &config::record_bytes).size().at_least(1).doc("The length of each record with `format: fixed`."),
            with_prefixes(option("length_prefix", &config::length_prefix)),
            option("length_includes_rdw", &config::length_includes_rdw)
                .doc("Whether the length of a record with `format: rdw` counts its prefix, as on z/OS but not in GnuCOBOL. The default is "
                     "true, except with a `uint` prefix."),
            option("max_message_bytes", &config::max_record_bytes)
                .by_default(1 << 20)
                .size()
                .at_least(1)
                .at_most(256 << 20)
                .doc("The maximum size of a message. A longer one is rejected, and the connection continues."),
            option("on_partial_record", &config::on_partial_record)
                .by_default("fail")
                .value("fail")
                .value("drop")
                .value("pass")
                .consumer_only()
                .doc("What happens if a connection ends inside a record. `pass` delivers a last line without a delimiter after an orderly "
                     "close."),
            option("max_connections", &config::max_connections)
                .at_least(1)
                .consumer_only()
                .doc("The maximum number of connections that a listener reads at once. Further ones wait. The default is 256."),
            option("idle_timeout", &config::idle_timeout_ms)
                .duration()
                .at_least(1)
                .consumer_only()
                .doc("Closes a connection after this time without data. The default is 10 minutes for a listener, and none for a client."),
            option("connect_timeout", &config::connect_timeout_ms)
                .duration()
                .by_default(5000)
                .at_least(1)
                .warns(R"([{"with":{"bind":"true"},"text":"has no effect on a listener"}])")
                .doc("The time limit for each step of connecting."),
            option("source_metadata", &config::source_metadata)
                .by_default(false)
                .consumer_only()
                .doc("Adds the sender's address as `mqb.src.socket_peer`."),
            option("tls", &config::tls)
                .doc("TLS settings: `required`, `ca_file`, `cert_file`, `key_file`, `cert_password` and `accept_invalid_certs`."));
    }

    // Both throw bad_config.
    void check(std::uint32_t side) const;
    socket_address address() const;

    formats::format_options framing() const;
    // Whether the format has no delimiter and no prefix in a datagram.
    bool fills_datagram() const { return format_name == "syslog" || format_name == "datagram"; }
};

}  // namespace mqb::sockets
