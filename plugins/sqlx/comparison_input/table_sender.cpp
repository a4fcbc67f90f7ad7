#include "table_sender.hpp"

#include <mqb/base/hex.hpp>

namespace mqb::sqlx::comparing {

namespace {

digests::table_scope scope_of(connection& database, const snapshots::table_query& query) {
    const table_description table = database.require_table(table_id{query.definition.schema, query.definition.name}.text());
    digests::table_scope scope{.from = query.from.empty() ? table.sql_name : query.from, .filter = query.filter};
    for (const events::column_definition& wanted : query.definition.columns) {
        const column* const found = table.find(wanted.name);
        if (found == nullptr) throw sql_error(sdk::status::retry, "it is being altered");
        scope.compared.push_back(*found);
    }
    for (const std::size_t index : query.definition.key) scope.key.push_back(scope.compared.at(index));
    return scope;
}

}  // namespace

void outlet::send(const compared_table& table, mirror::marker content) {
    content.purpose = mirror::pass_purpose::compare;
    content.origin = origin_;
    events::table_definition whole = table.definition;
    whole.schema = table.id.schema;
    whole.name = table.id.name;
    encoder.add_marker(whole, content, next_position());
}

events::log_position outlet::next_position() {
    order_.clear();
    base::append_hex_number(order_, ++count_, 16);
    return {.text = "0/0", .order = order_, .row = count_};
}

table_sender::state table_sender::advance() {
    if (stage_ == stage::start) start();
    return stage_ == stage::digests ? exchange_digests() : send_rows();
}

snapshots::table_query table_sender::describe(const table_id& part) {
    std::optional<snapshots::table_query> query = source_.describe_table(view_.database(), part);
    if (!query) throw sdk::rejected("it was dropped or renamed during the comparison");
    return std::move(*query);
}

void table_sender::start() {
    query_ = describe(table_.parts.front().id);
    scope_ = scope_of(view_.database(), query_);
    if (table_.follows_migration || table_.definition != query_.definition) {
        table_.spans.clear();
        table_.passes = 0;
    }
    table_.definition = query_.definition;
    table_.rows_expected = 0;
    for (const snapshots::listed_table& part : table_.parts) table_.rows_expected += source_.estimate_rows(view_.database(), part.id);
    if (uses_digests_ && table_.parts.size() == 1 && !scope_.compared.empty())
        stage_ = stage::digests;
    else
        begin_pass();
}

// The source works ahead of the target's answers. It gives up when digests would save little.
table_sender::state table_sender::exchange_digests() {
    constexpr std::size_t max_unanswered = 16, max_unequal = 1000, sample = 32;
    const mirror::table_report& answer = table_.answer;
    const std::size_t unequal = answer.unequal_spans.size();
    const bool is_refused = answer.digests > 0 && !answer.takes_digests;
    if (is_refused || unequal > max_unequal || (unequal >= sample && unequal > answer.digests / 2)) {
        begin_pass();
        return state::working;
    }
    const bool has_sent_all = !digested_.empty() && digested_.back().last.empty();
    if (!has_sent_all && digested_.size() < answer.digests + max_unanswered) {
        send_digest();
        return state::working;
    }
    if (answer.digests < digested_.size()) return state::waiting;
    if (unequal == 0) return state::equal;
    if (unequal < digested_.size())
        for (const std::uint64_t index : answer.unequal_spans) table_.spans.push_back(digested_.at(index));
    begin_pass();
    return state::working;
}

// Spans grow, so that a small table has several and a large one needs few queries. Wide rows keep them short.
void table_sender::send_digest() {
    constexpr std::uint32_t min_rows = 100, max_rows = 64'000;
    constexpr milliseconds long_query{1000};
    const auto started = broker::clock::now();
    const std::optional<mirror::key_span> span = digests::next_span(view_.database(), scope_, last_digest_, span_rows_);
    if (!span) return begin_pass();
    last_digest_ = digests::compute(view_.database(), scope_, *span);
    outlet_.send(table_, last_digest_);
    digested_.push_back(*span);
    table_.rows_read += last_digest_.rows;
    const bool was_slow = broker::clock::now() - started > long_query;
    span_rows_ = std::clamp(was_slow ? span_rows_ / 2 : span_rows_ + span_rows_ / 2, min_rows, max_rows);
}

void table_sender::begin_pass() {
    pass_.kind = mirror::marker_kind::begin;
    pass_.pass = outlet_.next_position().order;
    pass_.causes = {table_.follows_migration ? mirror::pass_cause::changed_rows : mirror::pass_cause::request};
    pass_.spans = table_.spans;
    pass_.rows = table_.rows_expected;
    outlet_.send(table_, pass_);
    row_metadata_.text(mirror::pass_key, pass_.pass);
    if (table_.spans.empty()) table_.rows_read = 0;
    stage_ = stage::rows;
}

void table_sender::open_reader() {
    const std::size_t part = table_.spans.empty() ? next_range_ : 0;
    if (part > 0) query_ = describe(table_.parts[part].id);
    snapshots::table_query range = query_;
    if (!table_.spans.empty()) {
        range.filter = digests::span_condition(view_.database().language, scope_.key, {&table_.spans[next_range_], 1});
        if (!query_.filter.empty()) range.filter += sdk::join(" AND (", query_.filter, ')');
    }
    if (range.definition.key.empty()) {
        view_.open({.offset = UINT64_MAX});
        if (!view_.lock(table_.parts[part].id)) {
            view_.close();
            throw sql_error(sdk::status::retry, "it is locked or being altered");
        }
    }
    row_encoder_ = outlet_.encoder.prepare(range.definition);
    reader_.emplace(view_, range, page_);
}

table_sender::state table_sender::send_rows() {
    if (!reader_) open_reader();
    const bool has_ended = reader_.value().read({}, [&](values row, values /*key*/, bool /*is_last*/) {
        row_encoder_->add({.what = events::operation::read,
                           .after = query_.adjust ? query_.adjust(row) : row,
                           .position = outlet_.next_position(),
                           .metadata = row_metadata_.view()});
        if (table_.spans.empty()) ++table_.rows_read;
        return outlet_.has_room();
    });
    if (!has_ended) return state::working;
    if (!reader_->has_key()) view_.close();
    reader_.reset();
    ++next_range_;
    if (next_range_ < std::max(table_.spans.size(), table_.parts.size())) return state::working;
    pass_.kind = mirror::marker_kind::end;
    outlet_.send(table_, pass_);
    ++table_.passes;
    return state::sent;
}

}  // namespace mqb::sqlx::comparing
