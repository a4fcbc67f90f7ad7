// session: one connection of the queue manager. There is no server: sessions of all processes take turns at one database.
#pragma once

#include "database.hpp"

#include <functional>
#include <optional>
#include <set>

namespace mqb::test_mqi {

struct property {
    std::string name;
    MQLONG type;
    std::string value;
};

struct property_set {
    void set(property one);
    MQLONG inquire(MQIMPO& options, std::string_view name, MQLONG& type, std::span<char> room, MQLONG& size);

    std::vector<property> all;
    std::size_t cursor = 0;
};

// The name under which a property is kept: jms.Cid for JMSCorrelationID, and colour for usr.colour.
std::string stored_name(std::string_view name);
// The value as an MQRFH2 has it.
std::string property_text(const property& one);
bool is_selector_keyword(const std::string& word);

// The folders of an MQRFH2, each behind its length. Properties are stored so, too.
std::string folders_of(const std::vector<property>& all);
std::vector<property> properties_in(std::string_view folders);

struct message {
    MQMD descriptor;
    std::string folders, data;
    std::int64_t id = 0, expires = 0;  // ms since 1970; 0: never
};

// Between a header before the data, and folders.
void take_rfh2(message& of);
void make_rfh2(message& of);

struct object {
    std::string queue, topic;  // one of them; the queue that an alias stands for
    MQLONG options = 0;
    bool is_alias = false;
    std::pair<MQLONG, std::int64_t> browsed{};  // rank and id
    std::optional<MQMD> unfinished = {};        // the last part of a group that is read in logical order
    std::set<std::int64_t> marked = {};         // ids of browsed messages
    std::string selector = {};
    std::string remote_queue = {};  // `queue` is then the transmission queue
    bool is_manager = false;
};

// Functions answer a warning or 0, and throw a refusal.
class session {
public:
    explicit session(const std::string& folder);

    // One call: whole or not at all, with the state of the queue manager, injected faults and the log. Completion code and reason.
    std::pair<MQLONG, MQLONG> run(const char* verb, MQLONG options, const std::function<MQLONG()>& work);
    void log(const char* verb, MQLONG options, MQLONG reason);

    MQLONG connect(std::string_view manager, const MQCNO& options);
    void disconnect();
    MQLONG end_unit(bool commits);
    object resolve(MQOD& what, MQLONG options, bool is_for_one_put);
    object subscribe(const MQSD& what);
    MQLONG inquire(const object& of, std::span<const MQLONG> selectors, std::span<MQLONG> numbers, std::span<char> texts);
    MQLONG put(const object& to, MQMD& descriptor, MQPMO& options, std::string_view data);
    MQLONG get(object& from, MQMD& descriptor, MQGMO& options, std::span<char> room, MQLONG& size);

    MQHOBJ keep(object one) { return objects_.push_back(std::move(one)), static_cast<MQHOBJ>(objects_.size()); }
    object& at(MQHOBJ handle) {
        return demand(handle >= 1 && handle <= std::ssize(objects_), MQRC_HOBJ_ERROR), objects_[static_cast<std::size_t>(handle - 1)];
    }
    property_set& properties(MQHMSG handle) { return demand(handles.contains(handle), MQRC_HMSG_ERROR), handles[handle]; }

    MQHCONN id = 0;
    std::map<MQHMSG, property_set> handles;

private:
    void check_channel(const MQCNO& options);
    void check_login(const MQCNO& options);
    std::string checked_selector(const MQCHARV& selector);
    bool is_selected(std::string_view selector, const MQMD& descriptor, std::string_view folders);
    MQLONG convert(message& subject, const MQMD& wanted, std::size_t room);
    void back_out(MQHCONN of);
    void release(MQHCONN of);
    void release_the_dead();
    void add_reader(const std::string& queue, bool is_exclusive);
    MQLONG depth_of(const std::string& queue);
    void join_unit();
    std::string new_name(std::string_view prefix);
    void new_id(unsigned char (&field)[24]);
    void set_context(MQMD& descriptor) const;
    void store(const std::string& queue, message one, bool is_in_unit);
    void report(const MQMD& about, MQLONG wanted, MQLONG feedback, bool is_in_unit);
    std::vector<message> choose(const object& from, const MQMD& wanted, const MQGMO& options);
    std::vector<message> rest_of(const std::string& queue, const message& first, bool is_of_group);

    database sql_;
    std::unique_ptr<FILE, int (*)(FILE*)> locks_;  // the byte of its id is locked while it lives; byte 0 is the turn
    std::vector<object> objects_;
    std::string manager_, user_, application_;
    MQLONG channel_limit_ = largest_message, uncommitted_ = 0, most_uncommitted_ = 0;
    std::int64_t serial_ = 0;
    bool is_broken_ = false, logs_ = false;
};

std::int64_t now_ms();
// Of all structures that begin with one.
void check_head(const auto& structure, std::string_view id, MQLONG newest, MQLONG reason) {
    demand(std::string_view(structure.StrucId, 4) == id && structure.Version >= 1 && structure.Version <= newest, reason);
}
inline void at_most_one(MQLONG options, MQLONG of) { demand(std::popcount(static_cast<unsigned>(options & of)) <= 1, MQRC_OPTIONS_ERROR); }
inline std::string_view text_at(const void* data, MQLONG size) {
    return data ? std::string_view(static_cast<const char*>(data), static_cast<std::size_t>(size)) : "";
}
inline std::string_view text_of(const MQCHARV& text) { return text_at(text.VSPtr, text.VSLength); }
// A descriptor of version 1 ends before its GroupId.
inline std::size_t size_of(const MQMD& descriptor) { return descriptor.Version == 1 ? offsetof(MQMD, GroupId) : sizeof(MQMD); }

}  // namespace mqb::test_mqi
