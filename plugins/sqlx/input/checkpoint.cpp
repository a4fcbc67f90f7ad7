#include "checkpoint.hpp"

namespace mqb::sqlx {

namespace {

constexpr std::pair<type, std::string_view> position_tags[] = {{type::integer, "int:"},  {type::number, "number:"},
                                                               {type::boolean, "bool:"}, {type::binary, "bytes:"},
                                                               {type::null, "null:"},    {type::text, "text:"}};

std::string encode_cell(value cell) {
    const auto* const tag =
        std::find_if(position_tags, std::end(position_tags) - 1, [&](const auto& one) { return one.first == cell.kind; });
    return std::string(tag->second) + printable(cell);
}

owned_value decode_cell(std::string_view text) {
    for (const auto& [kind, tag] : position_tags) {
        if (!text.starts_with(tag)) continue;
        owned_value cell({kind, text.substr(tag.size())});
        if (kind != type::binary || cell.data.empty() || broker::decode_base64(text.substr(tag.size()), cell.data)) return cell;
    }
    throw sdk::bad_config("the saved cursor ", broker::quoted(text), " is not valid; remove it to start again");
}

}  // namespace

std::string encode_position(values cells) {
    if (cells.size() == 1) return encode_cell(cells.front());
    std::string text = "row:";
    for (const value& cell : cells) append_json_string(text += &cell == cells.data() ? '[' : ',', encode_cell(cell));
    return text + ']';
}

std::vector<owned_value> decode_position(std::string_view text) {
    std::vector<owned_value> cells;
    try {
        if (text.starts_with("row:"))
            for (const sdk::json_value& one : sdk::parse_json(text.substr(4)).items) cells.push_back(decode_cell(one.text));
    } catch (const sdk::json_error&) { cells.clear(); }
    if (cells.empty() && !text.empty()) cells.push_back(decode_cell(text));
    return cells;
}

checkpoint::place checkpoint::place_of(const config& with) {
    if (!with.checkpoint_store) return {{}, {}, derived_table_name("mqb_cursors_" + with.table)};
    const std::string& text = *with.checkpoint_store;
    place out;
    if (const auto path = support::checkpoint_path(text)) {
        if (text.starts_with("file:") || text.find('/', 1) != std::string::npos || text.ends_with(".json")) return {*path, {}, {}};
        out.table = text.substr(text.starts_with('/') ? 1 : 0);
    } else if (text.starts_with("postgres") || text.starts_with("mysql:") || text.starts_with("mariadb:")) {
        std::tie(out.url, out.table) = split_table_url(text);
    }
    if (!is_table_name(out.table) || (out.url.empty() && out.table == with.table))
        throw sdk::bad_config(
            "checkpoint_store: must be the name of another table, file:///PATH, or a postgres:// or mysql:// URL that "
            "ends in /DATABASE/TABLE");
    return out;
}

bool checkpoint::is_in_source(const config& with) {
    const place where = place_of(with);
    return with.cursor_id && where.file.empty() && where.url.empty();
}

checkpoint::checkpoint(const config& with, connection& source, support::interrupter& cancellation)
    : key_(sdk::join(with.table, ':', with.cursor_id.value_or(""))),
      source_name_(sdk::join("sqlx:", with.table, ':', with.cursor_column.value_or(""))), database_(&source) {
    const place where = place_of(with);
    if (!where.file.empty()) {
        file_.emplace(where.file, key_);
        return;
    }
    if (!where.url.empty()) {
        server_settings other;
        other.url = where.url;
        other.connect_timeout_ms = with.connect_timeout_ms;
        other.query_timeout_ms = with.query_timeout_ms;
        other.check_server();
        own_ = connect_to(other, access::write, cancellation);
        database_ = own_.get();
    }
    try {
        table_ = database_->create_table(where.table, "cursor_id VARCHAR(255) PRIMARY KEY, saved_position TEXT NOT NULL").sql_name;
    } catch (const sdk::failure& failed) {
        if (failed.answer != sdk::status::bad_config) throw;
        throw sdk::bad_config(failed.what(), "; to save the cursor elsewhere, set checkpoint_store, for example to file:///PATH");
    }
    // Losing the last update in a crash of the server only causes redeliveries.
    if (database_->language == dialect::postgres) database_->execute("SET synchronous_commit = off");
}

std::string checkpoint::load() const {
    std::optional<std::string> saved;
    if (file_)
        saved = file_->load();
    else
        database_->query(database_->sql(sdk::join("SELECT saved_position FROM ", table_, " WHERE cursor_id = ")) << value{type::text, key_},
                         [&](columns, values row) { saved = row[0].data; });
    if (!saved || !saved->starts_with('{')) return saved.value_or("");
    try {
        const sdk::json_value record = sdk::parse_json(*saved);
        const sdk::json_value *const source = record.find("source"), *const position = record.find("value");
        if (source != nullptr && position != nullptr && source->text == source_name_) return position->text;
    } catch (const sdk::json_error&) { return *saved; }  // decode_position reports it
    throw sdk::bad_config("cursor_id: the cursor ", broker::quoted(key_), " was saved for another cursor_column; choose another cursor_id");
}

void checkpoint::save(const std::string& position) const {
    std::string record = R"({"mqb_checkpoint":1,"source":)";
    append_json_string(record, source_name_);
    append_json_string(record += R"(,"value":)", position);
    record += '}';
    if (file_) return file_->save(record);
    const std::string key[] = {"cursor_id"}, others[] = {"saved_position"};
    database_->query(database_->sql(sdk::join("INSERT INTO ", table_, " (cursor_id, saved_position) VALUES ("))
                     << value{type::text, key_} << "," << value{type::text, record} << ")" << database_->upsert_clause(key, others));
}

}  // namespace mqb::sqlx
