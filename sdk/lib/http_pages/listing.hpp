// A listing as the engine reads it: the shared options, and what each endpoint configures in its own way.
#pragma once

#include "http_pages/item_splitter.hpp"
#include "http_pages/position.hpp"
#include "http_pages/settings.hpp"

#include <mqb/sdk/promises.hpp>

#include <chrono>

namespace mqb::http_pages {

// The value of an option without the content of its `${file:…}` parts, unless it starts with one.
std::string masked_option(const sdk::json_value& secret_files, std::string_view pointer, const std::string& value);

struct listing : settings {
    std::string block = {};                         // the name of the option that holds the settings
    std::string url = {};                           // with placeholders
    std::string masked_url = {}, masked_body = {};  // from masked_option; they identify the listing in its checkpoint
    std::string follow_warning = {};                // given at the last page, if a later poll or run will continue from there
    std::string_view limit_rule = paging_limit;
    std::optional<std::string> method = {};
    std::optional<item_format> stream = {};
    std::chrono::milliseconds interval{}, max_interval{};
    end_action default_end = end_action::restart;  // after a last page that has no cursor to continue from
    bool follows_redirects = true;
    bool saves_by_default = false;  // without group and checkpoint_store

    // Throws bad_config.
    void check() const;
    sdk::promises promises() const;

    cursor_style style() const noexcept;
    bool follows_urls() const noexcept { return cursor.link || cursor.next_url; }
    bool counts() const noexcept { return style() == cursor_style::page || style() == cursor_style::offset; }
    bool uses(std::string_view placeholder) const noexcept;
    std::string request_method() const;
    end_action action_at_end(bool has_cursor) const noexcept;

    position start() const;
    // Throws std::runtime_error.
    position parse_position(std::string_view text) const;
};

}  // namespace mqb::http_pages
