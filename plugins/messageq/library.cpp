#include "library.hpp"

#include <mqb/sdk/utf8.hpp>

#define BOOST_DLL_USE_STD_FS  // without Boost.Filesystem
#include <boost/dll/shared_library.hpp>

#include <dlfcn.h>

namespace mqb::messageq {

namespace {

// The path does not come from a route file, which could otherwise run code that no list of plugins allows.
struct loaded_library {
    boost::dll::shared_library file;
    library calls{};
    std::string missing;

    loaded_library() {
        const char* const path = ::secure_getenv("MQB_MESSAGEQ_LIBRARY");
        if (path == nullptr || *path == '\0') {
            missing = "the MessageQ library is missing: set MQB_MESSAGEQ_LIBRARY to its path";
            return;
        }
        std::error_code error;
        file.load(path, boost::dll::load_mode::rtld_now | boost::dll::load_mode::search_system_folders, error);
        if (error) {  // the code is the same for every cause
            missing = sdk::join("MQB_MESSAGEQ_LIBRARY cannot be loaded: ", std::string_view(::dlerror()));
            return;
        }
        const auto bind = [&]<class Function>(Function*& slot, const char* name) {
            slot = file.has(name) ? &file.get<Function>(name) : nullptr;
            if (slot == nullptr && missing.empty()) missing = sdk::join(path, " is not a MessageQ library: it lacks ", name);
        };
        bind(calls.attach, "pams_attach_q");
        bind(calls.detach, "pams_detach_q");
        bind(calls.exit, "pams_exit");
        bind(calls.locate, "pams_locate_q");
        bind(calls.put, "pams_put_msg");
        bind(calls.get_message, "pams_get_msg");
        bind(calls.confirm, "pams_confirm_msg");
        bind(calls.status_text, "pams_status_text");
    }
};

const loaded_library& loaded() {
    static const loaded_library* const once = new loaded_library;  // its destructor would unload the library under its threads
    return *once;
}

std::pair<sdk::status, std::string_view> remedy_of(pams::status code) {
    using namespace pams;
    switch (code) {
        case exceeded_quota:
        case no_quota:
        case exhausted_blocks:
        case exceeded_queue_length:
        case queue_file_full:
        case journal_full:
        case not_active:
        case discarded:
        case discarded_and_logged:
        case returned_to_sender: return {sdk::status::retry, ""};
        case message_too_big:
        case big_message:
        case bad_priority:
        case in_dead_letter_journal:
        case in_dead_letter_queue: return {sdk::status::rejected, ""};
        case no_recovery_service:
        case no_queue_file: return {sdk::status::rejected, "; the queue takes no recoverable messages"};
        case no_object:
        case bad_name:
        case name_too_long:
        case bad_queue_number: return {sdk::status::bad_config, "; the queue is not defined in this group"};
        case bad_queue_type:
        case not_primary:
        case not_secondary: return {sdk::status::bad_config, "; set queue_type to the type in the group's initialisation file"};
        case bus_not_set:
        case group_not_set:
        case bad_init_file: return {sdk::status::bad_config, "; set DMQ_BUS_ID and DMQ_GROUP_ID, or correct dmq.ini"};
        case bad_parameter:
        case bad_delivery:
        case bad_uma:
        case not_supported:
        case area_too_small:
            return {sdk::status::bad_config, "; compare `version` and the unconfirmed options with the product's include files"};
        case no_access:
        case no_access_list: return {sdk::status::bad_config, ""};
        default: return {sdk::status::disconnected, ""};
    }
}

}  // namespace

const library& library::get() {
    if (const char* why = missing()) throw sdk::bad_config(why);
    return loaded().calls;
}

const char* library::missing() noexcept { return loaded().missing.empty() ? nullptr : loaded().missing.c_str(); }

sdk::failure library::failure_of(std::string_view doing, pams::status code) const {
    std::array<char, 256> buffer{};
    std::int32_t asked = code, severity = 0, room = buffer.size() - 1, size = 0;
    std::string text;
    if (pams::is_success(status_text(&asked, &severity, buffer.data(), &room, &size))) sdk::append_as_utf8(buffer.data(), text = " ");
    const auto [remedy, advice] = remedy_of(code);
    return {remedy, sdk::join(doing, ": status ", code, text, advice)};
}

}  // namespace mqb::messageq
