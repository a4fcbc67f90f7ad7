#include "insert_batch.hpp"

#include "changes/markers.hpp"
#include "responses.hpp"
#include "table_changes.hpp"

#include <mqb/sdk/uuid.hpp>

#include <openssl/rand.h>
#include <openssl/sha.h>

namespace mqb::clickhouse {

using http_sink::step;

bool insert_batch::may_create_table() const { return is_missing_table(response) && sink_.settings.allows_change("create"); }

bool insert_batch::is_refusal() const {
    const verdict result = verdict_of(response);
    return result == verdict::bad_data || result == verdict::stale_columns || is_expression_error(response) || may_create_table();
}

step insert_batch::encode() {
    if (changes::is_marker(message(0))) {
        take(1);
        return step::confirm();
    }
    repeated_ = sink_.unconfirmed.find(message(0));
    if (repeated_ && repeated_->is_abandoned_at(message(0))) {
        sink_.host.count("possible_duplicates", repeated_->rows() - 1);
        sink_.unconfirmed.remove(std::exchange(repeated_, nullptr));
    }
    if (!repeated_) return sink_.encoder ? insert() : describe();
    if (repeated_->is_stored) return confirm_repeated();
    phase_ = phase::repeating;
    body = repeated_->body;
    token_ = repeated_->token;
    return post_insert();
}

step insert_batch::describe() {
    phase_ = phase::describing;
    body = sink_.settings.describe_sql();
    return post(sink_.settings.common_parameters());
}

step insert_batch::read_description() {
    if (may_create_table() && changes_ < max_changes) return create_table();
    if (verdict_of(response) != verdict::success) return wait_for_server();
    if (!sink_.encoder || response.body != sink_.description) {
        const std::string_view zone = header_of(response, "x-clickhouse-timezone");
        try {
            sink_.encoder = std::make_unique<row_encoder>(sink_.host, sink_.settings, response.body, zone.empty() ? "UTC" : zone);
        } catch (const sdk::failure& error) { return step::hold(error.what()); }
        sink_.description = response.body;
    }
    has_described_ = true;
    return insert();
}

step insert_batch::create_table() {
    sink_.encoder.reset();
    try {
        change_ = create_statement(sink_.settings, sink_.reader.read(message(0)));
    } catch (const sdk::failure& refusal) { return reject_first(refusal.what()); }
    return change_table();
}

step insert_batch::change_table() {
    phase_ = phase::changing;
    ++changes_;
    body = change_;
    return post(sink_.settings.common_parameters());
}

step insert_batch::read_change() {
    if (is_refused_definition(response))
        return reject_first(
            sdk::join("the table ", sink_.settings.table.text, " cannot get the columns of this message: ", error_text(response)));
    if (verdict_of(response) != verdict::success) return wait_for_server();
    sink_.host.info("has run: ", change_);
    return describe();
}

step insert_batch::reject_first(std::string_view reason) {
    take(1);
    reject(0, reason);
    return step::confirm();
}

bool insert_batch::plan_change(std::uint32_t index) {
    if (!sink_.settings.create || (index == 0 && changes_ == max_changes)) return false;
    change_ = alter_statement(sink_.settings, sink_.reader.read(message(index)), sink_.description);
    return !change_.empty();
}

insert_batch::row_result insert_batch::append_row(std::uint32_t index) {
    const std::size_t start = body.size();
    std::optional<std::string> refusal;
    bool is_complete = false;
    try {
        if (body.back() != '[') body += ',';
        is_complete = sink_.encoder->append_row(body, message(index));
    } catch (const sdk::failure& error) { refusal = error.what(); }
    if (!is_complete && !has_described_) return row_result::needs_description;
    try {
        if (!is_complete && plan_change(index)) {
            body.resize(start);
            return row_result::needs_change;
        }
    } catch (const sdk::failure& error) { refusal = error.what(); }
    if (refusal) {
        body.resize(start);
        reject(index, refusal.value());
    } else if (sink_.encoder->has_lost_cell()) {
        ++lossy_rows_;
    }
    return row_result::decided;
}

step insert_batch::insert() {
    take(sink_.max_rows);
    lossy_rows_ = 0;
    body = sink_.encoder->insert_start();
    for (std::uint32_t index = 0; index < size(); ++index) {
        if (index > 0 && (is_overfull() || changes::is_marker(message(index)) || sink_.unconfirmed.find(message(index)))) {
            take(index);
            break;
        }
        const row_result result = append_row(index);
        if (result == row_result::decided) continue;
        if (result == row_result::needs_description) return describe();
        if (index == 0) return change_table();
        take(index);
    }
    if (body.back() == '[') return step::confirm();  // for an empty list, the server would insert a row of defaults
    body += row_encoder::insert_end;
    phase_ = phase::inserting;
    token_ = create_token();
    return post_insert();
}

step insert_batch::post_insert() {
    sink_.parameters["insert_deduplication_token"] = token_;
    return post(sink_.parameters);
}

std::string insert_batch::create_token() const {
    std::array<std::uint8_t, SHA256_DIGEST_LENGTH> bytes{};
    bool is_created = false;
    if (sink_.settings.deduplicate_redeliveries) {
        std::string content = body;
        for (std::uint32_t index = 0; index < size(); ++index) content += sdk::view(message(index).id());
        is_created = SHA256(sdk::bytes_of(content).data(), content.size(), bytes.data()) != nullptr;
    } else {
        is_created = RAND_bytes(bytes.data(), SHA256_DIGEST_LENGTH) == 1;
    }
    if (!is_created) throw sdk::retry_later("OpenSSL cannot create a deduplication token");
    return sdk::uuid_text(bytes.data());
}

bool insert_batch::is_stored() const { return verdict_of(response) == verdict::success && response.body.empty(); }

// Also runs after a cancellation and a broken connection, which decode() does not see.
void insert_batch::on_result() {
    const bool was_sent = phase_ == phase::inserting && response.failure != http_client::fault::not_connected;
    const bool is_rejected = std::ranges::count(sink_.settings.reject_statuses, response.status) != 0;
    if (is_rejected && phase_ == phase::repeating) sink_.unconfirmed.remove(repeated_);
    if (phase_ == phase::repeating && response.failure == http_client::fault::interrupted) ++repeated_->interruptions;
    if (was_sent && !is_rejected && !is_stored() && !is_refusal() && !sink_.settings.is_optional_parameter(unknown_setting(response))) {
        open_insert& attempt = sink_.unconfirmed.add();
        attempt.body = body;
        attempt.token = token_;
        attempt.lossy_rows = lossy_rows_;
        for (std::uint32_t index = 0; index < size(); ++index)
            if (!has_outcome(index)) attempt.add(message(index));
    }
    batch::on_result();
}

step insert_batch::decode() {
    if (phase_ == phase::describing) return read_description();
    if (phase_ == phase::changing) return read_change();
    if (drop_unknown_setting(sink_)) return post_insert();
    if (is_stored()) {
        sink_.max_rows = UINT32_MAX;
        sink_.report_lost_cells(phase_ == phase::repeating ? std::exchange(repeated_->lossy_rows, 0) : lossy_rows_);
        return phase_ == phase::repeating ? confirm_repeated() : step::confirm();
    }
    const verdict result = verdict_of(response);
    const bool is_final = phase_ == phase::inserting && result == verdict::bad_data && size() == 1;
    if (is_view_error(response) && !is_final)
        sink_.report_repeats(phase_ == phase::repeating ? repeated_->rows() : size(), error_text(response));
    if (!is_refusal()) return wait_for_server();
    if (phase_ == phase::repeating) {
        sink_.unconfirmed.remove(repeated_);
        return step::restart();
    }
    if (result != verdict::stale_columns && !may_create_table()) return isolate_row();
    return has_described_ ? wait_for_server() : describe();
}

step insert_batch::isolate_row() {
    sink_.max_rows = (size() + 1) / 2;
    std::string reason = error_text(response);
    if (is_view_error(response)) reason += "; the table itself may have stored the row";
    if (size() > 1 || !is_expression_error(response)) return step::split(std::move(reason));
    defer({.reason = std::move(reason), .status = response.status, .is_at_fault = true});
    return end_items(false);
}

step insert_batch::confirm_repeated() {
    repeated_->is_stored = true;
    std::string().swap(repeated_->body);
    std::uint32_t count = 0;
    while (count < size() && repeated_->claim(message(count))) ++count;
    if (repeated_->is_finished()) sink_.unconfirmed.remove(repeated_);
    take(count);
    return step::confirm();
}

}  // namespace mqb::clickhouse
