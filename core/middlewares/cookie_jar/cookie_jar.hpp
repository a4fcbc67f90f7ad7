// cookie_jar: the middleware that keeps the cookies and other values of a session, and gives them to later messages.
#pragma once

#include "core/middlewares/cookie_jar/cookie_store.hpp"
#include "core/middlewares/shared_by_place.hpp"
#include "core/middlewares/stage/stage_factory.hpp"

#include <map>
#include <mutex>

namespace mqb::core {

// A jar of a scope lives as long as the factory, so that a route that begins later finds what another one has left.
class cookie_jar_factory final : public stage_factory {
public:
    cookie_jar_factory() : stage_factory("cookie_jar", removes::nothing) {}
    [[nodiscard]] std::string_view schema() const noexcept override;
    [[nodiscard]] result<std::unique_ptr<message_stage>> make(std::string_view config, side which) const override;

protected:
    [[nodiscard]] result<std::unique_ptr<message_stage>> make_at(const instance_context& context, std::string_view config,
                                                                 side which) override;

private:
    std::mutex mutex_;
    std::map<std::string, std::shared_ptr<cookie_store>> scopes_;
    shared_by_place<cookie_store> others_;
};

}  // namespace mqb::core
