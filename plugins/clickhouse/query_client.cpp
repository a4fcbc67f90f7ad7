#include "query_client.hpp"

#include "responses.hpp"

namespace mqb::clickhouse {

void query_client::open() {
    is_interrupted_ = false;
    session_.open();
}

std::optional<std::string> query_client::run(statement query) {
    url_parameters parameters = query.parameters;
    parameters.insert(parameters_.begin(), parameters_.end());
    http_client::request request;
    request.method = "POST";
    request.url = query_string(parameters);
    request.body = query.sql;
    http_client::response response = session_.perform(std::move(request), is_interrupted_);
    if (response.failure == http_client::fault::too_large) return std::nullopt;
    const verdict result = verdict_of(response);
    if (result == verdict::success) return std::move(response.body);
    const std::string setting = unknown_setting(response);
    if (settings().is_optional_parameter(setting) && parameters_.erase(setting) > 0) return run(std::move(query));
    if (result == verdict::misconfigured || result == verdict::bad_data) throw sdk::bad_config(error_text(response));
    throw sdk::disconnected(error_text(response));
}

}  // namespace mqb::clickhouse
