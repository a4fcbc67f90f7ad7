#include "stream_limits.hpp"

namespace mqb::nats {

namespace {

// As the server names them, with commas.
std::string unstated_limits(const config& options, const stream_info& stream) {
    std::string limits;
    const auto add = [&](std::string_view name, std::int64_t limit, std::string_view unit = "") {
        if (limit > 0) limits += sdk::join(limits.empty() ? "" : ", ", name, ": ", limit, unit);
    };
    if (!stream.refuses_when_full) {
        if (stream.max_messages != options.stream_max_messages) add("max_msgs", stream.max_messages);
        if (stream.max_bytes != options.stream_max_bytes) add("max_bytes", stream.max_bytes);
    }
    if (!stream.refuses_per_subject) add("max_msgs_per_subject", stream.max_messages_per_subject);
    add("max_age", std::chrono::ceil<std::chrono::seconds>(std::chrono::nanoseconds(stream.max_age_ns)).count(), "s");
    return limits;
}

}  // namespace

void stream_limits::report(const config& options, const stream_info& stream) {
    const std::string& name = *options.stream;
    std::string warning;
    if (options.wants_work_queue() && !(stream.is_work_queue && stream.refuses_when_full))
        warning = sdk::join("stream_retention has no effect, because the stream \"", name, "\" exists with other settings");
    const bool is_concerned = requires_at_least_once_ || !warning.empty();
    if (const std::string limits = is_concerned ? unstated_limits(options, stream) : ""; !limits.empty())
        warning += sdk::join(warning.empty() ? "" : "; ", "the stream \"", name, "\" drops messages at its limits (", limits,
                             "), read or not; remove them with `nats stream edit ", name, '`');
    if (!warning.empty() && warning != last_warning_) host_.warn(warning);
    last_warning_ = std::move(warning);
}

}  // namespace mqb::nats
