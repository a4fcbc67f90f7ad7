#include "table_scan.hpp"

#include "checkpoint.hpp"

#include <mqb/base/files.hpp>
#include <mqb/sdk/broker/headers.hpp>

#include <unistd.h>

namespace mqb::sqlx {

namespace {

// Message ids depend on the offsets of the records, and so on this size.
struct spool_header {
    std::uint32_t payload_size = 0, notation_size = 0;
};

void require_spool(bool has_succeeded) {
    if (has_succeeded) return;
    throw sdk::bad_config("cannot keep the rows of a table without a primary key in a temporary file: ",
                          std::generic_category().message(errno), "; set TMPDIR to a directory with enough space, or use cursor_column");
}

std::FILE* create_spool_file() {
    const int descriptor = base::temporary_file(base::temporary_directory());
    require_spool(descriptor >= 0);
    std::FILE* const file = ::fdopen(descriptor, "w+");
    if (file == nullptr) ::close(descriptor);
    require_spool(file != nullptr);
    return file;
}

}  // namespace

void table_scan::open(connection& database, const table_description& table) {
    if (database_ == nullptr) key_ = identifying_key(database, table);
    database_ = &database;
    lost_connection_ = nullptr;
    table_ = table.sql_name;
    rows_.open(database, table);
    page_.set_distant(is_distant(database));
    rewind();
}

void table_scan::rewind() {
    if (!unsettled_.empty()) position_ = unsettled_.begin()->second;
    unsettled_.clear();
    backlog_.reset();
    is_read_ = false;
}

void table_scan::give_back(const receipt& of) {
    if (!backlog_.is_current(of)) return;
    backlog_.end_lane();
    rewind();
}

// A pass begins only when the last one is settled, because a position does not name its pass.
milliseconds table_scan::await_next_pass() {
    constexpr milliseconds settlement_poll{20};
    if (!unsettled_.empty()) return settlement_poll;
    const auto now = broker::clock::now();
    if (!next_pass_) next_pass_ = now + milliseconds(settings_.reread_interval_ms.value_or(0));
    if (now < next_pass_.value()) return std::chrono::ceil<milliseconds>(next_pass_.value() - now);
    next_pass_.reset();
    position_.clear();
    spool_.reset();
    is_read_ = false;
    return {};
}

milliseconds table_scan::take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) {
    const bool is_between_passes = is_drained() && settings_.reread_interval_ms && !call.drains();
    const milliseconds pause = is_between_passes ? await_next_pass() : milliseconds{};
    if (backlog_.size() == 0 && !is_read_) read_page();
    backlog_.move_to(to, receipts, call);
    constexpr milliseconds settlement_pause{20};
    return lost_connection_ ? settlement_pause : pause;
}

// Reporting a lost connection returns the rows in flight, which duplicates them and fails the run. They need no connection to settle,
// so the report waits for them. The wait is limited, because an output may hold rows until more arrive.
void table_scan::read_page() {
    constexpr std::chrono::seconds patience{10};
    if (key_.empty()) return read_spool();
    try {
        if (!lost_connection_) return read_key_range();
    } catch (const sql_error& error) {
        if (error.answer != sdk::status::disconnected) throw;
        lost_connection_ = std::current_exception();
        since_loss_.restart();
    }
    if (unsettled_.empty() || since_loss_.is_due(patience)) std::rethrow_exception(lost_connection_);
}

void table_scan::push(std::string_view payload, std::string_view notation, std::string position) {
    metadata_.clear();
    if (settings_.connect_record) metadata_.null(broker::keys::key);
    if (settings_.source_metadata) metadata_.text("mqb.src.sqlx_table", settings_.table);
    if (!notation.empty()) metadata_.text(types::metadata_key, notation);
    unsettled_.emplace_hint(unsettled_.end(), backlog_.end(), std::exchange(position_, std::move(position)));
    backlog_.push(payload, metadata_.view(), content_id(sdk::join(table_, position_, payload)));
}

void table_scan::read_key_range() {
    rows_.refresh();
    const std::string order = "t." + joined(key_, ", t.");
    statement query = database_->sql(sdk::join("SELECT ", rows_.all_columns(), ", ", order, " FROM ", table_, " t"));
    if (!position_.empty()) rows_.append_after(query << " WHERE ", key_, decode_position(position_));
    query << " ORDER BY " << order << " LIMIT " << std::to_string(page_.rows());
    const bool is_whole_page = database_->stream(std::move(query), [&](columns names, values row) {
        const std::string_view payload = rows_.encode(names, row.first(row.size() - key_.size()));
        push(payload, rows_.notation(), encode_position(row.last(key_.size())));
        return backlog_.has_room(max_page_bytes);
    });
    is_read_ = is_whole_page && backlog_.size() < page_.rows();
    page_.adapt(backlog_.size(), backlog_.bytes());
}

// Each record is a payload and then its types, which are empty if they are those of the first row.
void table_scan::fill_spool() {
    rows_.refresh();
    broker::owned<std::FILE, std::fclose> file(create_spool_file());
    spool_notation_.clear();
    database_->stream(database_->sql(sdk::join("SELECT ", rows_.all_columns(), " FROM ", table_, " t")), [&](columns names, values row) {
        const std::string_view payload = rows_.encode(names, row);
        if (spool_notation_.empty()) spool_notation_ = rows_.notation();
        const std::string_view notation = rows_.notation() == spool_notation_ ? "" : rows_.notation();
        if (payload.size() > UINT32_MAX) throw sdk::bad_config("a row of ", table_, " exceeds 4 GiB");
        const spool_header header{static_cast<std::uint32_t>(payload.size()), static_cast<std::uint32_t>(notation.size())};
        require_spool(std::fwrite(&header, sizeof header, 1, file.get()) == 1);
        require_spool(std::fwrite(payload.data(), payload.size(), 1, file.get()) == 1);
        if (!notation.empty()) require_spool(std::fwrite(notation.data(), notation.size(), 1, file.get()) == 1);
        return true;
    });
    require_spool(std::fflush(file.get()) == 0);
    spool_ = std::move(file);
}

void table_scan::read_spool() {
    constexpr std::size_t max_rows = 2048;
    if (!spool_) fill_spool();
    off_t offset = broker::number_in<off_t>(position_).value_or(0);
    require_spool(::fseeko(spool_.get(), offset, SEEK_SET) == 0);
    std::string record;
    while (backlog_.size() < max_rows && backlog_.has_room(max_page_bytes)) {
        spool_header header;
        if (std::fread(&header, sizeof header, 1, spool_.get()) != 1) {
            require_spool(std::ferror(spool_.get()) == 0);
            is_read_ = true;
            return;
        }
        record.resize(std::size_t{header.payload_size} + header.notation_size);
        require_spool(std::fread(record.data(), record.size(), 1, spool_.get()) == 1);
        offset += static_cast<off_t>(sizeof header + record.size());
        const std::string_view payload = std::string_view(record).substr(0, header.payload_size);
        const std::string_view notation = std::string_view(record).substr(header.payload_size);
        push(payload, notation.empty() ? spool_notation_ : notation, std::to_string(offset));
    }
}

}  // namespace mqb::sqlx
