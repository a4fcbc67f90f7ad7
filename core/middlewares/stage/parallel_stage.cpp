#include "core/middlewares/stage/parallel_stage.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace mqb::core {

parallel_stage::parallel_stage(std::unique_ptr<message_stage> first, std::function<std::unique_ptr<message_stage>()> make_instance,
                               work_sharing sharing)
    : make_instance_(std::move(make_instance)), sharing_(std::move(sharing)) {
    participants_.push_back({std::move(first), {}});
}

void parallel_stage::begin_batch(const message_list& all) {
    next_ = 0;
    count_ = all.count;
    const unsigned workers = grow_towards(sharing_.useful_workers(all.count));
    is_shared_ = workers > 1;
    if (is_shared_)
        share(all, workers);
    else if (all.count > 1)
        began_ = std::chrono::steady_clock::now();
}

// Returns the workers that have an instance. It at most doubles them, so that one slow batch does not create one for each core.
unsigned parallel_stage::grow_towards(unsigned workers) {
    const std::size_t target = std::min<std::size_t>(workers, 2 * participants_.size());
    while (make_instance_ && participants_.size() < target) {
        if (auto instance = make_instance_())
            participants_.push_back({std::move(instance), {}});
        else
            make_instance_ = nullptr;
    }
    return std::min(workers, static_cast<unsigned>(participants_.size()));
}

void parallel_stage::share(const message_list& all, unsigned workers) {
    if (verdicts_.size() < all.count) {
        changed_.resize(all.count);
        reasons_.resize(all.count);
        verdicts_.resize(all.count);
    }
    sharing_.run(all.count, workers, [this, &all](unsigned worker, std::uint32_t begin, std::uint32_t end) {
        for (std::uint32_t index = begin; index < end; ++index) judge(participants_[worker], all.copy(index), index);
    });
}

void parallel_stage::judge(participant& who, message m, std::uint32_t index) {
    std::string why;
    const staged what = who.stage->apply(m, who.made, why);
    verdicts_[index] = {static_cast<std::uint8_t>(what), !why.empty()};
    if (what == staged::changed) changed_[index] = m;
    if (!why.empty()) reasons_[index] = std::move(why);
}

staged parallel_stage::apply(message& m, std::vector<counted_block>& made, std::string& why) {
    const std::uint32_t index = next_++;
    if (!is_shared_) {
        const staged what = participants_[0].stage->apply(m, made, why);
        if (next_ == count_ && count_ > 1) sharing_.record_cost(count_, std::chrono::steady_clock::now() - began_);
        return what;
    }
    if (index == 0)
        for (participant& one : participants_) {
            std::ranges::move(one.made, std::back_inserter(made));
            one.made.clear();
        }
    const verdict judged = verdicts_[index];
    const auto what = static_cast<staged>(judged.what);
    if (what == staged::changed) m = changed_[index];
    if (judged.has_reason) why = std::move(reasons_[index]);
    return what;
}

void parallel_stage::end_batch() noexcept {
    const std::size_t used = is_shared_ ? participants_.size() : 1;
    for (std::size_t i = 0; i < used; ++i) participants_[i].stage->end_batch();
}

std::string parallel_stage::take_warning() {
    for (const participant& one : participants_)
        if (std::string text = one.stage->take_warning(); !text.empty()) return text;
    return {};
}

}  // namespace mqb::core
