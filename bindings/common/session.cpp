#include "bindings/common/session.hpp"

#include "bindings/common/endpoint_text.hpp"
#include "bindings/common/foreign_types.hpp"
#include "bindings/common/package.hpp"
#include "core/route/losses.hpp"
#include "embedding/detail/caller.hpp"

#include <mqb/base/base64.hpp>
#include <mqb/base/text_decoding.hpp>

#include <boost/asio/post.hpp>
#include <boost/asio/thread_pool.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <stdexcept>
#include <utility>

namespace mqb::bindings {

namespace {

namespace json = boost::json;

template <class T>
T checked(core::result<T> made) {
    if (!made) throw std::runtime_error(made.error().text);
    if constexpr (!std::is_void_v<T>) return std::move(*made);
}

packet packet_of(std::string_view header, std::vector<core::owned_message> messages = {}) {
    json::parse_options options;
    options.allow_invalid_utf8 = true;
    return {json::parse(header, {}, options).as_object(), std::move(messages)};
}

std::vector<std::filesystem::path> paths_at(const packet& options, const char* key) {
    std::vector<std::filesystem::path> out;
    for (const json::value& one : options.header.at(key).as_array()) out.emplace_back(one.as_string().c_str());
    return out;
}

// A file comes as its bytes, so that it is decoded as the program decodes it.
std::string configuration_in(const packet& request) {
    if (!request.header.contains("base64")) return request.text("text");
    const std::string encoded = request.text("base64");
    std::string bytes(encoded.size(), '\0');
    bytes.resize(base::read_base64(bytes.data(), encoded).value());
    auto text = base::decode_text(bytes);
    if (!text) throw std::runtime_error(request.text("file") + ':' + std::to_string(text.error().line) + ": " + text.error().problem);
    return std::move(*text);
}

embedding::option_spellings spellings_in(const packet& given) {
    return {given.text("plugin_dirs"), given.text("state_dir"), given.text("log"), given.text("edition"), given.text("dialect")};
}

packet log_packet(core::log_level level, std::string_view route, std::string_view endpoint, std::string_view text) {
    return {{{"op", "log"}, {"level", static_cast<int>(level)}, {"route", route}, {"endpoint", endpoint}, {"text", text}}};
}

json::object status_of(const core::route_snapshot& route) {
    const core::ledger_totals& all = route.totals;
    return {{"state", core::to_text(route.state)},
            {"cause", route.cause},
            {"losses", core::losses_of(route)},
            {"received", all.received},
            {"delivered", all.delivered},
            {"replied", all.replied},
            {"filtered", all.filtered},
            {"duplicate", all.duplicate},
            {"discarded", all.discarded},
            {"dead_lettered", all.dead_lettered},
            {"postponed", all.postponed},
            {"rejected", all.rejected},
            {"nacked", all.nacked},
            {"returned", all.returned},
            {"in_flight", all.in_flight}};
}

}  // namespace

// A route, a publisher or a consumer, with a thread for its requests, which therefore run in order.
class session::handle {
public:
    handle(std::uint64_t number, session& in) : number_(number), exchange_(in.exchange_), session_(in) {}
    handle(const handle&) = delete;
    ~handle() { worker_.join(); }

    void post(packet request) {
        const bool is_asynchronous_send = request.text("op") == "publish" && !request.is_set("blocks");
        const embedding::caller_id caller = is_asynchronous_send ? embedding::any_caller : embedding::current_caller();
        boost::asio::post(worker_, [this, caller, request = std::move(request), at = clock::now()]() mutable {
            embedding::current_caller() = caller;
            requested_at_ = at;
            packet result;
            try {
                result = perform(request);
            } catch (const std::exception& error) { result.header["error"] = error.what(); }
            result.header["op"] = "result";
            result.header["request"] = request.number("request");
            exchange_->notify(std::move(result));
            if (route_) exchange_->notify({{{"op", "ended"}, {"handle", number_}, {"status", status_of(route_->join())}}});
        });
    }

    // Only after the result of `deploy`.
    json::object control(const std::string& operation) {
        embedding::deployment& route = route_.value();
        if (operation == "stop") route.stop();
        if (operation == "pause") route.pause();
        if (operation == "resume") route.resume();
        return status_of(route.snapshot());
    }

private:
    packet perform(packet& request) {
        const std::string operation = request.text("op");
        if (operation == "deploy") {
            const auto handler = request.is_set("has_handler") ? foreign_handler(exchange_, number_) : nullptr;
            const std::string text = configuration_in(request);
            const std::shared_lock lock{session_.opening_};
            const auto start = request.is_set("replay") ? &embedding::bridge::replay_one : &embedding::bridge::deploy_one;
            route_ = checked((session_.bridge_.value().*start)(text, request.text("file"), request.text("name"), handler));
            return {{{"name", route_->name()}, {"awaited_channel", route_->awaited_channel()}}};
        }
        if (operation.starts_with("open_")) return open(request, operation == "open_publisher");
        if (operation == "close") return batches_.clear(), publisher_.reset(), consumer_.reset(), packet{};
        if (!publisher_ && !consumer_) throw std::runtime_error("the endpoint is not open");
        if (operation == "publish") return publish(request);
        if (operation == "receive") return receive(request);
        if (operation == "settle") return settle(request), packet{};
        return {{{"healthy", publisher_ ? publisher_->is_connected() : consumer_->is_connected()}}};
    }

    packet open(const packet& request, bool publishes) {
        const core::side side = publishes ? core::publisher_side : core::consumer_side;
        const written_endpoint written = checked(
            read_endpoint({configuration_in(request), request.text("file"), request.text("name"), side, session_.requests_dialect_}));
        const embedding::endpoint& endpoint = written.endpoint;
        embedding::open_options options;
        options.name = request.text("label");
        if (!written.dialect_note.empty()) session_.log(core::log_level::info, options.name, written.dialect_note);
        for (const std::string& warning : written.warnings) session_.log(core::log_level::warning, options.name, warning);
        options.has_temporary_name = true;
        if (written.states_edition) options.edition = 2;
        options.timeout = timeout_ = std::chrono::milliseconds(request.number("timeout_ms"));
        options.until_empty = request.is_set("until_empty");
        const std::shared_lock lock{session_.opening_};
        if (publishes)
            publisher_ = checked(session_.bridge_.value().open_publisher(endpoint, options));
        else
            consumer_ = checked(session_.bridge_.value().open_consumer(endpoint, options));
        return {{{"is_channel", endpoint.type() == "memory"}}};
    }

    packet publish(packet& request) {
        std::vector<embedding::message> messages;
        for (core::owned_message& one : request.messages) {
            if (one.get().id == core::message{}.id) one.set_id(embedding::message{}.raw().id);
            messages.emplace_back(one.get());
        }
        packet out;
        json::array failures;
        const auto left = std::chrono::ceil<std::chrono::milliseconds>(requested_at_ + timeout_ - clock::now());
        std::vector<embedding::sent> results(messages.size());
        if (left.count() > 0) results = publisher_.value().send_batch(std::move(messages), left);
        for (std::size_t i = 0; i < results.size(); ++i) {
            const embedding::sent& one = results[i];
            if (one.answer) out.messages.emplace_back(one.answer->raw());
            if (!one.is_done())
                failures.push_back({{"index", i},
                                    {"permanent", one.result == core::send_result::refused},
                                    {"text", left.count() > 0 ? one.text : "not sent: earlier sends have used up the timeout"}});
        }
        out.header["failures"] = std::move(failures);
        return out;
    }

    packet receive(const packet& request) {
        embedding::received_batch batch =
            checked(consumer_.value().receive_batch(request.number("max"), std::chrono::milliseconds(request.number("timeout_ms"))));
        packet out{{{"end", batch.is_end}}};
        for (const embedding::message& one : batch.messages) out.messages.emplace_back(one.raw());
        if (!batch.empty()) batches_.emplace(request.number("request"), std::move(batch));
        return out;
    }

    // A batch that is dropped uncommitted is redelivered.
    void settle(const packet& request) {
        const auto batch = batches_.extract(request.number("batch"));
        if (batch && request.is_set("ack")) checked(batch.mapped().commit_all());
    }

    using clock = std::chrono::steady_clock;
    clock::time_point requested_at_;  // of the request that is being performed
    std::chrono::milliseconds timeout_{0};
    const std::uint64_t number_;
    const std::shared_ptr<exchange> exchange_;
    session& session_;
    std::optional<embedding::deployment> route_;
    std::optional<embedding::publisher> publisher_;
    std::optional<embedding::consumer> consumer_;
    std::map<std::uint64_t, embedding::received_batch> batches_;  // by the number of their request
    boost::asio::thread_pool worker_{1};
};

session::session(std::string_view options_json, receiver deliver)
    : exchange_(std::make_shared<exchange>(
          [deliver = std::move(deliver)](packet what) { deliver(json::serialize(what.header), std::move(what.messages)); })) {
    const packet given = packet_of(options_json);
    embedding::bridge_options options;
    options.log = [with = exchange_](core::log_level level, std::string_view route, std::string_view endpoint, std::string_view text) {
        with->notify(log_packet(level, route, endpoint, text));
    };
    options.lowest = lowest_level_ = static_cast<core::log_level>(given.number("log_level"));
    options.plugin_dirs = paths_at(given, "plugin_dirs");
    options.edition = static_cast<int>(given.number("edition"));
    options.dialect = given.text("dialect");
    requests_dialect_ = !options.dialect.empty();
    options.spellings = spellings_in(packet{given.header.at("spellings").as_object()});
    use_package(given.text("package"), options);
    if (!given.text("state_dir").empty()) options.state_dir = given.text("state_dir");
    bridge_ = checked(embedding::bridge::open(std::move(options)));
}

// The bridge ends the waits of the handles' threads, but must outlive a deployment that one of them is still making.
session::~session() {
    exchange_->close();
    const std::unique_lock lock{opening_};
    bridge_.reset();
}

void session::log(core::log_level level, std::string_view route, std::string_view text) {
    if (level >= lowest_level_) exchange_->notify(log_packet(level, route, "", text));
}

std::string session::send(std::string_view header_json, std::vector<core::owned_message> messages) {
    packet request = packet_of(header_json, std::move(messages));
    const std::string operation = request.text("op"), name = request.text("name");
    const std::uint64_t number = request.number("handle");
    if (operation == "finish") {
        exchange_->finish(std::move(request));
    } else if (operation == "register_endpoint") {
        checked(bridge_.value().add_endpoint(name, foreign_endpoint(exchange_, name, request.is_set("acknowledges"))));
    } else if (operation == "register_middleware") {
        checked(bridge_.value().add_middleware(name, foreign_middleware(exchange_, name)));
    } else if (operation == "release") {
        handles_.erase(number);
    } else if (request.header.contains("request")) {
        std::unique_ptr<handle>& its = handles_[number];
        if (!its) its = std::make_unique<handle>(number, *this);
        its->post(std::move(request));
    } else {
        return json::serialize(handles_.at(number)->control(operation));
    }
    return "{}";
}

}  // namespace mqb::bindings
