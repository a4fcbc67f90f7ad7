// Learns which subjects of a template the user may publish to, on one core NATS connection.
#pragma once

#include "connection.hpp"

#include <unordered_set>

namespace mqb::nats {

// The client keeps only the last denial, which can hide others of its turn. So a turn has at most one untried subject, both for the
// first few subjects and after any denial. Each turn calls admits() and add() for a message, and finish() at its end. Threads: one.
class subject_permissions {
public:
    enum class verdict { allowed, denied, unknown };

    bool is_denied(const std::string& subject) const { return denied_.contains(subject); }
    // Only a new connection can show that a permission has been granted.
    bool is_outdated() { return age_.is_due(std::chrono::seconds(30)); }

    // False: the message has to wait for the next turn.
    bool admits(const std::string& subject) {
        constexpr std::size_t first_subjects = 16;
        const bool is_careful = has_any_denial_ || allowed_.size() < first_subjects;
        if (!is_careful || allowed_.contains(subject)) return true;
        if (untried_.empty() || published_.empty()) untried_ = subject;
        return untried_ == subject;
    }

    void add(const std::string& subject) {
        published_ += subject;
        published_ += ' ';
    }

    void note_denial(std::string_view reason) noexcept {
        is_denial_escaped_ = reason.find('\\') != reason.npos;
        has_new_denial_ = true;
        has_any_denial_ = true;
    }

    // After a round trip. Returns a verdict for each add(), or none if all are allowed.
    std::vector<verdict> finish(const connection& link) {
        std::vector<verdict> verdicts;
        if (has_new_denial_ || !untried_.empty()) verdicts = judge_turn(link);
        published_.clear();
        untried_.clear();
        has_new_denial_ = false;
        return verdicts;
    }

    void forget_connection() noexcept {
        allowed_.clear();
        denied_.clear();
        published_.clear();
    }

private:
    std::vector<verdict> judge_turn(const connection& link) {
        constexpr std::size_t max_subjects = 16384;
        const bool is_revoked =
            has_new_denial_ && std::ranges::any_of(allowed_, [&](const std::string& subject) { return link.was_last_denied(subject); });
        if (is_revoked) allowed_.clear();
        std::vector<verdict> verdicts;
        for (std::size_t begin = 0; begin < published_.size();) {
            const std::size_t end = published_.find(' ', begin);
            verdicts.push_back(judge(link, published_.substr(begin, end - begin)));
            begin = end + 1;
        }
        if (allowed_.size() > max_subjects) allowed_.clear();
        if (denied_.size() > max_subjects) denied_.clear();
        return verdicts;
    }

    verdict judge(const connection& link, const std::string& subject) {
        const auto may_be_escaped = [](unsigned char byte) { return byte < ' ' || byte > '~' || byte == '"' || byte == '\\'; };
        const bool fits_escapes = is_denial_escaped_ && !allowed_.contains(subject) && std::ranges::any_of(subject, may_be_escaped);
        if (link.was_last_denied(subject) || (has_new_denial_ && fits_escapes)) {
            if (denied_.empty()) age_.restart();
            denied_.insert(subject);
            return verdict::denied;
        }
        if (!has_new_denial_) allowed_.insert(subject);
        return allowed_.contains(subject) ? verdict::allowed : verdict::unknown;
    }

    std::unordered_set<std::string> allowed_, denied_;
    std::string published_;  // the subjects of this turn, each followed by a space
    std::string untried_;
    broker::pace age_;  // of denied_
    bool has_new_denial_ = false, has_any_denial_ = false;
    bool is_denial_escaped_ = false;  // the server has not quoted the subject literally
};

}  // namespace mqb::nats
