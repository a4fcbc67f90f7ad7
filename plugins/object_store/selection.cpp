#include "selection.hpp"

#include "aws/service.hpp"

#include <filesystem>

namespace mqb::object_store {

selection::selection(sdk::host_ref host, const config& settings, aws::endpoint_state& state)
    : host_(host), config_(settings), state_(state), url_("url", settings.url), parent_location_(url_),
      prefix_(open_bucket(host, settings, url_, state)) {
    const std::size_t name_start = url_.path.rfind('/', files::first_wildcard(url_.path)) + 1;
    name_ = url_.path.substr(name_start);
    pattern_ = files::pattern(name_, files::object_policy);
    is_final_ = name_.empty() || settings.prefix_only.value_or(false);
    parent_location_.prefix = url_.bucket.empty() && name_start == 0 ? "." : url_.path.substr(0, name_start);
    parent_location_.max_parts = pattern_.max_parts();
    if (!url_.bucket.empty()) prefix_->check_reachable();
}

bool selection::is_missing() const {
    std::error_code unknown;
    return url_.bucket.empty() && !std::filesystem::exists(has_wildcards() ? parent_location_.prefix : url_.path, unknown);
}

selection::page selection::list(const std::string& after, const std::string& continuation) {
    if (!is_final_ && continuation.empty() && (after.empty() || !has_matched_)) choose();
    page result{list_candidates(after, continuation)};
    result.scanned = result.objects.size();
    std::erase_if(result.objects, [this](const object_info& object) { return !selects(object); });
    if (uses_pattern_ && !result.objects.empty() && !std::exchange(has_matched_, true)) report_ambiguity();
    return result;
}

void selection::choose() {
    is_final_ = prefix_exists();
    if (!is_final_ && !parent_) parent_ = open_bucket(host_, config_, parent_location_, state_);
    uses_pattern_ = !is_final_;
    if (is_final_ && has_matched_) host_.warning(config_.url, " now has objects below it, so only those are read from now on");
}

// A name without an extension, * or ? may be meant as a prefix that is still empty.
void selection::report_ambiguity() const {
    if (config_.prefix_only.has_value() || name_.find_first_of(".*?") != std::string::npos) return;
    host_.warning(config_.url, " has no objects below it, so it is read as ", has_wildcards() ? "a pattern" : "one object",
                  "; set prefix_only: true to prevent that, or false to confirm it");
}

bool selection::prefix_exists() {
    if (std::error_code unknown; url_.bucket.empty()) return std::filesystem::is_directory(url_.path, unknown);
    listing found = prefix_->list("", "", "");
    while (found.objects.empty() && !found.is_complete) found = prefix_->list("", "", found.continuation);
    return !found.objects.empty();
}

listing selection::list_candidates(const std::string& after, const std::string& continuation) {
    if (!uses_pattern_) return prefix_->list("", after, continuation);
    if (has_wildcards()) return parent_->list(name_.substr(0, files::first_wildcard(name_)), after, continuation);
    if (is_missing()) return {};
    try {
        listing found = parent_->list(name_, "", continuation);
        found.is_complete = found.is_complete || !found.objects.empty();  // the name sorts before every key that extends it
        return found;
    } catch (const aws::service_error& error) {
        // A login may be limited to the prefix, which is still empty.
        if (has_matched_ || (!error.is_access_denied() && error.http_status != 403)) throw;
        return {};
    }
}

bool selection::selects(const object_info& object) {
    static const files::pattern everything("**", files::object_policy);
    if (uses_pattern_ && object.key == name_) has_empty_object_ = object.size == 0;
    if (!config_.exclude.empty() && files::is_excluded(config_.exclude, object.key, store().url_of(object.key))) return false;
    // Some tools mark a directory with an empty object.
    const bool may_be_empty = config_.is_whole() && name_.find('.') != std::string::npos;
    if (uses_pattern_ && !has_wildcards()) return object.key == name_ && (object.size > 0 || may_be_empty);
    if (is_bookkeeping(object.key)) return false;
    const files::pattern& pattern = uses_pattern_ ? pattern_ : everything;
    if (pattern.matches(object.key)) return true;
    return !config_.skip_hidden && pattern.matches_even_if_hidden(object.key);
}

}  // namespace mqb::object_store
