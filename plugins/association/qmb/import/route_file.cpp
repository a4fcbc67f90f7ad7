#include "route_file.hpp"

#include "../config.hpp"

#include <mqb/base/url.hpp>
#include <mqb/sdk/json.hpp>

namespace mqb::association::qmb {

namespace {

using sdk::join;
constexpr std::string_view to_template = R"("${metadata:mqb.src.association_to}")";

// A YAML string in which the route file expands no variable.
std::string literal(std::string_view text) {
    std::string escaped, out;
    for (const char c : text) escaped.append(c == '$' ? 2 : 1, c);
    sdk::append_json_text(out, escaped);
    return out;
}

// Without a table, each route would have one of its own. The query of a server's URL belongs to its client library.
std::string store_of(const std::string& url) {
    const std::string scheme(base::has_scheme(url) ? base::split_url(url).scheme : "embedded");
    if (scheme != "sqlite" && scheme != "embedded" && scheme != "sled" && scheme != "memory")
        return join('{', literal(scheme), ": {url: ", literal(url), ", table: qmb}}");
    return literal(url.find("table=") != std::string::npos ? url
                                                           : url + (url.find('?') == std::string::npos ? "?table=qmb" : "&table=qmb"));
}

// Settings that routes share are written once, under an anchor at their first use, and merged everywhere else.
class writer {
public:
    explicit writer(const import_settings& with) : with_(with) {
        line(0, "# Made by mqbridge-qmb-import. Set IBMMQ_URL, IBMMQ_QUEUE_MANAGER, IBMMQ_CHANNEL and MQB_MESSAGEQ_LIBRARY.");
        line(0, "# The anchors in the first route hold the connection to IBM MQ and the MessageQ options of all routes.");
        if (with.numbers.front().is_placeholder)
            line(0, "# The values under `numbers` are placeholders. Before the first run, import again with --header qmbuser.h.");
        line(0, "routes:");
    }

    void add_requests(const queue_association& one) {
        const bool from_messageq = one.is_local_in_messageq;
        begin_route(join(system_name(from_messageq), '_', one.local));
        add_input(from_messageq, one.local);
        line(4, "output:");
        add_service_output(one);
        entries own;
        if (one.is_dynamic) own.push_back("dynamic_name: " + literal(one.local));
        if (one.is_dynamic && !one.remote.empty()) own.push_back("initial_target: " + literal(one.remote));
        line(6, "steps:");
        if (!begin_shared(8, "- association", join("from_", system_name(from_messageq)), own)) return;
        add_mapping(14, from_messageq);
        if (!from_messageq) line(14, "purge_interval: ", with_.purge_interval_s, 's');
        line(14, "return_to:");
        add_requester_output(16, from_messageq);
        if (!from_messageq) add_target(18, false);
    }

    void add_replies(bool to_messageq) {
        begin_route(to_messageq ? "replies_to_messageq" : "replies_to_ibmmq");
        add_input(!to_messageq, reply_queue(!to_messageq));
        line(4, "output:");
        add_requester_output(6, to_messageq);
        if (!to_messageq) add_put_options(8);
        line(6, "steps:");
        line(8, "- association_reply:");
        add_mapping(12, to_messageq);
    }

    void add_control(const std::string& queue) {
        begin_route("control");
        add_input(true, queue);
        line(4, "output:");
        line(6, "association_control:");
        line(8, "store: ", store_of(with_.store));
        add_numbers(8);
    }

    std::string text;

private:
    using entries = std::vector<std::string>;

    static std::string_view system_name(bool is_messageq) { return is_messageq ? "messageq" : "ibmmq"; }
    void line(std::size_t indent, const auto&... parts) { text.append(indent, ' ').append(join(parts..., '\n')); }
    std::string reply_queue(bool is_in_messageq) const { return (is_in_messageq ? "DMQ_" : "MQS_") + with_.reply_name; }

    void begin_route(std::string name) {
        std::ranges::replace_if(
            name, [](char c) { return c == '/' || c == '%' || c == '$' || c == '.'; }, '_');
        name.resize(std::min<std::size_t>(name.size(), 60));
        std::string unique = name;
        for (int number = 2; !route_names_.insert(unique).second; ++number) unique = join(name, '_', number);
        line(2, unique, ':');
    }

    // Writes a map with its own entries and those of the anchor. True: the anchor is new, and the caller writes its entries next.
    bool begin_shared(std::size_t indent, std::string_view key, const std::string& anchor, const entries& own) {
        if (!anchors_.insert(anchor).second) {
            std::string listed;
            for (const std::string& entry : own) listed.append(", ").append(entry);
            line(indent, key, ": {<<: *", anchor, listed, '}');
            return false;
        }
        line(indent, key, ':');
        const std::size_t inner = indent + (key.starts_with('-') ? 4 : 2);
        for (const std::string& entry : own) line(inner, entry);
        line(inner, "<<: &", anchor);
        return true;
    }

    // True: as for begin_shared.
    bool begin_anchor(std::size_t indent, std::string_view key, std::string_view anchor) {
        const bool is_new = anchors_.emplace(anchor).second;
        line(indent, key, is_new ? ": &" : ": *", anchor);
        return is_new;
    }

    void add_connection(std::size_t indent, bool is_messageq) {
        if (!begin_anchor(indent, "<<", system_name(is_messageq))) return;
        indent += 2;
        if (is_messageq) {
            line(indent, "version: 5  # Also check the options that `mqbridge describe messageq` marks as unconfirmed.");
            return;
        }
        line(indent, R"yaml(url: "${IBMMQ_URL:-localhost(1414)}")yaml");
        line(indent, R"(queue_manager: "${IBMMQ_QUEUE_MANAGER:-QM1}")");
        line(indent, R"(channel: "${IBMMQ_CHANNEL:-APP.SVRCONN}")");
        line(indent, R"(# username: "${IBMMQ_USERNAME}")");
        line(indent, R"(# password: "${IBMMQ_PASSWORD}")");
        line(indent, R"(# tls: {key_repository: "${IBMMQ_KEY_REPOSITORY}"})");
    }

    void add_input(bool is_messageq, const std::string& queue) {
        line(4, "input:");
        if (!begin_shared(6, system_name(is_messageq), join(system_name(is_messageq), "_input"), {"queue: " + literal(queue)})) return;
        add_connection(10, is_messageq);
        if (is_messageq) return;
        line(10, with_.is_binary ? "convert: false" : "ebcdic_newline: lf");
        if (!with_.is_binary) line(10, "byte_order_mark: remove");
        if (!with_.is_binary && with_.ccsid != import_settings{}.ccsid) line(10, "convert_to: ", with_.ccsid);
    }

    void add_service_output(const queue_association& association) {
        const bool is_messageq = !association.is_local_in_messageq;
        entries own{"queue: " + (association.is_dynamic ? std::string(to_template) : literal(association.remote))};
        if (!association.is_dynamic && !with_.requires_remote_queues) own.emplace_back("reject_if_missing: true");
        if (!begin_shared(6, system_name(is_messageq), join(system_name(is_messageq), "_output"), own)) return;
        add_connection(10, is_messageq);
        line(10, "reply_queue: ", literal(reply_queue(is_messageq)));
        if (!is_messageq) add_put_options(10);
    }

    // Not for a returned message, which keeps its own format.
    void add_put_options(std::size_t indent) {
        line(indent, "pass_context: true");
        if (!with_.is_binary) line(indent, "format: MQSTR");
        add_target(indent, !with_.is_binary);
    }

    // With `target` alone, a reply without a format would become text if its request was.
    void add_target(std::size_t indent, bool has_format) {
        line(indent, "target: mq");
        if (!has_format) line(indent, "reply_format: none");
    }

    void add_requester_output(std::size_t indent, bool is_messageq) {
        line(indent, system_name(is_messageq), ':');
        add_connection(indent + 2, is_messageq);
        line(indent + 2, "queue: ", to_template);
        if (!is_messageq) line(indent + 2, R"(target_queue_manager: "${metadata:mqb.src.association_queue_manager}")");
    }

    void add_mapping(std::size_t indent, bool has_messageq_requesters) {
        line(indent, "store: ", store_of(with_.store));
        if (!begin_anchor(indent, "qmb", join(system_name(has_messageq_requesters), "_requesters"))) return;
        line(indent + 2, "requesters: ", system_name(has_messageq_requesters));
        line(indent + 2, "priorities: ", literal(with_.priorities));
        line(indent + 2, "ccsid: ", with_.ccsid);
        add_numbers(indent + 2);
    }

    void add_numbers(std::size_t indent) {
        if (!begin_anchor(indent, "numbers", "numbers")) return;
        for (const number_setting& number : with_.numbers) line(indent + 2, number.option, ": ", number.value, "  # ", number.comment);
    }

    const import_settings& with_;
    std::set<std::string> route_names_;
    std::set<std::string> anchors_;
};

}  // namespace

std::string route_file_of(const std::vector<queue_association>& associations, const import_settings& with) {
    writer out(with);
    for (const queue_association& one : associations) out.add_requests(one);
    for (const bool in_messageq : {true, false})
        if (std::ranges::count(associations, in_messageq, &queue_association::is_local_in_messageq) != 0) out.add_replies(in_messageq);
    if (with.control_queue || std::ranges::any_of(associations, &queue_association::is_dynamic))
        out.add_control(with.control_queue.value_or("QMB_CONTROL"));
    return std::move(out.text);
}

}  // namespace mqb::association::qmb
