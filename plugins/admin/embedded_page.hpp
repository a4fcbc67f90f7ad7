// The files of the live page, which embed_page.cmake compiles into the plugin.
#pragma once

#include <span>
#include <string_view>

namespace mqb::admin {

struct page_file {
    std::string_view path, content_type, content;
};

[[nodiscard]] std::span<const page_file> page_files() noexcept;

}  // namespace mqb::admin
