#include "connection.hpp"

namespace mqb::ibmmq {

namespace {

// Each structure has the lowest version that holds what is used: an older library refuses one that it does not know.
void point_to(const std::optional<std::string>& text, void*& pointer, MQLONG& size) {
    if (text && !text->empty()) pointer = const_cast<char*>(text->data()), size = static_cast<MQLONG>(text->size());
}

MQCD channel_of(const config& with) {
    MQCD made{.Version = 9, .MaxMsgLength = largest_message, .StrucLength = sizeof(MQCD)};
    fill(made.ChannelName, with.channel);
    fill(made.ConnectionName, with.connection_name());
    if (with.security.is_on()) fill(made.SSLCipherSpec, with.security.cipher_spec.value_or("ANY_TLS12_OR_HIGHER"));
    point_to(with.security.peer_name, made.SSLPeerNamePtr, made.SSLPeerNameLength);
    return made;
}

MQSCO keys_of(const channel_tls& tls) {
    MQSCO made{.Version = tls.key_repository_password ? 6 : tls.certificate_label ? 5 : tls.accept_invalid_certs ? 4 : 1};
    if (tls.key_repository) fill(made.KeyRepository, *tls.key_repository);
    if (tls.certificate_label) fill(made.CertificateLabel, *tls.certificate_label);
    if (tls.accept_invalid_certs) made.CertificateValPolicy = MQ_CERT_VAL_POLICY_NONE;
    point_to(tls.key_repository_password, made.KeyRepoPasswordPtr, made.KeyRepoPasswordLength);
    return made;
}

MQCSP login_of(const config& options) {
    options.check_token();  // it may have been read again from a file
    if (options.token) {
        MQCSP login{.Version = 3, .AuthenticationType = MQCSP_AUTH_ID_TOKEN};
        point_to(options.token, login.TokenPtr, login.TokenLength);
        return login;
    }
    MQCSP login{.AuthenticationType = MQCSP_AUTH_USER_ID_AND_PWD};
    point_to(options.username, login.CSPUserIdPtr, login.CSPUserIdLength);
    point_to(options.password, login.CSPPasswordPtr, login.CSPPasswordLength);
    return login;
}

}  // namespace

MQOD queue_named(std::string_view name, std::string_view manager) {
    MQOD made{.Version = 3};
    fill(made.ObjectName, name);
    fill(made.ObjectQMgrName, manager);
    return made;
}

// A queue may say by default that puts do not wait for their outcome.
MQPMO put_options(MQLONG more) { return {.Version = 3, .Options = MQPMO_SYNCPOINT | MQPMO_SYNC_RESPONSE | MQPMO_FAIL_IF_QUIESCING | more}; }

// The library does not reconnect by itself: it would do so inside a call that nobody can end.
connection::connection(sdk::host_ref host, const config& with) : config_(with), left_out_(host) {
    MQCNO options{
        .Version = with.ccdt_url ? 6 : 5,
        .Options = MQCNO_HANDLE_SHARE_NONE | (with.bindings ? MQCNO_LOCAL_BINDING : MQCNO_CLIENT_BINDING | MQCNO_RECONNECT_DISABLED)};
    MQCD channel = channel_of(with);
    MQSCO keys = keys_of(with.security);
    MQCSP login = login_of(with);
    if (with.application_name) {
        options.Version = 7;
        fill(options.ApplName, *with.application_name);
    }
    point_to(with.ccdt_url, options.CCDTUrlPtr, options.CCDTUrlLength);
    if (!with.url.empty()) options.ClientConnPtr = &channel;
    if (with.security.is_on() || with.security.key_repository_password) options.SSLConfigPtr = &keys;
    if (with.username || with.token) options.SecurityParmsPtr = &login;
    char manager[48];
    fill(manager, with.queue_manager);
    const completion done = call_mqi(mqi_.connect, manager, &options, &handle_);
    const std::string doing =
        sdk::join("MQCONNX ", with.queue_manager, with.url.empty() ? "" : " at " + with.connection_name() + " through " + with.channel);
    require(done, doing);
    if (done.reason == MQRC_SSL_ALREADY_INITIALIZED) host.warning(failure_of(doing, done.reason).what());
}

connection::~connection() {
    got_.reset();
    call_mqi(mqi_.back_out, handle_);
    call_mqi(mqi_.disconnect, &handle_);
}

completion connection::open(MQOD& what, MQLONG options, MQHOBJ& handle) {
    return call_mqi(mqi_.open, handle_, &what, options | MQOO_FAIL_IF_QUIESCING, &handle);
}

completion connection::subscribe(MQHOBJ& queue) {
    MQSD wanted{.Options = MQSO_CREATE | MQSO_MANAGED | MQSO_FAIL_IF_QUIESCING | MQSO_NO_READ_AHEAD,
                .ObjectString = variable(*config_.topic)};
    // To resume would keep the topic that it had, without a word; to alter that is refused.
    if (config_.subscription) wanted.Options |= MQSO_DURABLE | MQSO_ALTER, wanted.SubName = variable(*config_.subscription);
    if (config_.selector) wanted.SelectionString = variable(*config_.selector);
    MQHOBJ subscription = MQHO_NONE;
    queue = MQHO_NONE;
    return call_mqi(mqi_.subscribe, handle_, &wanted, &queue, &subscription);
}

std::optional<MQLONG> connection::number_of(MQHOBJ object, MQLONG selector) {
    MQLONG number = 0;
    const completion done = call_mqi(mqi_.inquire, handle_, object, 1, &selector, 1, &number, 0, nullptr);
    require(done, "MQINQ");
    return done.code == MQCC_OK ? std::optional(number) : std::nullopt;
}

std::optional<std::string> connection::name_of(MQHOBJ object, MQLONG selector) {
    char name[48] = {};
    const completion done = call_mqi(mqi_.inquire, handle_, object, 1, &selector, 0, nullptr, MQLONG{sizeof name}, name);
    require(done, "MQINQ");
    return done.code == MQCC_OK && !text_in(name).empty() ? std::optional<std::string>(text_in(name)) : std::nullopt;
}

// Each try begins anew: a competitor may have taken the message for which the buffer has grown (C055).
completion connection::get(MQHOBJ from, MQGMO& options, wire_message& to, user_exit& exits, std::size_t most) {
    if (!got_) got_.emplace(handle_);
    // The queue manager returns a message unconverted if the result does not fit, so a buffer for conversion has its full size at once.
    const std::size_t full_size = std::max(first_buffer, static_cast<std::size_t>(config_.max_message_bytes));
    if (buffer_.empty() || buffer_.size() > full_size) buffer_ = std::vector<char>(config_.manager_converts ? full_size : first_buffer);
    options.Version = 4;
    options.Options |= MQGMO_PROPERTIES_IN_HANDLE | MQGMO_FAIL_IF_QUIESCING;
    options.MsgHandle = got_->get();
    MQMD wanted = to.descriptor;
    if (config_.manager_converts) {
        options.Options |= MQGMO_CONVERT;
        wanted.CodedCharSetId = config_.received_ccsid();
    }
    exits.before_get(wanted, options);
    for (bool has_shrunk = false;;) {
        const std::size_t room = std::min(buffer_.size(), most);
        MQLONG length = 0;
        const completion done = call_mqi(mqi_.get_message, handle_, from, &(to.descriptor = wanted), &options, static_cast<MQLONG>(room),
                                         buffer_.data(), &length);
        const auto size = static_cast<std::size_t>(length);
        // Some clients say so of a buffer that is longer than MAXMSGL of the channel, whatever the message.
        if (done.reason == MQRC_DATA_LENGTH_ERROR && !std::exchange(has_shrunk, true)) {
            buffer_.resize(1);
            continue;
        }
        if (done.reason == MQRC_TRUNCATED_MSG_FAILED && size > room && size <= most) {
            buffer_.resize(size);
            continue;
        }
        if (done.has_failed() || done.reason == MQRC_TRUNCATED_MSG_FAILED) return {MQCC_FAILED, done.reason};
        if (size > room || done.reason == MQRC_TRUNCATED_MSG_ACCEPTED) return {MQCC_FAILED, MQRC_TRUNCATED_MSG_ACCEPTED};
        to.data = {buffer_.data(), size};
        got_->read(to.properties);
        return done;
    }
}

// That it is backed out instead is only a warning.
void connection::commit() {
    const completion done = call_mqi(mqi_.commit, handle_);
    if (done.code != MQCC_OK && done.reason != MQRC_OUTCOME_PENDING) throw sdk::disconnected(failure_of("MQCMIT", done.reason).what());
}

void connection::back_out() { require(call_mqi(mqi_.back_out, handle_), "MQBACK"); }

}  // namespace mqb::ibmmq
