#include "position_index.hpp"

#include "aws/signature.hpp"

namespace mqb::object_store {

namespace {

bool has_object(bucket& store, const std::string& key) {
    listing page = store.list(key, "", "");
    while (page.objects.empty() && !page.is_complete) page = store.list(key, "", page.continuation);
    return !page.objects.empty() && page.objects.front().key == key;
}

}  // namespace

position_index::position_index(sdk::host_ref host, std::string_view partition, std::string extension)
    : host_(host), extension_(std::move(extension)), ranges_(sdk::join("_mqbridge/positions/", partition)) {}

bool position_index::contains(bucket& store, std::string_view stem, std::uint64_t position, std::int64_t created_ms) {
    is_takeover_ = false;
    if (goes_back_to(position)) stored_pages_.clear();
    for (const range_listing::range& range : ranges_.seek(store, position)) {
        if (range.first > position) break;
        if (!range.holds(position, created_ms)) continue;
        auto& entries = load(store, range, position).entries;
        for (auto found = entries.lower_bound(stem); found != entries.end() && found->first.starts_with(stem); ++found) {
            auto& [key, object] = *found;
            if (!key.ends_with(extension_) || !object.positions.contains(position)) continue;
            if (!object.exists.has_value()) object.exists = has_object(store, key);
            if (*object.exists) return true;
            is_takeover_ = true;
        }
    }
    return false;
}

position_index::stored_page& position_index::load(bucket& store, const range_listing::range& range, std::uint64_t position) {
    const auto known = stored_pages_.find(range.key);
    if (known != stored_pages_.end() && known->second.newest_ms == range.newest_ms) return known->second;
    std::erase_if(stored_pages_, [&](const auto& cached) { return cached.second.last < position; });

    const std::string text = store.get(range.key).value_or("");
    stored_page& page = stored_pages_[range.key];
    page = {range.last, range.newest_ms};
    if (ranges_.key_for(range.first, range.last, text, "") != range.key) {
        host_.warn(sdk::join(store.url_of(range.key), " is damaged, so the messages that it lists are written again"));
        return page;
    }
    for (std::size_t offset = 0; offset < text.size();) {
        const std::string_view line = std::string_view(text).substr(offset, text.find('\n', offset) - offset);
        const std::size_t space = line.find(' ');
        auto positions = position_set::parse(line.substr(0, space));
        if (positions) page.entries.emplace(line.substr(space + 1), entry{std::move(*positions)});
        offset += line.size() + 1;
    }
    return page;
}

// The key differs for other positions or content. Its "at-" keeps range_listing from taking it for a range without gaps.
std::string position_index::add(std::string_view stem, const position_set& positions, std::string_view content) {
    const std::string list = positions.text();
    const std::string suffix = sdk::join('-', aws::sha256_hex(list).substr(0, 8), extension_);
    std::string key = range_listing(sdk::join(stem, "at-")).key_for(positions.first(), positions.last(), content, suffix);
    page_for(positions).text += sdk::join(list, ' ', key, '\n');
    return key;
}

position_index::new_page& position_index::page_for(const position_set& positions) {
    for (new_page& page : new_pages_) {
        const std::uint64_t first = std::min(page.first, positions.first());
        const std::uint64_t last = std::max(page.last, positions.last());
        if (last - first >= range_listing::max_records) continue;
        page.first = first;
        page.last = last;
        return page;
    }
    new_pages_.push_back({positions.first(), positions.last()});
    return new_pages_.back();
}

void position_index::take_pages(std::vector<upload>& uploads) {
    for (new_page& page : new_pages_) {
        std::string key = ranges_.key_for(page.first, page.last, page.text, "");
        uploads.push_back({std::move(key), std::make_shared<const std::string>(std::move(page.text))});
    }
    new_pages_.clear();
}

}  // namespace mqb::object_store
