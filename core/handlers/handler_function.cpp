#include "core/handlers/handler_function.hpp"

#include "core/handlers/function_publisher.hpp"

#include <boost/asio/this_coro.hpp>
#include <boost/system/system_error.hpp>

#include <algorithm>
#include <string>
#include <system_error>
#include <utility>

namespace mqb::core {

namespace {

class function_factory final : public handler_factory {
public:
    function_factory(handler_function function, handler_options options)
        : function_(std::make_shared<const handler_function>(std::move(function))), options_(options) {}
    [[nodiscard]] std::string_view schema() const noexcept override { return R"({"type": "object", "additionalProperties": false})"; }
    [[nodiscard]] result<promises> promise(std::string_view) const override {
        promises out;
        if (options_.concurrent) out.flags |= promises::concurrent;
        if (options_.idempotent) out.flags |= promises::idempotent;
        return out;
    }
    boost::asio::awaitable<result<std::unique_ptr<publisher>>> make(instance_context context, std::string) override {
        const boost::asio::any_io_executor executor = co_await boost::asio::this_coro::executor;
        co_return std::unique_ptr<publisher>{
            std::make_unique<function_publisher>(function_, std::max(options_.max_concurrent, 1u), executor, context.box)};
    }

private:
    const std::shared_ptr<const handler_function> function_;
    const handler_options options_;
};

std::string counted(std::size_t n, const std::string& what) { return std::to_string(n) + ' ' + what + (n == 1 ? "" : "s"); }

}  // namespace

std::shared_ptr<handler_factory> make_handler(handler_function function, handler_options options) {
    return std::make_shared<function_factory>(std::move(function), options);
}

handled failed_with(const std::exception_ptr& thrown) {
    try {
        std::rethrow_exception(thrown);
    } catch (const std::system_error& error) {  // includes the errors of streams and of the file system
        return handled::unavailable(error.what());
    } catch (const boost::system::system_error& error) { return handled::unavailable(error.what()); } catch (const std::exception& e) {
        return handled::again(e.what());
    } catch (...) { return handled::again("threw something that is not a std::exception"); }
}

handled_list with_count(handled_list answers, std::size_t messages) {
    if (answers.size() == messages) return answers;
    handled_list out;
    for (std::size_t i = 0; i < messages; ++i)
        out.push_back(handled::rejected("returned " + counted(answers.size(), "result") + " for " + counted(messages, "message")));
    return out;
}

}  // namespace mqb::core
