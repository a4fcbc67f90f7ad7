#include "core/middlewares/cookie_jar/cookie_stage.hpp"

#include "core/middlewares/cookie_jar/cookie_text.hpp"
#include "core/templates/text_forms.hpp"

#include <algorithm>

namespace mqb::core {

namespace {

constexpr std::size_t longest_value = 64u << 10;
constexpr std::string_view cookie_name = "cookie.", value_name = "value.";
// Types of metadata of which there is no text.
constexpr int no_entry = -1, null_type = 0, bytes_type = 1;

// What follows the prefix; none: it does not begin with it.
std::optional<std::string_view> behind(std::string_view prefix, std::string_view text) noexcept {
    return text.starts_with(prefix) ? std::optional{text.substr(prefix.size())} : std::nullopt;
}

}  // namespace

staged cookie_stage::apply(message& m, std::vector<counted_block>& made, std::string& why) {
    capture(m.metadata, why);
    return add(m, made, why, true) ? staged::changed : staged::passes;
}

void cookie_stage::apply_to_answer(message& response, std::vector<counted_block>& made, std::string& why) {
    capture(response.metadata, why);
    if (config_.prefix) add(response, made, why, false);
}

void cookie_stage::capture(const buffer& metadata, std::string& why) {
    for (const std::string_view header : all_texts_of(metadata, config_.cookie_key))
        for (const std::string_view pair : parts_of(header, ';')) {
            if (const auto read = read_cookie(pair))
                jar_->set_cookie(read->name, read->value, config_.most_cookies);
            else
                warn(why, "a cookie is ignored: it is not a name=value pair of at most 4096 bytes");
        }
    for (const std::string_view lines : all_texts_of(metadata, config_.set_cookie_key))
        for (const std::string_view line : parts_of(lines, '\n')) {
            const auto read = read_set_cookie(line);
            if (!read)
                warn(why, "a set-cookie value is ignored: it does not begin with a name=value pair of at most 4096 bytes");
            else if (read->is_deletion)
                jar_->remove_cookie(read->what.name);
            else
                jar_->set_cookie(read->what.name, read->what.value, config_.most_cookies);
        }
    for (const std::string& key : config_.captured) capture_value(metadata, key, why);
}

void cookie_stage::capture_value(const buffer& metadata, const std::string& key, std::string& why) {
    const metadata_entry entry = last_entry(metadata, key);
    if (entry.type == no_entry || entry.type == null_type || entry.type == bytes_type) return;
    text_.clear();
    if (entry.value.size() <= longest_value) templates::append_metadata(text_, entry);
    if (entry.value.size() > longest_value || text_.size() > longest_value)
        warn(why, "a metadata value is not captured: it is longer than 64 KiB");
    else
        jar_->set_value(key, text_);
}

// True: the message has other metadata now.
bool cookie_stage::add(message& m, std::vector<counted_block>& made, std::string& why, bool injects) {
    look_up(jar_->now());
    edits_.clear();
    if (injects)
        for (const text_edit& one : injected_)
            if (!has_key(m.metadata, one.key)) edits_.push_back(one);
    for (const auto& [key, value] : exported_) edits_.push_back({key, value});
    if (edits_.empty()) return false;
    counted_block block = edited(m.metadata, edits_);
    if (block.get().is_null()) {
        warn(why, "no cookies or values are added to a message: its metadata would exceed the size limit");
        return false;
    }
    m.metadata = made.emplace_back(std::move(block)).get();
    return true;
}

// What messages get, anew only when the jar has changed.
void cookie_stage::look_up(std::shared_ptr<const cookie_store::content> now) {
    if (now == content_) return;
    content_ = std::move(now);
    exported_.clear();
    if (config_.prefix) {
        for (const auto& [name, text] : content_->cookies) exported_.emplace_back(*config_.prefix + std::string{cookie_name} + name, text);
        for (const auto& [name, text] : content_->values) exported_.emplace_back(*config_.prefix + std::string{value_name} + name, text);
    }
    injected_.clear();
    const auto inject = [this](const std::string& key, std::string_view text) {
        if (!is_exported(key) && std::ranges::find(injected_, key, &text_edit::key) == injected_.end()) injected_.push_back({key, text});
    };
    if (!content_->header.empty()) inject(config_.cookie_key, content_->header);
    for (const auto& [key, name] : config_.inject)
        if (const std::string* text = stored(name)) inject(key, *text);
}

// By the name that it is exported under, by `cookie.NAME` or `value.NAME`, or by its name alone, of a value before a cookie.
const std::string* cookie_stage::stored(std::string_view name) const noexcept {
    const std::string_view inner = config_.prefix ? behind(*config_.prefix, name).value_or(name) : name;
    const std::string* text = nullptr;
    if (const auto cookie = behind(cookie_name, inner)) text = content_->cookie(*cookie);
    if (const auto value = behind(value_name, inner); value && !text) text = content_->value(*value);
    if (!text) text = content_->value(name);
    return text ? text : content_->cookie(name);
}

bool cookie_stage::is_exported(std::string_view key) const noexcept {
    return std::ranges::find(exported_, key, [](const auto& one) { return std::string_view{one.first}; }) != exported_.end();
}

// No part of what a message says: it would be a secret in the log.
void cookie_stage::warn(std::string& why, std::string_view text) {
    if (!why.empty() || std::exchange(has_warned_, true)) return;
    why = std::string{text} + "; further cases are not logged";
}

}  // namespace mqb::core
