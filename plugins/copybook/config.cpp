#include "config.hpp"

#include "decoder.hpp"
#include "encoder.hpp"

#include <cerrno>
#include <filesystem>
#include <fstream>
#include <iterator>

namespace mqb::copybook {

namespace {

std::string read_copybook(const std::string& path) {
    constexpr std::uintmax_t max_size = 4 << 20;
    const auto unreadable = [&path](const std::string& reason) { return sdk::bad_config("layout_file: ", path, ": ", reason); };
    std::error_code error;
    if (!std::filesystem::is_regular_file(path, error)) throw unreadable(error ? error.message() : "is not a regular file");
    if (std::filesystem::file_size(path, error) > max_size) throw unreadable("is larger than 4 MiB");
    std::ifstream file(path, std::ios::binary);
    if (!file) throw unreadable(std::generic_category().message(errno));
    return {std::istreambuf_iterator<char>(file), {}};
}

// The host has already replaced each $$ of an inline copybook with $, which would shorten the field and shift those after it.
void require_counted_dollars(const layout& record) {
    for (const item* entry : record.items()) {
        const std::string& text = entry->picture_text;
        for (std::size_t dollar = text.find('$'); dollar != std::string::npos; dollar = text.find('$', dollar + 1)) {
            if (text[dollar + 1] == '(') continue;
            throw source_error(entry->line, "a route file reads $$ as $; give each $ a count, as in $(2),$(2)9.99, or use `layout_file`");
        }
    }
}

}  // namespace

void config::check(std::uint32_t) const {
    const bool is_reading = to == conversion::direction::to_json;
    if (is_reading && on_unknown_field == unknown_field_policy::ignore)
        throw sdk::bad_config("on_unknown_field: has no effect with `to: json`");
    if (!is_reading && pad_short_records) throw sdk::bad_config("pad_short_records: has no effect with `to: copybook`");
    if (!is_reading && padded_numbers) throw sdk::bad_config("padded_numbers: has no effect with `to: copybook`");
    if (!is_reading && source_types) throw sdk::bad_config("source_types: has no effect with `to: copybook`");
    if (!is_reading && !trim) throw sdk::bad_config("trim: has no effect with `to: copybook`");
    (void)make_converter();
}

void config::read_files() {
    if (layout_file) file_content = read_copybook(*layout_file);
}

std::unique_ptr<conversion::converter> config::make_converter() const {
    if (layout_text.has_value() == layout_file.has_value()) throw sdk::bad_config("needs exactly one of layout and layout_file");
    const std::optional<std::string>& known_text = layout_file ? file_content : layout_text;
    const std::string source = known_text ? *known_text : read_copybook(*layout_file);
    try {
        if (layout_text) require_counted_dollars(layout(source, *this));
        if (to == conversion::direction::to_json) return std::make_unique<decoder>(source, *this);
        return std::make_unique<encoder>(source, *this);
    } catch (const source_error& error) {
        throw sdk::bad_config(layout_file ? "layout_file: " + *layout_file : "layout", ": ", error.what());
    }
}

}  // namespace mqb::copybook
