#include "host/server/isolation/quarantine.hpp"

#include "core/released_texts.hpp"
#include "core/stateful/holding_consumer.hpp"

#include <functional>
#include <limits>
#include <utility>

namespace mqb::host {

namespace {

constexpr std::uint32_t unlimited = std::numeric_limits<std::uint32_t>::max();

struct quarantine_rules {
    suspect_limits suspects;
    shared_memory& memory;
};

class quarantine final : public core::holding_consumer {
public:
    quarantine(core::consumer& inner, const core::instance_context& context, std::shared_ptr<quarantine_rules> rules)
        : holding_consumer(inner, context, "isolate", {}), rules_(std::move(rules)),
          uses_ids_(context.inner.has(core::promises::stable_identity)), emptied_(context.clock) {}

private:
    struct part : given_batch {
        core::taken_ptr from;
        std::uint32_t first = 0;
        std::size_t slot = 0;
    };

    // Without stable ids, messages with the same payload count as one.
    [[nodiscard]] std::uint64_t fingerprint_of(const core::message& message) const noexcept {
        constexpr std::hash<std::string_view> hash;
        const std::string_view id{reinterpret_cast<const char*>(message.id.data()), uses_ids_ ? message.id.size() : 0};
        return (hash(message.payload.text()) * 31 + hash(id)) | 1U;
    }
    [[nodiscard]] std::uint32_t limit_at(std::uint32_t index) const {
        const auto found = rules_->suspects.find(fingerprints_[index]);
        return found == rules_->suspects.end() ? unlimited : found->second.limit;
    }

    core::errand fill(core::receive_call& call) override {
        for (;;) {
            // A crash in the input must not be blamed on a suspect that is in flight.
            while (parts_ != 0 && has_suspects_in_flight_ && !reading_.is_requested) co_await emptied_.until(UINT64_MAX, &reading_);
            if (!current_) {
                const core::status answer = co_await take(call, current_);
                if (!current_) co_return answer;
                next_ = 0;
                fingerprints_.resize(current_->messages.count);
                for (std::uint32_t i = 0; i < fingerprints_.size(); ++i) fingerprints_[i] = fingerprint_of(current_->messages[i]);
            }
            const std::uint32_t limit = limit_at(next_);
            if (limit == 0) {
                core::settlements dead;
                dead.add(current_, next_, core::disposition::reject,
                         std::string{core::released::route_crashed_prefix} +
                             "the route crashed three times with only this message in flight: " +
                             rules_->suspects.at(fingerprints_[next_]).crash);
                advance(1);
                pass_on(std::move(dead));
                continue;
            }
            while (parts_ != 0 && limit != unlimited && !reading_.is_requested) co_await emptied_.until(UINT64_MAX, &reading_);
            if (reading_.is_requested) co_return core::status::cancelled;
            has_suspects_in_flight_ = limit != unlimited;
            co_return give(call, next_part(limit));
        }
    }

    std::unique_ptr<part> next_part(std::uint32_t limit) {
        auto out = std::make_unique<part>();
        out->from = current_;
        out->first = next_;
        out->slot = slot_;
        for (std::uint32_t i = next_; i < fingerprints_.size() && i - next_ < limit && limit_at(i) == limit; ++i) {
            out->messages.push_back(current_->messages.copy(i));
            slot(slot_++) = fingerprints_[i];
        }
        advance(static_cast<std::uint32_t>(out->messages.size()));
        ++parts_;
        return out;
    }
    void advance(std::uint32_t count) {
        next_ += count;
        if (next_ == fingerprints_.size()) current_.reset();
    }
    [[nodiscard]] std::uint64_t& slot(std::size_t number) const noexcept {
        return rules_->memory.in_flight[number % rules_->memory.in_flight.size()];
    }

    void settled(given_batch& of, std::span<const core::settle_entry> entries) override {
        const auto& its = static_cast<const part&>(of);
        core::settlements all;
        for (const core::settle_entry& entry : entries) {
            all.add(its.from, its.first + entry.index, entry);
            if (has_suspects_in_flight_ && entry.what == core::disposition::ack) acquit(slot(its.slot + entry.index));
        }
        pass_on(std::move(all));
    }
    void acquit(std::uint64_t fingerprint) {
        fingerprint_ring& delivered = rules_->memory.delivered_suspects;
        if (rules_->suspects.erase(fingerprint) != 0) delivered[acquitted_++ % delivered.size()] = fingerprint;
    }
    void freed(given_batch& gone) override {
        for (std::size_t i = 0; i < gone.messages.size(); ++i) slot(static_cast<const part&>(gone).slot + i) = 0;
        if (--parts_ == 0) emptied_.ring();
    }
    bool has_messages() const override { return current_ != nullptr; }
    bool would_lose() const override { return has_messages(); }
    void give_back() override { current_.reset(); }

    const std::shared_ptr<quarantine_rules> rules_;
    const bool uses_ids_;
    core::alarm_clock emptied_;
    core::taken_ptr current_;
    std::vector<std::uint64_t> fingerprints_;  // of current_
    std::uint32_t next_ = 0;
    std::size_t slot_ = 0, parts_ = 0, acquitted_ = 0;
    bool has_suspects_in_flight_ = false;
};

class quarantine_factory final : public core::middleware_factory {
public:
    explicit quarantine_factory(quarantine_rules rules) : rules_(std::make_shared<quarantine_rules>(std::move(rules))) {}

    [[nodiscard]] std::uint32_t sides() const noexcept override { return core::consumer_side; }
    [[nodiscard]] std::string_view schema() const noexcept override { return "{}"; }
    [[nodiscard]] core::result<core::promises> promise(std::string_view, core::side, core::promises inner) const override { return inner; }
    boost::asio::awaitable<core::result<std::unique_ptr<core::consumer>>> wrap(core::instance_context context, std::string,
                                                                               core::consumer& inner) override {
        co_return std::unique_ptr<core::consumer>{std::make_unique<quarantine>(inner, context, rules_)};
    }
    boost::asio::awaitable<core::result<std::unique_ptr<core::publisher>>> wrap(core::instance_context, std::string,
                                                                                core::publisher&) override {
        co_return core::failure{core::status::bad_config, "is only for inputs"};
    }

private:
    const std::shared_ptr<quarantine_rules> rules_;
};

}  // namespace

void add_quarantine(core::route_definition& to, const core::CustomMiddlewareFactory& middlewares, suspect_limits suspects,
                    shared_memory& memory) {
    std::vector<core::middleware_definition>& all = to.input.middlewares;
    const auto nearest = all.empty() ? nullptr : middlewares.find(all.back().type);
    quarantine_rules rules{std::move(suspects), memory};
    all.insert(all.end() - (nearest && nearest->stands_next_to_source() ? 1 : 0),
               {"isolate", "{}", "input.isolate", {}, std::make_shared<quarantine_factory>(std::move(rules))});
}

}  // namespace mqb::host
