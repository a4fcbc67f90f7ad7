#include "core/middlewares/telemetry/step_reporter.hpp"

#include "core/masked_metadata.hpp"
#include "core/text/controls.hpp"
#include "core/text/quotations.hpp"

#include <algorithm>

namespace mqb::core {

namespace {

bool may_read_metadata(const templates::template_part& part) {
    if (part.expression) return part.expression->source().find("meta") != std::string::npos;
    return part.from == templates::token_source::metadata;
}

}  // namespace

result<templates::text_template> compile_template_option(std::string_view source) {
    auto compiled = templates::compile(source);
    if (!compiled) return failure{status::bad_config, compiled.error().text, expressions::excerpt(source, compiled.error())};
    return std::move(*compiled);
}

templates::rendering step_reporter::render(std::string& to, const templates::text_template& source, message content) {
    if (std::ranges::none_of(source.internal().parts, may_read_metadata)) return renderer_.append(to, source, content);
    const std::string metadata = masked_metadata(content.metadata.text());
    content.metadata = {reinterpret_cast<const std::uint8_t*>(metadata.data()), metadata.size(), nullptr};
    return renderer_.append(to, source, content);
}

std::string step_reporter::safe_text(std::string_view text, std::size_t max_bytes) const {
    // Masking comes first, because a secret that is cut or escaped would not be recognized. It needs only the start of a long text, whose
    // last part may then hold half a secret.
    constexpr std::size_t max_masked_bytes = 32 << 10;
    constexpr std::size_t max_secret_bytes = 16 << 10;
    const bool is_partial = text.size() > max_masked_bytes;
    const std::string masked = log_.without_secrets(text.substr(0, max_masked_bytes));
    std::string_view rest = masked;
    if (is_partial) rest.remove_suffix(std::min(rest.size(), max_secret_bytes));

    std::string line = escaped_controls(rest, escape_style::line, max_bytes);
    if (is_partial && !line.ends_with("…")) line += "…";
    return line;
}

void step_reporter::warn(std::string_view text) const {
    constexpr std::size_t max_warning_bytes = 1000;
    log_.write(log_level::warning, route_, path_, safe_text(hide_quotations(text), max_warning_bytes));
}

}  // namespace mqb::core
