#include "group_rewind.hpp"

#include "gap_monitor.hpp"

#include <mqb/sdk/stamp.hpp>

namespace mqb::redis_streams {

namespace {

// Ids are sparse, and Redis does not record the last one that it has trimmed.
bool is_complete_after(reply_view stream, entry_id after) {
    const std::optional<entry_id> oldest = entry_id::parse(stream.find("first-entry")[0].text());
    if (!oldest) return false;
    if (stream.find("entries-added").integer() == stream.find("length").integer()) return true;
    const sdk::log_position first_needed = sdk::log_position(after.milliseconds, after.sequence).next();
    return sdk::log_position(oldest->milliseconds, oldest->sequence) <= first_needed;
}

}  // namespace

void require_entries(sdk::host_ref host, connection& server, std::string_view stream, entry_id after, entry_id last) {
    const reply response = server.command({"XINFO", "STREAM", stream});
    const reply_view info(response.get());
    if (info.find("length").integer() == 0) throw sdk::rejected("the stream is empty");
    if (!is_complete_after(info, after)) throw sdk::rejected("the stream now begins at the entry ", info.find("first-entry")[0].text());
    const reply last_entry = server.command({"XRANGE", stream, last.text(), last.text()});
    if (reply_view(last_entry.get()).size() == 0) throw sdk::rejected("the stream no longer has the entry ", last.text());
    const entry_id deleted = entry_id::parse(info.find("max-deleted-entry-id").text()).value_or(entry_id{});
    if (!(after < deleted)) return;
    if (deleted < last) throw sdk::rejected("the stream no longer has the entry ", deleted.text());
    host.warning("entries up to ", deleted.text(), " were deleted from ", broker::quoted(stream),
                 "; any lost one among them is not written again");
}

// Pending entries would be redelivered ahead of the lost ones, so they are acknowledged. Each transaction that does so also moves the
// group before them, because another member may read meanwhile.
void rewind_group(connection& server, std::string_view stream, std::string_view group, entry_id after) {
    const reply groups = server.command({"XINFO", "GROUPS", stream});
    const std::optional<entry_id> position = entry_id::parse(find_group(groups, group).find("last-delivered-id").text());
    if (!position) throw sdk::disconnected("the group ", broker::quoted(group), " was deleted");
    if (!(after < *position)) return;
    const std::string start = after.text();
    for (std::string cursor = start;;) {
        const reply pending = server.command({"XPENDING", stream, group, '(' + cursor, position->text(), "10000"});
        const reply_view rows(pending.get());
        if (rows.size() == 0) break;
        std::vector<std::string> ids(rows.size());
        for (std::size_t i = 0; i < ids.size(); ++i) ids[i] = rows[i][0].text();
        server.command({"MULTI"});
        server.command({"XGROUP", "SETID", stream, group, start});
        server.command({"XACK", stream, group}, ids);
        server.command({"EXEC"});
        cursor = ids.back();
    }
    server.command({"XGROUP", "SETID", stream, group, start});
}

}  // namespace mqb::redis_streams
