// A child that speaks docs/extend/child-protocol.md.
#include "frames.hpp"
#include "process.hpp"

#include "support/state_upload.hpp"

#include <poll.h>
#include <sys/socket.h>
#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <thread>
#include <utility>

namespace mqb::command {

namespace {

// At most one request is unanswered. Only a `receive` or a `lag` stays so between calls, so that cancelling it costs no restart.
// Any other request first collects that reply. If it is that of a `receive`, `early_` keeps it for the next receive().
class protocol_child final : public child {
    using clock = std::chrono::steady_clock;
    using milliseconds = std::chrono::milliseconds;
    enum class request_kind { none, receive, lag };

public:
    explicit protocol_child(const launch& plan)
        : plan_(plan), name_(plan.settings.run.front()), guarantees_(plan.settings.guarantees_of(plan.part)),
          process_(plan.host, program{plan.settings.run, plan.settings.env, plan.settings.directory}, wiring::socket) {
        open();
    }

    ~protocol_child() override {
        if (is_killed_) return;
        const milliseconds grace = std::min(plan_.shutdown_timeout / 2, milliseconds(5000));
        try {
            // A child that is still writing its reply would not notice the end of the socket.
            if (unanswered_ != request_kind::none) read_frame(grace / 4);
        } catch (const std::exception&) { return; }
        process_.stop(grace);
    }

    delivery receive(const sdk::receive_call& call, milliseconds slice) override {
        if (early_) return *std::exchange(early_, std::nullopt);
        if (unanswered_ == request_kind::none) request_messages(call);
        if (!read_frame(slice)) return {};
        if (unanswered_ == request_kind::lag) {
            collect_reply();
            return {};
        }
        delivery batch = take_delivery();
        if (batch.records.empty() && !batch.is_end) {
            std::this_thread::sleep_until(asked_at_ + idle_wait_);  // in case the child has not waited
            idle_wait_ = std::min(idle_wait_ * 2, poll_slice);
        }
        return batch;
    }

    void acknowledge(std::span<const std::uint32_t> rejected) override {
        if (unanswered_ != request_kind::none) {
            await_frame();
            collect_reply();
        }
        ask(ack_request(++acknowledged_, rejected), {});
    }

    std::optional<std::uint64_t> lag() override {
        if (!reports_lag_) return {};
        if (unanswered_ != request_kind::none) {
            if (!await_frame_unless_cancelled()) return {};
            collect_reply();
        }
        write_frame(lag_request());
        unanswered_ = request_kind::lag;
        if (!await_frame_unless_cancelled()) return {};
        const std::optional<std::uint64_t> at_source = take_lag();
        if (!at_source) return {};
        return *at_source + (early_ ? early_->records.size() : 0);
    }

    std::vector<result> exchange(std::span<const mqb_message> messages) override {
        if (process_.wait(milliseconds(0))) throw sdk::disconnected(process_.ending());
        reply answer = ask(batch_request(plan_.part, messages), messages);
        if (!answer.results && plan_.part == role::step) reject_frame("it has no results");
        if (!answer.results) return std::vector<result>(messages.size());
        for (const result& one : *answer.results)
            if (one.kind == verdict::replaced && plan_.part == role::output) reject_frame("a result of an output is a list");
        return std::move(*answer.results);
    }

private:
    static constexpr milliseconds poll_slice{50};

    void open() {
        std::filesystem::path state;
        if (!plan_.state_directory.empty()) {
            state = std::filesystem::absolute(plan_.state_directory);
            std::filesystem::create_directories(state);
        }
        const reply answer = ask(open_request(plan_, state.string()), {});
        if (answer.protocol != protocol_version) throw sdk::bad_config(name_, " did not answer `open` with protocol ", protocol_version);
        for (const std::string& guarantee : guarantees_)
            if (!answer.guarantees.contains(guarantee))
                throw sdk::bad_config(name_, " does not confirm the guarantee ", guarantee, "; remove it from `guarantees`");
        // A child that confirms any guarantee it is offered would take a rejection for an acknowledgement.
        if (guarantees_.contains("rejects") && !answer.rejects)
            throw sdk::bad_config(name_, " did not answer `open` with `rejects: true`; update the program or its Python runner, ",
                                  "or remove rejects from `guarantees`");
        reports_lag_ = answer.reports_lag;
        is_open_ = true;
    }

    void request_messages(const sdk::receive_call& call) {
        std::uint64_t bytes = max_batch_bytes(plan_.settings);
        if (call.max_bytes() != 0) bytes = std::min(bytes, call.max_bytes());
        asked_at_ = clock::now();
        write_frame(receive_request(std::min(call.max_messages(), max_batch_messages), bytes, idle_wait_, call.drains()));
        unanswered_ = request_kind::receive;
    }

    // Takes the reply that no call is waiting for. Its frame has been read.
    void collect_reply() {
        if (unanswered_ == request_kind::receive)
            early_ = take_delivery();
        else
            take_lag();
    }

    std::optional<std::uint64_t> take_lag() {
        unanswered_ = request_kind::none;
        return take_reply_without_batch({}).lag;
    }

    delivery take_delivery() {
        unanswered_ = request_kind::none;
        reply answer = take_reply({});
        // Acknowledgements follow soon after messages, and would have to wait behind a long `receive`.
        if (!answer.batch.records.empty()) idle_wait_ = milliseconds(1);
        const auto lacks_id = [](const record& one) { return one.error.empty() && one.id == sdk::message_id{}; };
        if (guarantees_.contains("stable_ids") && std::ranges::any_of(answer.batch.records, lacks_id))
            throw sdk::bad_config(name_, " sent a message without an id; give each one, or remove stable_ids from `guarantees`");
        return std::move(answer.batch);
    }

    reply ask(std::string_view frame, std::span<const mqb_message> messages) {
        write_frame(frame);
        await_frame();
        return take_reply_without_batch(messages);
    }

    reply take_reply_without_batch(std::span<const mqb_message> messages) {
        reply answer = take_reply(messages);
        if (!answer.batch.records.empty()) reject_frame("only the reply to `receive` has messages");
        return answer;
    }

    reply take_reply(std::span<const mqb_message> messages) {
        const std::string frame = std::exchange(inbox_, std::string(frame_prefix_bytes, '\0'));
        filled_ = 0;
        reply answer;
        try {
            answer = parse_reply(std::string_view(frame).substr(frame_prefix_bytes), messages);
        } catch (const malformed_frame& error) { reject_frame(error.what()); }
        if (answer.outcome.kind == verdict::refused) throw sdk::bad_config(answer.outcome.error);
        if (answer.outcome.kind == verdict::again) throw sdk::disconnected(answer.outcome.error);
        if (answer.syncs && plan_.part == role::input && !plan_.state_directory.empty()) support::await_state_upload(plan_.state_directory);
        return answer;
    }

    void write_frame(std::string_view frame) {
        // A surplus frame would be taken for the reply to this request.
        char surplus = 0;
        if (is_open_ && ::recv(process_.from_child(), &surplus, 1, 0) > 0) {
            kill();
            throw sdk::disconnected(name_, " sent data without a request");
        }
        waited_ = {};
        while (!frame.empty()) {
            const ssize_t count = ::send(process_.to_child(), frame.data(), frame.size(), MSG_NOSIGNAL);
            if (count >= 0) {
                frame.remove_prefix(static_cast<std::size_t>(count));
                continue;
            }
            if (errno != EAGAIN && errno != EINTR) report_exit();
            wait_for(process_.to_child(), POLLOUT, poll_slice);
            stop_if_cancelled();
        }
    }

    void await_frame() {
        while (!read_frame(poll_slice)) stop_if_cancelled();
    }

    bool await_frame_unless_cancelled() {
        while (!read_frame(poll_slice))
            if (plan_.is_cancelled()) return false;
        return true;
    }

    // True once `inbox_` holds a whole frame.
    bool read_frame(milliseconds slice) {
        const clock::time_point end = clock::now() + slice;
        while (filled_ < inbox_.size()) {
            const ssize_t count = ::recv(process_.from_child(), inbox_.data() + filled_, inbox_.size() - filled_, 0);
            if (count > 0) {
                filled_ += static_cast<std::size_t>(count);
                if (filled_ == frame_prefix_bytes) inbox_.resize(frame_prefix_bytes + announced_size());
                continue;
            }
            if (count == 0 || (errno != EAGAIN && errno != EINTR)) report_exit();
            const auto left = std::chrono::ceil<milliseconds>(end - clock::now());
            if (left.count() <= 0) return false;
            wait_for(process_.from_child(), POLLIN, left);
        }
        return true;
    }

    std::size_t announced_size() {
        std::size_t size = 0;
        for (const char byte : inbox_) size = size << 8 | static_cast<unsigned char>(byte);
        const std::uint64_t limit = plan_.settings.max_message_bytes;
        if (size > limit) abandon(sdk::join("sent a frame of ", size, " bytes, but max_message_bytes is ", limit));
        return size;
    }

    // Only the time spent here counts, because a route under backpressure leaves a reply unread.
    void wait_for(int descriptor, short event, milliseconds slice) {
        const milliseconds limit(is_open_ ? plan_.settings.request_timeout_ms : plan_.settings.connect_timeout_ms.value_or(60'000));
        if (waited_ >= limit)
            abandon(sdk::join("did not answer within ", limit.count(), is_open_ ? " ms (request_timeout)" : " ms (connect_timeout)"));
        std::array<pollfd, 2> watched{{{descriptor, event, 0}, {process_.exit_descriptor(), POLLIN, 0}}};
        const clock::time_point start = clock::now();
        ::poll(watched.data(), watched.size(), static_cast<int>(slice.count()));
        waited_ += clock::now() - start;
        if (watched[0].revents == 0 && watched[1].revents != 0) report_exit();
    }

    void stop_if_cancelled() {
        if (!plan_.is_cancelled()) return;
        kill();
        throw sdk::failure(sdk::status::cancelled, name_ + " was stopped before it answered");
    }
    [[noreturn]] void report_exit() {
        if (!process_.wait(milliseconds(500))) abandon("closed descriptor 3");
        kill();
        throw crash(process_.ending());
    }
    [[noreturn]] void reject_frame(std::string_view reason) { abandon(sdk::join("sent a malformed frame: ", reason)); }
    [[noreturn]] void abandon(std::string_view fault) {
        kill();
        throw crash(sdk::join(name_, ' ', fault));
    }
    void kill() noexcept {
        process_.kill();
        is_killed_ = true;
    }

    const launch& plan_;
    const std::string name_;
    const std::set<std::string> guarantees_;
    process process_;
    bool is_open_ = false;
    bool is_killed_ = false;
    bool reports_lag_ = false;
    request_kind unanswered_ = request_kind::none;
    std::string inbox_ = std::string(frame_prefix_bytes, '\0');  // grows to the whole frame once its length is read
    std::size_t filled_ = 0;
    clock::duration waited_{};  // for the current request
    std::optional<delivery> early_;
    clock::time_point asked_at_;
    milliseconds idle_wait_ = poll_slice;
    std::uint64_t acknowledged_ = 0;
};

}  // namespace

std::unique_ptr<child> start_protocol_child(const launch& plan) { return std::make_unique<protocol_child>(plan); }

}  // namespace mqb::command
