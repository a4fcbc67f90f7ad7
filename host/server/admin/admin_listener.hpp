// Connects the admin plugin to the requests that the host serves.
#pragma once

#include "core/logger.hpp"
#include "host/server/admin/server.hpp"
#include "host/server/services/service.hpp"

namespace mqb::host {

class admin_listener {
public:
    // Requests are handled on the thread of `control`. This must be the service's last owner, so that it stops listening here.
    admin_listener(std::shared_ptr<admin_service> service, boost::asio::io_context& control, admin::requests& handler, core::logger& log);

    [[nodiscard]] core::result<void> listen();

private:
    static void request(void* self, mqb_text text, mqb_text_sink response) noexcept;

    boost::asio::io_context& control_;
    admin::requests& handler_;
    core::logger& log_;
    mqb_admin_host table_{};
    std::shared_ptr<admin_service> service_;
};

}  // namespace mqb::host
