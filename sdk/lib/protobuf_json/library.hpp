// Hides the differences between libprotobuf 3.21 and the releases from 22 on, which are built on Abseil.
#pragma once

#include <google/protobuf/descriptor.h>
#include <google/protobuf/io/tokenizer.h>

#include <string>
#include <string_view>

#define MQB_PROTOBUF_HAS_ABSEIL (GOOGLE_PROTOBUF_VERSION >= 4022000)

#if !MQB_PROTOBUF_HAS_ABSEIL
#include <google/protobuf/stubs/logging.h>
#endif

namespace mqb::protobuf_json {

namespace pb = google::protobuf;

// The library's names are strings or views, depending on its version.
inline std::string name_of(const auto& element) { return std::string(element.name()); }
inline std::string full_name_of(const auto& element) { return std::string(element.full_name()); }

bool is_proto3(const pb::FileDescriptor& file);
// Whether a field of this type can hold a number that the type does not declare.
bool is_open(const pb::EnumDescriptor& type);

// Keeps the first error of the tokenizer, the parser or a pool, after its line or element.
class first_error final : public pb::io::ErrorCollector, public pb::DescriptorPool::ErrorCollector {
public:
    [[nodiscard]] const std::string& text() const noexcept { return text_; }

private:
#if MQB_PROTOBUF_HAS_ABSEIL
    void RecordError(int line, int, absl::string_view message) override { keep(line, message); }
    void RecordError(absl::string_view, absl::string_view element, const pb::Message*, ErrorLocation, absl::string_view message) override {
        keep(element, message);
    }
#else
    void AddError(int line, int, const std::string& message) override { keep(line, message); }
    void AddError(const std::string&, const std::string& element, const pb::Message*, ErrorLocation, const std::string& message) override {
        keep(element, message);
    }
#endif
    void keep(int line, std::string_view message) { keep("line " + std::to_string(line + 1), message); }
    void keep(std::string_view place, std::string_view message) {
        if (text_.empty()) text_.append(place).append(": ").append(message);
    }

    std::string text_;
};

// While one exists in any thread, the library logs nothing about malformed input.
#if MQB_PROTOBUF_HAS_ABSEIL
class log_silencer {
public:
    log_silencer();
    ~log_silencer();
    log_silencer(const log_silencer&) = delete;
    log_silencer& operator=(const log_silencer&) = delete;
};
#else
using log_silencer = pb::LogSilencer;
#endif

}  // namespace mqb::protobuf_json
