#include "host/server/routes/file_uploader.hpp"

#include "core/event_relay.hpp"
#include "host/loading/disposable_thread.hpp"
#include "host/unique_fd.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <algorithm>
#include <condition_variable>
#include <deque>

namespace mqb::host {

namespace {

struct upload_progress {
    std::uint64_t saved = 0;  // the last request that a successful upload began after
    core::failure error{core::status::ok, {}};
    bool has_ended = false;
};

// Uploads, and then removes the request files that existed before, for which support::await_state_upload waits.
core::result<void> upload_and_confirm(state::route_file_copy& files) {
    std::vector<std::filesystem::path> requests;
    std::error_code error;
    const std::filesystem::directory_iterator last;
    for (std::filesystem::directory_iterator next{files.directory(), error}; !error && next != last; next.increment(error)) {
        const std::string name = next->path().filename().string();
        if (name.starts_with("upload-") && name.ends_with(".lock")) requests.push_back(next->path());
    }
    const core::result<void> uploaded = files.upload();
    if (!uploaded) return uploaded.error();
    for (const std::filesystem::path& request : requests) std::filesystem::remove(request, error);
    return {};
}

// Uploads at each request and at an interval, and puts `notice` into the route's mailbox when its progress changes. Thread-safe.
class upload_loop {
public:
    upload_loop(std::shared_ptr<state::route_file_copy> copy, core::mailbox& box, core::mail& notice)
        : copy_(std::move(copy)), box_(&box), notice_(notice) {}

    void run() {
        constexpr std::chrono::milliseconds interval{200};
        std::unique_lock lock{mutex_};
        while (!progress_.has_ended) {
            wake_.wait_for(lock, interval,
                           [this] { return is_finishing_ || (requested_ > progress_.saved && progress_.error.what == core::status::ok); });
            if (box_ == nullptr) return;
            const upload_progress before = progress_;
            const std::uint64_t covered = requested_;
            const bool is_last = is_finishing_;
            lock.unlock();
            const core::result<void> uploaded = upload_and_confirm(*copy_);
            lock.lock();
            progress_.error = uploaded ? core::failure{core::status::ok, {}} : uploaded.error();
            progress_.has_ended = is_last;
            if (uploaded) progress_.saved = covered;
            if (is_last || progress_.saved != before.saved || progress_.error.what != before.error.what) post_notice();
        }
    }

    std::uint64_t request() {
        const std::lock_guard lock{mutex_};
        wake_.notify_one();
        return ++requested_;
    }

    // Uploads once more, and ends.
    void finish() {
        const std::lock_guard lock{mutex_};
        is_finishing_ = true;
        wake_.notify_one();
    }

    void notify() {
        const std::lock_guard lock{mutex_};
        post_notice();
    }

    // Once for each delivered notice.
    upload_progress take_progress() {
        const std::lock_guard lock{mutex_};
        is_posted_ = false;
        return progress_;
    }

    void detach() {
        const std::lock_guard lock{mutex_};
        if (is_posted_) box_->withdraw(notice_);
        box_ = nullptr;
    }

private:
    void post_notice() {
        if (box_ != nullptr && !std::exchange(is_posted_, true)) box_->put(notice_);
    }

    const std::shared_ptr<state::route_file_copy> copy_;
    std::mutex mutex_;  // guards what follows
    std::condition_variable wake_;
    core::mailbox* box_;
    core::mail& notice_;
    upload_progress progress_;
    std::uint64_t requested_ = 0;
    bool is_finishing_ = false;
    bool is_posted_ = false;
};

// Unless the files are optional:
// - The first connect ends only after an upload, because the input may have chosen where to start. Until then the route does not run
//   and reads nothing. The first batch of each connection waits too, because an input can also choose later.
// - Settlements reach the input in their order. While uploads fail they are answered with `retry`, since a stop does not cancel them.
// A batch cannot be held once its lane ends, or if it is cancelled while uploads fail. With `write_ahead` it is then given back, since its
// stamps are unsaved. Any other goes on, because its input may be unable to repeat it.
class uploading_consumer final : public core::consumer, private core::event_relay, private core::mail {
public:
    uploading_consumer(std::unique_ptr<core::consumer> input, core::mailbox& box, std::shared_ptr<state::route_file_copy> copy,
                       config::file_sharing sharing)
        : input_(std::move(input)), sharing_(sharing), folder_(copy->directory()),
          uploads_(std::make_shared<upload_loop>(std::move(copy), box, static_cast<core::mail&>(*this))) {
        deliver = [](core::mail& notice) noexcept { static_cast<uploading_consumer&>(notice).on_notice(); };
        connecting_.owner = this;
        connecting_.done = [](core::call& ended, core::status answer) noexcept {
            uploading_consumer& owner = *static_cast<input_connect&>(ended).owner;
            core::call& upper = *owner.connecting_.upper;
            if (owner.on_connect_ended(answer) != core::status::pending) upper.done(upper, answer);
        };
        receiving_.owner = this;
        receiving_.done = [](core::call& ended, core::status answer) noexcept {
            uploading_consumer& owner = *static_cast<input_receive&>(ended).owner;
            core::receive_call& upper = *owner.receiving_.upper;
            if (owner.on_received(answer) != core::status::pending) upper.done(upper, answer);
        };
        closing_.owner = this;
        closing_.done = [](core::call& ended, core::status answer) noexcept { static_cast<input_close&>(ended).owner->on_closed(answer); };
    }
    uploading_consumer(const uploading_consumer&) = delete;
    uploading_consumer& operator=(const uploading_consumer&) = delete;
    ~uploading_consumer() override { uploads_->detach(); }

    core::status connect(core::call& request) override {
        if (!announce_uploads()) {
            request.texts.set(core::whole_call, "cannot lock " + folder_.string());
            return core::status::disconnected;
        }
        if (!has_thread_) has_thread_ = loading::run_detached([uploads = uploads_] { uploads->run(); });
        if (!has_thread_) {
            request.texts.set(core::whole_call, "cannot start a thread");
            return core::status::disconnected;
        }
        is_first_batch_ = sharing_ != config::file_sharing::optional;
        if (sharing_ == config::file_sharing::optional || has_connected_) return input_->connect(request);
        connecting_.upper = &request;
        connecting_.is_cancelled = false;
        connecting_.texts.clear();
        const core::status answer = input_->connect(connecting_);
        return answer == core::status::pending ? answer : on_connect_ended(answer);
    }

    core::status receive(core::receive_call& request) override {
        if (!is_first_batch_ && sharing_ != config::file_sharing::write_ahead) return input_->receive(request);
        receiving_.upper = &request;
        receiving_.is_cancelled = false;
        receiving_.max_messages = request.max_messages;
        receiving_.max_bytes = request.max_bytes;
        receiving_.drain = request.drain;
        receiving_.messages = {};
        receiving_.batch = nullptr;
        receiving_.texts.clear();
        const core::status answer = input_->receive(receiving_);
        return answer == core::status::pending ? answer : on_received(answer);
    }

    core::status settle(core::settle_call& request) override {
        if (sharing_ == config::file_sharing::optional) return input_->settle(request);
        if (has_failed()) return postpone(request);
        if (sharing_ == config::file_sharing::required) return input_->settle(request);
        held_.push_back({&request, uploads_->request()});
        return core::status::pending;
    }

    void cancel(core::call& request) override {
        if (&request == closing_.upper) return input_->cancel(closing_);
        if (&request == connecting_.upper) {
            connecting_.is_cancelled = true;
            if (connecting_.upload == 0) return input_->cancel(connecting_);
            return uploads_->notify();
        }
        if (&request == receiving_.upper) {
            receiving_.is_cancelled = true;
            if (receiving_.upload == 0) return input_->cancel(receiving_);
            return uploads_->notify();
        }
        const auto found = std::ranges::find_if(held_, [&](const held_settlement& one) { return one.request == &request; });
        if (found == held_.end()) return input_->cancel(request);
        held_.erase(found);
        cancelled_.push_back(&request);
        uploads_->notify();
    }

    core::status close(core::call& request) override {
        if (!has_thread_) return input_->close(request);
        closing_.upper = &request;
        const core::status answer = input_->close(closing_);
        if (answer != core::status::pending) on_closed(answer);
        return core::status::pending;
    }

    void listen(core::event_sink* sink) override {
        above_ = sink;
        input_->listen(sink == nullptr ? nullptr : static_cast<core::event_sink*>(this));
    }

    core::status control(core::control_call& request) override { return input_->control(request); }
    void free_batch(void* batch) override { input_->free_batch(batch); }
    void lanes_done(std::uint64_t token) override { input_->lanes_done(token); }
    void lanes_ending(std::span<const std::uint64_t> lanes, std::uint64_t deadline_ns) override {
        input_->lanes_ending(lanes, deadline_ns);
    }

private:
    struct held_settlement {
        core::settle_call* request;
        std::uint64_t upload;
    };
    struct input_connect : core::call {
        uploading_consumer* owner = nullptr;
        core::call* upper = nullptr;
        std::uint64_t upload = 0;  // 0 unless the answer is held
        bool is_cancelled = false;
    };
    struct input_receive : core::receive_call {
        uploading_consumer* owner = nullptr;
        core::receive_call* upper = nullptr;
        std::uint64_t upload = 0;  // 0 unless a batch is held
        bool is_cancelled = false;
    };
    struct input_close : core::call {
        uploading_consumer* owner = nullptr;
        core::call* upper = nullptr;
        core::status answer = core::status::ok;
    };

    [[nodiscard]] bool has_failed() const { return progress_.error.what != core::status::ok; }
    [[nodiscard]] bool is_refused() const { return progress_.error.what == core::status::rejected; }

    [[nodiscard]] std::string failure_text() const { return "cannot save the route's state: " + progress_.error.text; }

    // The lock tells plugins that their requests are answered. Unlike a file, it does not outlive the host.
    bool announce_uploads() {
        if (folder_lock_) return true;
        const int descriptor = ::open(folder_.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
        if (descriptor < 0) return errno == ENOENT;  // then no endpoint has a directory
        folder_lock_ = std::make_unique<unique_fd>(descriptor);
        if (::flock(descriptor, LOCK_SH | LOCK_NB) != 0) folder_lock_.reset();
        return folder_lock_ != nullptr;
    }

    core::status postpone(core::settle_call& request) const {
        request.texts.set(core::whole_call, failure_text());
        return core::status::retry;
    }

    core::status on_connect_ended(core::status answer) {
        connecting_.upper->texts = connecting_.texts;
        has_connected_ = answer == core::status::ok || answer == core::status::unsupported;
        if (!has_connected_ || connecting_.is_cancelled) {
            connecting_.upper = nullptr;
            return answer;
        }
        connecting_.upload = uploads_->request();
        return core::status::pending;
    }

    void release_connect(core::status answer) {
        if (std::exchange(connecting_.upload, 0U) == 0) return;
        core::call& upper = *std::exchange(connecting_.upper, nullptr);
        if (answer == core::status::bad_config) upper.texts.set(core::whole_call, failure_text());
        upper.done(upper, answer);
    }

    core::status on_received(core::status answer) {
        receiving_.upper->messages = receiving_.messages;
        receiving_.upper->batch = receiving_.batch;
        receiving_.upper->texts = receiving_.texts;
        if (answer != core::status::ok || receiving_.messages.empty()) {
            receiving_.upper = nullptr;
            return answer;
        }
        is_first_batch_ = false;
        receiving_.upload = uploads_->request();
        if (receiving_.is_cancelled) uploads_->notify();
        return core::status::pending;
    }

    void release_batch() {
        const std::uint64_t awaited = std::exchange(receiving_.upload, 0U);
        if (awaited == 0) return;
        core::receive_call& upper = *std::exchange(receiving_.upper, nullptr);
        if (awaited <= progress_.saved || sharing_ != config::file_sharing::write_ahead) return upper.done(upper, core::status::ok);
        upper.messages = {};
        input_->free_batch(std::exchange(upper.batch, nullptr));
        upper.done(upper, core::status::cancelled);
    }

    void on_lanes_ending(std::span<const std::uint64_t> lanes, std::uint64_t deadline_ns, std::uint64_t token) override {
        release_connect(core::status::ok);  // the route answers only a connected input
        release_batch();
        core::event_relay::on_lanes_ending(lanes, deadline_ns, token);
    }

    void on_lanes_ended(std::uint64_t token) override {
        release_connect(core::status::ok);
        release_batch();
        core::event_relay::on_lanes_ended(token);
    }

    void on_closed(core::status answer) {
        closing_.answer = answer;
        uploads_->finish();
    }

    void on_notice() {
        const core::status before = progress_.error.what;
        progress_ = uploads_->take_progress();
        if (above_ != nullptr && (progress_.error.what != before || progress_.has_ended)) report_progress();
        if (connecting_.is_cancelled) release_connect(core::status::cancelled);
        if (is_refused()) release_connect(core::status::bad_config);
        if (connecting_.upload <= progress_.saved) release_connect(core::status::ok);
        for (core::call* const request : std::exchange(cancelled_, {})) request->done(*request, core::status::cancelled);
        while (!held_.empty() && (has_failed() || held_.front().upload <= progress_.saved)) {
            core::settle_call& request = *held_.front().request;
            held_.pop_front();
            const core::status answer = has_failed() ? postpone(request) : input_->settle(request);
            if (answer != core::status::pending) request.done(request, answer);
        }
        if (receiving_.upload <= progress_.saved || (receiving_.is_cancelled && has_failed())) release_batch();
        if (!progress_.has_ended) return;
        core::call& upper = *std::exchange(closing_.upper, nullptr);
        upper.texts = closing_.texts;
        upper.done(upper, closing_.answer);
    }

    void report_progress() {
        const std::string cause = has_failed() ? failure_text() : std::string{};
        if (sharing_ == config::file_sharing::optional || closing_.upper != nullptr) {
            if (has_failed()) above_->on_warning(cause);
        } else if (is_refused()) {
            above_->on_bad_config(cause);
        } else {
            above_->on_state(!has_failed(), cause);
        }
    }

    const std::unique_ptr<core::consumer> input_;
    const config::file_sharing sharing_;
    const std::filesystem::path folder_;
    std::unique_ptr<unique_fd> folder_lock_;
    const std::shared_ptr<upload_loop> uploads_;
    upload_progress progress_;
    std::deque<held_settlement> held_;
    std::vector<core::call*> cancelled_;
    input_connect connecting_;
    input_receive receiving_;
    input_close closing_;
    bool has_thread_ = false;
    bool has_connected_ = false;
    bool is_first_batch_ = false;
};

}  // namespace

std::unique_ptr<core::consumer> with_file_uploads(std::unique_ptr<core::consumer> input, core::mailbox& box,
                                                  std::shared_ptr<state::route_file_copy> copy, config::file_sharing sharing) {
    return std::make_unique<uploading_consumer>(std::move(input), box, std::move(copy), sharing);
}

}  // namespace mqb::host
