#include "host/config/document.hpp"

#include "host/config/json_reader.hpp"
#include "host/config/syntax_hints.hpp"
#include "host/config/text_decoding.hpp"
#include "host/config/yaml_reader.hpp"

#include <mqb/base/json_scanner.hpp>
#include <mqb/base/utf8.hpp>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <string_view>

namespace mqb::config {

namespace {

constexpr std::size_t largest_file = 16u << 20;

void tell_repeated(const tree_builder& tree, findings& to) {
    for (const repeated_key& key : tree.repeated())
        to.error(key.at, "", "duplicate key \"" + key.key + "\"; the first is in line " + std::to_string(key.before.line));
}

bool is_no_text(char c) noexcept {
    const auto byte = static_cast<unsigned char>(c);
    return (byte < 0x20 && c != '\n' && c != '\r' && c != '\t') || byte == 0x7f;
}

// What the parsers would guess about, or stumble over in words of their own.
void refuse_what_is_no_text(std::string_view text) {
    const auto control = std::find_if(text.begin(), text.end(), is_no_text);
    if (control != text.end()) {
        char code[8];
        std::snprintf(code, sizeof code, "0x%02x", static_cast<unsigned>(static_cast<unsigned char>(*control)));
        throw unreadable(position_of(text, static_cast<std::size_t>(control - text.begin())),
                         std::string{"is not a text file: it contains the control byte "} + code);
    }
    if (const std::size_t at = base::valid_utf8_prefix(text); at != text.size()) throw unreadable(position_of(text, at), "is not UTF-8");
}

}  // namespace

node_ptr read_document(std::string_view file_name, const std::string& whole, findings& to) {
    const std::uint32_t source = to.in_file(file_name);
    if (file_name.ends_with(".toml")) {
        to.error({}, "", "TOML is not supported; use YAML or JSON");
        return nullptr;
    }
    const std::string text = normalize_lines(whole);
    tree_builder tree{source};
    try {
        refuse_what_is_no_text(text);
        if (file_name.ends_with(".json")) {
            if (const auto extension = find_json_extension(text)) throw unreadable{*extension};
            read_json(text, tree);
        } else if (text.size() > max_yaml_token_bytes && base::scan_json(text)) {  // as YAML, all of it would be one value
            read_json(text, tree);
        } else {
            read_yaml(text, tree, to);
        }
    } catch (const unreadable& e) {
        tell_repeated(tree, to);
        to.error(e.at, "", e.what());
        return nullptr;
    }
    tell_repeated(tree, to);
    return tree.root();
}

std::optional<std::string> read_document_text(const std::string& path, findings& to) {
    to.in_file(path);
    const std::string too_large = "is larger than " + std::to_string(largest_file >> 20) + " MiB";
    std::error_code failed;
    if (std::filesystem::is_directory(path, failed)) {
        to.error({}, "", "cannot be read: is a directory");
        return std::nullopt;
    }
    // Before a byte is read; what has no size beforehand is cut off below.
    if (std::filesystem::is_regular_file(path, failed) && std::filesystem::file_size(path, failed) > largest_file && !failed) {
        to.error({}, "", too_large);
        return std::nullopt;
    }
    errno = 0;
    std::ifstream file{path, std::ios::binary};
    std::string text;
    char part[65536];
    while (file && text.size() <= largest_file) {
        file.read(part, sizeof part);
        text.append(part, static_cast<std::size_t>(file.gcount()));
    }
    if (!file.eof() && text.size() <= largest_file) {
        to.error({}, "", std::string{"cannot be read: "} + std::strerror(errno != 0 ? errno : EIO));
        return std::nullopt;
    }
    if (text.size() > largest_file) {
        to.error({}, "", too_large);
        return std::nullopt;
    }
    return decode_text(text, to);
}

node_ptr read_document_file(const std::string& path, findings& to) {
    const auto decoded = read_document_text(path, to);
    return decoded ? read_document(path, *decoded, to) : nullptr;
}

}  // namespace mqb::config
