// asking: for tests, a request over two scripted endpoints: "x" is asked, "y" gets the answers.
#pragma once

#include "core/structural/branches_test.hpp"
#include "core/structural/request_publisher.hpp"

#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace mqb::core::asking {

using strings = std::vector<std::string>;
using rules = request_publisher::rules;

struct warnings final : logger {
    [[nodiscard]] log_level lowest() const noexcept override { return log_level::warning; }
    void write(log_level, std::string_view, std::string_view endpoint, std::string_view text) noexcept override {
        lines.push_back(std::string{endpoint} + ": " + std::string{text});
    }
    strings lines;
};

struct setting : branch_setting {
    explicit setting(rules how = {}) { top.emplace(make(2), how, box, stage_log{log_, "request", "r", "output"}, &links); }
    [[nodiscard]] scripted_branch& asked() const { return *at[0]; }
    [[nodiscard]] scripted_branch& next() const { return *at[1]; }
    // The messages of the oldest send that is pending at y: id, payload, and the error that it is marked with.
    [[nodiscard]] strings going_on() const {
        strings out;
        const send_call& c = *next().by.pending.front();
        for (std::uint32_t k = 0; k < c.messages.count; ++k) {
            const message m = c.messages.copy(k);
            const std::string error{text_of(m.metadata, "mqb.request.error")};
            out.push_back(static_cast<char>(m.id[0]) + std::string{":"} + std::string{m.payload.text()} +
                          (error.empty() ? "" : "!" + error));
        }
        return out;
    }
    warnings log_;
    chain_links links;
    std::optional<request_publisher> top;
};

struct counting final : event_sink {
    void on_count(std::string_view name, std::int64_t delta) override { heard.push_back(std::string{name} + ' ' + std::to_string(delta)); }
    strings heard;
};

// Messages with an id each, that of their letter, and the answers that their sender gets.
struct known_send : named_send {
    explicit known_send(std::string letters, bool wants_answers = false) : named_send(std::move(letters)) {
        for (std::size_t i = 0; i < names.size(); ++i) messages_[i].id[0] = static_cast<std::uint8_t>(names[i]);
        if (wants_answers)
            answer = [](send_call& c, std::uint32_t i, const message& response) {
                static_cast<known_send&>(c).got.push_back(std::to_string(i) + ":" + std::string{response.payload.text()});
            };
    }
    strings got;
};

}  // namespace mqb::core::asking
