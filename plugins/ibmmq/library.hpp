// library: the client library of IBM, opened once for the process and never closed.
#pragma once

#include "field.hpp"

namespace mqb::ibmmq {

// Threads: [any].
struct library {
    // Throws bad_config, which says where it was looked for.
    static const library& get();
    // That text; null: it is there.
    static const char* missing() noexcept;

    mqi_connx* connect;
    mqi_disc* disconnect;
    mqi_open* open;
    mqi_sub* subscribe;
    mqi_put* put;
    mqi_put1* put_one;
    mqi_get* get_message;
    mqi_syncpoint *commit, *back_out;
    mqi_inq* inquire;
    mqi_crtmh* create_handle;
    mqi_dltmh* delete_handle;
    mqi_setmp* set_property;
    mqi_inqmp* inquire_property;
};

struct completion {
    MQLONG code = MQCC_FAILED, reason = MQRC_UNEXPECTED_ERROR;
    bool has_failed() const noexcept { return code != MQCC_OK && code != MQCC_WARNING; }
};

completion call_mqi(auto* function, auto... arguments) {
    completion done;
    function(arguments..., &done.code, &done.reason);
    return done;
}

}  // namespace mqb::ibmmq
