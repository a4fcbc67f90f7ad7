#include "loose_json.hpp"

#include "value_text.hpp"

#include <mqb/base/decimal.hpp>
#include <mqb/base/hex.hpp>
#include <mqb/sdk/text.hpp>

namespace mqb::changes {

namespace {

// `text` starts with a quote. Returns the size of that string.
std::size_t copy_loose_string(std::string& json, std::string_view text) {
    json += '"';
    bool is_escaped = false;
    for (std::size_t i = 1; i < text.size(); ++i) {
        if (static_cast<unsigned char>(text[i]) < ' ')
            json += sdk::join("\\u00", base::to_hex(text.substr(i, 1), base::letter_case::upper));
        else
            json += text[i];
        if (text[i] == '"' && !is_escaped) return i + 1;
        is_escaped = text[i] == '\\' && !is_escaped;
    }
    return text.size();
}

std::string with_words_wrapped(std::string_view text, std::string_view opening, std::string_view closing) {
    constexpr std::string_view punctuation = "{}[],: \t\r\n";
    std::string json;
    while (!text.empty()) {
        if (text.front() == '"') {
            text.remove_prefix(copy_loose_string(json, text));
            continue;
        }
        const bool is_punctuation = punctuation.find(text.front()) != std::string_view::npos;
        const std::string_view word = text.substr(0, is_punctuation ? 1 : text.find_first_of("}], \t\r\n"));
        if (is_punctuation || word == "null" || word == "true" || word == "false" || base::is_json_number(word))
            json += word;
        else
            json += sdk::join(opening, word, closing);
        text.remove_prefix(word.size());
    }
    return json;
}

}  // namespace

std::string json_of_header(std::string_view text) { return with_words_wrapped(text, "\"", "\""); }
std::string json_of_document(std::string_view text) {
    return with_words_wrapped(base::without_byte_order_mark(text), R"({"$numberDouble":")", "\"}");
}

json::node read_key(json::document_pool& documents, std::string_view key) {
    const bool resembles_object = key.starts_with("{\"") && key.ends_with('}');
    return resembles_object ? documents.read(key, "the key") : documents.try_read(key);
}

}  // namespace mqb::changes
