#include "comparison_output.hpp"

#include "repair/syntax.hpp"

namespace mqb::sqlx {

void comparison_output::open(support::interrupter& cancellation) {
    database_ = repair::connect_for_comparison(config_, cancellation);
    records_.open(*database_);
    if (!verdicts_) verdicts_.emplace(records_);
    context_.emplace(comparison_context{host_, config_, *database_, reader_, types_, records_, *verdicts_});
}

void comparison_output::close() noexcept {
    comparison_.abandon();
    context_.reset();
    database_.reset();
}

void comparison_output::take(sdk::message_view message) {
    comparison_.take(message);
    for (const std::string& table : std::exchange(context_->used_tables, {}))
        repair::drop_own_table(*database_, table, repair::lifetime::session);
}

std::unique_ptr<mirror::compared_table> comparison_output::open_table(sdk::message_view message, const mirror::marker& first) {
    const outgoing item{0, 0, message, reader_.read(message), reader_};
    const std::string name = config_.table.has_tokens() ? names_.of(item) : std::string(std::string_view(config_.table));
    return compare_table(*context_, name, item, first);
}

}  // namespace mqb::sqlx
