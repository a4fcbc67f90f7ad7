#include "host/loading/format_state.hpp"

#include "host/loading/abi_text.hpp"
#include "host/loading/enter.hpp"

#include <filesystem>
#include <fstream>

namespace mqb::loading {

namespace {

mqb_status read_file_at(void* self, std::uint64_t offset, void* out, std::size_t size) {
    auto& file = *static_cast<std::ifstream*>(self);
    file.seekg(static_cast<std::streamoff>(offset));
    file.read(static_cast<char*>(out), static_cast<std::streamsize>(size));
    return file ? MQB_OK : MQB_REJECTED;
}

std::string learn_state(const mqb_format& table, const mqb_byte_source& source, std::set<std::string>& warnings) {
    const auto warn = [](void* self, mqb_text text) { static_cast<std::set<std::string>*>(self)->insert(readable(view(text))); };
    const auto assign = [](void* self, mqb_text text) { *static_cast<std::string*>(self) = view(text); };
    const mqb_text_sink ignored{nullptr, [](void*, mqb_text) {}};  // the route reports a damaged file
    const mqb_format_settings settings{sizeof settings, MQB_SIDE_PUBLISHER, {}, {}, {&warnings, warn}};
    void* instance = nullptr;
    if (table.create(&settings, ignored, &instance) != MQB_OK) return {};
    std::string state;
    const bool is_learned = table.learn(instance, &source, ignored) == MQB_OK;
    if (is_learned && table.save_state(instance, {&state, assign}, ignored) != MQB_OK) state.clear();
    table.free(instance);
    return state;
}

}  // namespace

std::string state_of_file(const plugin_format& format, const std::string& path, std::set<std::string>& warnings) {
    std::error_code error;
    const std::uintmax_t size = std::filesystem::file_size(path, error);
    if (error || !format.table.learn || !format.table.save_state) return {};
    std::ifstream file(path, std::ios::binary);
    const mqb_byte_source source{sizeof source, 0, &file, size, read_file_at};
    const auto learn = [&] { return learn_state(format.table, source, warnings); };
    const auto on_exception = [&](const call_site& site, std::string_view text) {
        warnings.insert(site.text() + " threw: " + readable(text));
    };
    return enter(format.from->place()[entry_point::create], std::string{}, learn, on_exception);
}

}  // namespace mqb::loading
