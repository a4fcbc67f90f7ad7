// Keeps the options that a route file gives as `${file:…}` up to date. Header-only, so it can be used without linking the library.
#pragma once

#include "net/file_watch.hpp"
#include "net/revocation.hpp"

#include <mqb/sdk/broker/secrets.hpp>

namespace mqb::net {

// A file that is missing, empty or invalid leaves the previous value in use, so a half-finished rotation never removes a credential.
// If the file stays so, a listener stops accepting the credential: see is_revoked(). Threads: one at a time.
class secret_watch {
public:
    enum class role { client, listener };

    // Takes the member `secret_files` of a configuration.
    explicit secret_watch(const sdk::json_value& secret_files, role owner = role::client) {
        for (const sdk::json_member& member : secret_files.members) {
            watched_option& option = options_.emplace_back();
            option.pointer = member.name;
            option.admits_callers = owner == role::listener && is_credential(member.name);
            for (const sdk::json_value& item : member.value.items) {
                if (const sdk::json_value* const file = item.find("file")) {
                    option.parts.push_back({file->text, {}});
                    option.files.add(file->text);
                } else {
                    option.parts.push_back({{}, item.text});
                }
            }
        }
    }

    // Updates the options whose files have changed, and returns true if there are any. The first call reads every file.
    // `check(config)` throws sdk::failure for an invalid value. `warn(text)` is called once for each change that cannot be used.
    template <class Config>
    bool refresh(Config& config, const auto& check, const auto& warn) {
        bool has_changed = false;
        for (watched_option& option : options_) {
            const bool is_new = option.files.poll();
            // A failure to open the file may pass without any change to it.
            if (!is_new && !option.unusable_since) continue;
            const auto unusable_since = std::exchange(option.unusable_since, std::nullopt);
            try {
                std::vector<part> parts = read(option.parts);
                if (parts == option.parts) continue;
                Config candidate = config;
                assign(candidate, option.pointer, joined(parts));
                check(candidate);
                config = std::move(candidate);
                if (option.first_parts.empty()) option.first_parts = parts;
                option.parts = std::move(parts);
                has_changed = true;
            } catch (const sdk::failure& error) {
                if (option.admits_callers) option.unusable_since = unusable_since.value_or(std::chrono::steady_clock::now());
                if (is_new) warn(sdk::join(error.what(), option.admits_callers ? revocation_notice : "; the previous secret stays in use"));
            }
        }
        return has_changed;
    }

    // Whether a listener must refuse all callers, because the file of a credential has been unusable for longer than the grace period.
    [[nodiscard]] bool is_revoked() const noexcept {
        return std::ranges::any_of(options_, [](const watched_option& option) {
            return option.unusable_since && std::chrono::steady_clock::now() - *option.unusable_since >= revocation_grace;
        });
    }

    // The host renders a template with the secrets that it read at the start. This replaces them with the current ones, and
    // finds each by the fixed text that precedes it.
    void update_rendered(std::string_view pointer, std::string& text) const {
        const auto option = std::ranges::find(options_, pointer, &watched_option::pointer);
        if (option == options_.end()) return;
        for (std::size_t i = 1; i < option->first_parts.size(); ++i) {
            const std::string& first = option->first_parts[i].text;
            const std::string& current = option->parts[i].text;
            if (first == current) continue;
            const std::string& preceding = option->parts[i - 1].text;
            const std::string anchor = preceding.substr(preceding.rfind('}') + 1);
            const std::size_t position = text.find(anchor + first);
            if (position != std::string::npos) text.replace(position + anchor.size(), first.size(), current);
        }
    }

private:
    struct part {
        std::string path;  // empty for fixed text
        std::string text;
        bool operator==(const part&) const = default;
    };
    struct watched_option {
        std::string pointer;
        std::vector<part> parts, first_parts;
        file_watch files;
        bool admits_callers = false;
        std::optional<std::chrono::steady_clock::time_point> unusable_since;  // only if it admits callers
    };

    static bool is_credential(std::string_view pointer) {
        constexpr std::string_view credentials[] = {"/token", "/username", "/password", "/basic_auth", "/hmac", "/api_key"};
        return std::ranges::any_of(credentials, [&](std::string_view option) { return pointer.starts_with(option); });
    }

    static std::vector<part> read(std::vector<part> parts) {
        for (part& file : parts) {
            if (file.path.empty()) continue;
            file.text = sdk::broker::secrets_detail::read_secret(file.path);
            if (file.text.empty()) throw sdk::retry_later("the secret file '", file.path, "' is empty");
        }
        return parts;
    }

    static std::string joined(const std::vector<part>& parts) {
        std::string text;
        for (const part& piece : parts) text += piece.text;
        return text;
    }

    // Extends the assignment of reread_secrets to URLs and maps.
    template <class Member>
    static void assign(Member& member, std::string_view pointer, const std::string& text) {
        if constexpr (std::same_as<Member, sdk::name_field>) {
            if (!member.has_tokens()) member.assign(text);
        } else if constexpr (sdk::detail::is_optional<Member>::value) {
            if (member) assign(*member, pointer, text);
        } else if constexpr (sdk::detail::is_map<Member>::value) {
            const auto entry = member.find(std::string(pointer.substr(1)));
            if (entry != member.end()) assign(entry->second, {}, text);
        } else if constexpr (sdk::detail::has_options<Member>) {
            static constexpr auto list = Member::options();
            const std::string_view name = pointer.substr(1, pointer.find('/', 1) - 1);
            list.each([&](const auto& option) {
                if (option.name == name) assign(member.*option.member, pointer.substr(name.size() + 1), text);
            });
        } else {
            sdk::broker::secrets_detail::assign_at(member, pointer, text);
        }
    }

    std::vector<watched_option> options_;
};

}  // namespace mqb::net
