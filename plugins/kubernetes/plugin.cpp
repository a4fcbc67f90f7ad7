// The Kubernetes coordinator. A route's lease is a Lease object, which is changed only if its resourceVersion is still the one read.
#include "config.hpp"
#include "http_client/blocking_client.hpp"

#include <mqb/base/fnv.hpp>
#include <mqb/base/time_printer.hpp>
#include <mqb/sdk/plugin.hpp>
#include <mqb/sdk/roster.hpp>
#include <mqb/sdk/service.hpp>
#include <mqb/sdk/version.hpp>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <array>
#include <cstdlib>
#include <ctime>
#include <fstream>
#include <map>

namespace mqb::kubernetes {

namespace {

namespace json = boost::json;
using http_client::clock;

constexpr std::string_view service_account = "/var/run/secrets/kubernetes.io/serviceaccount/";
constexpr std::string_view note_prefix = "hosts.mqbridge/";

std::string string_at(const json::value& in, std::string_view pointer) {
    boost::system::error_code missing;
    const json::value* const found = in.find_pointer(pointer, missing);
    return found != nullptr && found->is_string() ? std::string(found->get_string()) : std::string();
}

std::int64_t integer_at(const json::value& in, std::string_view pointer, std::int64_t otherwise) {
    boost::system::error_code missing;
    const json::value* const found = in.find_pointer(pointer, missing);
    return found != nullptr && found->is_int64() ? found->get_int64() : otherwise;
}

std::string first_word_of(const std::string& path, std::string_view option) {
    std::string word;
    if (!(std::ifstream(path) >> word)) throw sdk::retry_later("cannot read ", path, "; outside a pod, set `", option, '`');
    return word;
}

// The API server requires exactly six decimals.
std::string micro_time_now() {
    std::timespec now{};
    std::timespec_get(&now, TIME_UTC);
    std::string text;
    base::append_date_time(text, now.tv_sec);
    base::append_fraction(text, now.tv_nsec / 1000, 6, 6);
    return text + 'Z';
}

// A name that is no valid object name is changed, and gets a hash so that it stays distinct. Every host must derive the same name.
std::string object_name(const std::string& wanted) {
    constexpr std::size_t max_size = 200;
    std::string name = wanted.substr(0, max_size);
    for (char& c : name) c = base::is_alphanumeric(c) ? base::to_lower(c) : '-';
    if (name == wanted && base::is_alphanumeric(name.front()) && base::is_alphanumeric(name.back())) return name;
    return sdk::join(base::is_alphanumeric(name.front()) ? "" : "x", name, '-', base::fnv1a(wanted));
}

http_client::client_options client_options_of(const config& with) {
    http_client::client_options options;
    options.ca_file = with.ca_file || with.url ? with.ca_file : sdk::join(service_account, "ca.crt");
    if (!with.url) options.proxy = "";
    return options;
}

class coordinator {
public:
    // Expiry is measured on this host's clock from when a change was seen, so the clocks of the hosts need not agree.
    struct lease {
        std::string seen_version, seen_holder;
        clock::time_point seen_expiry;
    };
    struct sighting {
        std::string text;
        clock::time_point expiry;
        bool has_changed = false;  // otherwise a dead host may have left it
    };
    using membership = std::map<std::string, sighting>;  // by annotation

    explicit coordinator(config with) : config_(std::move(with)), client_(client_options_of(config_)) {
        if (config_.url && !config_.url->starts_with("https://") && !config_.url->starts_with("http://"))
            throw sdk::bad_config("url: expected a URL such as https://kubernetes.example:6443");
        if (config_.url && config_.url->starts_with("http://") && config_.ca_file) throw sdk::bad_config("url: ca_file needs https://");
    }

    std::optional<std::string> hold(const mqb_claim& claim, lease& state) {
        const std::string name = name_of(claim), self(sdk::view(claim.holder));
        const std::optional<json::value> found = call(claim, "GET", '/' + name, {}, 404);
        std::string holder = found ? string_at(*found, "/spec/holderIdentity") : state.seen_holder;
        const std::string version = found ? string_at(*found, "/metadata/resourceVersion") : state.seen_version;
        if (version != state.seen_version)
            state = {version, holder,
                     clock::now() + std::chrono::seconds(integer_at(*found, "/spec/leaseDurationSeconds", claim.lease_seconds))};
        // The holder of a deleted Lease does not know of that yet.
        if (!holder.empty() && holder != self && clock::now() < state.seen_expiry) return holder;

        json::object spec{{"holderIdentity", self}, {"leaseDurationSeconds", claim.lease_seconds}, {"renewTime", micro_time_now()}};
        if (!found || holder != self) {
            spec["acquireTime"] = micro_time_now();
            spec["leaseTransitions"] = found ? integer_at(*found, "/spec/leaseTransitions", 0) + 1 : 0;
        }
        const json::object object{
            {"apiVersion", "coordination.k8s.io/v1"}, {"kind", "Lease"}, {"metadata", json::object{{"name", name}}}, {"spec", spec}};
        if (found ? update(claim, version, spec) : call(claim, "POST", "", object, 409).has_value()) return {};
        if (found && holder == self) throw sdk::retry_later("the Lease ", name, " was changed during its renewal");
        return "";
    }

    void release(const mqb_claim& claim, lease& /*state*/) {
        const std::optional<json::value> found = call(claim, "GET", '/' + name_of(claim), {}, 404);
        if (found && string_at(*found, "/spec/holderIdentity") == sdk::view(claim.holder))
            update(claim, string_at(*found, "/metadata/resourceVersion"), json::object{{"holderIdentity", nullptr}});
    }

    // The roster is one Lease with an annotation "TIME NOTE" for each host, so it needs no permission to list or delete.
    std::vector<std::string> exchange(const mqb_claim& claim, membership& seen, std::string_view note) {
        const std::string own = sdk::join(note_prefix, sdk::view(claim.holder));
        json::object changes;
        changes[own] = sdk::join(micro_time_now(), ' ', note);
        const std::optional<json::value> found = annotate(claim, changes);
        if (!found) {
            json::object object{{"apiVersion", "coordination.k8s.io/v1"}, {"kind", "Lease"}};
            object["metadata"].emplace_object()["name"] = roster_name();
            call(claim, "POST", "", object, 409);
            return {};
        }
        membership before = std::exchange(seen, membership{});
        std::vector<std::string> others;
        json::object expired;
        for (const auto& annotation : found->at("metadata").at("annotations").as_object()) {
            const std::string key = annotation.key_c_str();
            if (key == own || !key.starts_with(note_prefix)) continue;
            const std::string text(annotation.value().as_string());
            sighting& last = seen[key];
            last = before[key];
            if (text != last.text) last = sighting{text, clock::now() + std::chrono::seconds(claim.lease_seconds), !last.text.empty()};
            if (clock::now() >= last.expiry)
                expired[key] = nullptr;
            else if (last.has_changed)
                others.push_back(text.substr(text.find(' ') + 1));
        }
        if (!expired.empty()) annotate(claim, expired);
        return others;
    }

    void leave(const mqb_claim& claim, membership& /*seen*/) {
        json::object changes;
        changes[sdk::join(note_prefix, sdk::view(claim.holder))] = nullptr;
        annotate(claim, changes);
    }

private:
    // No route's Lease has a dot in its name.
    std::string roster_name() const { return object_name(config_.prefix + "hosts") + ".roster"; }

    // Returns the roster, or nothing if it does not exist.
    std::optional<json::value> annotate(const mqb_claim& claim, const json::object& changes) {
        json::object patch;
        patch["metadata"].emplace_object()["annotations"] = changes;
        return call(claim, "PATCH", '/' + roster_name(), patch, 404);
    }

    std::string name_of(const mqb_claim& claim) const { return object_name(sdk::join(config_.prefix, sdk::view(claim.name))); }

    bool update(const mqb_claim& claim, const std::string& version, const json::object& spec) {
        return call(claim, "PATCH", '/' + name_of(claim), {{"metadata", json::object{{"resourceVersion", version}}}, {"spec", spec}}, 409)
            .has_value();
    }

    // The pod's settings are read when they are needed, so that `mqbridge check` works outside a cluster.
    std::string server_url() const {
        if (config_.url) return config_.url->substr(0, config_.url->find_last_not_of('/') + 1);
        const char *const host = std::getenv("KUBERNETES_SERVICE_HOST"), *const port = std::getenv("KUBERNETES_SERVICE_PORT");
        if (host == nullptr || port == nullptr) throw sdk::retry_later("KUBERNETES_SERVICE_HOST is not set; outside a pod, set `url`");
        const bool is_ipv6 = std::string_view(host).find(':') != std::string_view::npos;
        return std::string("https://") + (is_ipv6 ? "[" : "") + host + (is_ipv6 ? "]:" : ":") + port;
    }

    // Returns nothing for the status `expected_error`.
    std::optional<json::value> call(const mqb_claim& claim, std::string_view method, const std::string& path, const json::object& body,
                                    int expected_error) {
        const std::string server = server_url(), text = json::serialize(body);
        const std::string name_space =
            config_.name_space ? *config_.name_space : first_word_of(sdk::join(service_account, "namespace"), "namespace");
        http_client::request request;
        request.method = method;
        request.url = sdk::join(server, "/apis/coordination.k8s.io/v1/namespaces/", name_space, "/leases", path);
        request.body = text;
        request.timeout = std::chrono::milliseconds(claim.timeout_ms);
        request.headers.text("content-type", method == "PATCH" ? "application/merge-patch+json" : "application/json");
        request.headers.text("authorization",
                             "Bearer " + first_word_of(config_.token_file.value_or(sdk::join(service_account, "token")), "token_file"));
        try {
            const http_client::response response = client_.perform(std::move(request));
            if (response.status == expected_error) return {};
            boost::system::error_code malformed;
            json::value parsed = json::parse(response.body, malformed);
            if (response.is_success() && string_at(parsed, "/kind") == "Lease") return parsed;
            const bool is_refusal = response.status == 401 || response.status == 403;
            throw sdk::failure(is_refusal ? sdk::status::bad_config : sdk::status::retry,
                               sdk::join("status ", response.status, ": ", string_at(parsed, "/message")));
        } catch (const sdk::failure& error) { throw sdk::failure(error.answer, sdk::join(server, ": ", std::string_view(error.what()))); }
    }

    const config config_;
    http_client::blocking_client client_;
};

}  // namespace

}  // namespace mqb::kubernetes

MQB_PLUGIN("kubernetes", MQB_SDK_VERSION, "Apache-2.0", mqb::sdk::offer_coordinator<mqb::kubernetes::config, mqb::kubernetes::coordinator>,
           mqb::sdk::offer_roster<mqb::kubernetes::coordinator>);
