#include "stream_order.hpp"

#include "catalog.hpp"

#include <sstream>

namespace mqb::sqlx {

namespace {

template <class Number>
void append_sortable(std::string& text, Number number) {
    char digits[2 * sizeof number];
    const char* const end = std::to_chars(digits, std::end(digits), number, 16).ptr;
    const auto count = static_cast<std::size_t>(end - digits);
    text.append(sizeof digits - count, '0').append(digits, count);
}

}  // namespace

// Each line of a history has a timeline, the LSN of its end and a comment.
stream_order::stream_order(postgres& replication, std::uint32_t timeline) : timeline_(timeline) {
    if (timeline <= 1) return;
    std::stringstream history;
    try {
        replication.simple_query(sdk::join("TIMELINE_HISTORY ", timeline), [&](columns, values row) { history << row.back().data; });
    } catch (const sql_error& error) {
        const bool is_unknown = has_sqlstate(error, "58P01") || error.answer == sdk::status::bad_config;
        if (!is_unknown) throw;  // a restored server may lack the file, and a hosted one may withhold it
    }
    for (std::string line; std::getline(history, line);) {
        std::uint32_t earlier = 0;
        std::string end;
        std::istringstream(line) >> earlier >> end;
        if (const std::optional<lsn> position = parse_lsn(end)) earlier_timelines_.emplace(*position, earlier);
    }
}

std::uint32_t stream_order::timeline_at(lsn position) const {
    const auto earlier = earlier_timelines_.upper_bound(position);
    return earlier == earlier_timelines_.end() ? timeline_ : earlier->second;
}

std::string stream_order::before(lsn position) const {
    std::string text;
    append_sortable(text, timeline_at(position));
    append_sortable(text, position);
    return text + '0';
}

void stream_order::begin_transaction(lsn commit) {
    text_ = before(commit);
    text_.back() = '1';
    transaction_size_ = text_.size();
    last_change_ = 0;
}

// A logical message has the LSN of its end, which the next change can share.
std::string_view stream_order::next_change(lsn position) {
    ordinal_ = position > last_change_ ? 0 : ordinal_ + 1;
    last_change_ = std::max(last_change_, position);
    text_.resize(transaction_size_);
    append_sortable(text_, last_change_);
    append_sortable(text_, ordinal_);
    return text_;
}

}  // namespace mqb::sqlx
