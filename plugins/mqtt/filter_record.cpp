#include "filter_record.hpp"

#include "config.hpp"

#include <mqb/base/files.hpp>

#include <fstream>

namespace mqb::mqtt {

namespace {

// A broker would disconnect for a line that a power failure has damaged.
std::vector<std::string> load(const std::string& path) {
    std::ifstream file(path);
    if (!file && (errno == EMFILE || errno == ENFILE))
        throw sdk::retry_later("cannot read '", path, "': ", std::generic_category().message(errno));
    std::vector<std::string> filters;
    for (std::string line; std::getline(file, line);)
        if (is_filter(line)) filters.push_back(line);
    return filters;
}

}  // namespace

filter_record::filter_record(const sdk::context& creation, std::vector<std::string> filters)
    : host_(creation.host()), directory_(creation.directory()), filters_(std::move(filters)) {
    std::ranges::sort(filters_);
}

std::vector<std::string> filter_record::open(std::string_view client_id, std::string_view address) {
    if (directory_.empty()) return {};
    const sdk::message_id key = sdk::id_from_text(sdk::join(client_id, " on ", address));
    path_ = sdk::join(directory_, "/filters-", broker::hex_of(key.data()));
    const std::vector<std::string> recorded = load(path_);
    std::vector<std::string> removed;
    for (const std::string& filter : recorded)
        if (!std::ranges::binary_search(filters_, filter)) removed.push_back(filter);
    add_former(sdk::join(directory_, "/former-", broker::hex_of(key.data())), removed);
    std::vector<std::string> all = filters_;
    all.insert(all.end(), removed.begin(), removed.end());
    if (all != recorded) save(path_, all);
    return removed;
}

void filter_record::add_former(const std::string& path, const std::vector<std::string>& removed) {
    former_ = load(path);
    const std::size_t recorded = former_.size();
    for (const std::string& filter : removed)
        if (!std::ranges::contains(former_, filter)) former_.push_back(filter);
    if (former_.size() != recorded) save(path, former_);
}

// Delivery does not depend on the record, so a failure is only logged.
void filter_record::save(const std::string& path, const std::vector<std::string>& filters) {
    std::string content;
    for (const std::string& filter : filters) content += filter + '\n';
    const int error = base::replace_file(path, content);
    if (error == 0) return;
    const std::string reason = std::generic_category().message(error);
    if (!std::exchange(has_warned_, true))
        host_.warning("cannot write '", path, "': ", reason, "; a later run may not unsubscribe from a filter that you remove");
}

}  // namespace mqb::mqtt
