// stage_log: what a stage of one chain says in the log.
#pragma once

#include "core/logger.hpp"
#include "core/middlewares/stage/message_stage.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace mqb::core {

class stage_log {
public:
    struct place {
        std::string name, path;  // of a middleware, as in a route file, and of its endpoint
        bool has_told = false;
    };
    stage_log(logger& log, std::string name, std::string route, std::string path)
        : stage_log(log, std::move(route), {{std::move(name), std::move(path)}}) {}
    // For a stage_chain, whose texts begin with the name of one of its members.
    stage_log(logger& log, std::string route, std::vector<place> places)
        : log_(&log), route_(std::move(route)), places_(std::move(places)) {
        if (places_.size() == 1) name_ = places_[0].name;
    }

    // Empty for a chain.
    [[nodiscard]] const std::string& name() const noexcept { return name_; }
    void warn(std::string_view text) { write(places_[0].name + ": " + std::string{text}); }
    // Each text once: a stage has an instance for each thread, and all of them may find the same problem.
    void tell_warning(const staged_messages& messages) {
        const std::string& text = messages.first_warning();
        if (!text.empty() && warnings_.insert(text).second) write(text);
        for (const std::string& further : messages.further_warnings())
            if (warnings_.insert(further).second) write(further);
    }
    // The first time; from then on they are only counted.
    void tell_of_discarded(const staged_messages& messages) {
        const auto* first = messages.first_discarded();
        if (!first) return;
        const auto from = std::ranges::find_if(places_, [&](const place& one) { return is_from(one, first->why); });
        if (!std::exchange((from == places_.end() ? places_[0] : *from).has_told, true))
            write(first->why + "; the message is discarded, and further cases are only counted");
    }

private:
    // The error of a step from a route file has its path, which tells steps of one type apart.
    static bool is_from(const place& one, const std::string& text);
    // The text of a middleware that occurs twice in a chain gets the path of the list.
    void write(const std::string& text) {
        std::string_view path;
        for (const place& one : places_)
            if (is_from(one, text)) path = path.empty() ? std::string_view{one.path} : path.substr(0, path.rfind('['));
        log_->write(log_level::warning, route_, path.empty() ? places_[0].path : path, text);
    }

    logger* log_;
    std::string name_, route_;
    std::vector<place> places_;
    std::set<std::string> warnings_;
};

}  // namespace mqb::core
