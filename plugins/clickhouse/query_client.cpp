#include "query_client.hpp"

#include "http_sink/compressed_body.hpp"
#include "responses.hpp"

namespace mqb::clickhouse {

void query_client::open() {
    is_interrupted_ = false;
    session_.open();
}

http_client::response query_client::perform(const statement& query, codec::compression compression) {
    url_parameters parameters = query.parameters;
    parameters.insert(parameters_.begin(), parameters_.end());
    http_client::request request;
    request.method = "POST";
    request.url = query_string(parameters);
    request.body = query.sql;
    std::string compressed_body;
    if (compression != codec::compression::none) {
        compressed_body = http_sink::compressed(*codec::make_compressor(compression), query.sql);
        request.body = compressed_body;
        request.headers.text("content-encoding", codec::name_of(compression));
    }
    http_client::response response = session_.perform(std::move(request), is_interrupted_);
    const std::string setting = unknown_setting(response);
    if (settings().is_optional_parameter(setting) && parameters_.erase(setting) > 0) return perform(query, compression);
    return response;
}

std::optional<std::string> query_client::run(const statement& query) {
    http_client::response response = perform(query);
    if (response.failure == http_client::fault::too_large) return std::nullopt;
    const verdict result = verdict_of(response);
    if (result == verdict::success) return std::move(response.body);
    if (result == verdict::misconfigured || result == verdict::bad_data) throw sdk::bad_config(error_text(response));
    throw sdk::disconnected(error_text(response));
}

}  // namespace mqb::clickhouse
