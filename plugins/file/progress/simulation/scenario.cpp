#include "scenario.hpp"

#include <array>
#include <random>
#include <utility>

namespace mqb::file::simulation {
namespace {

constexpr int writer_count = 3, tool = 9;  // handles

class generator {
public:
    explicit generator(std::uint64_t seed) : random_(seed) {}

    scenario run() {
        result_.has_leases = chance(50);
        result_.has_births = chance(70);
        result_.is_inbox = chance(15);
        if (result_.is_inbox)
            fill_inbox();
        else
            write_logs();
        return std::move(result_);
    }

private:
    int below(int limit) { return static_cast<int>(random_() % static_cast<std::uint64_t>(limit)); }
    bool chance(int percent) { return below(100) < percent; }
    void add(const step& one) {
        files_.apply(one);
        result_.steps.push_back(one);
    }

    std::string new_record() {
        std::string record = "record-" + std::to_string(100'000'000 + result_.written.size());
        record.append(static_cast<std::size_t>(chance(10) ? below(2500) : below(30)), static_cast<char>('a' + below(26)));
        result_.written.insert(record + '.');
        return record + '.';
    }

    // ---- Writers ----

    void finish_record(int writer) {
        if (!rests_[writer].empty()) add({action::write, writer, {}, std::exchange(rests_[writer], {})});
    }
    void finish_records_in(const file_handle& file) {
        for (int writer = 0; writer < writer_count; ++writer)
            if (files_.handles.contains(writer) && (!file || files_.handles[writer] == file)) finish_record(writer);
    }
    void close(int writer) {
        finish_record(writer);
        if (!files_.handles.contains(writer)) return;
        add({.what = action::close, .handle = writer, .number = files_.handles[writer]->writers > 1 ? shared_closing : final_closing});
    }
    void close_all_in(const file_handle& file) {
        for (int writer = 0; writer < writer_count; ++writer)
            if (files_.handles.contains(writer) && (!file || files_.handles[writer] == file)) close(writer);
    }
    void write(int writer, bool may_pause) {
        finish_records_in(files_.handles.at(writer));
        std::string text;
        for (int count = 1 + below(3); count > 0; --count) text += new_record() + '\n';
        const std::size_t size = may_pause && chance(30) ? 1 + static_cast<std::size_t>(below(static_cast<int>(text.size()))) : text.size();
        add({action::write, writer, {}, text.substr(0, size)});
        rests_[writer] = text.substr(size);
    }
    [[nodiscard]] const std::string& log_of(int writer) const { return logs_[static_cast<std::size_t>(writer) % logs_.size()]; }
    void write_log(int writer, bool may_pause = true) {
        if (!files_.handles.contains(writer)) add({action::open, writer, log_of(writer)});
        write(writer, may_pause);
    }
    void write_file(const std::string& path, const std::string& text) {
        add({action::open, tool, path});
        if (!text.empty()) add({action::write, tool, {}, text});
        add({action::close, tool});
    }

    // ---- The input ----

    void sleep() {
        const bool is_long = chance(10) && !is_rotating_;
        if (is_long) finish_records_in(nullptr);
        if (is_long && result_.is_inbox) close_all_in(nullptr);
        add({.what = action::sleep, .number = is_long ? 70'000 : 1 + below(chance(30) ? 1200 : 120)});
    }
    void switch_input() {
        if (is_running_) {
            add({chance(60) ? action::kill : action::stop});
            is_running_ = false;
        } else if (chance(30) && (!result_.is_inbox || files_.handles.empty())) {
            add({action::drain});
        } else {
            add({action::start});
            is_running_ = true;
        }
    }
    void sync() {
        if (!std::exchange(is_running_, true)) add({action::start});
        add({action::sync});
    }
    // Between the steps of a rotation.
    void interrupt() {
        if (chance(20)) sleep();
        if (chance(10)) switch_input();
    }

    // ---- Rotation ----

    [[nodiscard]] std::string rotated_name(const std::string& log, int number) const {
        return rotations_ + log.substr(log.find('/') + 1) +
               (is_dated_ ? "-" + std::to_string(20'260'000 + number) : "." + std::to_string(number));
    }
    void shift_numbers(const std::string& log) {
        for (int number = counts_[log]; number > 0; --number) {
            for (const char* ending : {"", ".gz"})
                if (files_.at(rotated_name(log, number) + ending))
                    add({action::rename, 0, rotated_name(log, number) + ending, rotated_name(log, number + 1) + ending});
        }
    }
    void compress(const std::string& path) {
        const file_handle file = files_.at(path);
        if (!file) return;
        close_all_in(file);
        add({action::open, tool, path + ".gz"});
        for (const int half : {0, 1}) {
            interrupt();
            add({action::pack, tool, {}, file->bytes, half});
        }
        add({action::copy_time, 0, path + ".gz", path});
        add({action::close, tool});
        interrupt();
        add({action::remove, 0, path});
    }
    void copy_and_truncate(const std::string& log, const std::string& name) {
        const file_handle file = files_.at(log);
        finish_records_in(file);
        const std::string text = file->bytes;
        add({action::open, tool, name});
        for (const std::string& half : {text.substr(0, text.size() / 2), text.substr(text.size() / 2)}) {
            interrupt();
            if (!half.empty()) add({action::write, tool, {}, half});
        }
        add({action::close, tool});
        interrupt();
        if (is_lossy_ && chance(30)) {
            write_file(log, new_record() + '\n');
            ++result_.max_gaps;
            interrupt();
        }
        add({action::truncate, 0, log});
    }
    void rotate(const std::string& log) {
        if (!files_.at(log)) return;
        // The input learns of a subdirectory from a file that it knows.
        if (rotations_ != "in/" && rotated_logs_.insert(log).second) make_known(log);
        is_rotating_ = true;
        if (!is_dated_) shift_numbers(log);
        const int count = ++counts_[log];
        const std::string name = rotated_name(log, is_dated_ ? count : 1);
        if (copies_) {
            copy_and_truncate(log, name);
        } else {
            add({action::rename, 0, log, name});
            interrupt();
            if (chance(70)) write_file(log, "");
        }
        interrupt();
        if (chance(50)) write_log(below(writer_count));
        if (chance(50)) close(below(writer_count));
        if (compression_ == 1) compress(name);
        if (compression_ == 2) compress(rotated_name(log, is_dated_ ? count - 1 : 2));
        is_rotating_ = false;
    }
    // The oldest rotation, after the input has read it.
    void expire(const std::string& log) {
        for (int age = counts_[log]; age > 1; --age) {
            for (const char* ending : {"", ".gz"}) {
                const std::string name = rotated_name(log, is_dated_ ? counts_[log] + 1 - age : age) + ending;
                if (!files_.at(name)) continue;
                close_all_in(files_.at(name));
                if (is_lossy_ && chance(50))
                    result_.max_gaps += 2;  // a file without a birth can also be taken for another one
                else
                    sync();
                return add({action::remove, 0, name});
            }
        }
    }
    // As rsync does.
    void replace_with_longer_copy(const std::string& log) {
        if (!files_.at(log)) return;
        close_all_in(files_.at(log));
        write_file("in/.new", files_.at(log)->bytes + new_record() + '\n');
        add({action::rename, 0, "in/.new", log});
        // Otherwise a copy that reuses the old inode could not be told from the old file.
        if (!result_.has_births) sync();
    }
    // From a backup that keeps the times of change. A file system without births could give each file the inode of another one.
    void restore() {
        if (!result_.has_births) return;
        close_all_in(nullptr);
        sync();
        add({action::stop});
        is_running_ = false;
        for (const auto& [path, file] : std::map(files_.files)) {
            add({action::open, tool, "in/.new"});
            if (file->is_packed())
                for (const int half : {0, 1}) add({action::pack, tool, {}, file->text(), half});
            else if (!file->bytes.empty())
                add({action::write, tool, {}, file->bytes});
            add({action::close, tool});
            add({action::copy_time, 0, "in/.new", path});
            add({action::rename, 0, "in/.new", path});
        }
    }
    // The log of another program, which the path does not match.
    void write_neighbour() {
        const std::string record = new_record();
        result_.forbidden.insert(record);
        write_file(neighbour_, record + '\n');
        if (chance(40)) add({action::rename, 0, neighbour_, rotated_name(neighbour_, ++counts_[neighbour_])});
    }
    void make_known(const std::string& log) {
        close_all_in(files_.at(log));
        write_file(log, new_record() + '\n');
        sync();
    }
    void move_away(const std::string& log) {
        make_known(log);
        write_log(0);
        add({action::rename, 0, log, std::string(chance(50) ? "in/old/kept-" : "in/kept-") + std::to_string(result_.steps.size())});
    }
    void destroy(const std::string& log) {
        make_known(log);
        if (chance(50)) switch_input();
        const std::string record = new_record();
        write_file(log, record + '\n');
        result_.watched.insert(record);
        ++result_.max_gaps;
        add({chance(50) ? action::truncate : action::remove, 0, log});
        // A rotation before the input's next listing would hide that the name was reused.
        make_known(log);
    }

    void write_logs() {
        const std::array paths{"in/app.log", "in/*.log", "in/*.log*"};
        result_.path = paths[static_cast<std::size_t>(below(3))];
        logs_ = {"in/app.log"};
        const std::array other_logs{"in/web.log", "in/app-2.log", "in/app2.log", "in/app.error.log"};
        const std::string other_log = other_logs[static_cast<std::size_t>(below(other_logs.size()))];
        // Without births, a neighbour that gets the inode of an empty log could be its rotation.
        if (result_.path == paths[0] && result_.has_births) neighbour_ = other_log;
        if (result_.path != paths[0] && chance(40)) logs_.push_back(other_log);
        copies_ = chance(40);
        is_dated_ = chance(40);
        compression_ = below(3);
        is_lossy_ = chance(30);
        rotations_ = chance(15) && !is_lossy_ ? "in/old/" : "in/";
        write_older_files();
        sync();
        for (int count = 10 + below(50); count > 0; --count) take_step();
        close_all_in(nullptr);
        // A pattern takes a file for a rotation only once it has seen the name of the log.
        for (const std::string& log : logs_)
            if (!result_.has_births) write_file(log, "");
        if (is_running_) switch_input();
        for (const std::string& record : files_.records())
            if (!result_.forbidden.contains(record)) result_.expected.insert(record);
    }
    void write_older_files() {
        if (chance(40)) {
            const std::string record = new_record();
            counts_[logs_[0]] = 1;
            write_file(rotated_name(logs_[0], 1), record + '\n');
            if (result_.path != "in/*.log*" || rotations_ != "in/") result_.forbidden.insert(record);
        }
        add({.what = action::sleep, .number = 20});
        for (const std::string& log : logs_) {
            if (rotations_ != "in/" || chance(60)) write_file(log, new_record() + '\n');
            if (chance(70) || result_.path != logs_[0]) write_file(log, "");
        }
    }
    void take_step() {
        const std::string& log = log_of(below(writer_count));
        const int choice = below(100);
        if (choice < 4 && !neighbour_.empty()) return write_neighbour();
        if (choice == 4) return restore();
        if (choice < 38) return write_log(below(writer_count));
        if (choice < 48) return close(below(writer_count));
        if (choice < 62) return sleep();
        if (choice < 74) return switch_input();
        if (choice < 90) return rotate(log);
        if (choice < 93) return expire(log);
        if (choice < 95) return replace_with_longer_copy(log);
        if (choice < 97) return move_away(log);
        if (is_lossy_) destroy(log);
    }

    // ---- Uploads ----

    // Events reveal a second writer only to an input that has seen the first one open the file.
    void begin_upload(int writer) {
        const int other = below(writer_count);
        const bool joins = files_.handles.contains(other) && watched_uploads_.contains(uploads_[other]) &&
                           !files_.handles[other]->bytes.empty() && chance(60);
        uploads_[writer] = joins ? uploads_[other] : "in/upload-" + std::to_string(result_.steps.size()) + ".log";
        if (is_running_) watched_uploads_.insert(uploads_[writer]);
        add({action::open, writer, uploads_[writer]});
    }
    void continue_upload(int writer) {
        write(writer, true);
        if (!chance(30)) return;
        add({.what = action::close, .handle = writer, .number = brief_closing});
        add({.what = action::sleep, .number = below(900)});
        add({action::open, writer, uploads_[writer]});
    }
    void switch_inbox() {
        for (int writer = 0; writer < writer_count; ++writer)
            if (files_.handles.contains(writer) && files_.handles[writer]->writers > 1) close(writer);
        watched_uploads_.clear();
        switch_input();
    }
    void fill_inbox() {
        result_.path = "in/*.log";
        add({action::start});
        is_running_ = true;
        for (int count = 10 + below(40); count > 0; --count) {
            const int writer = below(writer_count), choice = below(100);
            if (choice < 50 && !files_.handles.contains(writer))
                begin_upload(writer);
            else if (choice < 50)
                continue_upload(writer);
            else if (choice < 65)
                close(writer);
            else if (choice < 90)
                sleep();
            else
                switch_inbox();
        }
        close_all_in(nullptr);
        if (is_running_) switch_input();
        result_.expected = result_.written;
    }

    std::mt19937_64 random_;
    scenario result_;
    model files_;
    std::map<int, std::string> rests_;  // of the records that writers have begun
    std::vector<std::string> logs_;
    std::string neighbour_;
    std::map<int, std::string> uploads_;     // by writer
    std::set<std::string> watched_uploads_;  // since their creation
    std::map<std::string, int> counts_;      // of the rotations of each log
    std::set<std::string> rotated_logs_;
    std::string rotations_;  // their directory
    int compression_ = 0;    // never, at once, or with the next rotation
    bool copies_ = false, is_dated_ = false, is_lossy_ = false;
    bool is_running_ = false, is_rotating_ = false;
};

}  // namespace

scenario generate(std::uint64_t seed) { return generator(seed).run(); }

}  // namespace mqb::file::simulation
