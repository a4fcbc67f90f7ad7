// The etcd coordinator. A route's lease is a key that is attached to an etcd lease, and the requests go to etcd's JSON gateway.
#include "config.hpp"
#include "http_client/blocking_client.hpp"

#include <mqb/sdk/base64.hpp>
#include <mqb/sdk/broker/secrets.hpp>
#include <mqb/sdk/plugin.hpp>
#include <mqb/sdk/roster.hpp>
#include <mqb/sdk/service.hpp>
#include <mqb/sdk/version.hpp>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <sstream>

namespace mqb::etcd {

namespace {

namespace json = boost::json;

// The gateway writes 64-bit numbers as strings, and omits fields that have their default value.
std::string string_at(const json::value& in, std::string_view pointer) {
    boost::system::error_code missing;
    const json::value* const found = in.find_pointer(pointer, missing);
    return found != nullptr && found->is_string() ? std::string(found->get_string()) : std::string();
}

std::string encoded(std::string_view bytes) {
    std::string text;
    sdk::append_base64(text, bytes);
    return text;
}

std::string decoded(std::string_view text) {
    std::string bytes(text.size(), '\0');
    bytes.resize(sdk::read_base64(bytes.data(), text).value_or(0));
    return bytes;
}

http_client::client_options client_options_of(const config& with) {
    http_client::client_options options;
    options.ca_file = with.ca_file;
    options.cert_file = with.cert_file;
    options.key_file = with.key_file;
    return options;
}

class coordinator {
public:
    struct lease {
        std::string id;  // empty: none has been granted, or it has expired
        std::size_t member = 0;
        std::string token;
    };
    using membership = lease;

    explicit coordinator(config with) : config_(std::move(with)), client_(client_options_of(config_)) {
        std::istringstream list(config_.url);
        for (std::string url; std::getline(list >> std::ws, url, ',');) {
            if (!url.starts_with("http://") && !url.starts_with("https://"))
                throw sdk::bad_config("url: expected URLs such as http://etcd:2379, separated by commas");
            if (url.starts_with("http://") && (config_.ca_file || config_.cert_file))
                throw sdk::bad_config("url: certificates need https://");
            members_.push_back(url.substr(0, url.find_last_not_of("/ ") + 1));
        }
        if (members_.empty()) throw sdk::bad_config("url: expected a URL such as http://etcd:2379");
        if (config_.username.has_value() != config_.password.has_value())
            throw sdk::bad_config("username and password must be set together");
        if (config_.cert_file.has_value() != config_.key_file.has_value())
            throw sdk::bad_config("cert_file and key_file must be set together");
    }

    std::optional<std::string> hold(const mqb_claim& claim, lease& state) {
        keep_alive(claim, state);
        // A keepalive needs no quorum. This read does, so it fails on a leader that has been cut off.
        const std::string key = encoded(sdk::join(config_.prefix, sdk::view(claim.name)));
        const json::value found = call(claim, state, "kv/range", {{"key", key}});
        if (!string_at(found, "/kvs/0/key").empty()) {
            if (!state.id.empty() && string_at(found, "/kvs/0/lease") == state.id) return {};
            state.id.clear();
            return decoded(string_at(found, "/kvs/0/value"));
        }
        grant(claim, state);
        const json::object is_absent{{"key", key}, {"target", "CREATE"}, {"result", "EQUAL"}, {"create_revision", "0"}};
        json::object put;
        put["request_put"] = json::object{{"key", key}, {"value", encoded(sdk::view(claim.holder))}, {"lease", state.id}};
        const json::value created =
            call(claim, state, "kv/txn", {{"compare", json::array(1, is_absent)}, {"success", json::array(1, put)}});
        const json::value* const succeeded = created.as_object().if_contains("succeeded");
        return succeeded != nullptr && *succeeded == true ? std::nullopt : std::optional<std::string>("");
    }

    void release(const mqb_claim& claim, lease& state) {
        if (!state.id.empty()) call(claim, state, "kv/lease/revoke", {{"ID", state.id}});
    }

    // A note is written only when it changes, because etcd keeps every revision until it is compacted.
    std::vector<std::string> exchange(const mqb_claim& claim, lease& state, std::string_view note) {
        keep_alive(claim, state);
        const std::string first = config_.prefix + ".hosts/";
        const std::string end = config_.prefix + ".hosts0";
        const std::string key = encoded(sdk::join(first, sdk::view(claim.holder)));
        json::value found = call(claim, state, "kv/range", {{"key", encoded(first)}, {"range_end", encoded(end)}});
        json::value& entries = found.as_object()["kvs"];
        if (!entries.is_array()) entries.emplace_array();
        std::vector<std::string> others;
        bool is_published = false;
        for (const json::value& entry : entries.get_array()) {
            std::string text = decoded(string_at(entry, "/value"));
            if (string_at(entry, "/key") == key)
                is_published = text == note && string_at(entry, "/lease") == state.id;
            else
                others.push_back(std::move(text));
        }
        if (is_published) return others;
        grant(claim, state);
        call(claim, state, "kv/put", {{"key", key}, {"value", encoded(note)}, {"lease", state.id}});
        return others;
    }

    void leave(const mqb_claim& claim, lease& state) { release(claim, state); }

private:
    void keep_alive(const mqb_claim& claim, lease& state) {
        if (!state.id.empty() && string_at(call(claim, state, "lease/keepalive", {{"ID", state.id}}), "/result/TTL").empty())
            state.id.clear();
    }

    void grant(const mqb_claim& claim, lease& state) {
        if (state.id.empty()) state.id = string_at(call(claim, state, "lease/grant", {{"TTL", claim.lease_seconds}}), "/ID");
        if (state.id.empty()) throw sdk::retry_later("etcd has not granted a lease");
    }

    json::value call(const mqb_claim& claim, lease& state, std::string_view method, const json::object& body) {
        const std::string& member = members_[state.member % members_.size()];
        try {
            if (config_.username && state.token.empty()) state.token = log_in(claim, member);
            try {
                return post(claim, member, method, body, state.token);
            } catch (const sdk::failure& error) {
                if (error.answer != sdk::status::rejected || !config_.username) throw;
                return post(claim, member, method, body,
                            state.token = log_in(claim, member));  // the token has expired, or the password has changed
            }
        } catch (const sdk::failure& error) {
            ++state.member;
            state.token.clear();
            const bool is_refusal = error.answer == sdk::status::rejected;
            throw sdk::failure(is_refusal ? sdk::status::bad_config : sdk::status::retry,
                               sdk::join(member, ": ", std::string_view(error.what())));
        }
    }

    std::string log_in(const mqb_claim& claim, const std::string& member) {
        config login = config_;
        try {
            sdk::broker::reread_secrets(login);
        } catch (const sdk::failure&) {
            // The file may have been removed after the start.
        }
        if (login.password->empty()) login = config_;  // a pipe can be read only once
        return string_at(post(claim, member, "auth/authenticate", {{"name", *login.username}, {"password", *login.password}}, ""),
                         "/token");
    }

    // Throws `rejected` if etcd refuses the login, the token or a permission.
    json::value post(const mqb_claim& claim, const std::string& member, std::string_view method, const json::object& body,
                     const std::string& token) {
        const std::string text = json::serialize(body);
        http_client::request request;
        request.method = "POST";
        request.url = sdk::join(member, "/v3/", method);
        request.body = text;
        request.timeout = std::chrono::milliseconds(claim.timeout_ms);
        request.headers.text("content-type", "application/json");
        if (!token.empty()) request.headers.text("authorization", token);
        const http_client::response response = client_.perform(std::move(request));
        boost::system::error_code malformed;
        json::value parsed = json::parse(response.body, malformed);
        if (response.is_success() && parsed.is_object() && !parsed.get_object().contains("error")) return parsed;
        const std::string reason = string_at(parsed, "/message") + string_at(parsed, "/error/message");
        // The gateway reports a wrong password, a missing login and an outdated token as invalid arguments.
        const bool is_refusal = response.status == 401 || response.status == 403 || (response.status == 400 && !reason.empty());
        throw sdk::failure(is_refusal ? sdk::status::rejected : sdk::status::retry,
                           sdk::join("status ", response.status, ": ", reason.empty() ? "not a response of etcd's v3 API" : reason));
    }

    const config config_;
    std::vector<std::string> members_;
    http_client::blocking_client client_;
};

}  // namespace

}  // namespace mqb::etcd

MQB_PLUGIN("etcd", MQB_SDK_VERSION, "Apache-2.0", mqb::sdk::offer_coordinator<mqb::etcd::config, mqb::etcd::coordinator>,
           mqb::sdk::offer_roster<mqb::etcd::coordinator>);
