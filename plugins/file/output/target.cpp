#include "target.hpp"

#include <algorithm>
#include <exception>

#include "own_send.hpp"
#include "sync_choice.hpp"
#include "write_failure.hpp"

namespace mqb::file {
namespace {

// Of the file systems here; a file of ours has a neighbour with this behind its name.
constexpr std::size_t longest_name = 255, longest_path = 4095;
constexpr std::string_view neighbour = ".writing";
constexpr std::size_t max_locked_paths = 1024;

}  // namespace

std::string_view why_no_path(std::string_view path, std::size_t suffix_bytes) {
    if (path.empty()) return "its path is empty";
    if (path.size() + suffix_bytes > longest_path) return "its path is too long";
    if (path == "-" || path == standard_input || path == standard_output) return "its path is a standard stream";
    for (std::size_t begin = 0; begin <= path.size();) {
        const std::size_t end = std::min(path.find('/', begin), path.size());
        const bool is_last = end == path.size();
        if (end - begin > longest_name - (is_last ? suffix_bytes : 0)) return "a name in its path is too long";
        if (is_last && end == begin) return "its path ends with a /";
        begin = end + 1;
    }
    if (path.ends_with(neighbour)) return "its path ends with the reserved suffix .writing";
    return {};
}

namespace {

config with_fsync(config chosen, const sdk::context& made) {
    chosen.fsync = choose_sync(chosen.fsync, made);
    return chosen;
}

}  // namespace

target::target(const sdk::context& made, config chosen)
    : sdk::publisher(made), config_(with_fsync(std::move(chosen), made)), syncs_(config_), files_(made.raw().host, config_, syncs_) {
    for (const std::string& text : config_.warnings()) host().warning("file target '", config_.path, "': ", text);
    if (!config_.path.has_tokens()) one_.emplace(made, config_, syncs_);
}

target::~target() {
    if (const auto failed = syncs_.shared.commit(false)) host().error(failed->text, "; the written data may not be on the disk");
}

// Parts are synchronised one by one, as they get their names. Only the sync of the names can wait for the end of a run.
bool target::needs_commit(const sdk::send_call& call) const {
    if (config_.path == "-" || config_.path == standard_output) return false;
    if (call.flushes()) return config_.fsync == fsync_mode::at_end;
    return config_.fsync == fsync_mode::batch && !config_.is_parts();
}

std::optional<shared_sync::failure> target::commit() { return syncs_.shared.commit(config_.fsync == fsync_mode::batch); }

// Where a file is rolled in the middle of a send, what is behind that in other files is not taken back.
sdk::promises target::promise(const config& chosen) {
    if (!chosen.path.has_tokens()) return file::publisher::promise(chosen);
    return chosen.rolls() ? sdk::promises{}.ordered().concurrent() : sdk::promises{}.ordered().ordered_retry();
}

void target::connect() {
    try {
        if (one_) one_->connect();
    } catch (const locked_target&) {
        host().count(locked_target::counter, 1);
        throw;
    }
}

sdk::status target::send(sdk::send_call& call) { return one_ ? one_->send(call) : send_to_files(call); }

sdk::status target::send_to_files(sdk::send_call& call) {
    if (const std::string why = files_.drop_unsynced(); !why.empty()) return call.fail(sdk::status::disconnected, why);
    for (std::uint32_t first = 0; first < call.size();) {
        const std::uint32_t end = gather(call, first);
        for (std::size_t i = 0; i < count_; ++i) {
            const auto [answer, why, is_locked] = write(groups_[i]);
            if (answer == sdk::status::done) continue;
            for (std::size_t k = 0; k < i; ++k) take_back(groups_[k], why);
            for (std::size_t k = 0; k <= i; ++k) tell(call, groups_[k]);
            if (answer != sdk::status::retry) files_.drop(groups_[i].path);
            if (locked_paths_.size() >= max_locked_paths) locked_paths_.clear();
            if (is_locked) locked_paths_.insert(groups_[i].path);
            return call.fail(answer, why);
        }
        for (std::size_t i = 0; i < count_; ++i) tell(call, groups_[i]);
        for (const auto& [index, why] : refused_) call.refused(index, sdk::join("file target: ", why));
        if (!lock_error_.empty()) {
            call.again(end, lock_error_);  // not independent, because each file keeps its order
            break;
        }
        first = end;
    }
    return sdk::status::done;
}

std::uint32_t target::gather(const sdk::send_call& call, std::uint32_t first) {
    count_ = 0;
    place_of_.clear();
    refused_.clear();
    lock_error_.clear();
    const std::size_t max_files = files_.update_limit();
    for (std::uint32_t i = first; i < call.size(); ++i) {
        mqb_message message;
        mqb_message_copy(&call.raw().messages, i, &message);
        if (const std::string_view why = fault_of(message); !why.empty()) {
            refused_.emplace_back(i, why);
            continue;
        }
        const auto known = place_of_.find(path_);
        if (known == place_of_.end() && (count_ == max_files || is_still_locked(path_))) return i;
        group& g = known == place_of_.end() ? group_of(path_) : groups_[known->second];
        g.messages.push_back(message);
        g.indexes.push_back(i);
    }
    return call.size();
}

bool target::is_still_locked(const std::string& path) {
    if (!locked_paths_.contains(path)) return false;
    try {
        files_.open(path);
    } catch (const locked_target& failed) { lock_error_ = failed.what(); } catch (const std::exception&) {
        // write() reports any other error.
    }
    if (lock_error_.empty()) locked_paths_.erase(path);
    return !lock_error_.empty();
}

target::group& target::group_of(const std::string& path) {
    if (count_ == groups_.size()) groups_.emplace_back();
    place_of_.emplace(path, count_);
    group& g = groups_[count_++];
    g.path = path;
    g.messages.clear();
    g.indexes.clear();
    g.texts.clear();
    g.refused_why.clear();
    return g;
}

std::string_view target::fault_of(const mqb_message& message) {
    if (host().render(config_.path.tokens(), message, path_)) return why_no_path(path_, neighbour.size());
    path_ = host().why_not_rendered(config_.path.tokens(), message);
    if (path_.empty()) return "a value in its path is missing or cannot be used in a file name";
    return path_;
}

target::write_result target::write(group& g) {
    g.outcomes.assign(g.messages.size(), mqb_outcome{});
    own_send part(g.messages, g.outcomes, g.texts);
    try {
        file::publisher& file = files_.open(g.path);
        sdk::send_call call(part, file);
        const sdk::status answer = file.send(call);
        return {answer, std::move(part.why)};
    } catch (const locked_target& failed) {
        host().count(locked_target::counter, 1);
        return {.answer = failed.answer, .why = failed.what(), .is_locked = true};
    } catch (const sdk::failure& failed) {
        if (failed.answer != sdk::status::bad_config || files_.find(g.path)) return {failed.answer, failed.what()};
        // This file alone: it is a folder, say, or begins with what nothing can be put behind.
        g.refused_why = failed.what();
        return {sdk::status::done, {}};
    } catch (const std::exception& failed) {
        // No memory, no thread: what is in this file of the batch goes, as what is in the others.
        if (file::publisher* const file = files_.find(g.path)) (void)file->take_back();
        return {sdk::status::retry, sdk::join("file target '", g.path, "': ", failed.what())};
    }
}

void target::take_back(group& g, const std::string& why) {
    file::publisher* const file = g.refused_why.empty() ? files_.find(g.path) : nullptr;
    if (file && !file->take_back()) return;
    g.texts.clear();
    g.refused_why.clear();
    for (std::size_t i = 0; i < g.outcomes.size(); ++i) {
        g.outcomes[i].result = MQB_UNSENT;  // another file has failed
        g.texts.emplace_back(static_cast<std::uint32_t>(i), why + "; the writes to other files were rolled back");
    }
}

void target::tell(const sdk::send_call& call, const group& g) {
    for (std::size_t i = 0; i < g.indexes.size(); ++i) {
        if (!g.refused_why.empty()) {
            call.refused(g.indexes[i], g.refused_why);
            continue;
        }
        mqb_outcome& to = call.outcome(g.indexes[i]);
        to.result = g.outcomes[i].result;
        to.number = g.outcomes[i].number;
    }
    for (const auto& [place, text] : g.texts) call.explain(g.indexes[place], text);
}

}  // namespace mqb::file
