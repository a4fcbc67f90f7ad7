// Authorized requests to the Blob service of one account, and the classes of its errors.
#pragma once

#include "aws/service.hpp"
#include "token_client.hpp"

namespace mqb::object_store::azure {

// Threads: one. Errors: aws::service_error, with the code AccessDenied if a valid login lacks a permission.
class service {
public:
    struct call {
        aws::request request;
        std::string subject;  // begins the text of an error
        std::shared_ptr<aws::transport::exchange> exchange;
    };

    // `state` must outlive it.
    service(account target, const aws::settings& options, aws::endpoint_state& state);

    call start(aws::request request, std::string subject);
    // Waits for a 2xx response, and repeats the request a few times if its error may pass.
    http_client::response finish(call pending);
    // With the shared access signature, if there is one, so it must not be logged.
    std::string signed_url(std::string_view path, aws::parameters query = {}) const;

private:
    std::string authorization(const aws::request& request, const aws::parameters& headers, std::size_t body_bytes);
    aws::service_error error_of(const call& failed) const;
    sdk::status refused_login() const noexcept;

    const account account_;
    const std::chrono::milliseconds timeout_;
    aws::endpoint_state& state_;
    std::optional<token_client> tokens_;
    aws::transport transport_;
};

}  // namespace mqb::object_store::azure
