#include "stream_marks.hpp"

#include "entry_stamper.hpp"

namespace mqb::redis_streams {

std::vector<std::string> stream_marks::load(connection& server) const {
    server.queue({"XINFO", "CONSUMERS", stream_, entry_stamper::marker_group});
    const reply response = server.await_reply();
    const reply_view members(response.get());
    std::vector<std::string> texts;
    for (std::size_t i = 0; i < members.size(); ++i) {
        const std::string_view name = members[i].find("name").text();
        if (name.starts_with(prefix_)) texts.emplace_back(name.substr(prefix_.size()));
    }
    return texts;
}

bool stream_marks::change_member(connection& server, std::string_view action, const std::string& text) const {
    server.queue({"XGROUP", action, stream_, entry_stamper::marker_group, prefix_ + text});
    return server.await_reply()->type != REDIS_REPLY_ERROR;
}

std::vector<sdk::commit_mark> stream_marks::exchange(connection& server, std::span<const sdk::commit_mark> changed) {
    constexpr std::size_t max_bytes = 8192;
    if (is_loaded_ && changed.empty()) return {};
    const std::vector<std::string> stored = load(server);
    std::string merged;
    for (const std::string& text : stored) merged = sdk::with_carried_marks(merged, sdk::carried_marks(text), max_bytes);
    merged = sdk::with_carried_marks(merged, changed, max_bytes);
    // Deleting a member that does not exist tests the permission, without which members would accumulate.
    if (!changed.empty() && change_member(server, "DELCONSUMER", {}) && change_member(server, "CREATECONSUMER", merged)) {
        for (const std::string& text : stored)
            if (text != merged) change_member(server, "DELCONSUMER", text);
    }
    if (std::exchange(is_loaded_, true)) return {};
    return sdk::carried_marks(merged);
}

}  // namespace mqb::redis_streams
