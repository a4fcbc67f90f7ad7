// The input of http_bulk and its presets.
#pragma once

#include "http_pages/source.hpp"
#include "read/settings.hpp"

#include <mqb/sdk/consumer.hpp>

namespace mqb::http_bulk {

// Throws bad_config.
http_pages::listing checked_listing(const std::string& url, const read_settings& read, const sdk::json_value& secret_files);

// `Config` derives from http_sink::settings, and has the member `read`.
template <class Config>
class read_consumer : public sdk::consumer {
public:
    read_consumer(const sdk::context& context, const Config& settings)
        : sdk::consumer(context), session_(context, settings, [this](http_client::clock::time_point) { pages_.serve(); }),
          pages_(context, listing_of(settings), session_, [this] { return current_pattern(); }) {}

    static sdk::promises promise(const Config& settings) { return listing_of(settings).promises(); }

    sdk::status connect(sdk::connect_call& call) { return pages_.connect(call); }
    sdk::status receive(sdk::receive_call& call) { return pages_.receive(call); }
    sdk::status settle(sdk::settle_call& call) { return pages_.settle(call); }
    void free_batch(void* batch) { pages_.free_batch(batch); }
    sdk::status control(sdk::control_call& call) { return pages_.control(call); }
    void cancel(std::uint64_t operation) { pages_.cancel(operation); }

private:
    static http_pages::listing listing_of(const Config& settings) {
        return checked_listing(settings.server().url, settings.read.value(), settings.secret_files);
    }

    http_pages::request_pattern current_pattern() const {
        const read_settings& read = session_.current().read.value();
        return {session_.url_of(read.path), read.body.value_or("")};
    }

    http_sink::session_for<Config> session_;
    http_pages::source pages_;
};

}  // namespace mqb::http_bulk
