// Reads any bytes as a stamp, a committed set and a report of positions. What is accepted survives encoding, and can be used.
#include "check.hpp"

#include <mqb/sdk/stamp_marks.hpp>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    namespace sdk = mqb::sdk;
    const std::string_view bytes(reinterpret_cast<const char*>(data), size);
    const auto check_add = [](sdk::committed_set set, const sdk::stamp& stamp) {
        if (stamp.is_replay() && !set.has_other_parts(stamp)) set.add_replay(stamp);
        set.add(stamp);
        check(!set.add(stamp));
        check(sdk::committed_set::decode(set.encode()) == set);
    };
    if (const auto stamp = sdk::decode_stamp(bytes)) {
        check(sdk::stamp_writer().encode(*stamp) == bytes || stamp->retention == sdk::max_stamp_retention);
        check(stamp->log.starts_with(sdk::source_of(*stamp)));
        if (!stamp->is_id()) check_add({}, *stamp);
    }
    if (const auto set = sdk::committed_set::decode(bytes)) {
        check(set->encode() == bytes);
        check_add(*set, sdk::position_stamp("log", "", 4, 6, 3, 7, 8));
    }
    if (const auto report = sdk::decode_report(bytes)) {
        const auto again = sdk::decode_report(sdk::encode_report(*report));
        check(again && again->marks == report->marks && again->gaps == report->gaps);
        const sdk::committed_set empty;
        for (const sdk::commit_mark& mark : report->marks) check(sdk::loss_of(mark, &empty) || mark.end == sdk::log_position());
    }
    return 0;
}
