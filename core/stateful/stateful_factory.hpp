// stateful_factory: what the factories of this folder have in common.
#pragma once

#include "core/expressions/program.hpp"
#include "core/middlewares/config_fields.hpp"
#include "core/registry.hpp"
#include "core/stateful/payload_path.hpp"
#include "core/templates/text_template.hpp"

namespace mqb::core {

// One map of a configuration that is valid against its schema. What is wrong with it is noted, and reading goes on.
class config_part : public config_fields {
public:
    config_part(std::string_view json, std::vector<failure>& mistakes);

    // key: empty for the whole.
    void complain(std::string_view key, std::string text, std::string excerpt = {}, std::uint32_t offset = UINT32_MAX) const;
    // Itself where it has one of these keys, then all of `entries`.
    [[nodiscard]] std::vector<config_part> with_entries(std::initializer_list<std::string_view> keys) const;
    [[nodiscard]] const std::string& pointer() const noexcept { return pointer_; }

    // None: it is not there, or wrong.
    [[nodiscard]] std::optional<templates::text_template> template_of(std::string_view key, std::string_view source) const;
    [[nodiscard]] std::optional<templates::text_template> key_template() const;
    [[nodiscard]] std::optional<expressions::program> fold_at(std::string_view key) const;
    [[nodiscard]] std::optional<payload_path> path_at(std::string_view key) const;
    // `into`, which is required, meets none of `taken` and is added to them.
    [[nodiscard]] payload_path target(std::vector<payload_path>& taken) const;

private:
    config_part(config_fields fields, std::string pointer, std::vector<failure>& mistakes)
        : config_fields(std::move(fields)), pointer_(std::move(pointer)), mistakes_(&mistakes) {}

    std::string pointer_;
    std::vector<failure>* mistakes_;
};

class stateful_factory : public middleware_factory {
public:
    [[nodiscard]] std::uint32_t sides() const noexcept override { return consumer_side; }
    [[nodiscard]] bool needs_ledger() const noexcept final { return true; }
    // Fails with the first of its mistakes, so that no instance is made of a configuration that has one.
    [[nodiscard]] result<promises> promise(std::string_view config, side which, promises inner) const override;
    using middleware_factory::wrap;
    boost::asio::awaitable<result<std::unique_ptr<publisher>>> wrap(instance_context, std::string, publisher&) override;
};

}  // namespace mqb::core
