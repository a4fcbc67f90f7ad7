#include "table_rows.hpp"

namespace mqb::sqlx {

std::vector<std::string> identifying_key(connection& database, const table_description& table) {
    if (database.language.has_heirs(database, table)) return {};
    std::vector<std::string> key;
    for (const std::string& name : table.primary_key) {
        const column* const part = table.find(name);
        if (part == nullptr || part->is_nullable) return {};
        key.push_back(database.language.quote(name));
    }
    return key;
}

table_rows::table_rows(sdk::host_ref host, const config& settings)
    : host_(host), settings_(settings), payload_encoder_(settings.timestamps == timestamp_format::rfc3339),
      identity_encoder_(payload_encoder_) {
    if (settings.connect_record) connect_encoder_.emplace(host, settings);
}

void table_rows::open(connection& database, table_description table, std::string_view omitted) {
    database_ = &database;
    omitted_ = omitted;
    adopt(std::move(table));
    if (!settings_.portable_values) use_server_formats();
}

void table_rows::use_server_formats() {
    const bool has_ambiguous_intervals = database_->language.use_server_interval_style(*database_);
    const bool pads_chars = database_->language.use_server_char_padding(*database_);
    for (const column& source : table_.columns) {
        std::string_view problem;
        if (has_ambiguous_intervals && source.base_type.starts_with("interval"))
            problem = "in the style sql_standard, whose negative values other servers misread; set portable_values: true";
        else if (pads_chars && source.base_type.starts_with("char("))
            problem = "with trailing spaces, because the server's sql_mode has PAD_CHAR_TO_FULL_LENGTH; set portable_values: true";
        if (!problem.empty() && !std::exchange(has_warned_of_format_, true))
            host_.warning("the column ", broker::quoted(source.name), " is read ", problem);
    }
}

void table_rows::warn_of_json_null(columns names, values row) {
    for (std::size_t i = 0; i < row.size() && !has_warned_of_json_null_; ++i) {
        if (row[i].kind != type::json) continue;
        if (!base::trim(row[i].data).starts_with("null")) continue;
        has_warned_of_json_null_ = true;
        host_.warning("the column ", broker::quoted(names[i].name),
                      " holds a JSON null, which an SQL output stores as NULL; a capture with `consume: snapshot` keeps the two apart, as "
                      "does source_types");
    }
}

void table_rows::adopt(table_description table) {
    table_ = std::move(table);
    described_.restart();
    invisible_.clear();
    if (connect_encoder_) connect_encoder_->adopt(database_->language, table_);
    if (settings_.select_query) return;
    for (const column& source : table_.columns) {
        if (source.is_invisible) invisible_.push_back(database_->language.quote(source.name));
        const bool is_encoded_bit =
            source.kind == type::binary && source.base_type.starts_with("bit(") && settings_.bits != bit_format::number;
        if (is_encoded_bit && !connect_encoder_ && !std::exchange(has_warned_of_bits_, true))
            host_.warning("the BIT column ", broker::quoted(source.name),
                          " is read as base64; set `bits: number` for numbers and booleans");
    }
}

// A query that names a dropped column would fail the route.
void table_rows::refresh() {
    if (connect_encoder_) return adopt(database_->require_table(settings_.table));
    if (!database_->language.traits.has_invisible_columns) return;
    if (!invisible_.empty() || described_.is_due(std::chrono::seconds(1))) adopt(database_->require_table(settings_.table));
}

std::string table_rows::all_columns() const { return invisible_.empty() ? "t.*" : "t.*, t." + joined(invisible_, ", t."); }

owned_value table_rows::comparable(std::string_view name, const owned_value& cell) const {
    const dialect& language = database_->language;
    const auto source = std::ranges::find(table_.columns, name, [&](const column& other) { return language.quote(other.name); });
    return source == table_.columns.end() ? cell : language.comparable(*database_, table_, *source, cell);
}

// SQLite allows NULL in a primary key, and sorts it first.
void table_rows::append_after(statement& query, std::span<const std::string> order, std::span<const owned_value> position) {
    bounds_.clear();
    for (std::size_t i = 0; i < position.size(); ++i) bounds_.push_back(comparable(order[i], position[i]));
    query << "t." << order.front() << (bounds_.size() > 1 ? " >= " : " > ") << bounds_.front().view();
    if (bounds_.size() == 1) return;
    const bool has_null = std::ranges::count(bounds_, type::null, &owned_value::kind) > 0;
    if (query.language->traits.indexes_row_comparisons && !has_null) {
        query << " AND (t." << joined(order, ", t.") << ") > (";
        for (const owned_value& bound : bounds_) query << (&bound == bounds_.data() ? "" : ",") << bound.view();
        query << ")";
        return;
    }
    for (std::size_t i = 0; i < bounds_.size(); ++i) {
        const value bound = bounds_[i].view();
        query << " AND (t." << order[i];
        if (bound.is_null())
            query << " IS NOT NULL OR t." << order[i] << " IS NULL";
        else
            query << " > " << bound << " OR t." << order[i] << " = " << bound;
    }
    query << " AND 1 = 0" << std::string(bounds_.size(), ')');
}

std::string_view table_rows::encode_with(row_encoder& encoder, columns names, values row) const {
    encoder.clear();
    for (std::size_t i = 0; i < row.size(); ++i)
        if (omitted_.empty() || names[i].name != omitted_) encoder.add(names[i].name, row[i]);
    return encoder.finish();
}

std::string_view table_rows::encode(columns names, values row) {
    if (connect_encoder_) {
        identity_ = connect_encoder_->encode(names, row.first(row.size() - invisible_.size()));
        return identity_;
    }
    if (settings_.source_types)
        types_.follow(database_->language, names, row, omitted_);
    else
        warn_of_json_null(names, row);
    const std::string_view payload = encode_with(payload_encoder_, names, row);
    const values printed = database_->library_row();
    const bool needs_own_row = !printed.empty() || !invisible_.empty();
    if (needs_own_row) encode_with(identity_encoder_, names, (printed.empty() ? row : printed).first(row.size() - invisible_.size()));
    identity_ = (needs_own_row ? identity_encoder_ : payload_encoder_).identity();
    return payload;
}

}  // namespace mqb::sqlx
