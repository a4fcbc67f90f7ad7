#include "embedding/consumer.hpp"

#include "embedding/detail/awaiting.hpp"
#include "embedding/detail/endpoint_slot.hpp"
#include "embedding/detail/open_consumer.hpp"

#include <utility>

namespace mqb::embedding {

namespace {

using verdicts = std::vector<std::pair<std::uint32_t, verdict>>;

core::failure closed() { return {core::status::rejected, "the batch has no messages"}; }

// Marks them and asks for their settlement.
core::result<std::shared_ptr<settle_request>> begin(const std::shared_ptr<held_batch>& held, std::size_t from, std::vector<verdict> all) {
    if (!held) return all.empty() ? core::failure{core::status::ok, ""} : closed();
    if (const auto marked = held->mark(from, all.size()); !marked) return marked.error();
    verdicts named;
    for (std::size_t i = 0; i < all.size(); ++i) named.emplace_back(static_cast<std::uint32_t>(from + i), std::move(all[i]));
    if (named.empty()) return core::failure{core::status::ok, ""};
    auto out = std::make_shared<settle_request>(held, std::move(named));
    held->by()->submit(out);
    return out;
}

core::result<void> end(const settle_request& what) {
    if (what.why.empty()) return {};
    return core::failure{core::status::rejected, what.why};
}

// Nothing to do is no failure.
core::result<void> nothing(const core::failure& why) {
    if (why.what == core::status::ok) return {};
    return why;
}

core::result<void> wait(const std::shared_ptr<held_batch>& held, const core::result<std::shared_ptr<settle_request>>& begun) {
    if (!begun) return nothing(begun.error());
    if (!(*begun)->wait_for(held->timeout())) return core::failure{core::status::retry, "the source did not confirm the commit in time"};
    return end(**begun);
}

boost::asio::awaitable<core::result<void>> wait_for(std::shared_ptr<held_batch> held, core::result<std::shared_ptr<settle_request>> begun) {
    if (!begun) co_return nothing(begun.error());
    auto waiting = until_done(held->by(), *begun);
    co_await std::move(waiting);
    co_return end(**begun);
}

std::size_t first_left(const std::shared_ptr<held_batch>& held) { return held ? held->first_left() : 0; }

}  // namespace

received_batch::received_batch() noexcept = default;
received_batch::received_batch(received_batch&&) noexcept = default;

received_batch& received_batch::operator=(received_batch&& other) noexcept {
    if (this != &other) {
        drop();
        messages = std::move(other.messages);
        is_end = other.is_end;
        held_ = std::move(other.held_);
    }
    return *this;
}

received_batch::~received_batch() { drop(); }

void received_batch::drop() noexcept {
    if (!held_) return;
    held_->by()->submit(std::make_shared<settle_request>(held_, verdicts{}));
    held_.reset();
}

core::result<void> received_batch::commit(std::vector<verdict> all) { return wait(held_, begin(held_, first_left(held_), std::move(all))); }

core::result<void> received_batch::commit_one(std::size_t index, verdict what) {
    std::vector<verdict> all;
    all.push_back(std::move(what));
    return wait(held_, begin(held_, index, std::move(all)));
}

core::result<void> received_batch::commit_all() {
    const std::size_t from = first_left(held_);
    return commit(std::vector<verdict>(messages.size() - std::min(from, messages.size())));
}

boost::asio::awaitable<core::result<void>> received_batch::async_commit(std::vector<verdict> all) {
    return wait_for(held_, begin(held_, first_left(held_), std::move(all)));
}

boost::asio::awaitable<core::result<void>> received_batch::async_commit_one(std::size_t index, verdict what) {
    std::vector<verdict> all;
    all.push_back(std::move(what));
    return wait_for(held_, begin(held_, index, std::move(all)));
}

consumer::consumer(std::shared_ptr<endpoint_slot> what, std::chrono::milliseconds timeout) noexcept
    : what_(std::move(what)), timeout_(timeout) {}
consumer::consumer(consumer&&) noexcept = default;

consumer& consumer::operator=(consumer&& other) noexcept {
    if (this != &other) {
        if (what_) close(), what_->let_go();
        what_ = std::move(other.what_);
        timeout_ = other.timeout_;
    }
    return *this;
}

consumer::~consumer() {
    if (what_) close(), what_->let_go();
}

core::result<received_batch> consumer::receive_batch(std::size_t most, std::chrono::milliseconds timeout) {
    const auto what = std::make_shared<receive_request>(most);
    const auto target = what_->submit(what);
    static_cast<open_consumer&>(*target).note_receiver(current_caller());
    if (!what->wait_for(timeout)) {
        target->cancel(*what);
        // One that does not come back from its input even then; a batch that it still brings is given back.
        if (!what->wait_for(occupant::grace)) what->finish([] {});
    }
    return taken(*what);
}

boost::asio::awaitable<core::result<received_batch>> consumer::async_receive_batch(std::size_t most) {
    const auto what = std::make_shared<receive_request>(most);
    const auto target = what_->submit(what);
    static_cast<open_consumer&>(*target).note_receiver(any_caller);
    auto waiting = until_done(target, what);
    co_await std::move(waiting);
    co_return taken(*what);
}

core::result<received_batch> consumer::taken(receive_request& from) {
    if (!from.why.empty()) return core::failure{core::status::rejected, from.why};
    received_batch out;
    out.messages = std::move(from.messages);
    out.is_end = from.is_end;
    out.held_ = std::move(from.held);
    return out;
}

bool consumer::is_connected() const { return what_->is_connected(); }

void consumer::close() { what_->close(); }

}  // namespace mqb::embedding
