#include "core/handlers/function_errand.hpp"

#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/post.hpp>

#include <utility>

namespace mqb::core {

function_errand::function_errand(std::shared_ptr<const handler_function> function, message_list messages, mailbox& box,
                                 std::function<void(function_errand&)> on_answered)
    : function_(std::move(function)), on_answered_(std::move(on_answered)), box_(&box) {
    deliver = [](mail& m) noexcept {
        auto& self = static_cast<function_errand&>(m);
        const auto kept = self.shared_from_this();
        // Who has put it may still be waking the threads of the route, which must not end before that.
        { std::lock_guard lock{self.mutex_}; }
        self.on_answered_(self);
    };
    messages_.reserve(messages.count);
    for (std::uint32_t i = 0; i < messages.count; ++i) {
        messages_.emplace_back(messages.copy(i));
        views_.emplace_back(messages_.back().get());
    }
}

void function_errand::start(const boost::asio::any_io_executor& strand) {
    if (function_->suspends) {
        auto ended = [self = shared_from_this()](const std::exception_ptr& thrown, handled_list answers) {
            if (thrown)
                self->threw(thrown);
            else
                self->answered(std::move(answers));
        };
        boost::asio::co_spawn(strand, run(shared_from_this()), boost::asio::bind_cancellation_slot(stop_.slot(), std::move(ended)));
        return;
    }
    boost::asio::post(function_->elsewhere, [self = shared_from_this()] {
        try {
            self->answered(self->function_->at_once(self->views_));
        } catch (...) { self->threw(std::current_exception()); }
    });
}

boost::asio::awaitable<handled_list> function_errand::run(std::shared_ptr<function_errand> self) {
    auto asking = self->function_->suspends(self->views_);
    co_return co_await std::move(asking);
}

void function_errand::threw(const std::exception_ptr& thrown) {
    handled_list all;
    for (std::uint32_t i = 0; i < size(); ++i) all.push_back(failed_with(thrown));
    answered(std::move(all));
}

// The box is there as long as it is named here.
void function_errand::answered(handled_list answers) {
    std::lock_guard lock{mutex_};
    if (!box_) return;
    answers_ = with_count(std::move(answers), size());
    std::exchange(box_, nullptr)->put(*this);
}

bool function_errand::give_up(const boost::asio::any_io_executor& strand) {
    {
        std::lock_guard lock{mutex_};
        if (!std::exchange(box_, nullptr)) return false;
    }
    if (function_->suspends)
        boost::asio::post(strand, [self = shared_from_this()] { self->stop_.emit(boost::asio::cancellation_type::terminal); });
    return true;
}

}  // namespace mqb::core
