// An output for a service that takes a JSON array of log lines and responds with one status for each.
#include <http_sink/publisher.hpp>
#include <mqb/sdk.hpp>

namespace {

namespace sdk = mqb::sdk;
namespace http_sink = mqb::http_sink;
using http_sink::step;

struct config : http_sink::settings {
    std::string url;

    static constexpr auto options() {
        const auto own = sdk::options(sdk::option("url", &config::url).required().doc("The URL of the service."));
        return own + client_options() + credential_options() + output_options();
    }
    http_sink::server server() const { return {url}; }
    void check(std::uint32_t /*side*/) const { check_client(server()); }
};

class line_batch final : public http_sink::batch {
    step encode() override {
        if (!sdk::is_utf8(message(0).text())) throw sdk::rejected("the line is not UTF-8");
        std::uint32_t count = 0;
        while (count < size() && !is_overfull() && sdk::is_utf8(message(count).text())) {
            body += count == 0 ? '[' : ',';
            sdk::append_json_text(body, message(count).text());
            ++count;
        }
        body += ']';
        take(count);
        return send("POST", "/lines");
    }

    step decode() override {
        const sdk::json_value statuses = sdk::parse_json(response.body, {.values = size() + 1});
        if (statuses.items.size() != size()) return step::uncertain("the response does not have one status for each line");
        bool is_busy = false;
        for (std::uint32_t index = 0; index < size(); ++index) {
            const std::optional<int> status = statuses.items[index].as_integer<int>();
            if (status == 201)
                confirm(index);
            else if (status == 400)
                reject(index, "the service refused the line");
            else
                is_busy = true;
        }
        return is_busy ? step::throttle("the service is busy") : step::confirm();
    }
};

struct logbook {
    logbook(const sdk::context& /*context*/, http_sink::session_for<config>& /*session*/) {}
    static http_sink::policy policy(const config& /*settings*/) { return {.concurrency = 4}; }
    std::unique_ptr<http_sink::batch> make_batch() { return std::make_unique<line_batch>(); }
};

}  // namespace

MQB_PLUGIN("logbook", "0.1.0", "Apache-2.0", sdk::offer_endpoint<"logbook", config, sdk::none, http_sink::publisher<config, logbook>>);
