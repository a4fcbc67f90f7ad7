#include "core/structural/phase_cursor.hpp"

#include <charconv>

namespace mqb::core {

result<std::size_t> phase_cursor::load(std::size_t count) const {
    if (!in) return std::size_t{0};
    const auto found = in->load(store, key());
    if (!found) return failure{found.error().what, "checkpoint_store: " + found.error().text};
    if (!*found) return std::size_t{0};
    return phase_of(**found, count);
}

result<std::size_t> phase_cursor::phase_of(const std::string& mark, std::size_t count) const {
    std::size_t phase = 0;
    if (mark.empty()) return phase;
    const std::string remedy = "run `mqbridge checkpoint reset ROUTE ROUTE_FILE` to start over, which delivers the finished inputs again";
    const auto read = std::from_chars(mark.data(), mark.data() + mark.size(), phase);
    const std::string name = "\"" + key() + "\" in " + store;
    if (read.ec != std::errc{} || read.ptr == mark.data() + mark.size() || *read.ptr != ' ')
        return failure{status::bad_config, name + " is not a valid sequence checkpoint: \"" + mark + "\"; " + remedy};
    const std::string was{read.ptr + 1, mark.data() + mark.size()};
    if (was != types || phase >= count)
        return failure{status::bad_config, name + " was saved by a sequence of " + was + ", but this sequence reads " + types +
                                               ": use a different group, or " + remedy};
    return phase;
}

result<void> phase_cursor::save(std::size_t phase) const {
    if (!in) return {};
    return in->save(store, key(), mark_of(phase));
}

}  // namespace mqb::core
