#include "calls.hpp"

#include "fault_handlers.hpp"
#include "session.hpp"

#include <optional>
#include <thread>

using namespace mqb::test_mqi;

namespace {

// A thread has one connection, which no other thread may use. One that ends without MQDISC has it backed out.
thread_local std::unique_ptr<session> own;
thread_local std::optional<fault_handlers> handlers;  // while it is connected
thread_local MQHMSG last_handle = MQHM_NONE;

std::string folder() { return std::getenv("MQB_TEST_MQI") ? std::getenv("MQB_TEST_MQI") : "/nowhere"; }

session& session_of(MQHCONN handle, const char* verb) {
    if (own && own->id == handle) return *own;
    session(folder()).log(verb, 0, MQRC_HCONN_ERROR);
    throw refusal{MQRC_HCONN_ERROR};
}

void answer(MQLONG* code, MQLONG* reason, const auto& work) noexcept try { std::tie(*code, *reason) = work(); } catch (const refusal& why) {
    *code = MQCC_FAILED, *reason = why.reason;
}

// At the queue manager.
void remote(const char* verb, MQHCONN handle, MQLONG options, MQLONG* code, MQLONG* reason, const std::function<MQLONG()>& work) {
    answer(code, reason, [&] {
        session& connected = session_of(handle, verb);
        if (!fault_handlers::are_in_place()) connected.log("sigaction", 0, MQRC_ENVIRONMENT_ERROR);
        return connected.run(verb, options, work);
    });
}

// In the client; the work answers a failure or 0.
void local(const char* verb, MQHCONN handle, MQLONG* code, MQLONG* reason, const auto& work) {
    answer(code, reason, [&] {
        const MQLONG failure = work(session_of(handle, verb));
        return std::pair<MQLONG, MQLONG>{failure == 0 ? MQCC_OK : MQCC_FAILED, failure};
    });
}

template <class Unit>
std::span<Unit> checked(Unit* data, MQLONG size) {
    demand(size >= 0, MQRC_BUFFER_LENGTH_ERROR);
    demand(data || size == 0, MQRC_BUFFER_ERROR);
    return {data, static_cast<std::size_t>(size)};
}

std::string_view checked_bytes(const void* data, MQLONG size) { return checked(static_cast<const char*>(data), size), text_at(data, size); }

}  // namespace

void MQCONNX(char* manager, MQCNO* options, MQHCONN* handle, MQLONG* code, MQLONG* reason) {
    answer(code, reason, [&]() -> std::pair<MQLONG, MQLONG> {
        if (own) return {MQCC_WARNING, MQRC_ALREADY_CONNECTED};
        auto made = std::make_unique<session>(folder());
        const auto done = made->run("MQCONNX", options->Options,
                                    [&] { return made->connect(text_in(*reinterpret_cast<char(*)[48]>(manager)), *options); });
        if (done.first == MQCC_FAILED) return done;
        own = std::move(made);
        handlers.emplace();
        return done;
    });
    *handle = own ? own->id : MQHC_UNUSABLE_HCONN;
}

void MQDISC(MQHCONN* handle, MQLONG* code, MQLONG* reason) {
    answer(code, reason, [&] {
        session_of(*handle, "MQDISC");
        const std::unique_ptr<session> ending = std::move(own);
        *handle = MQHC_UNUSABLE_HCONN;
        const auto done = ending->run("MQDISC", 0, [&] { return ending->end_unit(true); });
        ending->disconnect();
        handlers.reset();
        return done;
    });
}

void MQOPEN(MQHCONN handle, MQOD* what, MQLONG options, MQHOBJ* opened, MQLONG* code, MQLONG* reason) {
    remote("MQOPEN", handle, options, code, reason, [&] { return *opened = own->keep(own->resolve(*what, options, false)), 0; });
}

void MQSUB(MQHCONN handle, MQSD* what, MQHOBJ* queue, MQHOBJ* subscription, MQLONG* code, MQLONG* reason) {
    remote("MQSUB", handle, what->Options, code, reason, [&] {
        demand(*queue == MQHO_NONE, MQRC_HOBJ_ERROR);
        return *queue = own->keep(own->subscribe(*what)), *subscription = own->keep({}), 0;
    });
}

void MQPUT(MQHCONN handle, MQHOBJ to, MQMD* descriptor, MQPMO* options, MQLONG size, const void* data, MQLONG* code, MQLONG* reason) {
    remote("MQPUT", handle, options->Options, code, reason,
           [&] { return own->put(own->at(to), *descriptor, *options, checked_bytes(data, size)); });
}

void MQPUT1(MQHCONN handle, MQOD* to, MQMD* descriptor, MQPMO* options, MQLONG size, const void* data, MQLONG* code, MQLONG* reason) {
    remote("MQPUT1", handle, options->Options, code, reason, [&] {
        const object opened = own->resolve(*to, MQOO_OUTPUT | (options->Options & MQPMO_SET_ALL_CONTEXT ? MQOO_SET_ALL_CONTEXT : 0), true);
        return own->put(opened, *descriptor, *options, checked_bytes(data, size));
    });
}

void MQGET(MQHCONN handle, MQHOBJ from, MQMD* descriptor, MQGMO* options, MQLONG room, void* data, MQLONG* size, MQLONG* code,
           MQLONG* reason) {
    for (const std::int64_t began = now_ms();; std::this_thread::sleep_for(std::chrono::milliseconds(2))) {
        remote("MQGET", handle, options->Options, code, reason,
               [&] { return own->get(own->at(from), *descriptor, *options, checked(static_cast<char*>(data), room), *size); });
        if (*reason != MQRC_NO_MSG_AVAILABLE || !(options->Options & MQGMO_WAIT)) return;
        if (options->WaitInterval != MQWI_UNLIMITED && now_ms() - began >= options->WaitInterval) return;
    }
}

void MQCMIT(MQHCONN handle, MQLONG* code, MQLONG* reason) {
    remote("MQCMIT", handle, 0, code, reason, [] { return own->end_unit(true); });
}

void MQBACK(MQHCONN handle, MQLONG* code, MQLONG* reason) {
    remote("MQBACK", handle, 0, code, reason, [] { return own->end_unit(false); });
}

void MQINQ(MQHCONN handle, MQHOBJ of, MQLONG count, MQLONG* selectors, MQLONG number_count, MQLONG* numbers, MQLONG room, char* texts,
           MQLONG* code, MQLONG* reason) {
    remote("MQINQ", handle, 0, code, reason,
           [&] { return own->inquire(own->at(of), checked(selectors, count), checked(numbers, number_count), checked(texts, room)); });
}

void MQCRTMH(MQHCONN handle, MQCMHO* options, MQHMSG* made, MQLONG* code, MQLONG* reason) {
    local("MQCRTMH", handle, code, reason, [&](session& of) {
        check_head(*options, "CMHO", 1, MQRC_CMHO_ERROR);
        demand(of.handles.size() < 256, MQRC_HANDLE_NOT_AVAILABLE);  // so that a leak shows
        return of.handles[*made = ++last_handle] = {}, 0;
    });
}

void MQDLTMH(MQHCONN handle, MQHMSG* message, MQDMHO* options, MQLONG* code, MQLONG* reason) {
    local("MQDLTMH", handle, code, reason, [&](session& of) {
        check_head(*options, "DMHO", 1, MQRC_DMHO_ERROR);
        return of.handles.erase(std::exchange(*message, MQHM_UNUSABLE_HMSG)) == 0 ? MQRC_HMSG_ERROR : 0;
    });
}

void MQSETMP(MQHCONN handle, MQHMSG message, MQSMPO* options, MQCHARV* name, MQPD* descriptor, MQLONG type, MQLONG size, const void* value,
             MQLONG* code, MQLONG* reason) {
    local("MQSETMP", handle, code, reason, [&](session& of) {
        check_head(*options, "SMPO", 1, MQRC_SMPO_ERROR);
        check_head(*descriptor, "PD  ", 1, MQRC_PD_ERROR);
        return of.properties(message).set({std::string(text_of(*name)), type, std::string(checked_bytes(value, size))}), 0;
    });
}

void MQINQMP(MQHCONN handle, MQHMSG message, MQIMPO* options, MQCHARV* name, MQPD*, MQLONG* type, MQLONG room, void* value, MQLONG* size,
             MQLONG* code, MQLONG* reason) {
    local("MQINQMP", handle, code, reason, [&](session& of) {
        return of.properties(message).inquire(*options, text_of(*name), *type, checked(static_cast<char*>(value), room), *size);
    });
}
