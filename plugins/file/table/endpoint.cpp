#include "table/endpoint.hpp"

#include <mqb/base/utf8.hpp>
#include <mqb/sdk/thread.hpp>

#include "json/document.hpp"

namespace mqb::file::table {
namespace {

// All options that affect the rows. The values of `find` only select one.
std::string reading_of(const sdk::context& context, const config& settings) {
    std::string reading;
    for (const auto& [column, wanted] : settings.find) append_key_part(reading, column);
    json::document options;
    for (const json::node& option : options.read(sdk::view(context.raw().config), "the configuration"))
        if (option.name != "find" && option.name != "path") reading.append(option.name).append(option.raw);
    return reading;
}

}  // namespace

endpoint::endpoint(const sdk::context& context, config settings)
    : sdk::publisher(context), settings_(std::move(settings)), table_(shared_table::of(settings_.path, reading_of(context, settings_))) {
    for (const std::string& text : settings_.reader_options().format_warnings()) host().warning(describe(text));
}

endpoint::~endpoint() { stop_watching(); }

void endpoint::stop_watching() {
    {
        const std::scoped_lock lock(mutex_);
        is_stopped_ = true;
    }
    stopped_.notify_all();
    if (watcher_.joinable()) watcher_.join();
}

sdk::status endpoint::connect(sdk::connect_call& call) {
    stop_watching();
    {
        const std::scoped_lock lock(mutex_);
        is_stopped_ = false;
        connect_id_ = call.id();
    }
    watcher_ = sdk::start_thread([this, connecting = call.later()]() mutable { watch(std::move(connecting)); });
    return sdk::status::pending;
}

void endpoint::cancel(std::uint64_t operation) {
    const std::scoped_lock lock(mutex_);
    if (connect_id_ == operation) is_stopped_ = true;
}

void endpoint::watch(sdk::operation<sdk::connect_call> connecting) {
    const table_reader reader(host(), settings_, is_stopped_);
    shared_table::report result = table_->refresh(reader);
    if (!finish_connect(connecting, result)) return;
    for (;;) {
        announce(result);
        std::unique_lock lock(mutex_);
        if (stopped_.wait_for(lock, shared_table::rest_time, [this] { return is_stopped_.load(); })) return;
        lock.unlock();
        result = table_->refresh(reader);
    }
}

bool endpoint::finish_connect(sdk::operation<sdk::connect_call>& connecting, const shared_table::report& result) {
    {
        const std::scoped_lock lock(mutex_);
        connect_id_.reset();
    }
    if (is_stopped_) {
        connecting.complete(sdk::status::cancelled);
        return false;
    }
    if (!table_->rows()) {
        connecting.complete(result.is_being_written ? sdk::status::disconnected : sdk::status::bad_config, describe(result.problem));
        return false;
    }
    connecting.complete(sdk::status::done);
    return true;
}

void endpoint::announce(const shared_table::report& result) {
    if (result.has_loaded) {
        const std::shared_ptr<const row_index> rows = table_->rows();
        const char* const words = rows->size() == 1 ? " row, which takes " : " rows, which take ";
        host().info(describe(sdk::join("loaded ", rows->size(), words, rows->bytes(), " bytes")));
    }
    if (result.problem == std::exchange(reported_problem_, result.problem) || result.problem.empty()) return;
    if (!result.is_being_written) host().count("table_errors", 1);
    host().warn(describe(result.problem) + "; the previous version stays in use");
}

// The reason for a malformed record already starts with the path.
std::string endpoint::describe(std::string_view problem) const {
    if (problem.starts_with(settings_.path + ": ")) problem.remove_prefix(settings_.path.size() + 2);
    std::string text;
    base::append_as_utf8(with_subject(sdk::join("the table '", settings_.path, "'"), problem), text);
    return text;
}

void endpoint::send(sdk::send_call& call) {
    const std::shared_ptr<const row_index> rows = table_->rows();
    if (!rows) throw sdk::disconnected(describe("it is not loaded yet"));
    for (const sdk::message_view message : call) {
        if (const std::string fault = choose_key(message); !fault.empty()) {
            call.refused(message.index(), fault);
            continue;
        }
        mqb_message response;
        mqb_message_copy(&call.raw().messages, message.index(), &response);
        response.payload = sdk::borrowed(rows->find(key_));
        response.metadata = {};
        call.answer(message.index(), response);
        call.done(message.index());
    }
}

std::string endpoint::choose_key(sdk::message_view message) {
    key_.clear();
    for (const auto& [column, wanted] : settings_.find) {
        if (wanted.has_tokens() && !host().render({wanted.number}, message.raw(), value_))
            return sdk::join("find.", column, ": ", host().why_not_rendered({wanted.number}, message.raw()));
        append_key_part(key_, wanted.has_tokens() ? std::string_view(value_) : std::string_view(wanted));
    }
    return {};
}

}  // namespace mqb::file::table
