#include "host/tools/test/mocks.hpp"

#include "core/errand.hpp"
#include "core/expressions/evaluator.hpp"
#include "core/points/route_points.hpp"
#include "core/route/chain/stamp_roles.hpp"
#include "core/schema/component_description.hpp"
#include "host/tools/test/clock_inputs.hpp"

#include <deque>

namespace mqb::host {

namespace {

using boost::asio::awaitable;
using core::errand;
using core::promises;
using core::status;

// One call at a time.
template <class Side>
class mock_end : public Side {
public:
    mock_end(test_stage& stage, const core::instance_context& context) : stage_(stage), path_(context.path), alarm_(context.clock) {}
    status connect(core::call&) final { return status::ok; }
    void cancel(core::call&) final { by_.request(); }
    status close(core::call&) final { return status::ok; }
    void listen(core::event_sink*) final {}

protected:
    test_stage& stage_;
    const std::string path_;
    core::alarm_clock alarm_;
    core::cancellation by_;
};

class mock_input final : public mock_end<core::consumer> {
public:
    mock_input(test_stage& stage, const core::instance_context& context) : mock_end(stage, context) {
        for (std::size_t i = 0; i < stage.test.input.size(); ++i) {
            if (stage.test.input[i].from != path_) continue;
            numbers_.push_back(i);
            messages_.push_back(owned_.emplace_back(to_message(stage.test.input[i].message)).get());
        }
    }
    status receive(core::receive_call& c) override { return by_ = {}, next(c).start_for(c); }
    void free_batch(void*) override {}
    status settle(core::settle_call& c) override {
        for (std::uint32_t i = 0; i < c.entries.count; ++i) {
            const core::settle_entry& e = c.entries[i];
            if (e.reply) stage_.seen.replies.push_back({core::owned_message{*e.reply}, stage_.clock.elapsed_ms()});
            stage_.seen.settled[static_cast<const std::size_t*>(c.batch)[e.index]] = word_for(e);
            c.outcomes[i].set(core::settle_result::ok);
        }
        return status::ok;
    }

private:
    static std::string_view word_for(const core::settle_entry& e) {
        if (e.what == core::disposition::ack) return e.reason.size == 0 ? "delivered" : std::string_view{e.reason};
        return e.what == core::disposition::nack ? "nacked" : e.what == core::disposition::reject ? "rejected" : "replied";
    }
    [[nodiscard]] bool is_empty() const { return next_ == numbers_.size() || stage_.is_over; }
    [[nodiscard]] std::uint64_t due_ms() const { return stage_.test.input[numbers_[next_]].at_ms; }

    errand next(core::receive_call& c) {
        if (is_empty() && c.drain) co_return status::end;
        const std::uint64_t due = is_empty() ? UINT64_MAX : test_clock::ns_at(due_ms());
        co_await alarm_.until(due, &by_);
        if (by_.is_requested || is_empty()) co_return status::cancelled;
        const std::size_t first = next_;
        const std::size_t limit = stage_.reads_singly ? 1 : c.max_messages;
        while (!is_empty() && next_ - first < limit && due_ms() <= stage_.clock.elapsed_ms()) ++next_;
        c.messages = std::span<const core::message>{messages_}.subspan(first, next_ - first);
        c.batch = &numbers_[first];
        co_return status::ok;
    }

    std::vector<std::size_t> numbers_;  // in the input of the test
    std::deque<core::owned_message> owned_;
    std::vector<core::message> messages_;
    std::size_t next_ = 0;
};

class mock_output final : public mock_end<core::publisher> {
public:
    mock_output(test_stage& stage, const core::instance_context& context, bool responds) : mock_end(stage, context), responds_(responds) {}
    status send(core::send_call& c) override { return by_ = {}, take(c).start_for(c); }

private:
    const mock_answer& answer_to(const core::message& m) {
        static const mock_answer taken;
        const auto all = stage_.test.mocks.find(path_);
        if (all == stage_.test.mocks.end() || stage_.is_over) return taken;
        for (const mock_answer& one : all->second) {
            const auto holds =
                one.when ? evaluator_.holds(*one.when, m) : core::expressions::outcome<bool>{boost::system::in_place_value, true};
            if (holds && *holds && stage_.seen.used[&one]++ < one.times) return one;
        }
        return taken;
    }

    errand take(core::send_call& c) {
        std::vector<const mock_answer*> answers;
        std::uint64_t delay_ms = 0;
        for (std::uint32_t i = 0; i < c.messages.count; ++i)
            delay_ms = std::max(delay_ms, answers.emplace_back(&answer_to(c.messages[i]))->delay_ms);
        if (delay_ms != 0) co_await alarm_.after(delay_ms * 1'000'000, &by_);
        if (by_.is_requested) co_return status::cancelled;
        for (std::uint32_t i = 0; i < c.messages.count; ++i) tell(c, i, *answers[i]);
        co_return status::ok;
    }

    void tell(core::send_call& c, std::uint32_t i, const mock_answer& answer) {
        std::vector<rendered_option> rendered = render_options(*stage_.test.templates, path_, c.messages[i]);
        const auto refusal = std::ranges::find_if(rendered, [](const auto& one) { return one.source->is_destination && !one.text; });
        c.outcomes[i].set(refusal == rendered.end() ? answer.result : core::send_result::refused);
        if (refusal != rendered.end()) return c.texts.set(i, refusal->error);
        if (answer.result != core::send_result::done) return c.texts.set(i, answer.error);
        stage_.seen.sent[path_].push_back({core::owned_message{c.messages.copy(i)}, stage_.clock.elapsed_ms(), {}, std::move(rendered)});
        if (responds_ && c.answer) c.answer(c, i, (answer.reply ? to_message(*answer.reply) : core::owned_message{""}).get());
    }

    const bool responds_;
    core::expressions::evaluator evaluator_;
};

// Without a stage it is only asked for promises.
class mock_factory : public core::endpoint_factory {
public:
    explicit mock_factory(test_stage* stage = nullptr) : stage_(stage) {}
    std::uint32_t sides() const noexcept override { return core::consumer_side | core::publisher_side; }
    std::string_view schema() const noexcept override { return R"({"additionalProperties": true})"; }
    core::result<promises> promise(std::string_view config, core::side which) const override {
        using enum core::disposition;
        promises out;
        out.flags = promises::ordered;
        if (!stage_) out.flags |= promises::exactly_once | core::gives_stamps | core::commits_stamps;
        if (which == core::consumer_side) {
            out.flags |= promises::acknowledges | promises::stable_identity | promises::emptied_at_stop;
            out.dispositions = bit(ack) | bit(nack) | bit(reject) | bit(reply);
        } else if (!stage_ || config == "true") {
            out.flags |= promises::responds | (stage_ ? 0u : promises::idempotent);
        }
        return out;
    }
    awaitable<core::result<std::unique_ptr<core::consumer>>> make_consumer(core::instance_context context, std::string) override {
        co_return std::unique_ptr<core::consumer>{std::make_unique<mock_input>(*stage_, context)};
    }
    awaitable<core::result<std::unique_ptr<core::publisher>>> make_publisher(core::instance_context context, std::string config) override {
        co_return std::unique_ptr<core::publisher>{std::make_unique<mock_output>(*stage_, context, config == "true")};
    }

private:
    test_stage* const stage_;
};

// Its option `to` becomes a route of its own, as in a run. A test opens no endpoint plugin that could declare this.
class buffer_mock_factory final : public mock_factory {
public:
    std::string_view schema() const noexcept override { return R"({"additionalProperties": true, "x-mqb-traits": {"forwards": []}})"; }
};

class any_store final : public core::store_factory {
public:
    std::string_view schema() const noexcept override {
        return R"({"type": "object", "properties": {"url": {"type": "string", "x-mqb-uri": "driver"}, "table": {"type": "string"}},
                   "additionalProperties": true})";
    }
    core::result<void> check(std::string_view) const override { return {}; }
    awaitable<core::result<std::unique_ptr<core::store>>> make(core::instance_context, std::string) override {
        co_return core::failure{status::bad_config, "tests keep stores in memory, which requires the memory plugin"};
    }
};

// The side that a schema gives to the endpoint at a JSON pointer; 0: none.
std::uint32_t side_at(std::string_view schema_text, std::string_view where) {
    const auto whole = config::read_schema(schema_text);
    const config::schema* at = whole ? whole->get() : nullptr;
    while (at && !where.empty()) {
        const std::string_view step = where.substr(1, where.find('/', 1) - 1);
        where.remove_prefix(step.size() + 1);
        at = at->find(step) ? &at->find(step)->what : at->items ? at->items.get() : at->others.get();
    }
    return at ? at->endpoint_side : 0;
}

void remove_steps(core::endpoint_definition& endpoint, const std::vector<std::string>& paths_or_names) {
    std::erase_if(endpoint.middlewares, [&](const core::middleware_definition& step) {
        return std::ranges::count(paths_or_names, step.path) != 0 || std::ranges::count(paths_or_names, step.name) != 0;
    });
    for (core::nested_definition& nested : endpoint.nested) remove_steps(nested.endpoint, paths_or_names);
    for (core::middleware_definition& step : endpoint.middlewares)
        for (core::nested_definition& nested : step.nested) remove_steps(nested.endpoint, paths_or_names);
}

}  // namespace

std::vector<std::string> step_names(const core::route_definition& route) {
    std::vector<std::string> names;
    core::route_points points{route};
    for (const core::point& point : points.all()) {
        if (point.role != core::point_role::step) continue;
        names.push_back(point.path);
        if (!point.name.empty()) names.push_back(point.name);
    }
    return names;
}

core::route_definition without_steps(core::route_definition route, const std::vector<std::string>& paths_or_names) {
    remove_steps(route.input, paths_or_names);
    remove_steps(route.output, paths_or_names);
    if (route.dead_letters.endpoint) remove_steps(*route.dead_letters.endpoint, paths_or_names);
    return route;
}

void add_stand_ins(const config::type_names& unknown, config::known_types& to) {
    for (const std::string& name : unknown.endpoints)
        to.endpoints.add(name, name == "disk_buffer" ? std::make_shared<buffer_mock_factory>() : std::make_shared<mock_factory>());
    for (const std::string& name : unknown.stores) to.stores.add(name, std::make_shared<any_store>());
}

void each_mock(core::route_definition& route, const config::known_types& types,
               const std::function<void(core::endpoint_definition&, mock_role)>& visit,
               const std::function<void(core::nested_definition&)>& stores) {
    const std::function<void(core::endpoint_definition&, mock_role)> walk = [&](core::endpoint_definition& e, mock_role role) {
        const auto inside = [&](core::nested_definition& n, std::string_view schema, mock_role as_output) {
            if (n.store) return stores ? stores(n) : void();
            const std::uint32_t side = side_at(schema, n.where);
            walk(n.endpoint, side == core::consumer_side || (side == 0 && role == mock_role::input) ? mock_role::input : as_output);
        };
        const auto factory = types.endpoints.find(e.type);
        if (core::description_of(factory).is_clock_driven) remove_checkpoint_store(e);
        for (core::nested_definition& n : e.nested)
            inside(n, factory->schema(), e.type == "request" && n.where == "/to" ? mock_role::asked : role);
        if (dynamic_cast<const mock_factory*>(factory.get()) || (role == mock_role::input && e.nested.empty())) visit(e, role);
        for (core::middleware_definition& m : e.middlewares) {
            const auto maker = m.made_by ? m.made_by : types.middlewares.find(m.type);
            for (core::nested_definition& n : m.nested) inside(n, maker->schema(), maker->asks() ? mock_role::asked : mock_role::output);
        }
    };
    walk(route.input, mock_role::input);
    walk(route.output, mock_role::output);
    if (route.dead_letters.endpoint) walk(*route.dead_letters.endpoint, mock_role::output);
}

std::shared_ptr<core::endpoint_factory> mocks_on(test_stage& stage) { return std::make_shared<mock_factory>(&stage); }

}  // namespace mqb::host
