// Parses any bytes as positions and as marks, which must survive their own text, and as an event time, which must have a directory.
#include "plugins/object_store/date_partition.hpp"
#include "plugins/object_store/object_marks.hpp"
#include "plugins/object_store/position_set.hpp"

#include "tests/fuzz/check.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace mqb::object_store;
    const std::string_view text{reinterpret_cast<const char*>(data), size};
    if (const auto positions = position_set::parse(text)) {
        check(positions->contains(positions->first()) && positions->contains(positions->last()));
        check(position_set::parse(positions->text()).value().text() == positions->text());
    }
    if (const auto marks = object_marks::parse(text)) check(object_marks::parse(marks->text()).value().keys() == marks->keys());
    if (const auto seconds = parse_event_time(text)) check(date_partition("hive", "hour").directory_of(*seconds).ends_with('/'));
    return 0;
}
