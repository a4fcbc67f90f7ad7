// Recognises credentials by the names of headers, metadata, query parameters and settings.
#pragma once

#include <mqb/base/text.hpp>

namespace mqb::base {

// The uses differ in what a false match costs.
enum class credential_use : unsigned {
    // Headers and query parameters that HTTP endpoints keep from messages. A false match loses data such as `page_token`, and the
    // identities of saved positions depend on the result, so this set is narrow and fixed. `_` counts as `-`.
    forwarded = 1,
    // Metadata that is shown to an operator. A false match only hides a value. Here and in the next use, `-` and `_` are ignored.
    shown = 2,
    // Query parameters in such metadata, where short names such as `key` are credentials too.
    shown_parameter = 4,
    // Settings that an importer replaces with variables. A false match only adds a variable, so a part of the name is enough.
    imported = 8,
};

namespace credential_table {

enum match_kind { whole, ending, part };
enum use_set : unsigned { forwarded = 1, shown = 2 | 4, shown_parameter = 4, imported = 8 };  // bits of credential_use

struct credential_word {
    std::string_view text;
    match_kind match;
    unsigned uses;
};

inline constexpr credential_word credential_words[] = {
    {"authorization", ending, forwarded | shown},
    {"password", ending, forwarded | shown},
    {"secret", ending, forwarded | shown},
    {"api-key", ending, forwarded | shown},
    {"auth-key", ending, forwarded | shown},
    {"access-key", ending, forwarded | shown},
    {"secret-key", ending, forwarded | shown},
    {"private-key", ending, forwarded | shown},
    {"functions-key", ending, forwarded | shown},
    {"subscription-key", ending, forwarded | shown},
    {"apikey", ending, forwarded},

    // Cursors and checksums also end in "token" and "signature", so only these are not forwarded.
    {"token", whole, forwarded},
    {"passwd", whole, forwarded},
    {"jwt", whole, forwarded},
    {"sig", whole, forwarded | shown_parameter},
    {"access-token", ending, forwarded},
    {"accesstoken", ending, forwarded},
    {"api-token", ending, forwarded},
    {"auth-token", ending, forwarded},
    {"authtoken", ending, forwarded},
    {"id-token", ending, forwarded},
    {"private-token", ending, forwarded},
    {"refresh-token", ending, forwarded},
    {"security-token", ending, forwarded},
    {"session-token", ending, forwarded},
    {"amz-signature", ending, forwarded},
    {"jwt-assertion", ending, forwarded},

    {"token", ending, shown},
    {"passwd", ending, shown},
    {"jwt", ending, shown},
    {"cookie", ending, shown},
    {"credential", ending, shown},
    {"credentials", ending, shown},
    {"signature", ending, shown_parameter},
    {"key", whole, shown_parameter},
    {"auth", whole, shown_parameter},

    {"pass", part, imported},
    {"pwd", part, imported},
    {"secret", part, imported},
    {"token", part, imported},
    {"apikey", part, imported},
    {"api_key", part, imported},
    {"credential", part, imported},
    {"authmechanismproperties", part, imported},
};

// It runs for each header of each request, so it compares in place.
inline bool is_forwarded_credential(std::string_view name) noexcept {
    if (name.empty()) return false;
    const char last = to_lower(name.back());
    for (const credential_word& word : credential_words) {
        if ((word.uses & forwarded) == 0) break;  // those rows come first
        if (word.text.back() != last || name.size() < word.text.size()) continue;
        if (word.match == whole && name.size() != word.text.size()) continue;
        std::string_view rest = word.text;
        for (const char character : name.substr(name.size() - word.text.size()))
            if (!take_character(rest, character == '_' ? '-' : to_lower(character))) break;
        if (rest.empty()) return true;
    }
    return false;
}

inline std::string without_separators(std::string_view name) {
    std::string letters;
    for (const char character : name)
        if (character != '-' && character != '_') letters += to_lower(character);
    return letters;
}

}  // namespace credential_table

// Letter case does not matter.
inline bool is_credential_name(std::string_view name, credential_use use) {
    using namespace credential_table;
    if (use == credential_use::forwarded) return is_forwarded_credential(name);
    const auto fold = use == credential_use::imported ? lower_case : without_separators;
    const std::string letters = fold(name);
    if (use != credential_use::imported && letters.ends_with("resumetoken")) return false;  // a position, which an operator needs
    for (const credential_word& word : credential_words) {
        if ((word.uses & static_cast<unsigned>(use)) == 0) continue;
        const std::string wanted = fold(word.text);
        if (word.match == whole && letters == wanted) return true;
        if (word.match == ending && letters.ends_with(wanted)) return true;
        if (word.match == part && letters.find(wanted) != std::string::npos) return true;
    }
    return false;
}

}  // namespace mqb::base
