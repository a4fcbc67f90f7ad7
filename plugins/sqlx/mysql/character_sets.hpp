// Converts text from the server's character sets to UTF-8. Errors: as for connection.
#pragma once

#include "sql/connection.hpp"

#include <map>
#include <unordered_map>

namespace mqb::sqlx::mysql {

// The server converts each character when it first occurs, so the result equals that of a query. Its tables differ from iconv's.
class character_set {
public:
    character_set(connection& database, std::string name, std::size_t max_size);

    std::size_t max_character_size() const noexcept { return max_size_; }
    // Returns `text` itself, or the converted text in `buffer`.
    std::string_view to_utf8(std::string_view text, std::string& buffer);
    void convert(std::string& text);

private:
    enum class encoding : std::uint8_t { unconverted, fixed_size, utf16_big, utf16_little, shift_jis, euc_jp, gb18030, double_byte };

    encoding find_encoding() const noexcept;
    std::size_t character_size(std::string_view text) const noexcept;
    const std::string& translate(std::string_view character);

    connection& database_;
    std::string name_;
    std::size_t max_size_;
    std::unordered_map<std::string, std::string> translations_;
    encoding encoding_;
    bool extends_ascii_;
};

struct collation {
    std::string name;
    character_set& characters;
};

class character_sets {
public:
    // The connection must outlive it.
    explicit character_sets(connection& database) noexcept : database_(database) {}

    // Throws binlog::unreadable for an id that the server does not know.
    const collation& find(std::uint64_t collation_id);

private:
    connection& database_;
    std::map<std::string, character_set> sets_;
    std::map<std::uint64_t, collation> collations_;
};

}  // namespace mqb::sqlx::mysql
