#include "table_statements.hpp"

namespace mqb::sqlx {

namespace {

std::size_t named_column(const table_description& table, std::string_view name, std::string_view explanation) {
    const column* const found = table.find(name);
    if (found == nullptr) throw sdk::bad_config("the table ", table.sql_name, " has no column ", broker::quoted(name), explanation);
    return static_cast<std::size_t>(found - table.columns.data());
}

// MySQL gives an omitted ENUM its first label.
bool needs_value(const column& target) {
    return !target.is_nullable && !target.has_default && !target.is_generated && !target.declared_type.starts_with("enum(");
}

// The primary key, or else a unique index that admits no NULL.
std::vector<std::string> own_key_of(const table_description& table) {
    if (!table.primary_key.empty()) return table.primary_key;
    const auto is_mandatory = [&](const std::string& name) {
        const column* const found = table.find(name);
        return found != nullptr && !found->is_nullable;
    };
    for (const std::vector<std::string>& names : table.unique_keys)
        if (std::ranges::all_of(names, is_mandatory)) return names;
    return {};
}

bool has_unique_index_on(const table_description& table, const std::vector<std::string>& names) {
    return std::ranges::any_of(table.unique_keys, [&](const auto& unique) { return std::ranges::is_permutation(unique, names); });
}

std::vector<std::string> configured_key_of(const table_description& table, const config& options) {
    std::vector<std::string> names = options.key_columns();
    const column* const namesake = table.find("auto");
    const bool is_auto = names.size() == 1 && names[0] == "auto" && !(namesake && has_unique_index_on(table, {namesake->name}));
    if (is_auto) names = own_key_of(table);
    if (names.empty()) throw sdk::bad_config("key: the table ", table.sql_name, " has no primary key");
    for (std::string& name : names) name = table.columns[named_column(table, name, ", which key names")].name;
    if (!has_unique_index_on(table, names))
        throw sdk::bad_config("key: the table ", table.sql_name, " has no primary key or unique index on exactly (", joined(names), ')');
    return names;
}

// Writes one statement, and notes which cell each of its parameters takes.
class shape_builder {
public:
    shape_builder(const target_table& table, const dialect& language, const table_row& row, const table_row& old_row)
        : table_(table), row_(row), old_row_(old_row), text_(language), language_(language) {}

    row_shape build(row_action action, bool uses_copy) && {
        switch (action) {
            case row_action::insert: insert(uses_copy); break;
            case row_action::insert_missing: insert_missing(); break;
            case row_action::update:
                update(false);
                where_key(row_age::current);
                and_not_newer();
                break;
            case row_action::move: move(); break;
            case row_action::remove_old:
                text_ << "DELETE FROM " << own_rows();
                where_key(row_age::old);
                and_not_key(row_age::current);
                break;
            case row_action::remove:
                text_ << "DELETE FROM " << own_rows();
                where_key(row_age::current);
                and_not_newer();
                break;
            case row_action::remove_all: text_ << "DELETE FROM " << own_rows(); break;
            case row_action::find:
                text_ << "SELECT 1 FROM " << own_rows();
                where_key(row_age::current);
                break;
            case row_action::save: save(row_age::current); break;
            case row_action::save_old: save(row_age::old); break;
            case row_action::save_all: text_ << table_.saving; break;
            case row_action::find_equal:
                text_ << "SELECT 1 FROM " << own_rows();
                where_one_equal();
                break;
            case row_action::find_second_equal:
                text_ << "SELECT 1 FROM " << own_rows();
                where_one_equal(" LIMIT 1 OFFSET 1");
                break;
            case row_action::update_equal:
                update(false);
                where_one_equal();
                break;
            case row_action::remove_equal:
                text_ << "DELETE FROM " << own_rows();
                where_one_equal();
                break;
        }
        shape_.head = std::move(text_.sql);
        return std::move(shape_);
    }

private:
    std::string own_rows() const { return (table_.excludes_heirs ? "ONLY " : "") + table_.sql_name; }
    std::string name(std::size_t index) const { return language_.quote(table_.columns[index].name); }

    void bind(std::size_t index, row_age age) {
        text_ << value{};
        shape_.parameters.push_back({index, age});
    }

    std::vector<std::size_t> written_columns() const {
        std::vector<std::size_t> indexes;
        for (std::size_t index = 0; index < table_.columns.size(); ++index)
            if (row_.has(index)) indexes.push_back(index);
        return indexes;
    }

    void insert(bool uses_copy) {
        const std::vector<std::size_t> indexes = written_columns();
        for (const std::size_t index : indexes) shape_.parameters.push_back({index, row_age::current});
        if (uses_copy && table_.key.empty()) {
            shape_.kind = row_shape::form::copy;
            text_ << "COPY " << table_with_columns(language_, table_, indexes) << " FROM STDIN";
            return;
        }
        shape_.kind = row_shape::form::multi;
        text_ << insert_into(language_, table_, indexes) << " VALUES ";
        if (!table_.key.empty()) shape_.tail = upsert_clause(indexes);
    }

    std::string upsert_clause(std::span<const std::size_t> indexes) const {
        std::vector<std::string> key, exact_key, others;
        key.reserve(table_.key.size());
        for (const std::size_t index : table_.key) key.push_back(name(index));
        exact_key.reserve(table_.exact_key.size());
        for (const std::size_t index : table_.exact_key) exact_key.push_back(name(index));
        for (const std::size_t index : indexes)
            if (!table_.is_key(index) && !table_.columns[index].is_always_identity) others.push_back(name(index));
        return language_.checked_upsert_clause(table_.sql_name, key, exact_key, others, table_.version ? name(table_.version.value()) : "");
    }

    void insert_missing() {
        std::vector<std::size_t> indexes = written_columns();
        const std::string upsert = upsert_clause(indexes);  // another writer may insert the key meanwhile
        for (const std::size_t index : table_.required)
            if (language_.traits.checks_columns_without_rows && !row_.has(index)) indexes.push_back(index);
        text_ << insert_into(language_, table_, indexes);
        for (const std::size_t index : indexes) {
            text_ << (index == indexes.front() ? " SELECT " : ", ");
            if (row_.has(index))
                bind(index, row_age::current);
            else
                text_ << "NULL";
        }
        text_ << language_.text.dummy_table << " WHERE NOT EXISTS (SELECT 1 FROM " << own_rows();
        where_key(row_age::current);
        text_ << ")" << upsert;
    }

    // With nothing to assign, there is no statement.
    void update(bool assigns_key) {
        text_ << "UPDATE " << own_rows();
        for (const std::size_t index : written_columns()) {
            if (table_.columns[index].is_always_identity || (table_.is_key(index) && !assigns_key)) continue;
            text_ << (shape_.parameters.empty() ? " SET " : ", ") << name(index) << " = ";
            bind(index, row_age::current);
        }
        if (shape_.parameters.empty()) shape_.kind = row_shape::form::none;
    }

    // MySQL lets an UPDATE read its own table only through a derived table.
    void move() {
        update(true);
        where_key(row_age::old);
        and_not_newer();
        text_ << " AND 0 = (SELECT n FROM (SELECT COUNT(*) AS n FROM " << own_rows();
        where_key(row_age::current);
        and_not_key(row_age::old);
        text_ << ") taken)";
    }

    void save(row_age age) {
        text_ << table_.saving << " AND ";
        compare_key(age);
    }

    void compare_key(row_age age) {
        for (const std::size_t index : table_.key) {
            text_ << (index == table_.key.front() ? "(" : " AND ") << name(index) << " = ";
            bind(index, age);
        }
        for (const std::size_t index : table_.exact_key) {
            const auto [before, after] = language_.exact_comparison(table_.columns[index]);
            const bool drops_padding = table_.columns[index].declared_type.starts_with("char(");
            text_ << " AND " << before << (drops_padding ? "RTRIM(" : "");
            bind(index, age);
            text_ << (drops_padding ? ")" : "") << after;
        }
        text_ << ")";
    }

    void where_key(row_age age) {
        text_ << " WHERE ";
        compare_key(age);
    }

    void and_not_key(row_age age) {
        text_ << " AND NOT ";
        compare_key(age);
    }

    void and_not_newer() {
        if (!table_.version || !row_.has(table_.version.value())) return;
        const std::size_t index = table_.version.value();
        text_ << " AND (" << name(index) << " IS NULL OR " << name(index) << " <= ";
        bind(index, row_age::current);
        text_ << ")";
    }

    void where_one_equal(std::string_view limit = " LIMIT 1") {
        const std::string_view address = language_.text.row_address;
        const bool has_subquery = !address.empty();
        if (has_subquery) text_ << " WHERE (" << address << ") = (SELECT " << address << " FROM " << own_rows();
        std::string_view separator = " WHERE ";
        for (std::size_t index = 0; index < table_.columns.size(); ++index) {
            if (!old_row_.has(index)) continue;
            const auto [before, after] = language_.exact_comparison(table_.columns[index]);
            text_ << std::exchange(separator, " AND ") << before;
            bind(index, row_age::old);
            text_ << after;
        }
        text_ << limit << (has_subquery ? ")" : "");
    }

    const target_table& table_;
    const table_row &row_, &old_row_;
    statement text_;
    row_shape shape_{row_shape::form::single, {}};
    const dialect& language_;
};

}  // namespace

target_table::target_table(table_description description, const config& options, bool defaults_to_own_key)
    : table_description(std::move(description)), prefers_own_key(defaults_to_own_key) {
    if (!options.columns)
        payload = named_column(*this, "payload", "; set `columns: auto` to write JSON fields to the columns of the same names");
    if (options.extra_column) extra = named_column(*this, options.extra_column.value(), ", which extra_column names");
    if (options.key || prefers_own_key)
        for (const std::string& name : options.key ? configured_key_of(*this, options) : own_key_of(*this))
            key.push_back(named_column(*this, name, ""));
    for (std::size_t index = 0; index < columns.size(); ++index)
        if (needs_value(columns[index])) required.push_back(index);
    if (!options.version_column) return;
    const std::size_t index = named_column(*this, options.version_column.value(), ", which version_column names");
    if (is_key(index) || index == extra || columns[index].is_generated)
        throw sdk::bad_config("version_column: must not be a column of the key, a generated column or extra_column");
    version = index;
}

void target_table::prefer_key(const std::vector<std::string>& names) {
    if (names.empty() || !has_unique_index_on(*this, names)) return;
    key.clear();
    for (const std::string& name : names) key.push_back(named_column(*this, name, ""));
}

std::vector<column> target_table::key_columns() const {
    std::vector<column> members;
    members.reserve(key.size());
    for (const std::size_t index : key) members.push_back(columns[index]);
    return members;
}

void table_row::clear(std::size_t column_count) {
    presence.assign(column_count, '\0');
    cells.resize(column_count);
    scratch.resize(column_count);
}

void table_row::set(std::size_t index, value cell) {
    presence[index] = 1;
    cells[index] = cell;
}

const std::shared_ptr<const row_shape>& table_statements::shape(row_action action, const table_row& row, const table_row& old_row) {
    constexpr std::size_t max_shapes = 256;
    signature_.assign(1, static_cast<char>(action)).append(row.presence);
    if (action >= row_action::find_equal) signature_ += old_row.presence;
    if (const auto known = shapes_.find(signature_); known != shapes_.end()) return known->second;
    if (shapes_.size() >= max_shapes) shapes_.clear();
    row_shape built = shape_builder(*table_, language_, row, old_row).build(action, uses_copy_);
    built.table = table_;
    return shapes_.emplace(signature_, std::make_shared<const row_shape>(std::move(built))).first->second;
}

std::string table_statements::permission_probe() const {
    const auto writable = std::ranges::find(table_->columns, false, &column::is_generated);
    if (writable == table_->columns.end()) throw sdk::bad_config("the table ", table_->sql_name, " has no column that can be written");
    const std::size_t index = table_->payload.value_or(static_cast<std::size_t>(writable - table_->columns.begin()));
    return sdk::join(insert_into(language_, *table_, {&index, 1}), " SELECT NULL", language_.text.dummy_table, " WHERE 1 = 0");
}

}  // namespace mqb::sqlx
