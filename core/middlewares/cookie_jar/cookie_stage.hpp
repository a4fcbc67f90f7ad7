// cookie_stage: takes what a message says of its session into a jar, and adds to it what is in the jar.
#pragma once

#include "core/middlewares/cookie_jar/cookie_store.hpp"
#include "core/middlewares/stage/message_stage.hpp"

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace mqb::core {

struct cookie_jar_config {
    std::string shared_scope;  // empty: a jar of its own
    std::string cookie_key, set_cookie_key;
    std::vector<std::string> captured;                        // metadata keys
    std::optional<std::string> prefix;                        // of what is exported
    std::vector<std::pair<std::string, std::string>> inject;  // metadata key, what it is called in the jar
    std::size_t most_cookies = 256;
};

class cookie_stage final : public message_stage {
public:
    cookie_stage(cookie_jar_config config, std::shared_ptr<cookie_store> jar) : config_(std::move(config)), jar_(std::move(jar)) {}

    staged apply(message& m, std::vector<counted_block>& made, std::string& why) override;
    [[nodiscard]] bool takes_answers() const noexcept override { return true; }
    // An answer gets what is exported and nothing else: it is not sent to where the cookies belong.
    void apply_to_answer(message& response, std::vector<counted_block>& made, std::string& why) override;

private:
    void capture(const buffer& metadata, std::string& why);
    void capture_value(const buffer& metadata, const std::string& key, std::string& why);
    bool add(message& m, std::vector<counted_block>& made, std::string& why, bool injects);
    void look_up(std::shared_ptr<const cookie_store::content> now);
    [[nodiscard]] const std::string* stored(std::string_view name) const noexcept;
    [[nodiscard]] bool is_exported(std::string_view key) const noexcept;
    void warn(std::string& why, std::string_view text);

    const cookie_jar_config config_;
    const std::shared_ptr<cookie_store> jar_;
    std::shared_ptr<const cookie_store::content> content_;  // of which the next two are
    std::vector<text_edit> injected_;
    std::vector<std::pair<std::string, std::string_view>> exported_;
    std::vector<text_edit> edits_;
    std::string text_;
    bool has_warned_ = false;
};

}  // namespace mqb::core
