#include "simulated_input.hpp"

#include <algorithm>
#include <iostream>
#include <random>
#include <stdexcept>

#include <fnmatch.h>

#include "progress/file_tracker.hpp"
#include "progress/writer_events.hpp"

namespace mqb::file::simulation {
namespace {

constexpr std::int64_t listing_pause = one_second / 10;

// What outlasts a run of the input.
struct world {
    const scenario& history;
    std::mt19937_64 random;
    planted_fault fault;
    bool traces;

    model disk{};
    std::size_t next_step = 0;
    bool is_frozen = false;  // no step of the scenario interrupts the input
    std::optional<std::map<std::uint64_t, saved_file>> saved{};
    std::set<std::string> delivered{};  // and acknowledged
    int gaps = 0;
    std::optional<std::map<std::uint64_t, writer_events>> events{};  // by inode, while an inbox is watched

    bool chance(unsigned percent) { return random() % 100 < percent; }
    void trace(const std::string& text) const {
        if (traces) std::cout << text << '\n';
    }
    void apply_next() {
        const step& one = history.steps[next_step++];
        trace("step " + std::to_string(static_cast<int>(one.what)) + " " + std::to_string(one.handle) + " " + one.path + " " +
              one.text.substr(0, 20) + " (" + std::to_string(one.text.size()) + ") " + std::to_string(one.number));
        if (events && one.what == action::write) (*events)[disk.handles.at(one.handle)->inode].note_change();
        if (events && one.what == action::close) (*events)[disk.handles.at(one.handle)->inode].note_closing(true);
        const bool creates = one.what == action::open && !disk.at(one.path);
        disk.apply(one);
        if (!events || one.what != action::open) return;
        writer_events& seen = (*events)[disk.handles.at(one.handle)->inode];
        if (creates) seen = {writer_events::activity::created};
        if (creates || fault != planted_fault::reopenings_unseen) seen.note_opening();
    }
    // Files change between any two calls of the input.
    void race() {
        disk.now += 1000;
        while (!is_frozen && next_step < history.steps.size() && history.steps[next_step].what < action::sleep && chance(15)) apply_next();
    }
    [[nodiscard]] file_id id_of(const model_file& file) const {
        return {file.inode, history.has_births ? static_cast<std::uint64_t>(file.born) : 0, 1};
    }
    [[nodiscard]] moment now() const { return {disk.now, disk.now}; }
};

class model_reader : public probed_file {
public:
    model_reader(world& all, file_handle file) : world_(all), file_(std::move(file)) {}

    std::string read(std::uint64_t offset, std::size_t size) override {
        world_.race();
        return offset < file_->bytes.size() ? file_->bytes.substr(offset, size) : "";
    }
    std::uint64_t size() override {
        world_.race();
        return file_->bytes.size();
    }
    std::int64_t changed() override { return file_->changed; }
    bool is_packed(std::string_view first_bytes) override { return first_bytes.starts_with('\x1f'); }
    std::uint64_t end_of_records(std::uint64_t size) override { return file_->bytes.substr(0, size).rfind('\n') + 1; }
    writer_state writers() override {
        world_.race();
        if (world_.fault == planted_fault::writers_unseen) return writer_state::absent;
        if (world_.history.has_leases) return file_->writers > 0 ? writer_state::present : writer_state::absent;
        if (!world_.events) return writer_state::unknown;
        writer_events seen = (*world_.events)[file_->inode];
        seen.note_opening();
        return seen.state();
    }
    std::optional<text_outline> outline(const text_outline& empty, bool unpacks) override {
        world_.race();
        if (world_.chance(5)) return std::nullopt;
        text_outline text = empty;
        text.add(unpacks ? file_->text() : file_->bytes);
        return text;
    }

private:
    world& world_;
    file_handle file_;
};

// One run. It uses the tracker as the real input does.
class input_run : file_probe {
public:
    input_run(world& all, bool drains) : world_(all), tracker_(rules_of(all.history, drains), *this) {
        std::vector<saved_file> files;
        for (const auto& [number, file] : world_.saved.value_or(std::map<std::uint64_t, saved_file>())) files.push_back(file);
        world_.events.reset();
        if (all.history.is_inbox && !drains) world_.events.emplace();
        tracker_.restore(files, world_.saved ? std::nullopt : std::optional(missing_baseline{}));
    }

    // Returns false if there was nothing to do.
    bool advance() {
        if (!in_flight_.empty() && world_.chance(30)) {
            if (world_.chance(5))
                rewind();
            else
                settle();
            return true;
        }
        if (reading_ && !reading_->is_at_end) return read();
        if (const tracked_file* const entry = tracker_.next()) return open_for_reading(*entry);
        if (reading_ && reading_->file->bytes.size() != reading_->end_size && !tracker_.rules().drains && world_.chance(50)) return read();
        if (tracker_.wants_listing() || world_.disk.now - listed_at_ >= listing_pause) return list();
        if (in_flight_.empty()) return false;
        settle();
        return true;
    }
    void run_until_idle(bool is_drain) {
        constexpr int max_steps = 200'000;
        int idle_rounds = 0;
        for (int steps = 0;; ++steps) {
            if (steps > max_steps) throw std::runtime_error("the input does not come to rest");
            if (advance()) continue;
            if (++idle_rounds >= (is_drain ? 2 : 15) && !(is_drain && tracker_.is_waiting())) return;
            world_.disk.now += idle_rounds > 20 ? 10 * one_second : listing_pause;
        }
    }
    void settle_all() {
        while (!in_flight_.empty()) settle();
    }

private:
    struct reading {
        std::uint64_t number = 0;
        file_handle file;
        int truncations = 0;
        std::uint64_t position = 0;
        std::size_t end_size = 0;
        bool is_at_end = false;
    };
    struct batch {
        std::uint64_t number = 0, end = 0;
        std::vector<std::string> records;
    };
    struct descriptor {
        file_handle file;
        int truncations = 0;
    };

    static tracking_rules rules_of(const scenario& history, bool drains) {
        tracking_rules rules;
        rules.way = history.is_inbox ? reading_way::complete : reading_way::follow;
        rules.is_pattern = history.path.contains('*');
        rules.drains = drains;
        rules.has_next_run = true;
        return rules;
    }

    file_handle find(const listed_file& file) {
        world_.race();
        for (const auto& [number, held] : descriptors_)
            if (world_.id_of(*held.file) == file.id) return held.file;
        const file_handle named = world_.disk.at(file.path);
        return named && world_.id_of(*named) == file.id ? named : nullptr;
    }
    std::expected<std::unique_ptr<probed_file>, probe_failure> open(const listed_file& file) override {
        file_handle found = find(file);
        if (!found) return std::unexpected(probe_failure::moved);
        return std::make_unique<model_reader>(world_, std::move(found));
    }
    bool is_at_its_path(const listed_file& file) override {
        world_.race();
        const file_handle named = world_.disk.at(file.path);
        return named && world_.id_of(*named) == file.id;
    }
    bool matches(const std::string& path) override {
        return ::fnmatch(world_.history.path.c_str(), path.c_str(), FNM_PATHNAME | FNM_PERIOD) == 0;
    }

    std::optional<selection> select(const std::string& path, const file_id& id, bool is_wide) {
        if (matches(path)) return selection::matched;
        if (world_.history.is_inbox || world_.fault == planted_fault::rotations_unlisted) return std::nullopt;
        const bool is_below = path.starts_with("in/old/");
        const std::string home = is_below ? "in/" + path.substr(path.rfind('/') + 1) : path;
        const bool is_related = std::ranges::any_of(originals_of(home), [this](const original_name& one) { return matches(one.path); });
        if (is_related && !is_below) return selection::related;
        const bool is_known = std::ranges::any_of(tracker_.table().entries(), [&](const auto& item) {
            const tracked_file& entry = item.second;
            return entry.id == id && entry.state != file_state::overwritten && (is_wide || entry.path == path);
        });
        return is_known || (is_related && is_wide) ? std::optional(selection::elsewhere) : std::nullopt;
    }

    bool list() {
        const moment now = world_.now();
        file_listing listing{{}, tracker_.wants_search()};
        std::vector<file_handle> listed;
        for (const auto& [path, file] : world_.disk.files) {
            const std::optional<selection> kind = select(path, world_.id_of(*file), listing.is_wide);
            if (!kind) continue;
            listing.files.push_back({path, world_.id_of(*file), file->bytes.size(), file->changed, *kind});
            listed.push_back(file);
        }
        for (const auto& [number, held] : descriptors_) {
            const tracked_file* const entry = tracker_.table().find(number);
            if (entry != nullptr && !std::ranges::contains(listed, held.file))
                listing.files.push_back(
                    {entry->path, world_.id_of(*held.file), held.file->bytes.size(), held.file->changed, selection::detached});
        }
        listed.clear();
        listed_at_ = now.steady;
        world_.race();
        tracker_.update(listing, now);
        for (const file_gap& gap : tracker_.take_gaps()) {
            world_.trace("GAP " + std::to_string(static_cast<int>(gap.kind)) + " " + gap.path);
            ++world_.gaps;
        }
        std::erase_if(descriptors_, [this](const auto& held) {
            const tracked_file* const entry = tracker_.table().find(held.first);
            return !tracker_.needs_descriptor(held.first) || entry->id != world_.id_of(*held.second.file);
        });
        if (reading_ && !descriptors_.contains(reading_->number)) reading_.reset();
        save();
        trace_table(listing);
        return true;
    }
    void trace_table(const file_listing& listing) const {
        if (!world_.traces) return;
        std::cout << "  listed" << (listing.is_wide ? " wide" : "") << ':';
        for (const listed_file& file : listing.files) std::cout << ' ' << file.path << '#' << file.id.inode << '/' << file.size;
        std::cout << "\n  table:";
        for (const auto& [number, entry] : tracker_.table().entries())
            std::cout << " [" << number << ' ' << entry.path << " role " << static_cast<int>(entry.role) << " state "
                      << static_cast<int>(entry.state) << (entry.is_blank() ? " blank " : " ") << (entry.is_confirmed ? "confirmed " : "")
                      << entry.settled.position << '/' << entry.read.position << '/' << entry.size << ']';
        std::cout << '\n';
    }
    void save() {
        if (!tracker_.has_baseline()) return;
        if (!world_.saved) world_.saved.emplace();
        const table_changes changes = tracker_.table().changes();
        for (const std::uint64_t number : changes.erased) world_.saved->erase(number);
        for (const saved_file* file : changes.changed) (*world_.saved)[file->number] = *file;
        tracker_.table().forget_changes();
    }

    bool open_for_reading(const tracked_file& entry) {
        reading_.reset();
        const file_handle file = find(entry.as_listed());
        const int truncations = file ? file->truncations : 0;
        model_reader bytes(world_, file);
        if (!file || !entry.read_print.is_in(bytes) || (world_.history.is_inbox && file->bytes.size() != entry.size)) {
            tracker_.note_outdated(entry.number);
            return true;
        }
        descriptors_[entry.number] = {file, truncations};
        reading_ = reading{entry.number, file, truncations, entry.read.position};
        return true;
    }

    bool read() {
        world_.race();
        reading& at = *reading_;
        if (at.file->truncations != at.truncations) return cut();
        at.is_at_end = false;
        const std::string text = at.file->text();
        const reached_end end{at.file->bytes.size(), at.file->changed, 0, {}};
        batch given{at.number, at.position, {}};
        for (std::size_t next = 0;
             (next = text.find('\n', given.end)) != std::string::npos && (given.records.empty() || world_.chance(70));) {
            given.records.push_back(text.substr(given.end, next - given.end));
            given.end = next + 1;
        }
        if (!given.records.empty()) return give(std::move(given));
        bool has_rest = at.position < text.size() || (at.file->is_packed() && !at.file->is_complete_archive());
        if (has_rest && tracker_.judge_end(at.number, end, world_.now()) == ending::finished) {
            if (at.position < text.size()) return give({at.number, text.size(), {text.substr(at.position)}});
            throw std::runtime_error("an unfinished archive was taken as damaged");
        }
        const tracked_file* const entry = tracker_.table().find(at.number);
        model_reader bytes(world_, at.file);
        const fingerprint print = entry->read_print.at(entry->is_packed ? end.size : at.position, bytes);
        if (at.file->truncations != at.truncations) return cut();
        tracker_.note_end(at.number, {end.size, end.changed, at.position, print}, has_rest, world_.now());
        at.is_at_end = true;
        at.end_size = end.size;
        const std::uint64_t number = at.number;
        if (world_.history.is_inbox) reading_.reset();
        remove_if_settled(number);
        save();
        return true;
    }
    bool cut() {
        world_.trace("  cut");
        tracker_.note_cut(reading_->number, reading_->file->changed);
        reading_.reset();
        return true;
    }
    bool give(batch given) {
        for (const std::string& record : given.records) {
            world_.trace("  gives " + record.substr(0, 16) + " of " + std::to_string(given.number));
            if (!world_.history.written.contains(record)) throw std::runtime_error("a record was cut: " + record);
            if (world_.history.forbidden.contains(record)) throw std::runtime_error("an older file was read: " + record);
            const auto has_it = [&](const batch& other) { return std::ranges::contains(other.records, record); };
            if (world_.delivered.contains(record) || std::ranges::any_of(in_flight_, has_it))
                throw std::runtime_error("a record was repeated: " + record);
        }
        reading_->position = given.end;
        const auto count = static_cast<std::uint32_t>(given.records.size());
        if (tracker_.table().find(given.number)->read_print.head.size < fingerprint::head_bytes)
            tracker_.note_written(given.number, reading_->file->changed);
        tracker_.note_given(given.number, count, {given.end}, reading_->file->bytes);
        if (world_.fault == planted_fault::saved_early) {
            tracker_.settle(given.number, 0, {given.end}, std::nullopt);
            save();
        }
        in_flight_.push_back(std::move(given));
        return true;
    }

    void settle() {
        const batch settled = std::move(in_flight_.front());
        in_flight_.pop_front();
        world_.trace("  settles " + std::to_string(settled.end) + " of " + std::to_string(settled.number));
        world_.delivered.insert(settled.records.begin(), settled.records.end());
        const tracked_file* const entry = tracker_.table().find(settled.number);
        const auto held = descriptors_.find(settled.number);
        std::optional<fingerprint> print;
        if (entry != nullptr && held != descriptors_.end() && !entry->is_packed) {
            const model_file& file = *held->second.file;
            model_reader bytes(world_, held->second.file);
            print = entry->print.at(std::min(settled.end, entry->read.position), bytes);
            print->extend_digest(bytes);
            tracker_.note_written(settled.number, file.changed);
            if (file.truncations != held->second.truncations) {
                print.reset();
                tracker_.note_cut(settled.number, file.changed);
            }
        }
        tracker_.settle(settled.number, static_cast<std::uint32_t>(settled.records.size()), {settled.end}, print);
        remove_if_settled(settled.number);
        save();
    }
    void rewind() {
        world_.trace("  rewinds");
        in_flight_.clear();
        reading_.reset();
        tracker_.rewind();
    }
    void remove_if_settled(std::uint64_t number) {
        const tracked_file* const entry = tracker_.table().find(number);
        if (!world_.history.is_inbox || entry == nullptr || entry->settled_size != entry->size) return;
        const file_handle file = world_.disk.at(entry->path);
        if (file->writers > 0) throw std::runtime_error("a file was removed during its upload: " + entry->path);
        world_.disk.files.erase(entry->path);
        descriptors_.erase(number);
        tracker_.table().erase(number);
    }

    world& world_;
    file_tracker tracker_;
    std::map<std::uint64_t, descriptor> descriptors_;  // by entry
    std::optional<reading> reading_;
    std::deque<batch> in_flight_;
    std::int64_t listed_at_ = 0;
};

void run_steps(world& all) {
    std::optional<input_run> input;
    while (all.next_step < all.history.steps.size()) {
        const action what = all.history.steps[all.next_step].what;
        all.apply_next();
        if (what == action::start) input.emplace(all, false);
        all.is_frozen = what == action::sync || what == action::drain;
        if (what == action::sync) input->run_until_idle(false);
        if (what == action::drain) input_run(all, true).run_until_idle(true);
        if (what == action::stop) input->settle_all();
        if (what == action::stop || what == action::kill) input.reset();
        all.is_frozen = false;
        const unsigned steps = all.chance(what == action::sleep ? 20 : 60) ? 0 : static_cast<unsigned>(all.random() % 12);
        for (unsigned count = 0; input && count < steps; ++count) input->advance();
    }
    // The last run either drains or follows.
    const bool drains = all.chance(50) || all.history.is_inbox;
    all.trace(drains ? "last drain" : "last run");
    input_run(all, drains).run_until_idle(drains);
}

}  // namespace

std::string simulate(const scenario& history, std::uint64_t seed, planted_fault fault, bool traces) try {
    world all{history, std::mt19937_64(~seed), fault, traces};
    run_steps(all);
    for (const std::string& record : history.expected)
        if (!all.delivered.contains(record)) return "a record is missing: " + record;
    if (all.gaps > history.max_gaps) return "a false gap was counted";
    for (const std::string& record : history.watched)
        if (!all.delivered.contains(record) && all.gaps == 0) return "a loss was not reported: " + record;
    if (history.is_inbox && !all.disk.files.empty()) return "a file was left in the inbox";
    return {};
} catch (const std::runtime_error& violation) { return violation.what(); }

}  // namespace mqb::file::simulation
