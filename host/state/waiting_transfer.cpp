#include "host/state/waiting_transfer.hpp"

#include "host/state/letter_transfer.hpp"

#include <algorithm>
#include <utility>

namespace mqb::state {

namespace {

using waiting_sink = std::function<core::result<void>(std::vector<stored_waiting>& page)>;

enum class if_unreadable : std::uint8_t { fail, pass_over };

core::result<std::uint64_t> drain_waiting(const letter_location& location, const letter_filter& filter, if_unreadable policy,
                                          const waiting_sink& write) {
    constexpr std::uint64_t page_bytes = 4 << 20;
    constexpr std::uint64_t page_messages = 1024;
    const std::uint64_t limit = filter.limit == 0 ? UINT64_MAX : filter.limit;
    waiting_archive source{location};
    std::uint64_t total = 0;
    std::int64_t after = 0;
    while (total < limit) {
        const auto heads = source.list(filter, after, static_cast<std::uint32_t>(std::min(page_messages, limit - total)));
        if (!heads) return heads.error();
        std::vector<std::int64_t> ids;
        std::uint64_t bytes = 0;
        for (const waiting_head& head : *heads) {
            ids.push_back(head.record.id);
            bytes += head.record.size;
            if (bytes >= page_bytes) break;
        }
        auto page = source.load(ids, waiting_archive::parts::whole);
        if (!page) return page.error();
        if (policy == if_unreadable::fail && !source.unreadable().empty())
            return core::failure{core::status::bad_config, unreadable_text(*source.unreadable().begin())};
        if (ids.empty()) break;
        after = ids.back();
        std::erase_if(ids, [&source](std::int64_t id) { return source.unreadable().contains(id); });
        total += page->size();
        if (const auto written = write(*page); !written) return written.error();
        const auto removed = source.change(ids, [](waiting_head&) { return waiting_archive::verdict::remove; });
        if (!removed) return removed.error();
    }
    return total;
}

}  // namespace

core::result<std::uint64_t> move_waiting(const letter_location& from, const letter_location& to) {
    waiting_archive destination{to};
    return drain_waiting(from, {}, if_unreadable::fail, [&destination](std::vector<stored_waiting>& page) {
        for (stored_waiting& message : page) message.head.record.id = 0;
        return destination.append(page);
    });
}

core::result<std::uint64_t> rename_waiting(const letter_location& location, const std::string& from, const std::string& to) {
    if (from.empty() || from == to) return std::uint64_t{0};
    waiting_archive destination{location};
    letter_filter filter;
    filter.route = from;
    return drain_waiting(location, filter, if_unreadable::fail, [&](std::vector<stored_waiting>& page) {
        for (stored_waiting& message : page) {
            message.head.record.id = 0;
            message.head.record.route = to;
        }
        return destination.append(page);
    });
}

core::result<std::uint64_t> give_up_waiting(const letter_location& location, const letter_filter& filter, std::uint64_t now) {
    waiting_archive archive{location};
    for (const std::int64_t id : filter.ids) {
        if (const auto loaded = archive.load({&id, 1}, waiting_archive::parts::whole); !loaded) return loaded.error();
        if (!archive.unreadable().contains(id)) continue;
        if (const auto salvaged = archive.salvage(id); !salvaged) return salvaged.error();
    }
    return drain_waiting(location, filter, if_unreadable::pass_over, [&](std::vector<stored_waiting>& page) {
        std::vector<stored_letter> letters;
        for (stored_waiting& message : page) {
            letter& record = message.head.record;
            record.id = 0;
            record.why = core::death::skipped;
            record.error = "given up by an operator" + (record.error.empty() ? "" : ": " + record.error);
            record.last_at = now;
            if (record.first_at == 0) record.first_at = now;
            if (record.endpoint.empty()) record.endpoint = "output";
            set_receipts(record, message.head.receipts);
            letters.push_back({{std::move(record), message.head.taken}, std::move(message.body)});
        }
        return add_letters(location, std::move(letters));
    });
}

}  // namespace mqb::state
