#include "store_file.hpp"

#include <map>

namespace mqb::sqlite {

namespace {

constexpr std::uint64_t keys_of_a_sweep = 20'000;
constexpr std::uint64_t idle_after_ms = 5'000;
constexpr int slices_while_idle = 8;

constexpr const char* tables = R"(
CREATE TABLE mqb_store(format INTEGER, version INTEGER, time_ms INTEGER, wall_ms INTEGER);
CREATE TABLE mqb_tables(number INTEGER PRIMARY KEY, name BLOB UNIQUE);
CREATE TABLE mqb_entries(key BLOB PRIMARY KEY, version INTEGER, expires INTEGER, value BLOB) WITHOUT ROWID;
)";

}  // namespace

std::shared_ptr<store_file> store_file::open(const std::filesystem::path& file, const config& with, bool is_alone, sdk::host_ref host) {
    static std::mutex mutex;
    static std::map<std::filesystem::path, std::weak_ptr<store_file>> all;
    std::error_code unknown;
    std::filesystem::path real = std::filesystem::weakly_canonical(std::filesystem::absolute(file), unknown);
    if (unknown) real = std::filesystem::absolute(file);
    std::lock_guard lock(mutex);
    std::shared_ptr<store_file> found = all[real].lock();
    if (!found) all[real] = found = std::make_shared<store_file>(real, with, is_alone, host);
    const config& first = found->config_;
    if (found->is_alone_ != is_alone || first.durable != with.durable || first.max_bytes != with.max_bytes ||
        first.cache_bytes != with.cache_bytes)
        throw sdk::bad_config(found->file_.name(), " is configured twice with different options: only table may differ");
    ++found->users_;
    return found;
}

connection& store_file::prepared() {
    if (is_alone_) file_.run("PRAGMA locking_mode = EXCLUSIVE");
    const auto is_made = [this] { return bool(statement(file_, "SELECT 1 FROM sqlite_schema WHERE name = 'mqb_store'")()); };
    if (const std::uint64_t format = is_made() ? statement(file_, "SELECT format FROM mqb_store")().number(0) : merged_format;
        format != merged_format && format != logging_format)
        throw sdk::bad_config(file_.name(), " has the format ", format, ", and this plugin reads ", merged_format, " and ", logging_format,
                              ": use the version that wrote it");
    file_.run(sdk::join("PRAGMA journal_mode = WAL; PRAGMA cell_size_check = ON; PRAGMA synchronous = ",
                        config_.durable ? "FULL" : "NORMAL", "; PRAGMA journal_size_limit = 16777216; BEGIN IMMEDIATE"));
    if (!is_made()) file_.run(sdk::join(tables, "INSERT INTO mqb_store VALUES (", merged_format, ", 0, 0, 0)"));
    file_.run("COMMIT");
    return file_;
}

store_file::store_file(const std::filesystem::path& file, const config& with, bool is_alone, sdk::host_ref host)
    : config_(with), is_alone_(is_alone), file_(file) {
    const auto head = read_head_();
    const std::uint64_t wall = host.wall() / 1'000'000;
    offset_ = head.number(1) + (wall - std::min(wall, head.number(2))) - now(host);
}

void store_file::transact(sdk::host_ref host, bool writes, const auto& work, std::uint64_t bytes) {
    std::lock_guard lock(mutex_);
    if (bytes != 0) {
        log_.prepare_for(bytes);
        last_write_ = now(host);
    }
    (writes ? begin_writing_ : begin_reading_)();
    try {
        std::uint64_t version = 0;
        if (const auto head = read_head_()) {
            version = head.number(0) + 1;
            offset_ += head.number(1) - std::min(head.number(1), now(host));  // another host is ahead
        }
        entries_.begin(now(host), version);
        const int changes = sqlite3_total_changes(file_.get());
        work();
        if (changes != sqlite3_total_changes(file_.get())) write_head_(version, now(host), host.wall() / 1'000'000);
        commit_();
        entries_.committed();
    } catch (...) {
        sqlite3_exec(file_.get(), "ROLLBACK", nullptr, nullptr, nullptr);
        entries_.rolled_back();
        throw;
    }
}

std::string store_file::prefix_of(const std::string& table, sdk::host_ref host) {
    std::string out;
    transact(host, true, [&] {
        statement(file_, "INSERT OR IGNORE INTO mqb_tables(name) VALUES (?1)")(table);
        out = sdk::join(statement(file_, "SELECT number FROM mqb_tables WHERE name = ?1")(table).number(0), ':');
    });
    return out;
}

void store_file::apply(const std::string& prefix, const sdk::apply_call& call, sdk::host_ref host) try {
    std::uint64_t bytes = 0;
    std::uint64_t expiring = 0;
    for (const sdk::store_entry entry : call) {
        if (entry.verb() != MQB_GET && entry.verb() != MQB_SCAN) bytes += prefix.size() + entry.key().size() + entry.value().size;
        expiring += entry.verb() == MQB_PUT && !entry.is_lease() && entry.expiry_ns() != 0;
    }
    const auto work = [&] {
        for (const sdk::store_entry entry : call) entries_.apply(prefix, entry);
        entries_.sweep(4 * expiring);  // so about a fifth of the keys have expired, at most
    };
    transact(host, bytes != 0, work, bytes);
} catch (const std::exception& why) {
    for (const sdk::store_entry entry : call) entry.not_done();
    if (dynamic_cast<const store_full*>(&why)) transact(host, true, [this] { entries_.sweep(50 * keys_of_a_sweep); });
    throw;
}

void store_file::tidy(sdk::host_ref host) try {
    {
        std::lock_guard lock(mutex_);
        entries_.forget_leases(now(host));
        if (now(host) - last_write_ >= idle_after_ms)
            for (int slice = 0; slice < slices_while_idle && log_.is_active(); ++slice) log_.merge_slice();
        if (!entries_.may_have_expired(now(host))) return;
    }
    transact(host, true, [this] { entries_.sweep(keys_of_a_sweep); });
} catch (const sdk::failure& why) { host.debug(why.what()); }  // an apply that meets the same tells its route

void store_file::leave(sdk::host_ref host) try {
    if (--users_ != 0) return;
    std::lock_guard lock(mutex_);
    log_.merge_all();
} catch (const sdk::failure& why) { host.debug(why.what()); }

}  // namespace mqb::sqlite
