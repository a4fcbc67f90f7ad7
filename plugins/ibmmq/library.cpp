#include "library.hpp"

#include <mqb/sdk/status.hpp>

#define BOOST_DLL_USE_STD_FS  // without Boost.Filesystem
#include <boost/dll/shared_library.hpp>

#include <dlfcn.h>
#include <vector>

namespace mqb::ibmmq {

namespace {

// Not from a route file, which would then run code that no list of plugins has allowed. libmqm_r has both kinds of connection.
std::vector<std::string> candidates() {
    if (const char* named = ::secure_getenv("MQB_IBMMQ_LIBRARY"); named && *named) return {named};
    if (const char* named = ::secure_getenv("MQB_IBM_MQ_LIB"); named && *named) return {named};
    std::vector<std::string> folders{"", "/opt/mqm/lib64/"}, files;
    if (const char* home = ::secure_getenv("MQ_INSTALLATION_PATH")) folders.insert(folders.begin(), sdk::join(home, "/lib64/"));
    for (const std::string& folder : folders)
        for (const char* name : {"libmqm_r.so", "libmqic_r.so"}) files.push_back(folder + name);
    return files;
}

struct search {
    boost::dll::shared_library client;
    library found{};
    std::string missing;

    search() {
        std::string tried;
        for (const std::string& file : candidates()) {
            namespace mode = boost::dll::load_mode;
            std::error_code error;
            client.load(file, mode::rtld_now | mode::rtld_global | mode::search_system_folders, error);
            if (!error) {
                bind(file);
                return;
            }
            const std::string why = ::dlerror();  // the error code is the same for every cause
            tried += (tried.empty() ? "" : ", ") +
                     (why.starts_with(file) && why.ends_with("No such file or directory") ? file : file + " (" + why + ')');
        }
        missing = "the IBM MQ client library is missing: install it, and set MQ_INSTALLATION_PATH or MQB_IBMMQ_LIBRARY; tried " + tried;
    }
    void bind(const std::string& file) {
        const auto one = [&]<class Function>(Function*& slot, const char* name) {
            slot = client.has(name) ? &client.get<Function>(name) : nullptr;
            if (!slot && missing.empty()) missing = sdk::join(file, " is not a client library of IBM MQ 7 or later: it lacks ", name);
        };
        one(found.connect, "MQCONNX");
        one(found.disconnect, "MQDISC");
        one(found.open, "MQOPEN");
        one(found.subscribe, "MQSUB");
        one(found.put, "MQPUT");
        one(found.put_one, "MQPUT1");
        one(found.get_message, "MQGET");
        one(found.commit, "MQCMIT");
        one(found.back_out, "MQBACK");
        one(found.inquire, "MQINQ");
        one(found.create_handle, "MQCRTMH");
        one(found.delete_handle, "MQDLTMH");
        one(found.set_property, "MQSETMP");
        one(found.inquire_property, "MQINQMP");
    }
};

const search& searched() {
    static const search* const once = new search;  // its destructor would unload the library under its threads
    return *once;
}

}  // namespace

const library& library::get() {
    if (const char* why = missing()) throw sdk::bad_config(why);
    return searched().found;
}

const char* library::missing() noexcept { return searched().missing.empty() ? nullptr : searched().missing.c_str(); }

}  // namespace mqb::ibmmq
