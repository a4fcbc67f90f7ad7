// Rereads the options that a route file gives as `${file:/path}`, so that a rotated password takes effect at the next connection attempt.
#pragma once

#include <mqb/sdk/broker/settings.hpp>
#include <mqb/sdk/broker/values.hpp>
#include <mqb/sdk/unique_fd.hpp>

#include <fcntl.h>

namespace mqb::sdk::broker {

namespace secrets_detail {

// As the host reads it: at most 1 MiB, without the final line break.
inline std::string read_secret(const std::string& path) {
    constexpr std::size_t max_size = 1 << 20;
    const unique_fd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY));
    std::string text(max_size + 1, '\0');
    const ssize_t size = file ? ::read(file.get(), text.data(), text.size()) : -1;
    if (size < 0) throw retry_later("cannot read the secret file '", path, "': ", std::generic_category().message(errno));
    text.resize(static_cast<std::size_t>(size));
    if (text.size() > max_size) throw retry_later("the secret file '", path, "' is larger than 1 MiB");
    if (text.ends_with('\n')) text.pop_back();
    if (text.ends_with('\r')) text.pop_back();
    return text;
}

// Sets the string at a JSON pointer. Options of other types keep the value that they had at the start.
template <class Member>
void assign_at(Member& to, std::string_view pointer, const std::string& text) {
    const std::string_view step = pointer.empty() ? pointer : pointer.substr(1, pointer.find('/', 1) - 1);
    [[maybe_unused]] const std::string_view rest = pointer.substr(pointer.empty() ? 0 : step.size() + 1);
    if constexpr (std::same_as<Member, std::string>) {
        to = text;
    } else if constexpr (std::same_as<Member, json_value>) {
        if (to.is(json_kind::text)) to.text = text;
        if (const auto index = number_in<std::size_t>(step); index && *index < to.items.size()) assign_at(to.items[*index], rest, text);
        for (json_member& member : to.members)
            if (member.name == step) assign_at(member.value, rest, text);
    } else if constexpr (sdk::detail::is_optional<Member>::value) {
        if (to) assign_at(*to, pointer, text);
    } else if constexpr (sdk::detail::is_vector<Member>::value) {
        if (const auto index = number_in<std::size_t>(step); index && *index < to.size()) assign_at(to[*index], rest, text);
    } else if constexpr (sdk::detail::has_options<Member>) {
        static constexpr auto list = Member::options();
        list.each([&](const auto& option) {
            if (option.name == step) assign_at(to.*option.member, rest, text);
        });
    }
}

}  // namespace secrets_detail

// Call it first in open(). Throws retry_later for a file that cannot be read.
template <class Config>
void reread_secrets(Config& config) {
    for (const json_member& option : config.secret_files.members) {
        std::string text;
        for (const json_value& part : option.value.items) {
            const json_value* const file = part.find("file");
            text += file ? secrets_detail::read_secret(file->text) : part.text;
        }
        secrets_detail::assign_at(config, option.name, text);
    }
}

}  // namespace mqb::sdk::broker
