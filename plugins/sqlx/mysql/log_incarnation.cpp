#include "log_incarnation.hpp"

#include "log_link.hpp"

namespace mqb::sqlx::mysql {

namespace {

constexpr std::string_view stamps_key_prefix = "mysql_cdc_stamps:";

// The lines of a record are a position, the name and, if it differs from the present one, the first group.
position furthest_in(const std::string& record) {
    const std::size_t size = record.find('\n');
    if (size == std::string::npos) throw std::runtime_error("it has only one line");
    return position::parse(record.substr(0, size));
}

// Hosts that begin at the same transaction agree without a record. A later one must differ, since its floor covers what it never read.
std::string first_name(const position& start) { return std::to_string(mqb_get_le(sdk::stamp_hash_of(start.gtids.text()).data(), 8)); }

}  // namespace

log_incarnation::log_incarnation(const support::checkpoint_context& context, const capture_settings& settings)
    : context_(context), settings_(settings), record_(context, settings, stamps_key_prefix, furthest_in),
      last_cursor_(context, settings, "mysql_cdc_reader:", {}, context.route), cursor_(settings.group.value_or("")) {}

// Empty unless this stream would repeat transactions that the route has stamped under that name.
std::string log_incarnation::record_of_previous_cursor(const session& link, const position& start, support::interrupter& cancellation) {
    const std::string previous = last_cursor_.load();
    if (previous.empty() || !start.has_rows) return {};
    std::string record = saved_text(context_, settings_, stamps_key_prefix, furthest_in, previous).load();
    if (record.empty()) return {};
    const position furthest = furthest_in(record);
    if (start.gtids.contains(furthest.gtids) || furthest.context->options != start.context->options) return {};
    try {
        link.require_history(furthest, cancellation);
    } catch (const history_lost&) { return {}; }
    if (std::ranges::count(record, '\n') == 1) record += '\n' + previous;
    return record;
}

void log_incarnation::open(const session& link, const position& start, bool is_new_stream, support::interrupter& cancellation) {
    is_saved_ = true;
    std::string record = record_.load();
    if (record.empty()) record = record_of_previous_cursor(link, start, cancellation);
    const std::string names = record.substr(record.find('\n') + 1);
    const std::size_t name_size = names.find('\n');
    name_ = record.empty() ? first_name(start) : names.substr(0, name_size);
    first_cursor_ = name_size == std::string::npos ? cursor_ : names.substr(name_size + 1);
    furthest_ = record.empty() || name_.empty() ? start : furthest_in(record);
    if (name_.empty()) name_ = start.context->id;
    const bool starts_at_end = is_new_stream && !start.has_rows;
    bool is_renewed = starts_at_end;
    try {
        if (!starts_at_end && !start.gtids.contains(furthest_.gtids)) link.require_history(furthest_, cancellation);
    } catch (const history_lost&) {
        if (!is_new_stream) throw;
        is_renewed = true;
    }
    if (is_renewed && !record.empty()) name_ = start.context->id;
    if (is_renewed || start.gtids.contains(furthest_.gtids)) furthest_ = start;
    incarnation_ = sdk::join(name_, '/', numbering_signature(start.context->options));
    is_saved_ = false;
}

void log_incarnation::begin_transaction(const binlog::gtid& id, const position& reached, transaction_stamps& stamps) {
    has_gone_back_ = reached.gtids.contains(id);
    if (has_gone_back_)
        throw binlog::unreadable("its GTID is out of order, so exactly_once would take it for a duplicate; set gtid_strict_mode = ON");
    if (!furthest_.gtids.contains(id)) {
        furthest_.gtids.add(id);
        furthest_.mark = reached.mark;
        furthest_.context = reached.context;
        is_saved_ = false;
    }
    std::string log = sdk::join("mysql_cdc/", first_cursor_, '/', id.series());
    if (first_cursor_ != cursor_) {
        stamps.set_source(log);
        log += '/' + cursor_;
    }
    stamps.declare_aliases();
    stamps.begin(log, incarnation_, id.number, id.number == stamps.transaction() + 1);
}

void log_incarnation::save() {
    if (is_saved_) return;
    record_.save(sdk::join(furthest_.text(), '\n', name_, first_cursor_ == cursor_ ? "" : '\n' + first_cursor_));
    last_cursor_.save(cursor_);
    is_saved_ = true;
}

// Without a name in the record, the stream that continues behind that transaction is a new incarnation.
void log_incarnation::stop() {
    if (has_gone_back_) record_.save(sdk::join(furthest_.text(), '\n'));
}

}  // namespace mqb::sqlx::mysql
