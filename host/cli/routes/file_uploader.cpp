#include "host/cli/routes/file_uploader.hpp"

#include "host/loading/disposable_thread.hpp"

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
            const core::result<void> uploaded = copy_->upload();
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

// Settlements reach the input in their order. Unless the files are optional, one waits for an upload if it is the first of a
// connection, which may have chosen where to start, or if the last upload has failed.
class uploading_consumer final : public core::consumer, private core::mail {
public:
    uploading_consumer(std::unique_ptr<core::consumer> input, core::mailbox& box, std::shared_ptr<state::route_file_copy> copy,
                       config::file_sharing sharing)
        : input_(std::move(input)), sharing_(sharing),
          uploads_(std::make_shared<upload_loop>(std::move(copy), box, static_cast<core::mail&>(*this))) {
        deliver = [](core::mail& notice) noexcept { static_cast<uploading_consumer&>(notice).on_notice(); };
        closing_.owner = this;
        closing_.done = [](core::call& ended, core::status answer) noexcept { static_cast<input_close&>(ended).owner->on_closed(answer); };
    }
    uploading_consumer(const uploading_consumer&) = delete;
    uploading_consumer& operator=(const uploading_consumer&) = delete;
    ~uploading_consumer() override { uploads_->detach(); }

    core::status connect(core::call& request) override {
        if (!has_thread_) has_thread_ = loading::run_detached([uploads = uploads_] { uploads->run(); });
        if (!has_thread_) {
            request.texts.set(core::whole_call, "cannot start a thread");
            return core::status::disconnected;
        }
        is_first_settlement_ = true;
        return input_->connect(request);
    }

    core::status settle(core::settle_call& request) override {
        if (sharing_ == config::file_sharing::optional) return input_->settle(request);
        if (is_refused()) return core::status::cancelled;
        const bool is_first = std::exchange(is_first_settlement_, false);
        if (is_first || has_failed() || sharing_ == config::file_sharing::synchronous) awaited_ = uploads_->request();
        if (held_.empty() && awaited_ <= progress_.saved) return input_->settle(request);
        held_.push_back({&request, awaited_});
        return core::status::pending;
    }

    void cancel(core::call& request) override {
        if (&request == closing_.upper) return input_->cancel(closing_);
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
        sink_ = sink;
        input_->listen(sink);
    }

    core::status receive(core::receive_call& request) override { return input_->receive(request); }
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
    struct input_close : core::call {
        uploading_consumer* owner = nullptr;
        core::call* upper = nullptr;
        core::status answer = core::status::ok;
    };

    [[nodiscard]] bool has_failed() const { return progress_.error.what != core::status::ok; }
    [[nodiscard]] bool is_refused() const { return progress_.error.what == core::status::rejected; }

    void on_closed(core::status answer) {
        closing_.answer = answer;
        uploads_->finish();
    }

    void on_notice() {
        const core::status before = progress_.error.what;
        progress_ = uploads_->take_progress();
        if (sink_ != nullptr && (progress_.error.what != before || progress_.has_ended)) report_progress();
        for (core::call* const request : std::exchange(cancelled_, {})) request->done(*request, core::status::cancelled);
        while (!held_.empty() && (is_refused() || held_.front().upload <= progress_.saved)) {
            core::settle_call& request = *held_.front().request;
            held_.pop_front();
            const core::status answer = is_refused() ? core::status::cancelled : input_->settle(request);
            if (answer != core::status::pending) request.done(request, answer);
        }
        if (!progress_.has_ended) return;
        core::call& upper = *std::exchange(closing_.upper, nullptr);
        upper.texts = closing_.texts;
        upper.done(upper, closing_.answer);
    }

    void report_progress() {
        const std::string cause = has_failed() ? "cannot save the route's state: " + progress_.error.text : std::string{};
        if (sharing_ == config::file_sharing::optional || closing_.upper != nullptr) {
            if (has_failed()) sink_->on_warning(cause);
        } else if (is_refused()) {
            sink_->on_bad_config(cause);
        } else {
            sink_->on_state(!has_failed(), cause);
        }
    }

    const std::unique_ptr<core::consumer> input_;
    const config::file_sharing sharing_;
    const std::shared_ptr<upload_loop> uploads_;
    core::event_sink* sink_ = nullptr;
    upload_progress progress_;
    std::uint64_t awaited_ = 0;
    std::deque<held_settlement> held_;
    std::vector<core::call*> cancelled_;
    input_close closing_;
    bool has_thread_ = false;
    bool is_first_settlement_ = true;
};

}  // namespace

std::unique_ptr<core::consumer> with_file_uploads(std::unique_ptr<core::consumer> input, core::mailbox& box,
                                                  std::shared_ptr<state::route_file_copy> copy, config::file_sharing sharing) {
    return std::make_unique<uploading_consumer>(std::move(input), box, std::move(copy), sharing);
}

}  // namespace mqb::host
