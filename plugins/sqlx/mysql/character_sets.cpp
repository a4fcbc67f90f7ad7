#include "character_sets.hpp"

#include "binlog/bytes.hpp"

namespace mqb::sqlx::mysql {

character_set::character_set(connection& database, std::string name, std::size_t max_size)
    : database_(database), name_(std::move(name)), max_size_(max_size), encoding_(find_encoding()),
      extends_ascii_(!name_.starts_with("utf") && name_ != "ucs2" && name_ != "swe7") {}

character_set::encoding character_set::find_encoding() const noexcept {
    if (name_.starts_with("utf8") || name_ == "binary") return encoding::unconverted;
    if (max_size_ == 1 || name_ == "ucs2" || name_ == "utf32") return encoding::fixed_size;
    if (name_ == "utf16") return encoding::utf16_big;
    if (name_ == "utf16le") return encoding::utf16_little;
    if (name_ == "sjis" || name_ == "cp932") return encoding::shift_jis;
    if (name_ == "ujis" || name_ == "eucjpms") return encoding::euc_jp;
    return name_ == "gb18030" ? encoding::gb18030 : encoding::double_byte;
}

std::size_t character_set::character_size(std::string_view text) const noexcept {
    const auto first = static_cast<unsigned char>(text[0]);
    const auto second = static_cast<unsigned char>(text.size() > 1 ? text[1] : '\0');
    switch (encoding_) {
        case encoding::utf16_big: return (first & 0xfc) == 0xd8 ? 4 : 2;
        case encoding::utf16_little: return (second & 0xfc) == 0xd8 ? 4 : 2;
        case encoding::shift_jis: return first >= 0xa0 && first < 0xe0 ? 1 : 2;
        case encoding::euc_jp: return first == 0x8f ? 3 : 2;
        case encoding::gb18030: return second <= '9' ? 4 : 2;
        default: return max_size_;
    }
}

const std::string& character_set::translate(std::string_view character) {
    constexpr std::size_t max_translations = 1 << 16;
    const std::string key(character);
    if (const auto known = translations_.find(key); known != translations_.end()) return known->second;
    if (translations_.size() == max_translations) translations_.clear();
    const std::string encoded = printable({type::binary, character});
    statement query = database_.sql("SELECT COALESCE(CONVERT(CONVERT(FROM_BASE64(");
    query << value{type::text, encoded} << ") USING " << name_ << ") USING utf8mb4), '?')";
    return translations_.emplace(key, database_.rows(query).at(0).at(0)).first->second;
}

std::string_view character_set::to_utf8(std::string_view text, std::string& buffer) {
    const auto is_plain = [this](char byte) { return extends_ascii_ && static_cast<unsigned char>(byte) < 0x7f; };
    if (encoding_ == encoding::unconverted || std::ranges::all_of(text, is_plain)) return text;
    std::string converted;
    while (!text.empty()) {
        const bool is_single_byte = extends_ascii_ && static_cast<unsigned char>(text[0]) <= 0x80;
        const std::string_view character = text.substr(0, is_single_byte ? 1 : character_size(text));
        converted += is_plain(text[0]) ? character : translate(character);
        text.remove_prefix(character.size());
    }
    buffer = std::move(converted);
    return buffer;
}

void character_set::convert(std::string& text) { to_utf8(text, text); }

const collation& character_sets::find(std::uint64_t collation_id) {
    if (const auto known = collations_.find(collation_id); known != collations_.end()) return known->second;
    const auto look_up = [&](std::string_view name_column, std::string_view view) {
        return database_.rows(
            database_.sql(sdk::join("SELECT ", name_column, ", character_set_name, maxlen FROM information_schema.", view,
                                    " JOIN information_schema.character_sets USING (character_set_name) WHERE id = ", collation_id)));
    };
    constexpr std::uint64_t first_shared_id = 2048;  // MariaDB lists the collations that serve several character sets elsewhere
    const text_rows found = collation_id < first_shared_id ? look_up("collation_name", "collations")
                                                           : look_up("full_collation_name", "collation_character_set_applicability");
    binlog::require_valid(!found.empty(), "collation");
    const std::vector<std::string>& row = found[0];
    const std::size_t max_size = std::max<std::size_t>(1, broker::number_in<std::size_t>(row.at(2)).value_or(1));
    character_set& characters = sets_.try_emplace(row[1], database_, row[1], max_size).first->second;
    return collations_.emplace(collation_id, collation{row[0], characters}).first->second;
}

}  // namespace mqb::sqlx::mysql
