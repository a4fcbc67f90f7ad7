#include "session.hpp"

#include <fcntl.h>
#include <unistd.h>
#include <chrono>

namespace mqb::test_mqi {

namespace {

// The type of the lock afterwards.
short lock_byte(FILE* in, int command, short type, off_t byte) {
    struct flock lock {
        type, SEEK_SET, byte, 1, 0
    };
    while (::fcntl(::fileno(in), command, &lock) != 0 && errno == EINTR) {}
    return lock.l_type;
}

}  // namespace

std::int64_t now_ms() { return std::chrono::system_clock::now().time_since_epoch() / std::chrono::milliseconds(1); }

session::session(const std::string& folder)
    : sql_(folder + "/manager.db"), locks_(std::fopen((folder + "/locks").c_str(), "ae"), std::fclose) {
    demand(locks_ != nullptr, MQRC_Q_MGR_NOT_AVAILABLE);
}

std::pair<MQLONG, MQLONG> session::run(const char* verb, MQLONG options, const std::function<MQLONG()>& work) {
    lock_byte(locks_.get(), F_OFD_SETLKW, F_WRLCK, 0);  // those of SQLite are polled for, and starve
    const std::shared_ptr<void> turn(nullptr, [this](void*) { lock_byte(locks_.get(), F_OFD_SETLK, F_UNLCK, 0); });
    MQLONG code = MQCC_OK, reason = MQRC_NONE;
    bool works = true;
    if (rows fault = sql_("SELECT code, reason, skip, is_behind, rowid FROM faults WHERE verb = ? AND times > 0", verb)) {
        if (fault.number(2) <= 0) code = fault.number(0), reason = fault.number(1), works = fault.number(3) != 0;
        const std::int64_t row = rows(std::move(fault)).wide(4);
        sql_("UPDATE faults SET times = times - (skip <= 0), skip = skip - 1 WHERE rowid = ?", row);
    }
    try {
        sql_("BEGIN IMMEDIATE");
        if (const rows now = sql_("SELECT state, logs, (SELECT is_broken FROM connections WHERE id = ?) FROM manager", id)) {
            logs_ = now.number(1) != 0;
            demand(!is_broken_ && now.number(2) == 0, MQRC_CONNECTION_BROKEN);
            demand(now.number(0) == 0 || (now.number(0) == MQRC_Q_MGR_QUIESCING && id != 0 && !(options & MQOO_FAIL_IF_QUIESCING)),
                   now.number(0));
        }
        if (const MQLONG warning = works ? work() : 0; warning != 0 && reason == MQRC_NONE)
            code = warning == MQRC_NO_MSG_AVAILABLE ? MQCC_FAILED : MQCC_WARNING, reason = warning;
        sql_("COMMIT");
    } catch (const refusal& why) {
        if (sql_.is_in_transaction()) sql_("ROLLBACK");
        code = MQCC_FAILED, reason = why.reason;
    }
    is_broken_ = is_broken_ || reason == MQRC_CONNECTION_BROKEN || reason == MQRC_Q_MGR_STOPPING;
    if (id != 0 && (is_broken_ || reason == MQRC_BACKED_OUT)) end_unit(false);
    if (reason != MQRC_NO_MSG_AVAILABLE && (logs_ || code == MQCC_FAILED)) log(verb, options, reason);
    return {code, reason};
}

void session::log(const char* verb, MQLONG options, MQLONG reason) {
    sql_("INSERT INTO calls VALUES (?, ?, ?, ?, ?)", id, ::gettid(), verb, options, reason);
}

// Whatever lies beyond the version of a structure is not there.
void session::check_channel(const MQCNO& options) {
    constexpr MQLONG lengths[] = {1792, 1888, 1912, 1920, 1984};  // of the versions from 7 on
    const auto* const channel = options.Version >= 2 ? static_cast<const MQCD*>(options.ClientConnPtr) : nullptr;
    const auto* const keys = options.Version >= 4 ? static_cast<const MQSCO*>(options.SSLConfigPtr) : nullptr;
    if (options.Options & MQCNO_LOCAL_BINDING) return demand(!keys, MQRC_SSL_NOT_ALLOWED);
    const rows wanted = sql_("SELECT address, channel, ccdt, cipher, keys FROM manager");
    if (channel) {
        demand(channel->Version >= 7 && channel->Version <= 11 && channel->StrucLength == lengths[channel->Version - 7], MQRC_CD_ERROR);
        demand(channel->ChannelType == MQCHT_CLNTCONN && channel->TransportType == MQXPT_TCP && channel->MaxMsgLength <= largest_message,
               MQRC_CD_ERROR);
        demand((',' + std::string(text_in(channel->ConnectionName)) + ',').find(',' + wanted.text(0) + ',') != std::string::npos,
               MQRC_HOST_NOT_AVAILABLE);
        demand(text_in(channel->ChannelName) == wanted.text(1), MQRC_UNKNOWN_CHANNEL_NAME);
        demand(text_in(channel->SSLCipherSpec) == wanted.text(3), MQRC_SSL_INITIALIZATION_ERROR);
        channel_limit_ = channel->MaxMsgLength;
    } else {
        demand(options.Version >= 6 && options.CCDTUrlPtr, MQRC_Q_MGR_NAME_ERROR);
        demand(options.CCDTUrlOffset == 0 && text_at(options.CCDTUrlPtr, options.CCDTUrlLength) == wanted.text(2), MQRC_CCDT_URL_ERROR);
    }
    if (wanted.text(3).empty()) return;
    demand(keys != nullptr, MQRC_KEY_REPOSITORY_ERROR);
    check_head(*keys, "SCO ", 6, MQRC_SCO_ERROR);
    std::string given(text_in(keys->KeyRepository));
    (given += ':') += keys->Version >= 6 ? text_at(keys->KeyRepoPasswordPtr, keys->KeyRepoPasswordLength) : "";
    (given += ':') += keys->Version >= 5 ? text_in(keys->CertificateLabel) : "";
    (given += ':') += channel ? text_at(channel->SSLPeerNamePtr, channel->SSLPeerNameLength) : "";
    demand(given == wanted.text(4), MQRC_KEY_REPOSITORY_ERROR);
}

void session::check_login(const MQCNO& options) {
    const auto* const login = options.Version >= 5 ? static_cast<const MQCSP*>(options.SecurityParmsPtr) : nullptr;
    if (login) check_head(*login, "CSP ", 3, MQRC_CSP_ERROR);
    const rows wanted = sql_("SELECT login, token FROM manager");
    if (login && login->AuthenticationType == MQCSP_AUTH_ID_TOKEN) {
        demand(login->Version == 3 && login->TokenLength > 0 && login->TokenLength <= MQ_CSP_TOKEN_LENGTH, MQRC_CSP_ERROR);
        demand(login->TokenPtr && login->CSPUserIdLength == 0 && login->CSPPasswordLength == 0, MQRC_CSP_ERROR);
        demand(text_at(login->TokenPtr, login->TokenLength) == wanted.text(1), MQRC_NOT_AUTHORIZED);
        return;
    }
    std::string password;
    if (login && login->AuthenticationType == MQCSP_AUTH_USER_ID_AND_PWD) {
        user_ = text_at(login->CSPUserIdPtr, login->CSPUserIdLength);
        password = text_at(login->CSPPasswordPtr, login->CSPPasswordLength);
    }
    const bool is_open = wanted.text(0).empty() && wanted.text(1).empty();
    demand(is_open || wanted.text(0) == user_ + ':' + password, MQRC_NOT_AUTHORIZED);
}

MQLONG session::connect(std::string_view manager, const MQCNO& options) {
    check_head(options, "CNO ", 7, MQRC_CNO_ERROR);
    demand(!(options.Options & ~(MQCNO_HANDLE_SHARE_NONE | MQCNO_LOCAL_BINDING | MQCNO_CLIENT_BINDING | MQCNO_RECONNECT_DISABLED)),
           MQRC_OPTIONS_ERROR);
    at_most_one(options.Options, MQCNO_LOCAL_BINDING | MQCNO_CLIENT_BINDING);
    check_channel(options);
    const rows own = sql_("SELECT name, max_uncommitted FROM manager");
    manager_ = own.text(0), most_uncommitted_ = own.number(1);
    demand(manager.empty() || manager.starts_with('*') || manager == manager_, MQRC_Q_MGR_NAME_ERROR);
    check_login(options);
    if (options.Version >= 7) application_ = text_in(options.ApplName);
    if (application_.empty()) application_ = std::string_view(program_invocation_short_name).substr(0, 28);
    release_the_dead();
    id = sql_("INSERT INTO connections (application) VALUES (?) RETURNING id", application_).number();
    lock_byte(locks_.get(), F_OFD_SETLKW, F_WRLCK, id);
    return 0;
}

void session::disconnect() {
    release(id);
    sql_("DELETE FROM connections WHERE id = ?", id);
}

void session::back_out(MQHCONN of) {
    sql_("DELETE FROM messages WHERE unit = ?", of);
    sql_("UPDATE messages SET unit = 0, backouts = backouts + 1 WHERE unit = ?", -of);
}

MQLONG session::end_unit(bool commits) {
    uncommitted_ = 0;
    if (commits) {
        sql_("DELETE FROM messages WHERE unit = ?", -id);
        sql_("UPDATE messages SET unit = 0 WHERE unit = ?", id);
    } else {
        back_out(id);
        for (object& one : objects_) one.unfinished.reset();
    }
    return 0;
}

void session::join_unit() {
    demand(uncommitted_ < most_uncommitted_, MQRC_SYNCPOINT_LIMIT_REACHED);
    ++uncommitted_;
}

void session::release(MQHCONN of) {
    back_out(of);
    sql_("DELETE FROM messages WHERE unit = 0 AND queue IN (SELECT name FROM queues WHERE owner = ?)", of);
    sql_("DELETE FROM subscriptions WHERE holder = ? AND name = ''", of);
    sql_("UPDATE subscriptions SET holder = 0 WHERE holder = ?", of);
    sql_("DELETE FROM readers WHERE connection = ?", of);
    sql_("DELETE FROM queues WHERE owner = ?", of);
}

// A broken one stays in the table until its program has said MQDISC, or has ended.
void session::release_the_dead() {
    for (rows other = sql_("SELECT id, is_broken FROM connections WHERE id != ?", id); other; other.next()) {
        const bool is_dead = lock_byte(locks_.get(), F_OFD_GETLK, F_WRLCK, other.number()) == F_UNLCK;
        if (is_dead || other.number(1) != 0) release(other.number());
        if (is_dead) sql_("DELETE FROM connections WHERE id = ?", other.number());
    }
}

std::string session::new_name(std::string_view prefix) {
    return std::string(prefix) + std::to_string(id) + '.' + std::to_string(++serial_);
}

// A connection counts as a reader until it ends.
void session::add_reader(const std::string& queue, bool is_exclusive) {
    const MQLONG exclusive = is_exclusive ? 1 : 0;
    const bool is_in_use = static_cast<bool>(sql_("SELECT 1 FROM readers WHERE queue = ? AND (is_exclusive OR ?)", queue, exclusive));
    demand(!is_in_use, MQRC_OBJECT_IN_USE);
    sql_("INSERT OR IGNORE INTO readers VALUES (?, ?, ?)", id, queue, exclusive);
}

object session::resolve(MQOD& what, MQLONG options, bool is_for_one_put) {
    constexpr MQLONG inputs = MQOO_INPUT_AS_Q_DEF | MQOO_INPUT_SHARED | MQOO_INPUT_EXCLUSIVE,
                     uses = inputs | MQOO_BROWSE | MQOO_OUTPUT | MQOO_INQUIRE;
    check_head(what, "OD  ", 4, MQRC_OD_ERROR);
    at_most_one(options, inputs);
    demand(options & uses && !(options & ~(uses | MQOO_SET_ALL_CONTEXT | MQOO_FAIL_IF_QUIESCING | MQOO_NO_READ_AHEAD)), MQRC_OPTIONS_ERROR);
    demand(options & MQOO_OUTPUT || !(options & MQOO_SET_ALL_CONTEXT), MQRC_OPTIONS_ERROR);
    if (what.ObjectType == MQOT_TOPIC) {
        demand(what.Version == 4 && !text_of(what.ObjectString).empty(), MQRC_UNKNOWN_OBJECT_NAME);
        demand((options & uses) == MQOO_OUTPUT, MQRC_OPTION_NOT_VALID_FOR_TYPE);
        return {{}, std::string(text_of(what.ObjectString)), options};
    }
    if (what.ObjectType == MQOT_Q_MGR) {
        demand(text_in(what.ObjectName).empty() || text_in(what.ObjectName) == manager_, MQRC_UNKNOWN_OBJECT_NAME);
        demand((options & uses) == MQOO_INQUIRE, MQRC_OPTION_NOT_VALID_FOR_TYPE);
        return {.queue = {}, .topic = {}, .options = options, .is_manager = true};
    }
    demand(what.ObjectType == MQOT_Q, MQRC_OBJECT_TYPE_ERROR);
    if (const std::string target(text_in(what.ObjectQMgrName)); !target.empty() && target != manager_) {
        demand(sql_("SELECT is_transmission FROM queues WHERE name = ?", target).number() != 0, MQRC_UNKNOWN_REMOTE_Q_MGR);
        demand((options & uses) == MQOO_OUTPUT, MQRC_OPTION_NOT_VALID_FOR_TYPE);
        return {.queue = target, .topic = {}, .options = options, .remote_queue = std::string(text_in(what.ObjectName))};
    }
    const rows queue =
        sql_("SELECT coalesce(base, name), base NOTNULL, is_model, denied FROM queues WHERE name = ?", text_in(what.ObjectName));
    demand(static_cast<bool>(queue), MQRC_UNKNOWN_OBJECT_NAME);
    // Source: IBM, "Authorizations for MQI calls". The authority is that of the opened name, and not of the queue behind an alias.
    demand(!(options & queue.number(3)), MQRC_NOT_AUTHORIZED);
    object made{queue.text(0), {}, options, queue.number(1) != 0};
    if (queue.number(2) != 0) {
        const std::string_view pattern = text_in(what.DynamicQName);
        demand(!is_for_one_put, MQRC_Q_TYPE_ERROR);
        demand(pattern.ends_with('*') && pattern.size() <= 33, MQRC_DYNAMIC_Q_NAME_ERROR);
        sql_("INSERT INTO queues (name, owner) VALUES (?, ?)", made.queue = new_name(pattern.substr(0, pattern.size() - 1)), id);
        fill(what.ObjectName, made.queue);
    }
    if (what.Version == 4 && options & (inputs | MQOO_BROWSE)) made.selector = checked_selector(what.SelectionString);
    if (options & inputs) add_reader(made.queue, (options & MQOO_INPUT_EXCLUSIVE) != 0);
    if (what.Version >= 3) fill(what.ResolvedQName, made.queue), fill(what.ResolvedQMgrName, manager_);
    return made;
}

object session::subscribe(const MQSD& what) {
    constexpr MQLONG ways = MQSO_CREATE | MQSO_RESUME | MQSO_ALTER;
    const std::string_view topic = text_of(what.ObjectString), name = text_of(what.SubName);
    check_head(what, "SD  ", 1, MQRC_SD_ERROR);
    demand(what.Options & ways && (what.Options & ~(ways | MQSO_DURABLE | MQSO_FAIL_IF_QUIESCING | MQSO_NO_READ_AHEAD)) == MQSO_MANAGED,
           MQRC_OPTIONS_ERROR);
    demand(name.empty() == !(what.Options & MQSO_DURABLE), MQRC_SUB_NAME_ERROR);
    const std::string selector = checked_selector(what.SelectionString);
    object made{new_name("SYSTEM.MANAGED."), {}, MQOO_INPUT_SHARED | MQOO_BROWSE | MQOO_INQUIRE};
    if (const rows old = sql_("SELECT queue, topic, holder, user FROM subscriptions WHERE name = ? AND name != ''", name)) {
        demand(what.Options & (MQSO_RESUME | MQSO_ALTER), MQRC_SUB_ALREADY_EXISTS);
        // Source: IBM, "2434 (0982) (RC2434): MQRC_IDENTITY_MISMATCH". It holds unless a subscription has MQSO_ANY_USERID.
        demand(old.text(3) == user_, MQRC_IDENTITY_MISMATCH);
        demand(old.number(2) == 0, MQRC_SUBSCRIPTION_IN_USE);
        demand(!(what.Options & MQSO_ALTER) || old.text(1) == topic, MQRC_TOPIC_NOT_ALTERABLE);
        made.queue = old.text(0);
        const bool has_same_selector = sql_("SELECT selector FROM queues WHERE name = ?", made.queue).text() == selector;
        demand(!(what.Options & MQSO_ALTER) || has_same_selector, MQRC_SELECTOR_NOT_ALTERABLE);
        sql_("UPDATE subscriptions SET holder = ? WHERE name = ?", id, name);
        return made;
    }
    demand(what.Options & MQSO_CREATE, MQRC_NO_SUBSCRIPTION);
    sql_("INSERT INTO queues (name, owner, selector) VALUES (?, ?, ?)", made.queue, name.empty() ? id : 0, selector);
    sql_("INSERT INTO subscriptions VALUES (?, ?, ?, ?, ?)", name, topic, made.queue, id, user_);
    return made;
}

MQLONG session::inquire(const object& of, std::span<const MQLONG> selectors, std::span<MQLONG> numbers, std::span<char> texts) {
    demand(of.options & MQOO_INQUIRE, MQRC_NOT_OPEN_FOR_INQUIRE);
    if (of.is_manager) {
        demand(selectors.size() == 1 && selectors[0] == MQIA_CODED_CHAR_SET_ID, MQRC_SELECTOR_ERROR);
        if (numbers.empty()) return MQRC_INT_ATTR_COUNT_TOO_SMALL;
        numbers[0] = sql_("SELECT ccsid FROM manager").number();
        return 0;
    }
    if (of.is_alias) return MQRC_SELECTOR_NOT_FOR_TYPE;
    const rows queue = sql_("SELECT backout_threshold, printf('%-48s', backout_queue) FROM queues WHERE name = ?", of.queue);
    for (const MQLONG selector : selectors) {
        if (selector == MQCA_BACKOUT_REQ_Q_NAME) {
            if (texts.size() < 48) return MQRC_CHAR_ATTRS_TOO_SHORT;
            texts = texts.subspan(queue.text(1).copy(texts.data(), 48));
            continue;
        }
        demand(selector == MQIA_BACKOUT_THRESHOLD || selector == MQIA_CURRENT_Q_DEPTH, MQRC_SELECTOR_ERROR);
        if (numbers.empty()) return MQRC_INT_ATTR_COUNT_TOO_SMALL;
        numbers[0] = selector == MQIA_BACKOUT_THRESHOLD ? queue.number(0) : depth_of(of.queue);
        numbers = numbers.subspan(1);
    }
    return 0;
}

}  // namespace mqb::test_mqi
