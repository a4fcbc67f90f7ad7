// The parts of library.hpp that differ between the two generations of libprotobuf.
#include "protobuf_json/library.hpp"

#if MQB_PROTOBUF_HAS_ABSEIL
#include <absl/log/globals.h>
#include <google/protobuf/descriptor.pb.h>

#include <mutex>
#endif

namespace mqb::protobuf_json {

#if MQB_PROTOBUF_HAS_ABSEIL

namespace {

// Abseil has one level for the process. The first silencer raises it, and the last restores it. If it was raised already, for example
// by another plugin's copy of this code, restoring it is left to that code.
constexpr auto silent_level = absl::LogSeverityAtLeast::kFatal;
std::mutex level_mutex;
int silencer_count = 0;
absl::LogSeverityAtLeast former_level = silent_level;

}  // namespace

log_silencer::log_silencer() {
    const std::lock_guard lock(level_mutex);
    ++silencer_count;
    if (silencer_count > 1) return;
    former_level = absl::MinLogLevel();
    if (former_level < silent_level) absl::SetMinLogLevel(silent_level);
}

log_silencer::~log_silencer() {
    const std::lock_guard lock(level_mutex);
    --silencer_count;
    if (silencer_count == 0 && former_level < silent_level) absl::SetMinLogLevel(former_level);
}

bool is_proto3(const pb::FileDescriptor& file) {
    pb::FileDescriptorProto heading;
    file.CopyHeadingTo(&heading);
    return heading.syntax() == "proto3";
}

bool is_open(const pb::EnumDescriptor& type) { return !type.is_closed(); }

#else

bool is_proto3(const pb::FileDescriptor& file) { return file.syntax() == pb::FileDescriptor::SYNTAX_PROTO3; }

bool is_open(const pb::EnumDescriptor& type) { return is_proto3(*type.file()); }

#endif

}  // namespace mqb::protobuf_json
