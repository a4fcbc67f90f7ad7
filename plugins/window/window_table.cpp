#include "window_table.hpp"

#include "json/text.hpp"

#include <mqb/sdk/json.hpp>

#include <utility>

namespace mqb::windowing {

namespace {

// The first byte of each record.
constexpr char layout_record = 'L';
constexpr char window_record = 'W';
constexpr char removal_record = 'R';
constexpr char closing_record = 'C';
constexpr char id_record = 'I';

// A digest follows its window as the removal of a group that cannot exist, so that earlier releases still read the log.
constexpr char digest_mark = '#';

std::size_t empty_window_bytes(const window_key& key, std::size_t field_count) {
    constexpr std::size_t node_bytes = 128;
    return node_bytes + key.second.size() + field_count * sizeof(accumulator);
}

std::size_t window_bytes(const window_table::entry& current) {
    std::size_t bytes = empty_window_bytes(current.first, current.second.fields.size());
    for (const accumulator& state : current.second.fields) bytes += state.json.size();
    return bytes;
}

// Whether first or last takes the value of an event. Equal times are decided by the order of arrival.
bool takes_value(function kind, const accumulator& state, const event_time& time) {
    if (kind != function::first && kind != function::last) return false;
    return state.count == 0 || time.is_before(state.time) == (kind == function::first);
}

void accumulate(const field& aggregate, accumulator& state, const event::value& value, const event_time& time) {
    if (aggregate.adds()) {
        state.number = aggregate_sum(state.number, value.number).value();
    } else if (aggregate.kind == function::min) {
        if (state.count == 0 || compare(value.number, state.number) < 0) state.number = value.number;
    } else if (aggregate.kind == function::max) {
        if (state.count == 0 || compare(state.number, value.number) < 0) state.number = value.number;
    } else if (aggregate.kind == function::collect) {
        if (state.count != 0) state.json += ',';
        state.json += value.json;
    } else if (takes_value(aggregate.kind, state, time)) {
        state.json = value.json;
        if (state.json.capacity() > 2 * state.json.size()) state.json.shrink_to_fit();
        state.time = time;
        state.logged_size = 0;
    }
    ++state.count;
}

std::string value_of(const field& aggregate, const accumulator& state) {
    if (aggregate.kind == function::count) return std::to_string(state.count);
    if (aggregate.kind == function::collect) return sdk::join("[", state.json, "]");
    if (state.count <= 0) return "null";
    if (aggregate.kind == function::avg) return plain_text(quotient(state.number, decimal::of(state.count)).value());
    return aggregate.is_numeric() ? plain_text(state.number) : state.json;
}

void put_key(std::string& log, char record, const window_key& key) {
    log += record;
    put_number(log, key.first);
    put_text(log, key.second);
}

window_key read_key(record_reader& reader) {
    const std::int64_t start = reader.integer();
    return {start, std::string(reader.text())};
}

}  // namespace

void window_table::check_capacity(const event& incoming, const window* existing) const {
    const accumulator initial;
    std::size_t growth = existing != nullptr ? 0 : empty_window_bytes(incoming.window, layout_.fields.size());
    for (std::size_t i = 0; i < layout_.fields.size(); ++i) {
        const field& aggregate = layout_.fields[i];
        const event::value& value = incoming.values[i];
        const accumulator& state = existing != nullptr ? existing->fields[i] : initial;
        if (value.json.empty()) continue;
        if (aggregate.adds() && !aggregate_sum(state.number, value.number))
            throw sdk::rejected("fields.", aggregate.name,
                                ": the sum would need more than 38 digits; round the values in a transform step");
        if (aggregate.kind == function::collect) growth += value.json.size() + 1;
        if (takes_value(aggregate.kind, state, incoming.time)) growth += value.json.size() - std::min(value.json.size(), state.json.size());
    }
    if (growth != 0 && open_bytes_ + growth > max_bytes_)
        throw sdk::rejected("the open windows would exceed max_bytes; raise it, or use fewer groups or a smaller size");
}

void window_table::add(const event& incoming) {
    auto found = windows_.find(incoming.window);
    check_capacity(incoming, found != windows_.end() ? &found->second : nullptr);
    if (found == windows_.end())
        found = windows_.emplace(incoming.window, window{std::vector<accumulator>(layout_.fields.size())}).first;
    else
        open_bytes_ -= window_bytes(*found);
    window& target = found->second;
    for (std::size_t i = 0; i < layout_.fields.size(); ++i)
        if (!incoming.values[i].json.empty()) accumulate(layout_.fields[i], target.fields[i], incoming.values[i], incoming.time);
    open_bytes_ += window_bytes(*found);
    target.digest += incoming.identity;
    if (!std::exchange(target.is_changed, true)) changed_.push_back(&*found);
    if (incoming.fingerprint == 0) return;
    ids_.add(incoming.fingerprint);
    log_ += id_record;
    put_number(log_, incoming.fingerprint);
}

void window_table::close_until(std::int64_t start) {
    if (start <= closed_until_) return;
    for (auto open = windows_.lower_bound({closed_until_, {}}); open != windows_.end() && open->first.first < start; ++open) {
        open_bytes_ -= window_bytes(*open);
        unsent.push_back(&*open);
    }
    closed_until_ = start;
    log_ += closing_record;
    put_number(log_, start);
}

std::optional<std::int64_t> window_table::first_open() const {
    const auto open = windows_.lower_bound({closed_until_, {}});
    if (open == windows_.end()) return {};
    return open->first.first;
}

std::string window_table::result_of(const entry& closed) const {
    const std::int64_t start = closed.first.first;
    std::string result = sdk::join("{", closed.first.second);
    const auto add_member = [&](const std::string& name, const std::string& json) {
        sdk::append_json_text(result, name);
        result += ':';
        json::append_on_one_line(result, json);
        result += ',';
    };
    if (!layout_.start_field.empty()) add_member(layout_.start_field, sdk::join("\"", format_time(start), "\""));
    if (!layout_.end_field.empty()) add_member(layout_.end_field, sdk::join("\"", format_time(start + layout_.size), "\""));
    for (const std::size_t i : layout_.result_order)
        add_member(layout_.fields[i].name, value_of(layout_.fields[i], closed.second.fields[i]));
    result.back() = '}';
    return result;
}

void window_table::remove(const entry& closed) {
    put_key(log_, removal_record, closed.first);
    windows_.erase(windows_.find(closed.first));
}

void window_table::log_window(entry& changed, bool is_snapshot) {
    put_key(log_, window_record, changed.first);
    put_number(log_, changed.second.fields.size());
    for (accumulator& state : changed.second.fields) {
        const std::size_t kept = is_snapshot ? 0 : state.logged_size;
        put_number(log_, state.count);
        put_text(log_, plain_text(state.number));
        put_number(log_, state.time.ms);
        put_number(log_, state.time.ns);
        put_number(log_, kept);
        put_text(log_, std::string_view(state.json).substr(kept));
        state.logged_size = state.json.size();
    }
    std::string digest(1, digest_mark);
    put_number(digest, changed.second.digest);
    put_key(log_, removal_record, {0, digest});
    changed.second.is_changed = false;
}

std::string window_table::take_records(bool is_snapshot) {
    if (is_snapshot) {
        log_.assign(1, layout_record);
        put_text(log_, layout_.signature);
        log_ += closing_record;
        put_number(log_, closed_until_);
        for (const std::uint64_t id : ids_.oldest_first()) {
            log_ += id_record;
            put_number(log_, id);
        }
        for (entry& current : windows_) log_window(current, true);
    } else {
        for (entry* changed : changed_) log_window(*changed, false);
    }
    changed_.clear();
    return std::exchange(log_, {});
}

window_key window_table::restore_window(record_reader& reader) {
    window_key key = read_key(reader);
    std::vector<accumulator>& fields = windows_[key].fields;
    const std::uint64_t field_count = reader.number();
    for (std::size_t i = 0; i < field_count; ++i) {
        accumulator& state = i < fields.size() ? fields[i] : fields.emplace_back();
        state.count = reader.integer();
        const auto number = parse_decimal(reader.text());
        state.time.ms = reader.integer();
        state.time.ns = reader.integer();
        const std::uint64_t kept = reader.number();
        if (!number || kept > state.json.size()) throw damaged_state();
        state.number = *number;
        state.json.resize(kept);
        state.json += reader.text();
    }
    return key;
}

void window_table::restore_removal(const window_key& key, const window_key& last_restored) {
    if (!key.second.starts_with(digest_mark)) {
        windows_.erase(key);
        return;
    }
    const auto owner = windows_.find(last_restored);
    if (owner == windows_.end()) throw damaged_state();
    record_reader digest(std::string_view(key.second).substr(1));
    owner->second.digest = digest.number();
}

void window_table::restore(std::string_view log) {
    std::string_view signature;
    std::int64_t closed = no_time;
    window_key last_restored;
    for (record_reader reader(log); !reader.at_end();) {
        switch (reader.bytes(1).front()) {
            case layout_record: signature = reader.text(); break;
            case window_record: last_restored = restore_window(reader); break;
            case removal_record: restore_removal(read_key(reader), last_restored); break;
            case closing_record: closed = reader.integer(); break;
            case id_record: ids_.add(reader.number()); break;
            default: throw damaged_state();
        }
    }
    if (!windows_.empty() && signature != layout_.signature)
        throw sdk::bad_config(
            "the store has unfinished windows with another `size`, `group_by`, `key` or `fields`; finish them by running the old options "
            "with --drain, or set another `table`");
    for (const entry& current : windows_) {
        if (current.second.fields.size() != layout_.fields.size()) throw damaged_state();
        open_bytes_ += window_bytes(current);
    }
    ids_.pin();
    close_until(layout_.start_of(closed));
    log_.clear();
}

}  // namespace mqb::windowing
