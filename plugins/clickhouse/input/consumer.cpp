#include "consumer.hpp"

#include "responses.hpp"

#include <mqb/sdk/message_id.hpp>
#include <mqb/sdk/utf8.hpp>

namespace mqb::clickhouse {

namespace {

void log_start(sdk::host_ref host, const std::optional<std::string>& name, const row_mark& mark) {
    if (!name)
        host.info("starts at the first row, because it saves no position");
    else if (!mark.value && mark.rows == 0)
        host.info("starts at the first row, because no position is saved as \"", name.value(), '"');
    else
        host.info("continues from the saved position \"", name.value(), '"');
}

// Without FINAL, a query also returns replaced and deleted rows until they are merged. The setting `final` overrides this.
bool needs_final(query_client& client) {
    if (client.settings().common_parameters().contains("final")) return false;
    const http_client::response response = client.perform(table_queries::merging_engine(client.settings()));
    const verdict result = verdict_of(response);
    if (result == verdict::misconfigured || result == verdict::bad_data) return false;  // the reader's first query names a wrong login
    if (result != verdict::success) throw sdk::disconnected(error_text(response));
    return !response.body.empty();
}

}  // namespace

consumer::consumer(const sdk::context& context, const config& settings)
    : sdk::broker::consumer<row_receipt>(context), client_(context, settings) {
    if (!settings.group) return;
    const std::string& name = settings.group.value();
    const support::checkpoint_context place(context);
    auto storage = place.storage(settings.checkpoint_store, sdk::join(settings.table.text, ':', name));
    if (!storage) return;  // take() reports it, because `check --connect` has no state directory
    const support::checkpoint_source source{sdk::join("clickhouse:", settings.table.text, ':', settings.cursor_column),
                                            settings.common_parameters()["database"]};
    checkpoint_.emplace(place, name, std::move(storage), source, [](const std::string& text) { position::parse(text); });
}

consumer::~consumer() {
    client_.interrupt();
    stop();
}

sdk::promises consumer::promise(const config& settings) {
    sdk::promises promised;
    promised.acknowledges(sdk::settles::prefix).stable_identity();
    if (settings.group) promised.keeps_position();
    if (!settings.single_writer && settings.min_age_ms == 0) promised.clear(MQB_ACKNOWLEDGES);
    return promised;
}

sdk::status consumer::control(sdk::control_call& call) {
    if (call.name() != sdk::checkpoint_control::name) return sdk::broker::consumer<row_receipt>::control(call);
    return checkpoint_control_.start(call, [this](const sdk::checkpoint_request& request) {
        return checkpoint_ ? sdk::checkpoint_reports{checkpoint_->handle(request)} : sdk::checkpoint_reports{};
    });
}

void consumer::open() {
    client_.open();
    if (checkpoint_ && !has_opened_) {
        if (const auto text = checkpoint_->load()) settled_ = position::parse(text.value());
        saved_ = settled_.mark();
    }
    if (!has_opened_) needs_final_ = needs_final(client_);
    start_reader();
    if (!has_opened_) log_start(host(), client_.settings().group, settled_.mark());
    has_opened_ = true;
}

// A login or a table that has worked can return.
std::optional<std::string> consumer::run_query(const statement& query) {
    try {
        return client_.run(query);
    } catch (const sdk::failure& error) {
        if (has_opened_) throw sdk::disconnected(error.what());
        throw;
    }
}

void consumer::start_reader() {
    reader_ =
        std::make_unique<table_reader>(host(), client_.settings(), std::bind_front(&consumer::run_query, this), settled_, needs_final_);
}

void consumer::rewind() noexcept {
    waiting_.clear();
    reader_.reset();
    unsettled_ = 0;
    next_poll_ = {};
    ++lane_;
}

void consumer::poll(bool drains) {
    using std::chrono::milliseconds;
    if (drains || sdk::broker::clock::now() >= next_poll_) {
        if (!reader_) start_reader();
        is_at_end_ = reader_->fetch(waiting_, drains);
        flush();
        const milliseconds shortest(client_.settings().poll_interval_ms);
        const milliseconds longest = std::max(shortest, milliseconds(client_.settings().max_poll_interval_ms));
        interval_ = waiting_.empty() ? std::clamp(2 * interval_, shortest, longest) : shortest;
        next_poll_ = sdk::broker::clock::now() + (is_at_end_ ? interval_ : milliseconds(0));
    }
    hurry(std::max(milliseconds(0), std::chrono::ceil<milliseconds>(next_poll_ - sdk::broker::clock::now())));
}

void consumer::take(sdk::batch& messages, std::vector<row_receipt>& receipts, const sdk::receive_call& call) {
    if (client_.settings().group && !checkpoint_)
        throw sdk::bad_config("group: there is no state directory for the position; set checkpoint_store");
    if (waiting_.empty()) poll(call.drains());
    for (; !waiting_.empty() && messages.takes(call, waiting_.front().json.size()); waiting_.pop_front()) {
        auto& [json, mark] = waiting_.front();
        const sdk::message_id id =
            sdk::id_from_text(sdk::join(client_.settings().table.text, ':', mark.copies, ':', mark.value.value_or("null"), ':', mark.hash));
        if (!sdk::is_utf8(json)) report_binary_row(mark);
        sdk::added_message row = messages.add(json);
        row.id(id.data()).lane(lane_);
        if (!reader_->notation().empty()) row.text(types::metadata_key, reader_->notation());
        receipts.push_back({std::move(mark), lane_});
        ++unsettled_;
    }
}

void consumer::report_binary_row(const row_mark& mark) {
    host().count("rows_not_utf8", 1);
    if (std::exchange(has_reported_binary_row_, true)) return;
    host().warning("the table ", client_.settings().table.text, " has a string that is not UTF-8 at the cursor value ",
                   mark.value.value_or("null"),
                   ", so that message is not valid JSON; read a view that selects hex(COLUMN), or leave the column out of select_columns. "
                   "Such rows are counted as rows_not_utf8");
}

bool consumer::record(const row_receipt& receipt, const sdk::settle_entry&) {
    if (receipt.lane != lane_) return false;
    settled_.move_to(receipt.mark);
    --unsettled_;
    return true;
}

void consumer::give_back(const row_receipt& receipt) {
    if (receipt.lane == lane_) rewind();
}

void consumer::flush() {
    // The reader also moves without delivering a row: past rows that it has seen, and after a gap.
    if (reader_ && unsettled_ == 0 && waiting_.empty()) settled_.move_to(reader_->mark());
    if (!checkpoint_ || settled_.mark() == saved_) return;
    checkpoint_->save(settled_.text());
    saved_ = settled_.mark();
}

}  // namespace mqb::clickhouse
