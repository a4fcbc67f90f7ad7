// own_types_test: types that an application of the tests brings along.
#pragma once

#include "core/handlers/handler_factory.hpp"
#include "core/registry.hpp"

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

namespace mqb::embedding::own {

inline constexpr std::chrono::seconds long_enough{60};

// What has arrived, and how the next messages are answered. Any thread.
class shelf {
public:
    void put(std::string text) {
        std::lock_guard lock{mutex_};
        texts_.push_back(std::move(text));
        changed_.notify_all();
    }
    [[nodiscard]] bool wait_for(std::size_t count) {
        std::unique_lock lock{mutex_};
        return changed_.wait_for(lock, long_enough, [&] { return texts_.size() >= count; });
    }
    [[nodiscard]] std::vector<std::string> texts() {
        std::lock_guard lock{mutex_};
        return texts_;
    }

private:
    std::mutex mutex_;
    std::condition_variable changed_;
    std::vector<std::string> texts_;
};

// "refuse…" is refused, "stuck…" never answered; everything else is done.
class shelf_publisher final : public core::publisher {
public:
    explicit shelf_publisher(std::shared_ptr<shelf> to) : to_(std::move(to)) {}
    core::status connect(core::call&) override { return core::status::ok; }
    core::status send(core::send_call& c) override {
        for (std::uint32_t i = 0; i < c.messages.count; ++i) {
            const std::string text{c.messages[i].payload.text()};
            if (text.starts_with("stuck")) return core::status::pending;
            to_->put(text);
            c.outcomes[i].set(text.starts_with("refuse") ? core::send_result::refused : core::send_result::done);
        }
        return core::status::ok;
    }
    void cancel(core::call&) override {}
    core::status close(core::call&) override { return core::status::ok; }
    void listen(core::event_sink*) override {}

private:
    std::shared_ptr<shelf> to_;
};

class shelf_factory final : public core::endpoint_factory {
public:
    explicit shelf_factory(std::shared_ptr<shelf> to) : to_(std::move(to)) {}
    [[nodiscard]] std::uint32_t sides() const noexcept override { return core::publisher_side; }
    [[nodiscard]] std::string_view schema() const noexcept override {
        return R"({"type":"object","properties":{"board":{"type":"integer","minimum":1,"default":1}},"additionalProperties":false})";
    }
    [[nodiscard]] core::result<core::promises> promise(std::string_view, core::side) const override { return core::promises{}; }
    boost::asio::awaitable<core::result<std::unique_ptr<core::consumer>>> make_consumer(core::instance_context, std::string) override {
        co_return core::failure{core::status::unsupported, "an output only"};
    }
    boost::asio::awaitable<core::result<std::unique_ptr<core::publisher>>> make_publisher(core::instance_context, std::string) override {
        co_return std::unique_ptr<core::publisher>{std::make_unique<shelf_publisher>(to_)};
    }

private:
    std::shared_ptr<shelf> to_;
};

// Publishes each message twice.
class twice final : public core::publisher {
public:
    core::status connect(core::call&) override { return core::status::ok; }
    core::status send(core::send_call& c) override {
        for (std::uint32_t i = 0; i < c.messages.count; ++i) {
            const core::message m = c.messages.copy(i);
            c.answer(c, i, m);
            c.answer(c, i, m);
            c.outcomes[i].set(core::send_result::done);
        }
        return core::status::ok;
    }
    void cancel(core::call&) override {}
    core::status close(core::call&) override { return core::status::ok; }
    void listen(core::event_sink*) override {}
};

class twice_factory final : public core::handler_factory {
public:
    [[nodiscard]] std::string_view schema() const noexcept override {
        return R"({"type":"object","properties":{"pace":{"type":"integer","default":1}},"additionalProperties":false})";
    }
    [[nodiscard]] core::result<core::promises> promise(std::string_view) const override { return core::promises{}; }
    boost::asio::awaitable<core::result<std::unique_ptr<core::publisher>>> make(core::instance_context, std::string) override {
        co_return std::unique_ptr<core::publisher>{std::make_unique<twice>()};
    }
};

}  // namespace mqb::embedding::own
