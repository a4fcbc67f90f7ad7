#include "position.hpp"

#include "events/json_text.hpp"

namespace mqb::sqlx::mysql {

position position::parse(const std::string& text) {
    if (!text.starts_with('{')) return {.gtids = binlog::gtid_set::parse(text), .has_rows = true};
    const sdk::json_value json = sdk::parse_json(text, {.bytes = text.size()});
    const auto member = [&](std::string_view name, sdk::json_kind kind = sdk::json_kind::text) -> const sdk::json_value& {
        const sdk::json_value* const found = json.find(name);
        if (found == nullptr || !found->is(kind)) throw std::runtime_error(sdk::join('"', name, "\" is not ", sdk::name_of(kind)));
        return *found;
    };
    const auto count = [&](std::string_view name) {
        const auto number = member(name, sdk::json_kind::number).as_integer<std::uint64_t>();
        if (!number) throw std::runtime_error(sdk::join('"', name, "\" is not a count"));
        return *number;
    };
    position saved{binlog::gtid_set::parse(member("gtids").text)};
    if (json.find("xa_gtids") != nullptr) saved.xa_gtids = binlog::gtid_set::parse(member("xa_gtids").text).text();
    if (json.find("partial_gtid") != nullptr) {
        saved.partial_gtid = member("partial_gtid").text;
        saved.partial_messages = count("partial_messages");
    }
    saved.transactions = count("transactions");
    saved.mark = {{member("file").text, count("offset")}, count("fingerprint")};
    saved.has_rows = member("has_rows", sdk::json_kind::boolean).boolean;
    stream_context stream{member("stream").text, member("server").text, member("options").text, {}};
    for (const sdk::json_value& name : member("dropped", sdk::json_kind::array).items) stream.dropped.push_back(name.text);
    if (json.find("origin") != nullptr) {
        stream.origin = member("origin").text;
        stream.last_origin = member("last_origin").text;
    }
    if (json.find("after") != nullptr)
        stream.restart_cause = member("after").text == "gap" ? mirror::pass_cause::lost_changes : mirror::pass_cause::rewound_source;
    saved.context = std::make_shared<stream_context>(std::move(stream));
    return saved;
}

std::string position::text() const {
    using events::json_string;
    std::string json = "{";
    const auto add = [&](std::string_view name, const auto& content) {
        events::separate(json);
        events::append(json, '"', name, "\":", content);
    };
    add("gtids", json_string(gtids.text()));
    if (xa_gtids) add("xa_gtids", json_string(*xa_gtids));
    if (partial_messages > 0) {
        add("partial_gtid", json_string(partial_gtid));
        add("partial_messages", partial_messages);
    }
    add("transactions", transactions);
    add("file", json_string(mark.place.file));
    add("offset", mark.place.offset);
    add("fingerprint", mark.fingerprint);
    add("has_rows", has_rows ? "true" : "false");
    add("stream", json_string(context->id));
    add("server", json_string(context->server));
    add("options", json_string(context->options));
    if (!context->origin.empty()) {
        add("origin", json_string(context->origin));
        add("last_origin", json_string(context->last_origin));
    }
    if (context->restart_cause) add("after", json_string(context->restart_cause == mirror::pass_cause::lost_changes ? "gap" : "rewind"));
    add("dropped", '[');
    for (const std::string& name : context->dropped) {
        events::separate(json);
        append_json_string(json, name);
    }
    return json + "]}";
}

void position::go_back_to(const binlog::gtid& id) {
    gtids.remove_from(id);
    partial_messages = 0;
    if (!xa_gtids) return;
    binlog::gtid_set before_xa = binlog::gtid_set::parse(*xa_gtids);
    before_xa.remove_from(id);
    xa_gtids = before_xa.text();
}

void position_ledger::add(const position& reached, std::uint64_t next_message, bool is_inside_transaction) {
    if (entries_.back().next_message == next_message) {
        entries_.back().reached = reached;
        entries_.back().is_inside_transaction = is_inside_transaction;
    } else {
        entries_.push_back({reached, next_message, is_inside_transaction});
    }
    settle(settled_end_);
}

void position_ledger::settle(std::uint64_t end) {
    settled_end_ = end;
    while (entries_.size() > 1 && entries_[1].next_message <= end) entries_.pop_front();
    backlog_.forget_before(entries_.front().next_message);
}

position position_ledger::settled() const {
    const entry& first = entries_.front();
    position result = first.reached;
    if (first.is_inside_transaction) result.partial_messages += backlog_.count_changes(first.next_message, settled_end_);
    return result;
}

sdk::log_position position_ledger::floor(const binlog::gtid& id) const {
    const entry& first = entries_.front();
    const std::uint64_t number = first.reached.gtids.first_missing(id.origin);
    const bool is_partly_settled = first.is_inside_transaction && number == id.number && first.reached.partial_gtid == id.text();
    return {number, is_partly_settled ? first.reached.partial_messages + settled_end_ - first.next_message : 0};
}

saved_text::saved_text(const support::checkpoint_context& context, const capture_settings& settings, std::string_view prefix,
                       support::checkpoint::validator validate, std::string_view name) {
    if (settings.mode() == capture_mode::snapshot) return;
    const std::string key = sdk::join(prefix, name.empty() ? settings.group.value_or(context.route) : std::string(name));
    if (auto storage = context.storage(settings.checkpoint_store, key))
        checkpoint_.emplace(context, key, std::move(storage), support::checkpoint_source{"mysql_cdc"}, std::move(validate));
}

std::string saved_text::load() {
    if (checkpoint_) text_ = checkpoint_->load().value_or("");
    return text_.value_or("");
}

void saved_text::save(const std::string& text) {
    if (checkpoint_ && text != text_) checkpoint_->save(text.empty() ? std::nullopt : std::optional(text));
    text_ = text;
}

}  // namespace mqb::sqlx::mysql
