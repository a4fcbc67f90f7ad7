#include "digest.hpp"

#include "method.hpp"

#include <mqb/base/hex.hpp>

namespace mqb::sqlx::digests {

namespace {

const method& required_method(const dialect& language) {
    const method* const found = method_of(language);
    if (found == nullptr) throw sdk::rejected(language.traits.name, " cannot compare ranges of keys");
    return *found;
}

// The beginning of each digest.
std::string signature_of(const dialect& language, const table_scope& table) {
    std::string forms;
    for (const column& source : table.compared) forms += required_method(language).form_of(source) + ';';
    return sdk::join(language.traits.name, '/', base::to_hex(content_id(forms)), '/');
}

bool has_integer_key(const dialect& language, const table_scope& table) {
    return std::ranges::all_of(table.key, [&](const column& part) { return required_method(language).form_of(part) == integer_form; });
}

bool is_bounded(const mirror::key_span& span) { return !span.after.empty() || !span.last.empty(); }

// `relation` is > or <=.
std::string bound_condition(const dialect& language, columns key, std::string_view prefix, std::string_view relation,
                            std::span<const std::string> bound) {
    if (bound.empty()) return "true";
    if (bound.size() != key.size()) throw sdk::rejected("a range does not fit the table's key");
    std::vector<std::string> names;
    std::vector<std::string> constants;
    for (std::size_t i = 0; i < key.size(); ++i) {
        names.push_back(sdk::join(prefix, language.quote(key[i].name)));
        constants.push_back(required_method(language).bound_constant(key[i], bound[i]));
    }
    if (language.traits.indexes_row_comparisons) return sdk::join('(', joined(names), ") ", relation, " (", joined(constants), ')');
    std::string condition = sdk::join(names.back(), ' ', relation, ' ', constants.back());
    for (std::size_t i = key.size() - 1; i-- > 0;)
        condition =
            sdk::join('(', names[i], ' ', relation[0], ' ', constants[i], " OR ", names[i], " = ", constants[i], " AND ", condition, ')');
    return condition;
}

std::vector<std::string> query_span(connection& database, const table_scope& table, const mirror::key_span& span, std::string_view selected,
                                    std::string_view order = {}) {
    statement query = database.sql("SELECT ");
    query << selected << " FROM " << table.from << " t WHERE " << span_condition(database.language, table.key, {&span, 1});
    if (!table.filter.empty()) query << " AND (" << table.filter << ")";
    query << order;
    const std::string settings = required_method(database.language).settings(is_bounded(span));
    text_rows rows;
    database.transaction([&] {
        if (!settings.empty()) database.execute(settings);
        rows = database.rows(query);
    });
    return rows.empty() ? std::vector<std::string>() : std::move(rows.front());
}

// Where most integers are keys, the next bound needs no query.
std::optional<mirror::key_span> next_dense_span(const mirror::marker& previous, std::uint32_t rows) {
    if (previous.spans.empty() || previous.spans.front().after.size() != 1) return {};
    const mirror::key_span& span = previous.spans.front();
    const auto after = broker::number_in<std::int64_t>(span.after.front());
    const auto last = broker::number_in<std::int64_t>(span.last.at(0));
    if (!after || !last || *after < 0 || *last > INT64_MAX - rows) return {};
    if (static_cast<std::uint64_t>(*last - *after) > 2 * previous.rows) return {};
    return mirror::key_span{span.last, {std::to_string(*last + rows)}};
}

std::optional<mirror::key_span> whole_table_span(connection& database, const table_scope& table) {
    const bool is_large = !query_span(database, table, {}, "1", " LIMIT 1 OFFSET 500000").empty();
    return is_large ? std::nullopt : std::optional(mirror::key_span{});
}

}  // namespace

std::string span_condition(const dialect& language, columns key, std::span<const mirror::key_span> spans, std::string_view prefix) {
    std::vector<std::string> conditions;
    for (const mirror::key_span& span : spans) {
        const std::string lower = bound_condition(language, key, prefix, ">", span.after);
        const std::string upper = bound_condition(language, key, prefix, "<=", span.last);
        conditions.push_back(sdk::join(lower, " AND ", upper));
    }
    return conditions.empty() ? "(true)" : sdk::join('(', joined(conditions, " OR "), ')');
}

mirror::marker compute(connection& database, const table_scope& table, const mirror::key_span& span) {
    const std::string hash = required_method(database.language).row_hash(table.compared);
    const std::vector<std::string> totals = query_span(database, table, span, sdk::join("count(*), sum(", hash, ')'));
    return {.kind = mirror::marker_kind::digest,
            .spans = {span},
            .digest = signature_of(database.language, table) + totals.at(1),
            .rows = broker::number_in<std::uint64_t>(totals.at(0)).value()};
}

// The spans must hold each row of the target once. A NULL is in none. If the target orders the bounds differently, some spans overlap,
// and at least one is reversed and therefore empty.
match compare(connection& database, const table_scope& table, const mirror::marker& digest) {
    if (method_of(database.language) == nullptr || digest.spans.size() != 1) return match::unusable;
    if (!digest.digest.starts_with(signature_of(database.language, table))) return match::unusable;
    const mirror::key_span& span = digest.spans.front();
    if (is_bounded(span) && std::ranges::any_of(table.key, &column::is_nullable)) return match::unusable;
    try {
        const mirror::marker own = compute(database, table, span);
        const bool may_be_reversed = own.rows == 0 && !span.after.empty() && !span.last.empty();
        if (may_be_reversed && !has_integer_key(database.language, table)) return match::unusable;
        return own.rows == digest.rows && own.digest == digest.digest ? match::equal : match::unequal;
    } catch (const sdk::failure& error) {
        if (error.answer == sdk::status::disconnected) throw;
        return match::unusable;
    }
}

std::optional<mirror::key_span> next_span(connection& database, const table_scope& table, const mirror::marker& previous,
                                          std::uint32_t rows) {
    std::vector<std::string> bounds;
    std::vector<std::string> order;
    for (const column& part : table.key) {
        bounds.push_back(required_method(database.language).bound_expression(part));
        order.push_back("t." + database.language.quote(part.name));
        if (bounds.back().empty() || part.is_nullable) return whole_table_span(database, table);
    }
    if (bounds.empty()) return whole_table_span(database, table);
    if (has_integer_key(database.language, table))
        if (auto dense = next_dense_span(previous, rows)) return dense;
    mirror::key_span span;
    if (!previous.spans.empty()) span.after = previous.spans.front().last;
    // The subquery keeps the server from printing the keys that it skips.
    const std::string selected = sdk::join(joined(bounds), " FROM (SELECT ", joined(order));
    span.last = query_span(database, table, span, selected, sdk::join(" ORDER BY ", joined(order), " LIMIT 1 OFFSET ", rows - 1, ") b"));
    return span;
}

}  // namespace mqb::sqlx::digests
