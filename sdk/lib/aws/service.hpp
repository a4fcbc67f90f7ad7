// Signed requests to one AWS service, and the classes of its errors.
#pragma once

#include "credentials.hpp"
#include "endpoints.hpp"
#include "transport.hpp"

#include <pugixml.hpp>

namespace mqb::aws {

struct request {
    std::string method = "POST", path = "/";  // the path is not encoded
    parameters query = {}, headers = {};
    std::shared_ptr<const std::string> body = {};
    std::size_t body_offset = 0, body_size = std::string::npos;
    std::chrono::milliseconds extra_time{};  // beyond request_timeout_ms, for a long poll
    std::size_t expected_bytes = 0;          // of the response
};

// Its status is the class:
//   retry: throttling or a server error;  disconnected: no response, expired or replaced credentials, or a corrected clock;
//   bad_config: the request, its access or its resource is wrong;  rejected: a message or key in it is invalid.
struct service_error : sdk::failure {
    service_error(sdk::status with, const std::string& text, std::string error_code = {}, int status = 0)
        : failure(with, text), code(std::move(error_code)), http_status(status) {}
    bool is_access_denied() const noexcept { return code.starts_with("AccessDenied") || code == "AuthorizationError"; }
    std::string code;
    int http_status;
};

sdk::status class_of_error(int http_status, std::string_view code);
// For the code of one failed entry in a batch that the service has accepted.
sdk::status class_of_entry_error(std::string_view code);
bool is_throttling(std::string_view code);

// The region from the option, from `in_address`, from the environment or from the profile; empty if there is none.
std::string region_of(const settings& with, std::string_view in_address = {});

// Threads: one.
class service {
public:
    struct call {
        aws::request sent;
        std::shared_ptr<transport::exchange> exchange;
        credentials signed_with;
        bool is_done() const noexcept { return exchange->is_done(); }
    };

    // `name` is as in signatures, such as "sqs". `with` and `state` must outlive it.
    service(sdk::host_ref host, const settings& with, std::string name, const std::string& endpoint, std::string region,
            endpoint_state& state);

    // Throws if there are no credentials.
    call start(request what);
    // Waits for the response. Throws service_error unless its status is 2xx. The result lives as long as the call.
    http_client::response& finish(call& one);
    // The same, but repeats the request a few times if its error may pass.
    http_client::response& finish_with_retries(call& one);
    http_client::response perform(request what);

    const transport& network() const noexcept { return transport_; }
    void require_credentials() { credentials_.current(now()); }

private:
    wall_clock::time_point now() const noexcept { return wall_clock::now() + state_.clock_offset; }
    service_error error_of(const call& failed);
    bool corrects_clock(const call& failed);
    bool may_pass_with_new_login(const call& failed, std::string_view code);
    void move_to_region(std::string_view region);

    sdk::host_ref host_;
    const settings& settings_;
    const std::string name_;
    std::string region_, origin_, base_path_;
    endpoint_state& state_;
    credential_provider credentials_;
    transport transport_;
};

// Throws disconnected if the body is not XML.
pugi::xml_document parse_xml(const http_client::response& response);
std::string_view header_of(const http_client::response& response, std::string_view name) noexcept;

}  // namespace mqb::aws
