#include "server/listener.hpp"

#include "net/headers.hpp"

#include <mqb/base/time_printer.hpp>
#include <mqb/base/url.hpp>

#include <ctime>

namespace mqb::http {

namespace {

constexpr int listen_backlog = 4096;
constexpr std::size_t max_surplus_connections = 256;  // further ones are closed without a response

const std::string_view* alpn_list(protocols accepted) {
    static constexpr std::string_view both = "\x02h2\x08http/1.1", http1 = "\x08http/1.1", http2 = "\x02h2";
    return accepted == protocols::both ? &both : accepted == protocols::http1 ? &http1 : &http2;
}

// The first option of a port in which two routes differ, or an empty string.
std::string_view port_conflict(const config& first, const config& second) {
    if (first.tls.cert_file != second.tls.cert_file || first.tls.ca_file != second.tls.ca_file) return "tls";
    if (first.server_protocol != second.server_protocol) return "server_protocol";
    if (first.header_read_timeout_ms != second.header_read_timeout_ms) return "header_read_timeout";
    if (first.idle_timeout_ms != second.idle_timeout_ms) return "idle_timeout";
    return first.max_connections != second.max_connections ? "max_connections" : "";
}

bool takes_same_requests(const service& first, const service& second) {
    return first.path() == second.path() && first.method() == second.method();
}

// The route of the method that a probe asks about responds to it, because routes can differ in their headers and credentials.
bool is_subject_of_probe(const service& route, const request_head& probe) {
    if (probe.method == "HEAD") return route.method() == "GET";
    return route.method() == net::value_of(probe.headers.view(), "access-control-request-method");
}

// A target may also be a whole URL.
std::string_view without_origin(std::string_view target) {
    return target.starts_with('/') || !base::has_scheme(target) ? target : base::split_url(target).target;
}

}  // namespace

std::shared_ptr<listener> listener::join(const std::shared_ptr<service>& one) {
    struct registry {
        std::mutex mutex;
        std::map<std::string, std::weak_ptr<listener>> by_address;
    };
    static auto* const all = new registry;  // never destroyed: an endpoint may be freed during exit
    std::shared_ptr<listener> found;
    try {
        const std::lock_guard lock(all->mutex);
        std::erase_if(all->by_address, [](const auto& entry) { return entry.second.expired(); });
        std::weak_ptr<listener>& entry = all->by_address[one->settings().address().text()];
        found = entry.lock();
        if (!found) entry = found = std::make_shared<listener>();
    } catch (const boost::system::system_error& error) { throw sdk::retry_later("cannot create a listener: ", error.code().message()); }
    found->add_service(one);
    return found;
}

listener::listener()
    : acceptor_(loop_.context(), {[this](net::tcp_socket socket) { accept(std::move(socket)); },
                                  [this](std::string_view text) { warn(text); }, [this] { wake(); }}) {
    update_date();
}

listener::~listener() {
    if (!loop_.is_running()) return;
    // The last responses get a moment to be written.
    const auto deadline = net::clock::now() + std::chrono::milliseconds(500);
    while (open_connections_ > 0 && net::clock::now() < deadline) std::this_thread::sleep_for(std::chrono::milliseconds(2));
    loop_.call([this] {
        for (const auto& one : connections_) one->close();
    });
    loop_.stop();
}

void listener::add_service(const std::shared_ptr<service>& one) {
    const std::lock_guard lock(services_mutex_);
    std::erase_if(services_, [&](const auto& old) { return old->is_closed() && takes_same_requests(*old, *one); });
    services_.push_back(one);
}

std::vector<std::shared_ptr<service>> listener::services() const {
    const std::lock_guard lock(services_mutex_);
    return services_;
}

void listener::open(service& one) {
    {
        const std::lock_guard lock(start_mutex_);
        loop_.start({[this](net::clock::time_point now) { tick(now); },
                     [this](std::string_view text) { warn(sdk::join("internal error: ", text)); }});
    }
    loop_.call([&] {
        wake();
        if (acceptor_.is_open())
            check_sharing(one);
        else
            listen(one);
        one.open(loop_);
    });
}

void listener::listen(service& first) {
    first.access().refresh();
    settings_ = first.settings();
    settings_.tls.cert_password = first.access().key_password();
    tls_.reset();
    if (settings_.tls.cert_file) tls_.emplace(settings_.tls, alpn_list(settings_.server_protocol));
    acceptor_.open(settings_.address(), listen_backlog);
}

void listener::check_sharing(const service& one) const {
    const std::string address = settings_.address().text();
    if (const std::string_view option = port_conflict(settings_, one.settings()); !option.empty())
        throw sdk::bad_config("another route listens on ", address, " with a different `", option,
                              "`; routes that share a port must agree in it");
    for (const auto& other : services())
        if (other.get() != &one && other->is_open() && takes_same_requests(*other, one))
            throw sdk::bad_config("the route \"", other->route(), "\" already listens on ", address,
                                  " for the same path and method; change one of them");
}

void listener::stop(const std::shared_ptr<service>& one) {
    loop_.post([this, one] {
        one->stop();
        close_if_unused();
    });
}

void listener::leave(service& one) {
    const std::lock_guard lock(start_mutex_);
    if (!loop_.is_running()) return one.close();
    loop_.call([&] {
        one.close();
        close_if_unused();
    });
}

void listener::close_if_unused() {
    if (!acceptor_.is_open() || std::ranges::any_of(services(), [](const auto& one) { return one->is_open(); })) return;
    acceptor_.close();
    for (const auto& one : connections_) one->shut_down();
}

void listener::accept(net::tcp_socket socket) {
    wake();
    if (open_connections_ >= settings_.max_connections + max_surplus_connections) return;
    auto stream = std::make_unique<net::stream>(std::move(socket), tls_ ? tls_->context() : nullptr);
    add(make_http1_connection(*this, std::move(stream), open_connections_ >= settings_.max_connections));
}

void listener::add(const std::shared_ptr<connection>& one) {
    connections_.push_back(one);
    ++open_connections_;
    one->start();
    if (!acceptor_.is_open()) one->shut_down();
}

void listener::on_closed() {
    wake();
    --open_connections_;
}

void listener::wake() {
    had_activity_ = true;
    if (!loop_.wake()) return;
    update_date();
    for (const auto& route : services())
        if (route->is_open()) route->access().refresh();
    if (tls_) refresh_certificate();
}

// The routes with the most specific path hide the others, and among them a route with this method hides the one without.
std::shared_ptr<exchange> listener::begin(const request_head& head, responder& to, std::int32_t stream) {
    const std::string_view target = without_origin(head.target);
    const std::size_t path_size = std::min(target.find('?'), target.size());
    const std::string_view path = path_size == 0 ? "/" : target.substr(0, path_size),
                           query = target.substr(std::min(path_size + 1, target.size()));
    std::shared_ptr<service> chosen, probed;
    std::string allowed;
    {
        const std::lock_guard lock(services_mutex_);
        std::string_view pattern;
        for (const auto& candidate : services_) {
            if (net::matches_path(candidate->path(), path) && net::is_more_specific(candidate->path(), pattern))
                pattern = candidate->path();
        }
        for (const auto& one : services_) {
            if (one->path() != pattern) continue;
            if (one->is_probe(head.method) && (!probed || is_subject_of_probe(*one, head))) probed = one;
            const auto rank = [](const service& of) { return std::pair(!of.method().empty(), of.is_open()); };
            if (!one->takes_method(head.method))
                allowed.append(allowed.empty() ? "" : ", ").append(one->allowed_methods());
            else if (!chosen || rank(*one) > rank(*chosen))
                chosen = one;
        }
    }
    if (chosen && !chosen->is_probe(head.method)) return chosen->begin(head, path, query, to, stream);
    if (probed) {
        probed->answer_probe(head, allowed, to, stream);
        return nullptr;
    }
    response refused =
        allowed.empty() ? text_response(404, "No route has this path") : text_response(405, "The route does not accept this method");
    if (!allowed.empty()) refused.headers.text("allow", allowed);
    to.respond(stream, std::move(refused));
    return nullptr;
}

void listener::tick(net::clock::time_point now) {
    const std::time_t before = date_time_;
    update_date();
    acceptor_.tick();
    std::erase_if(connections_, [](const auto& one) { return !one->is_open(); });
    for (const auto& one : connections_) one->tick(now);
    for (const auto& one : services()) one->tick(now);
    if (tls_ && date_time_ != before) refresh_certificate();
    rest_if_idle();
}

void listener::rest_if_idle() {
    if (std::exchange(had_activity_, false) || acceptor_.is_paused() || !std::ranges::all_of(services(), &service::is_idle)) return;
    net::clock::time_point end = net::clock::time_point::max();
    for (const auto& client : connections_) end = std::min(end, client->quiet_until());
    // The grace period of a revoked credential must not wait for the next caller.
    const auto has_secret_files = [](const auto& route) { return !route->settings().secret_files.members.empty(); };
    if (std::ranges::any_of(services(), has_secret_files)) end = std::min(end, net::clock::now() + std::chrono::seconds(1));
    loop_.rest_until(end);
}

void listener::refresh_certificate() {
    const std::vector<std::shared_ptr<service>> routes = services();
    const auto first_open = std::ranges::find_if(routes, &service::is_open);
    if (first_open != routes.end()) tls_->set_password((*first_open)->access().key_password());
    try {
        tls_->refresh();
    } catch (const sdk::failure& error) { warn(sdk::join(error.what(), "; the previous certificate stays in use")); }
}

void listener::update_date() {
    const std::time_t now = std::time(nullptr);
    if (std::exchange(date_time_, now) == now) return;
    date_ = base::http_date(now);
}

void listener::warn(std::string_view text) const {
    for (const auto& one : services())
        if (one->is_open()) return one->warn(text);
}

}  // namespace mqb::http
