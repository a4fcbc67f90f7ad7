#include "host/server/admin/tap_condition.hpp"

#include "host/config/text_expressions.hpp"
#include "host/server/admin/credential_mask.hpp"
#include "host/state/metadata_entry.hpp"

#include <sys/resource.h>
#include <unistd.h>

namespace mqb::host::admin {

namespace {

// Looks at the text, because the compiler replaces the call by its result. A comment may precede the bracket.
bool may_call_env(std::string_view source) {
    constexpr std::string_view name = "env";
    for (std::size_t at = source.find(name); at != std::string_view::npos; at = source.find(name, at + 1)) {
        std::string_view rest = source.substr(at + name.size());
        while (!rest.empty() && static_cast<unsigned char>(rest.front()) <= ' ') rest.remove_prefix(1);
        if (rest.starts_with('(') || rest.starts_with("/*") || rest.starts_with("//")) return true;
    }
    return false;
}

// Leaves out the entries that contain a secret, and one that the sample has cut.
std::string metadata_for_condition(std::string_view block, const scrubber& clean) {
    const std::string masked = masked_metadata(block);
    std::string kept;
    state::metadata_walk walk{masked};
    std::string_view rest = masked;
    while (const auto entry = walk.next()) {
        if (clean.clean(entry->value) == entry->value) kept += rest.substr(0, rest.size() - walk.left().size());
        rest = walk.left();
    }
    return kept;
}

core::buffer borrowed_buffer(const std::string& bytes) { return {reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size()}; }

}  // namespace

tap_condition::selection tap_condition::compile() {
    constexpr std::size_t max_source_bytes = 4096;
    if (source_.size() > max_source_bytes) return {.error = "the condition is longer than 4096 bytes"};
    if (may_call_env(source_)) return {.error = "a tap cannot read the host's environment; replace env() with the value"};
    const auto compiled = core::expressions::compile(source_, core::expressions::purpose::filter);
    if (!compiled) return {.error = core::expressions::with_caret(source_, compiled.error())};
    std::vector<core::watched_field> fields;
    core::add_watched_fields(*compiled, core::reliance::expected, false, fields);
    field_watch_.emplace(std::move(fields));
    condition_ = config::adapted_condition(*compiled, text_);
    return {};
}

bool tap_condition::is_busy() const { return job_.valid() && job_.wait_for(std::chrono::seconds{0}) != std::future_status::ready; }

tap_condition::selection tap_condition::poll(tap_point& source, std::uint64_t tap) {
    selection result;
    const bool has_overflowed = !source.demand().contains(tap);
    result.matches.is_incomplete = has_overflowed;
    if (is_busy()) return result;
    try {
        if (job_.valid()) result = job_.get();
        result.matches.is_incomplete |= has_overflowed;
        if (!condition_) {
            if (result.error.empty()) job_ = std::async(std::launch::async, [this] { return compile(); });
            return result;
        }
        if (next_ == candidates_.samples.size()) {
            candidates_ = source.take(tap);
            next_ = 0;
            result.matches.is_incomplete |= candidates_.is_incomplete;
        }
        if (!candidates_.samples.empty()) job_ = std::async(std::launch::async, [this] { return select(); });
    } catch (const std::exception& error) {  // no memory or no thread
        result.warning = error.what();
        result.matches.is_incomplete = true;
    }
    return result;
}

// Works for part of a polling interval, so that a costly condition leaves the processor to the routes and ends soon after its viewer.
tap_condition::selection tap_condition::select() {
    constexpr int niceness = 10;
    const auto thread = static_cast<id_t>(::gettid());
    (void)::setpriority(PRIO_PROCESS, thread, ::getpriority(PRIO_PROCESS, thread) + niceness);
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::milliseconds{25};
    selection result;
    do {
        tap_sample& sample = candidates_.samples[next_];
        ++next_;
        const bool is_match = holds(sample.message, result) || (sample.before && holds(*sample.before, result));
        if (is_match) result.matches.samples.push_back(std::move(sample));
    } while (next_ < candidates_.samples.size() && std::chrono::steady_clock::now() < deadline);
    result.hint = field_watch_->take_warning();
    return result;
}

bool tap_condition::holds(const sampled_message& sample, selection& result) {
    if (sample.payload && sample.payload->size() < sample.size) {
        result.matches.is_incomplete = true;
        return false;
    }
    const std::string payload = sample.payload ? clean_.clean(*sample.payload) : std::string{};
    const std::string metadata = metadata_for_condition(sample.metadata, clean_);
    core::message subject;
    subject.id = sample.id;
    subject.metadata = borrowed_buffer(metadata);
    if (sample.payload) subject.payload = borrowed_buffer(payload);
    field_watch_->observe(subject);
    const auto verdict = evaluator_.holds(*condition_, subject);
    if (!verdict && result.warning.empty()) result.warning = verdict.error().text;
    return verdict && *verdict;
}

}  // namespace mqb::host::admin
