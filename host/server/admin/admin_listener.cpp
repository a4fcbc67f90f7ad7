#include "host/server/admin/admin_listener.hpp"

#include <boost/asio/post.hpp>

#include <utility>

namespace mqb::host {

namespace {

// The plugin gets exactly one response, even if the host drops the request as it exits.
class pending_response {
public:
    explicit pending_response(mqb_text_sink sink) noexcept : sink_(sink) {}
    pending_response(const pending_response&) = delete;
    pending_response& operator=(const pending_response&) = delete;
    ~pending_response() { send(R"({"error":"the host is stopping"})"); }

    void send(std::string_view text) noexcept {
        if (const auto put = std::exchange(sink_.put, nullptr)) put(sink_.self, borrowed_text(text));
    }

private:
    mqb_text_sink sink_;
};

}  // namespace

admin_listener::admin_listener(std::shared_ptr<admin_service> service, boost::asio::io_context& control, admin::requests& handler,
                               core::logger& log)
    : control_(control), handler_(handler), log_(log), service_(std::move(service)) {
    table_.struct_size = sizeof table_;
    table_.self = this;
    table_.request = request;
    table_.log = [](void* self, std::int32_t level, mqb_text text) {
        static_cast<admin_listener*>(self)->log_.write(static_cast<core::log_level>(level), "", "", {text.data, text.size});
    };
}

core::result<void> admin_listener::listen() {
    std::string why;
    if (service_->table->listen(service_->instance, &table_, sink_into(why)) == MQB_OK) return {};
    return core::failure{core::status::bad_config, std::move(why)};
}

void admin_listener::request(void* self, mqb_text text, mqb_text_sink response) noexcept {
    auto& listener = *static_cast<admin_listener*>(self);
    boost::asio::post(listener.control_,
                      [&listener, line = std::string{text.data, text.size}, to = std::make_shared<pending_response>(response)] {
                          (void)listener.handler_.handle(line, [to](const std::string& answer) { to->send(answer); });
                      });
}

}  // namespace mqb::host
