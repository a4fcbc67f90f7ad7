#include "host/runtime/scrubber.hpp"

#include "core/text/quotations.hpp"
#include "host/config/rotated_secrets.hpp"

#include <mqb/base/base64.hpp>
#include <mqb/base/url.hpp>

#include <algorithm>
#include <cstdint>

namespace mqb::host {

namespace {

constexpr std::size_t shortest = 6;

// Without the padding and the last group, so that it is found where more text follows the secret.
std::string base64(std::string_view text) {
    std::string out;
    base::append_base64(out, text.substr(0, text.size() / 3 * 3));
    return out;
}

// scheme://user:password@host: a password there may be too short to be looked for in every text.
void hide_users(std::string& text) {
    constexpr std::string_view behind_authority = "/?# \t\r\n\"'<>";
    for (std::size_t at = text.find("://"); at != std::string::npos; at = text.find("://", at)) {
        at += 3;
        const std::size_t end = std::min(text.find_first_of(behind_authority, at), text.size());
        const std::size_t mark = std::string_view{text}.substr(at, end - at).rfind('@');
        if (mark != std::string::npos && mark > 0) text.replace(at, mark, "***");
    }
}

// Where a secret may begin that the end of `text` has cut, or npos. Only its first bytes are compared: otherwise, a sender who sees
// the errors could guess the rest byte by byte.
std::size_t cut_secret_start(std::string_view text, std::string_view form) {
    const std::size_t from = text.size() - std::min(text.size(), form.size());
    const std::size_t blank = text.rfind(' ');
    const std::size_t start = text.find(form.substr(0, shortest), from);
    if (blank == std::string_view::npos || start > blank || form.find_first_of(" \t\r\n") != std::string_view::npos) return start;
    return text.find(form.substr(0, shortest), blank);
}

// Errors shorten the values that they quote, and mark the cut with an ellipsis.
void hide_cut_secrets(std::string& text, const std::vector<std::string>& forms) {
    constexpr std::string_view ellipsis = "…";
    std::string masked;
    std::string_view rest = text;
    for (std::size_t cut = rest.find(ellipsis); cut != std::string_view::npos; cut = rest.find(ellipsis)) {
        std::size_t start = cut;
        for (const std::string& form : forms) start = std::min(start, cut_secret_start(rest.substr(0, cut), form));
        masked += rest.substr(0, start);
        if (start < cut) masked += "***";
        masked += ellipsis;
        rest.remove_prefix(cut + ellipsis.size());
    }
    if (!masked.empty()) text = masked.append(rest);
}

std::shared_ptr<const std::vector<std::string>> with_forms_of(std::span<const std::string> secrets, std::vector<std::string> forms) {
    for (const std::string& secret : secrets) {
        if (secret.size() < shortest) continue;
        for (std::string form : {secret, base::percent_decoded(secret), base64(secret)})
            if (form.size() >= shortest) forms.push_back(std::move(form));
    }
    std::sort(forms.begin(), forms.end(),
              [](const std::string& a, const std::string& b) { return a.size() != b.size() ? a.size() > b.size() : a < b; });
    forms.erase(std::unique(forms.begin(), forms.end()), forms.end());
    return std::make_shared<const std::vector<std::string>>(std::move(forms));
}

}  // namespace

scrubber::scrubber(std::span<const std::string> secrets) { add(secrets); }

void scrubber::add(std::span<const std::string> secrets) {
    const std::lock_guard lock{forms_->mutex};
    forms_->all = with_forms_of(secrets, *forms_->all);
}

std::string scrubber::clean(std::string_view text) const {
    std::unique_lock lock{forms_->mutex};
    auto forms = forms_->all;
    lock.unlock();
    const std::vector<std::string> rotated = config::rotated_secrets::of_process().values();
    if (!rotated.empty()) forms = with_forms_of(rotated, *forms);
    std::string out = core::show_quotations(text);  // a mark may be inside a secret
    for (const std::string& form : *forms) {
        for (std::size_t at = out.find(form); at != std::string::npos; at = out.find(form, at + 3)) out.replace(at, form.size(), "***");
    }
    hide_cut_secrets(out, *forms);
    hide_users(out);
    return out;
}

}  // namespace mqb::host
