// Notices a new log that begins among the messages which a scope has written under a related log.
#pragma once

#include <mqb/sdk/committed_set.hpp>
#include <mqb/sdk/context.hpp>
#include <mqb/sdk/log_source.hpp>

namespace mqb::sdk {

// Skipping is no choice here, because stored positions also cover messages that the related log has never delivered.
class log_overlap {
public:
    [[nodiscard]] static bool is_possible(const stamp& value) noexcept {
        return (value.flags & (selection_flag | alias_flag)) != 0 && !value.is_replay();
    }

    // For the first stamp of a log without stored positions. Its bytes must outlive this object.
    explicit log_overlap(const stamp& first) : first_(first), source_(source_of(first)), is_alias_((first.flags & alias_flag) != 0) {}

    // The names of all related logs begin with this and a slash.
    [[nodiscard]] std::string_view family() const noexcept { return is_alias_ ? source_.substr(0, source_.find('/')) : source_; }

    // For each stored log of the family. Throws bad_config, or warns.
    void check(host_ref host, std::string_view log, std::string_view incarnation, const committed_set& written) const {
        if (!is_related(log, incarnation) || first_.end > written.top()) return;
        if (is_alias_ && written.contradicts(first_)) return;  // another server has used the same numbers
        const std::string finding = join("the input reads ", first_.log, ", but this scope has written the same part of the source ",
                                         is_alias_ ? "under another name" : "with another filter", ", as ", log);
        const bool has_other_messages = is_alias_ && last_segment(incarnation) != last_segment(first_.incarnation);
        if (has_other_messages || (first_.flags & allows_overlap_flag) != 0)
            return host.warning("exactly_once: ", finding, ". Messages that both select are written again");
        if (is_alias_)
            throw bad_config(finding, ". To repeat nothing, restore that name and its checkpoint, or start after transaction ",
                             written.top().high, ". To write the messages again, set a new exactly_once_scope");
        throw bad_config(finding, ". To repeat nothing, restore that filter and read the other messages in a second route. ",
                         "To write all that the new filter selects, set a new exactly_once_scope");
    }

private:
    static std::string_view last_segment(std::string_view name) noexcept { return name.substr(name.rfind('/') + 1); }

    [[nodiscard]] bool is_related(std::string_view log, std::string_view incarnation) const {
        if (is_alias_) return log != source_ && last_segment(log) == last_segment(source_);
        const std::string_view whole_source = first_.incarnation.substr(0, first_.incarnation.rfind('/') + 1);
        return incarnation != first_.incarnation && incarnation.starts_with(whole_source);
    }

    stamp first_;
    std::string_view source_;
    bool is_alias_;
};

}  // namespace mqb::sdk
