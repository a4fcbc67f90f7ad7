#include "journal.hpp"

#include "record.hpp"

#include <random>
#include <utility>

namespace mqb::windowing {

namespace {

constexpr const char* head_key = "window/head";
constexpr const char* part_prefix = "window/part/";
constexpr std::string_view format_name = "mqb.window.1";
constexpr std::size_t max_tail_bytes = 32 << 10;
constexpr std::size_t max_parts_per_write = 4;

}  // namespace

journal::journal(mqb_store* store, std::function<void()> wake) : store_(store, std::move(wake)) {
    request(phase::reading_head, {MQB_GET, head_key});
}

void journal::request(phase next, stateful::store_request first) {
    phase_ = next;
    store_.requests.clear();
    store_.requests.push_back(std::move(first));
}

// Numbers of equal length make a scan return the parts in order.
std::string journal::part_key(std::uint64_t number) const { return sdk::join(part_prefix, generation_, "/", 1'000'000'000 + number); }

std::string journal::head() const {
    std::string value(format_name);
    put_number(value, generation_);
    put_number(value, part_count_);
    put_text(value, tail_);
    return value;
}

sdk::status journal::run() {
    while (phase_ != phase::idle) {
        if (const sdk::status result = store_.run(); result != sdk::status::done) return result;
        switch (phase_) {
            case phase::reading_head: on_head_read(); break;
            case phase::reading_parts: on_parts_read(); break;
            case phase::writing_parts: write_next(); break;
            case phase::writing_head:
            case phase::verifying_head: on_head_written(); break;
            default: phase_ = phase::idle;
        }
    }
    return sdk::status::done;
}

void journal::on_head_read() {
    const stateful::store_request& response = store_.requests.front();
    if (response.result == MQB_STORE_OK) {
        record_reader reader(response.value);
        if (reader.bytes(format_name.size()) != format_name) throw damaged_state();
        head_version_ = response.version;
        generation_ = reader.number();
        part_count_ = reader.number();
        tail_ = reader.text();
    }
    loaded_.emplace();
    request(phase::reading_parts, {MQB_SCAN, part_prefix});
}

void journal::on_parts_read() {
    const auto parts = std::move(store_.requests.front().scanned);
    for (const auto& [key, value] : parts) {
        if (loaded_parts_ < part_count_ && key == part_key(loaded_parts_)) {
            *loaded_ += value;
            ++loaded_parts_;
        } else {
            obsolete_.push_back(key);
        }
    }
    if (parts.size() == stateful::store_client::scan_limit)
        return request(phase::reading_parts, {MQB_SCAN, part_prefix, parts.back().first});
    if (loaded_parts_ != part_count_) throw damaged_state();
    *loaded_ += tail_;
    phase_ = phase::idle;
}

std::optional<std::string> journal::take_log() { return std::exchange(loaded_, std::nullopt); }

bool journal::needs_snapshot() const noexcept {
    return snapshot_bytes_ == 0 || log_bytes_ > 2 * snapshot_bytes_ + stateful::max_value_bytes;
}

void journal::commit(std::string records) {
    if (needs_snapshot()) {
        for (std::uint64_t number = 0; number < part_count_; ++number) obsolete_.push_back(part_key(number));
        std::random_device random;
        generation_ = std::uniform_int_distribution<std::uint64_t>()(random);
        part_count_ = 0;
        snapshot_bytes_ = records.size();
        log_bytes_ = records.size();
        tail_ = std::move(records);
    } else {
        log_bytes_ += records.size();
        tail_ += records;
    }
    write_next();
}

void journal::write_next() {
    phase_ = phase::writing_parts;
    store_.requests.clear();
    while (tail_.size() - spilled_ > max_tail_bytes && store_.requests.size() < max_parts_per_write) {
        store_.requests.push_back({MQB_PUT, part_key(part_count_), tail_.substr(spilled_, stateful::max_value_bytes)});
        spilled_ += store_.requests.back().value.size();
        ++part_count_;
    }
    if (!store_.requests.empty()) return;
    tail_.erase(0, std::exchange(spilled_, 0));
    tail_.shrink_to_fit();
    request(phase::writing_head, {MQB_PUT, head_key, head(), 0, head_version_ == 0 ? MQB_IF_ABSENT : MQB_IF_VERSION, head_version_});
}

// If the response to a write is lost, its repetition conflicts with it. Reading the head tells that from another writer.
void journal::on_head_written() {
    const stateful::store_request& response = store_.requests.front();
    if (phase_ == phase::writing_head && response.result != MQB_STORE_OK) return request(phase::verifying_head, {MQB_GET, head_key});
    if (phase_ == phase::verifying_head && response.value != head())
        throw sdk::bad_config(
            "another writer has changed the stored windows, or the store has lost data; run this route on one host at a time, with a table "
            "of its own");
    head_version_ = response.version;
    phase_ = phase::deleting;
    store_.requests.clear();
    for (std::string& key : obsolete_) store_.requests.push_back({MQB_DELETE, std::move(key)});
    obsolete_.clear();
}

}  // namespace mqb::windowing
