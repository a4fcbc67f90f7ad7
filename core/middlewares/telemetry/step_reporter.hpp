// Turns parts of a message into text that is safe in a log or a label, and writes the lines of one step.
#pragma once

#include "core/registry.hpp"
#include "core/templates/renderer.hpp"

namespace mqb::core {

[[nodiscard]] result<templates::text_template> compile_template_option(std::string_view source);

// Belongs to one stage.
class step_reporter {
public:
    explicit step_reporter(const instance_context& context) : log_(context.log), route_(context.route), path_(context.path) {}

    // Appends the text, in which credentials from the metadata are masked.
    templates::rendering render(std::string& to, const templates::text_template& source, message content);
    // The owner of the document pins each payload, so that several templates share one parse.
    void use_document(const std::shared_ptr<expressions::json_document>& shared) { renderer_.use_document(shared); }
    void trim() noexcept { renderer_.trim(); }
    // One line of valid UTF-8 without the secrets of the route files. If it is longer than `max_bytes`, it is cut and ends with "…".
    [[nodiscard]] std::string safe_text(std::string_view text, std::size_t max_bytes) const;

    [[nodiscard]] bool logs(log_level level) const noexcept { return level >= log_.lowest(); }
    void write(log_level level, std::string_view line) const { log_.write_uncollapsed(level, route_, path_, line); }
    void warn(std::string_view text) const;

private:
    logger& log_;
    const std::string route_;
    const std::string path_;
    templates::renderer renderer_;
};

}  // namespace mqb::core
