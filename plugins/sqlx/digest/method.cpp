#include "method.hpp"

#include "dialects/dialects.hpp"

#include <mqb/base/hex.hpp>

namespace mqb::sqlx::digests {

namespace {

bool is_among(std::string_view name, std::initializer_list<std::string_view> names) {
    return std::ranges::find(names, name) != names.end();
}

// Each column's hash is the seed of the next, which costs less than half of printing the row. A random constant stands for NULL.
// The server's own hashes of most types are unsuitable: they fold 64 bits into 32, or ignore a number's sign and scale.
class postgres_method final : public method {
public:
    std::string form_of(const column& source) const override {
        const std::string& name = source.base_type;
        if (source.kind == type::array) return "text";
        if (is_among(name, {"smallint", "integer", "bigint"})) return std::string(integer_form);
        if (is_among(name, {"boolean", "bytea", "uuid"}) || name.starts_with("character(")) return name;
        if (name.starts_with("timestamp") && name.ends_with(" with time zone")) return "timestamptz_send";
        if (name.starts_with("timestamp") && name.ends_with(" without time zone")) return "timestamp_send";
        if (name == "date") return "date_send";
        if (name == "real") return "float4send";
        if (name == "double precision") return "float8send";
        return name == "bpchar" ? "bpcharsend" : "text";
    }

    std::string row_hash(columns compared) const override {
        constexpr std::size_t max_nesting = 64;
        std::vector<std::string> chains;
        for (std::size_t i = 0; i < compared.size(); ++i) {
            if (i % max_nesting == 0) chains.push_back(sdk::join("hashint4extended(", i, ", 0)"));
            chains.back() = seeded_hash(compared[i], chains.back());
        }
        return chains.size() == 1 ? chains.front() : sdk::join("hashint4extended(0, ", joined(chains, " # "), ')');
    }

    std::string bound_expression(const column& part) const override { return postgres_dialect().quote(part.name) + "::text"; }

    std::string bound_constant(const column& part, const std::string& bound) const override {
        return form_of(part) == integer_form && is_json_number(bound) ? bound : postgres_constant(bound);
    }

    // A table that was just filled has no statistics.
    std::string settings(bool has_bounds) const override {
        return sdk::join("SET LOCAL jit = off", has_bounds ? "; SET LOCAL enable_seqscan = off" : "");
    }

private:
    std::string seeded_hash(const column& source, const std::string& seed) const {
        const std::string name = postgres_dialect().quote(source.name);
        const std::string form = form_of(source);
        if (form == integer_form) return sdk::join("hashint4extended(0, coalesce(", name, "::int8, -7046029254386353187) # ", seed, ')');
        if (form == "boolean") return sdk::join("hashint4extended(coalesce(", name, "::int4, 2), ", seed, ')');
        if (form == "uuid")
            return sdk::join("uuid_hash_extended(coalesce(", name, "::uuid, 'c1f70b5e93d2e6a8047b1d39f85a62ce'), ", seed, ')');
        if (form == "bytea") return sdk::join("hash_array_extended(ARRAY[coalesce(", name, "::bytea, 'q7#Zk0~vR2^x')], ", seed, ')');
        if (form.ends_with("send"))
            return sdk::join("hash_array_extended(ARRAY[coalesce(", form, '(', name, "), 'q7#Zk0~vR2^x')], ", seed, ')');
        return sdk::join("hashtextextended(coalesce(", name, "::text, 'q7#Zk0~vR2^x') COLLATE \"C\", ", seed, ')');
    }
};

class mysql_method final : public method {
public:
    std::string form_of(const column& source) const override {
        const std::string name = source.declared_type.substr(0, source.declared_type.find_first_of("( "));
        return is_among(name, {"tinyint", "smallint", "mediumint", "int", "bigint"}) ? std::string(integer_form) : name;
    }

    // A result beyond max_allowed_packet is NULL, and must not match another.
    std::string row_hash(columns compared) const override {
        std::vector<std::string> cells;
        for (const column& source : compared)
            cells.push_back(sdk::join("IF(", mariadb_dialect().quote(source.name), " <=> NULL, 'N', ", printed(source), ')'));
        return sdk::join("CAST(CONV(LEFT(SHA2(COALESCE(CONCAT(", joined(cells, ", ',', "), "), RAND()), 256), 16), 16, 10) AS UNSIGNED)");
    }

    std::string bound_expression(const column& part) const override {
        const std::string form = form_of(part);
        const std::string name = mariadb_dialect().quote(part.name);
        if (is_among(form, {integer_form, "decimal"})) return name + " + 0";
        if (form.ends_with("binary")) return sdk::join("HEX(", name, ')');
        if (is_among(form, {"char", "varchar", "date", "datetime", "timestamp", "uuid"})) return sdk::join("CAST(", name, " AS CHAR)");
        return {};
    }

    std::string bound_constant(const column& part, const std::string& bound) const override {
        const std::string form = form_of(part);
        if (is_among(form, {integer_form, "decimal"}) && is_json_number(bound)) return bound;
        if (form.ends_with("binary") && base::from_hex(bound)) return sdk::join("X'", bound, '\'');
        return sdk::join("_utf8mb4 X'", base::to_hex(bound), '\'');
    }

private:
    // The text has no comma. The server prints a FLOAT with only six digits.
    std::string printed(const column& source) const {
        const std::string form = form_of(source);
        const std::string name = mariadb_dialect().quote(source.name);
        if (is_among(form, {integer_form, "decimal", "bit", "year"})) return sdk::join("CONCAT(", name, " + 0)");
        if (is_among(form, {"float", "double"})) return sdk::join("CONCAT(", name, " + 0e0)");
        if (is_among(form, {"date", "time", "datetime", "timestamp"})) return sdk::join("CONCAT(", name, ')');
        const std::string bytes = sdk::join("CONVERT(", name, source.collation.empty() ? ", BINARY)" : " USING utf8mb4)");
        const bool is_short = is_among(form, {"char", "varchar", "binary", "varbinary", "enum", "uuid"});
        return is_short ? sdk::join("HEX(", bytes, ')') : sdk::join("SHA2(", bytes, ", 256)");
    }
};

}  // namespace

const method* method_of(const dialect& language) {
    static const postgres_method for_postgres;
    static const mysql_method for_mysql;
    if (language == postgres_dialect()) return &for_postgres;
    return language == mariadb_dialect() ? &for_mysql : nullptr;
}

}  // namespace mqb::sqlx::digests
