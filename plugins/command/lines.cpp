// Children that exchange plain lines on their standard streams.
#include "child.hpp"
#include "formats/intake/decoded_text.hpp"
#include "formats/line_splitter.hpp"
#include "process.hpp"

#include <mqb/base/utf8.hpp>

#include <poll.h>
#include <sys/ioctl.h>
#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>

namespace mqb::command::lines {
namespace {

using clock = std::chrono::steady_clock;
using std::chrono::milliseconds;

program program_of(const launch& plan) { return {plan.settings.run, plan.settings.env, plan.settings.directory}; }

clock::time_point request_deadline(const launch& plan) { return clock::now() + milliseconds(plan.settings.request_timeout_ms); }

void throw_if_cancelled(const launch& plan) {
    if (plan.is_cancelled()) throw sdk::failure(sdk::status::cancelled, "cancelled");
}

// Waits until the child has ended or a wanted pipe is ready.
void await_pipes(const process& running, bool reads, bool writes, milliseconds time = milliseconds(50)) {
    std::array<pollfd, 3> watched{{{running.exit_descriptor(), POLLIN, 0},
                                   {reads ? running.from_child() : -1, POLLIN, 0},
                                   {writes ? running.to_child() : -1, POLLOUT, 0}}};
    ::poll(watched.data(), watched.size(), static_cast<int>(time.count()));
}

// Returns what read() does.
ssize_t append_output(const process& running, std::string& text) {
    std::array<char, 64 << 10> buffer;
    const ssize_t size = ::read(running.from_child(), buffer.data(), buffer.size());
    if (size > 0) text.append(buffer.data(), static_cast<std::size_t>(size));
    return size;
}

// Removes what the pipe takes. False if the child has closed it.
bool write_input(const process& running, std::string_view& text) {
    const ssize_t size = ::write(running.to_child(), text.data(), text.size());
    if (size > 0) text.remove_prefix(static_cast<std::size_t>(size));
    return size >= 0 || errno == EAGAIN;
}

result refusal(std::string reason) { return {verdict::refused, std::move(reason), {}}; }

result append_line(const mqb_message& message, std::string& text) {
    if (!message.payload.data) return refusal("a tombstone has no line; remove it with a `filter` step");
    std::string_view line = sdk::view(message.payload);
    if (line.ends_with('\n')) line.remove_suffix(1);
    if (line.find('\n') != std::string_view::npos)
        return refusal("the payload contains a line feed, so it would arrive divided; put it on one line with a `transform` step");
    text.append(line);
    text.push_back('\n');
    return {};
}

// Each role overrides one of the two.
class one_way_child : public child {
public:
    delivery receive(const sdk::receive_call&, milliseconds) override { throw std::logic_error("only an input receives"); }
    std::vector<result> exchange(std::span<const mqb_message>) override { throw std::logic_error("an input takes no messages"); }
};

// The program's exit is reported only after everything that it printed has been given.
// A scheduled run has a time limit. Only the time in receive() counts, so that a slow route does not end the program.
class source final : public one_way_child {
public:
    explicit source(const launch& plan)
        : process_(plan.host, program_of(plan), wiring::standard_output), splitter_('\n', plan.settings.max_message_bytes, true) {
        if (plan.settings.interval_ms || plan.settings.cron) time_left_ = milliseconds(plan.settings.request_timeout_ms);
    }
    ~source() override { process_.stop(milliseconds(0)); }

    delivery receive(const sdk::receive_call& call, milliseconds slice) override {
        const clock::time_point start = clock::now();
        delivery made;
        made.records = take(call);
        if (made.records.empty() && !is_complete_) {
            fill(slice);
            made.records = take(call);
        }
        if (time_left_) spend(*time_left_, clock::now() - start);
        made.is_end = is_complete_ && made.records.empty();
        if (made.is_end && has_failed()) throw sdk::disconnected(ending());
        return made;
    }

private:
    bool has_failed() const noexcept { return is_late_ || !process_.has_succeeded(); }
    std::string ending() const { return is_late_ ? "the program did not exit within request_timeout" : process_.ending(); }

    void spend(clock::duration& time_left, clock::duration time) {
        time_left -= time;
        if (time_left > clock::duration::zero() || process_.wait(milliseconds(0))) return;
        is_late_ = true;
        process_.stop(milliseconds(0));
    }

    void fill(milliseconds slice) {
        await_pipes(process_, is_open_, false, slice);
        const bool has_ended = process_.wait(milliseconds(0));
        const std::span<char> room = output_.room();
        const ssize_t size = ::read(process_.from_child(), room.data(), room.size());
        if (size > 0) output_.filled(static_cast<std::size_t>(size));
        is_open_ = size != 0;
        is_complete_ = has_ended && size <= 0;
    }

    // With is_complete_, the buffer holds at most a last line without a line feed.
    std::vector<record> take(const sdk::receive_call& call) {
        std::vector<record> records;
        if (!output_.read_mark(is_complete_)) return records;
        if (is_complete_) output_.finish();
        while (records.size() < call.max_messages() && !output_.unread().empty()) {
            const formats::look line = splitter_.next(output_.unread(), is_complete_);
            if (line.what != formats::found::more && line.earlier == 0) records.push_back(record_of(line));
            output_.drop(line.taken);
            if (line.what == formats::found::more) break;
        }
        return records;
    }

    record record_of(const formats::look& line) {
        const std::string_view text = output_.unread().substr(line.begin, line.size);
        record made;
        made.payload.emplace(text);
        if (line.what != formats::found::record) {
            made.error = "the line exceeds max_message_bytes, and may be kept only in part";
        } else if (is_complete_ && has_failed()) {
            made.error = "the line is incomplete, because " + ending();
        } else if (output_.encoding().is_stated() && !base::is_utf8(text)) {
            made.payload.emplace(output_.original_bytes(line.begin, line.size));
            made.error = "the line is not valid " + output_.encoding().name + ", which the output's byte order mark declares";
        }
        return made;
    }

    process process_;
    formats::line_splitter splitter_;
    formats::decoded_text output_{64 << 10};
    std::optional<clock::duration> time_left_;
    bool is_open_ = true, is_complete_ = false, is_late_ = false;
};

// The program never reads half a line and then the end of its input: a pipe takes up to PIPE_BUF bytes whole or not at all, and the
// program is killed if a longer line cannot be completed.
class sink final : public one_way_child {
public:
    explicit sink(const launch& plan) : plan_(plan), process_(plan.host, program_of(plan), wiring::standard_input) {}
    ~sink() override {
        const std::string fault = sink::finish();
        if (!fault.empty()) plan_.host.warning(fault);
    }

    std::vector<result> exchange(std::span<const mqb_message> messages) override {
        std::vector<result> results;
        std::string text;
        for (const mqb_message& message : messages) {
            if (!results.empty() && text.size() + message.payload.size >= PIPE_BUF) break;
            results.push_back(append_line(message, text));
        }
        write_all(text);
        return results;
    }

    std::string finish() override {
        if (std::exchange(is_finished_, true)) return {};
        if (is_inside_line_) process_.kill();
        const auto deadline = clock::now() + plan_.shutdown_timeout * 3 / 4;
        while (has_unread_input() && clock::now() < deadline && !process_.wait(milliseconds(5))) {}
        const bool has_read_all = !has_unread_input();
        process_.close_input();
        if (!process_.wait(std::chrono::ceil<milliseconds>(deadline - clock::now()))) {
            process_.stop(milliseconds(0));
            return "lines may be lost, because the program did not exit at the end of its input; raise shutdown_timeout";
        }
        if (!has_read_all) return "unread lines are lost, because " + process_.ending();
        return process_.has_succeeded() ? std::string() : "lines may be lost, because " + process_.ending();
    }

private:
    bool has_unread_input() const {
        int bytes = 0;
        ::ioctl(process_.to_child(), FIONREAD, &bytes);
        return bytes > 0;
    }

    void write_all(std::string_view text) {
        const auto deadline = request_deadline(plan_);
        for (std::string_view rest = text;;) {
            if (process_.wait(milliseconds(0)) || !write_input(process_, rest)) {
                if (!process_.wait(milliseconds(1000))) fail("the program closed its standard input");
                fail(process_.ending());
            }
            is_inside_line_ = !rest.empty() && rest.size() < text.size();
            if (rest.empty()) return;
            throw_if_cancelled(plan_);
            if (clock::now() >= deadline) fail("the program did not read its input within request_timeout");
            await_pipes(process_, false, true);
        }
    }

    // A pipe does not show which line is the cause, so this is always an outage.
    [[noreturn]] void fail(const std::string& cause) {
        process_.kill();
        throw sdk::disconnected(cause);
    }

    const launch& plan_;
    process process_;
    bool is_inside_line_ = false, is_finished_ = false;
};

// Only the program's exit shows that it has nothing more to print for a line, so it runs once for each message. Counting the lines of
// a batch would miss a surplus line beside a missing one.
// A pure program gets a batch with a fence behind each line: earlier lines whose output is known. If that output appears exactly once
// for each fence, what is between them belongs to one message. Any other batch is halved.
class converter final : public one_way_child {
public:
    // A run without input tells a wrong command from a wrong message. Any other than a pure program is only looked for.
    explicit converter(const launch& plan) : plan_(plan) {
        if (!plan.settings.is_pure) {
            executable_path(program_of(plan));
            return;
        }
        const printout trial = run({});
        if (trial.has_failed) throw sdk::bad_config("the program of a pure step must succeed without input, but ", trial.ending);
        if (!trial.text.empty() || trial.is_too_long)
            throw sdk::bad_config("the program of a pure step must print nothing without input; log to standard error");
    }

    std::vector<result> exchange(std::span<const mqb_message> messages) override {
        for (;;) {
            const std::size_t count = fence_output_.empty() ? 1 : std::min(messages.size(), batch_limit_);
            std::vector<result> results;
            if (count == 1)
                results.push_back(convert_one(messages.front()));
            else
                results = convert_batch(messages.first(count));
            if (!results.empty()) {
                batch_limit_ = std::max(batch_limit_, 2 * count);
                return results;
            }
            batch_limit_ = count / 2;
        }
    }

private:
    struct printout {
        std::string text;    // whole lines
        std::string ending;  // with the last line of the log
        bool has_failed = false, has_logged = false, is_too_long = false;
    };

    result convert_one(const mqb_message& message) {
        if (!message.payload.data) return {};
        std::string line;
        result made = append_line(message, line);
        if (made.kind != verdict::done) return made;
        const printout printed = run(line);
        if (printed.is_too_long) return refusal("the program's output exceeds max_message_bytes");
        if (printed.has_failed) throw failed_run(printed.ending);
        // The status of a pipeline hides the failures of all but its last program.
        if (printed.text.empty() && printed.has_logged) throw failed_run("the program printed only to standard error; " + printed.ending);
        made.kind = verdict::replaced;
        std::string_view rest = printed.text;
        if (rest.empty()) return made;
        take_line(rest, made);
        if (!rest.empty())
            return refusal("the program printed several lines for one message; print one, as `jq -c` does, and divide a list with `split`");
        if (plan_.settings.is_pure && !printed.has_logged) extend_fence(line, printed.text);
        return made;
    }

    // No single line of output can be taken for a fence of two different ones.
    void extend_fence(const std::string& line, const std::string& printed) {
        if (std::ranges::count(fence_output_, '\n') == 2 || printed == fence_output_) return;
        fence_input_ += line;
        fence_output_ += printed;
    }

    // Returns nothing if the messages must be tried in smaller batches.
    std::vector<result> convert_batch(std::span<const mqb_message> messages) const {
        std::vector<result> results;
        std::string text;
        for (const mqb_message& message : messages) {
            if (text.size() >= max_batch_bytes(plan_.settings)) break;
            result& made = results.emplace_back();
            if (!message.payload.data) continue;
            made = append_line(message, text);
            if (made.kind != verdict::done) continue;
            made.kind = verdict::replaced;
            text += fence_input_;
        }
        const printout printed = run(text);
        // jq logs a failed line, but its status can be that of the last one.
        if (printed.is_too_long || printed.has_failed || printed.has_logged) return {};
        std::string_view rest = printed.text;
        for (result& made : results) {
            if (made.kind != verdict::replaced) continue;
            if (!rest.empty() && !rest.starts_with(fence_output_)) take_line(rest, made);
            if (!rest.starts_with(fence_output_)) return {};
            rest.remove_prefix(fence_output_.size());
        }
        if (!rest.empty()) return {};
        return results;
    }

    static void take_line(std::string_view& text, result& made) {
        const std::size_t end = text.find('\n');
        made.records.emplace_back().payload.emplace(text.substr(0, end));
        text.remove_prefix(end + 1);
    }

    printout run(std::string_view unwritten) const {
        process running(plan_.host, program_of(plan_), wiring::both_pipes);
        const auto deadline = request_deadline(plan_);
        printout printed;
        for (;;) {
            throw_if_cancelled(plan_);
            if (!unwritten.empty() && !write_input(running, unwritten)) unwritten = {};
            if (unwritten.empty()) running.close_input();
            const bool has_ended = running.wait(milliseconds(0));
            const ssize_t size = append_output(running, printed.text);
            printed.is_too_long = printed.text.size() > plan_.settings.max_message_bytes + 1;
            if (printed.is_too_long) return printed;
            if (has_ended && size <= 0) break;
            if (!has_ended && clock::now() >= deadline) throw crash("the program did not exit within request_timeout");
            await_pipes(running, size != 0, !unwritten.empty());
        }
        if (!running.has_exit_status()) throw crash(running.ending());
        printed.has_failed = !running.has_succeeded();
        printed.ending = running.ending();
        if (!printed.text.empty() && !printed.text.ends_with('\n')) printed.text.push_back('\n');
        printed.has_logged = running.has_logged();
        return printed;
    }

    const launch& plan_;
    std::string fence_input_, fence_output_;
    std::size_t batch_limit_ = SIZE_MAX;
};

}  // namespace
}  // namespace mqb::command::lines

std::unique_ptr<mqb::command::child> mqb::command::start_line_child(const launch& plan) {
    if (plan.part == role::input) return std::make_unique<lines::source>(plan);
    if (plan.part == role::output) return std::make_unique<lines::sink>(plan);
    return std::make_unique<lines::converter>(plan);
}
