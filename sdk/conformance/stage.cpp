#include "stage.hpp"

#include "lent_store.hpp"
#include "nested.hpp"
#include "workplace.hpp"

#include <boost/algorithm/string/replace.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>
#include <filesystem>
#include <fstream>

namespace mqb::conformance {

namespace {

constexpr std::uint64_t numbers_per_process = 1000;
// Payloads have the same size and sort by number, and JSON allows no leading zeros.
constexpr std::uint64_t first_payload_number = 100000;

bool loads_messages(const preparation& prepare) { return prepare.command.find("${MESSAGES}") != std::string::npos; }

void run_preparation(const preparation& prepare, const place& where, const std::string& messages_file) {
    const std::string command = boost::algorithm::replace_all_copy(prepare.command, "${MESSAGES}", messages_file);
    if (run_at_start(where.fill(command)) != 0) skip("the `prepare` command failed");
}

}  // namespace

stage::stage(const library& l, const subject& s, place p, unsigned process)
    : lib(l), about(s), where(std::move(p)), process_(process), number_(process * numbers_per_process), prepared_(process != 0) {}

const mqb_plugin* stage::plugin() {
    const mqb_plugin* p = lib.open();
    require(as_known(p).draft == MQB_ABI_DRAFT, rules::draft,
            "the plugin has draft " + std::to_string(as_known(p).draft) + ", but this host requires " + std::to_string(MQB_ABI_DRAFT));
    return p;
}
const mqb_factory* stage::factory() {
    const mqb_factory* f = find_factory(plugin(), about);
    if (!f) fail(rules::factory, "no factory \"" + about.factory + "\"");
    return f;
}

recipe stage::recipe_for(std::uint32_t side, bool drain) {
    prepare_once();
    std::filesystem::create_directories(where.scratch + "/private");
    recipe r;
    r.factory = factory();
    r.config = where.fill(boost::json::serialize(side == MQB_SIDE_CONSUMER ? about.consumer : about.publisher));
    r.side = side;
    r.q = &about.q;
    r.where = where;
    r.drain = drain;
    r.required_flags = required_flags_[side];
    boost::system::error_code ec;
    const boost::json::value schema = boost::json::parse(as_string(as_known(r.factory).schema), ec);
    if (!ec && schema.is_object())
        for (const lent_part& one :
             lend_for(nested_places(schema.get_object(), side == MQB_SIDE_CONSUMER ? about.consumer : about.publisher, side), r))
            if (one.input) one.input->end();  // it has nothing to give
    if (!ec && schema.is_object()) lend_stores(schema.get_object(), side == MQB_SIDE_CONSUMER ? about.consumer : about.publisher, r);
    return r;
}

bool stage::request_role(std::uint32_t side, std::uint32_t flag) {
    if ((promises_of(recipe_for(side)).flags & flag) == 0) return false;
    required_flags_[side] = flag | MQB_ACKNOWLEDGES;
    return true;
}

void stage::listen_for_publisher() {
    if (q().consumer_listens && std::ranges::none_of(consumers_, [](const auto& c) { return c->self() != nullptr; }))
        listener_ = &open_consumer();
}

consumer& stage::make_consumer() {
    if (listener_) std::exchange(listener_, nullptr)->close();  // the new one needs its address
    return *consumers_.emplace_back(std::make_unique<consumer>(recipe_for(MQB_SIDE_CONSUMER)));
}
publisher& stage::make_publisher(bool asks_for_order) {
    const bool handler = about.kind == MQB_HANDLER;
    listen_for_publisher();
    recipe r = recipe_for(handler ? 0u : std::uint32_t(MQB_SIDE_PUBLISHER));
    constexpr std::uint32_t offer = MQB_ORDERED | MQB_ORDERS_ON_REQUEST;
    if (asks_for_order && (promises_of(r).flags & offer) == offer) r.required_flags = MQB_ORDERED | MQB_ORDERED_RETRY;
    return *publishers_.emplace_back(std::make_unique<publisher>(std::move(r)));
}
consumer& stage::open_consumer() {
    consumer& c = make_consumer();
    c.connect();
    return c;
}
publisher& stage::open_publisher() {
    publisher& p = make_publisher();
    p.connect();
    return p;
}

letter stage::next_letter() {
    std::string text = q().json_payload && q().payload == quirks{}.payload ? "{\"n\":${N}}" : where.fill(q().payload);
    boost::algorithm::replace_all(text, "${N}", std::to_string(first_payload_number + ++number_));
    return {text, common_metadata() + (q().keeps_metadata ? meta_text("kit_number", std::to_string(number_)) : ""), uuid_of(number_)};
}

std::string stage::common_metadata() const { return q().correlation_id.empty() ? "" : meta_text("correlation_id", q().correlation_id); }

void stage::prepare_once() {
    if (prepared_ || !about.prepare || about.prepare->command.empty()) return;
    prepared_ = true;
    run_preparation(*about.prepare, where, "/dev/null");
}

void stage::write_prepared(std::uint32_t n) {
    prepare_once();
    const preparation& p = *about.prepare;
    if (p.file.empty()) return;
    const std::string path = as_meant_at_start(where.fill(p.file));
    std::filesystem::create_directories(std::filesystem::path(path).parent_path());
    std::ofstream out(path, (loads_messages(p) ? std::ios::trunc : std::ios::app) | std::ios::binary);
    for (std::uint32_t i = 0; i < n; ++i) {
        std::string line = where.fill(p.line);
        const std::size_t at = line.find("${N}");
        if (at != std::string::npos) line.replace(at, 4, std::to_string(++number_));
        out << line << '\n';
        fed.push_back(line);
    }
    out.close();
    if (n != 0 && loads_messages(p)) run_preparation(p, where, path);
}

void stage::feed(const std::vector<letter>& letters, bool beside) {
    if (!feeder_) feeder_ = &open_publisher();
    if (beside || beside_ || q().sends_wait_for_consumer) {
        if (!beside_) beside_ = std::make_unique<feeder>(*feeder_);
        beside_->add(letters);
        for (const letter& l : letters) fed.push_back(l.payload.value_or(""));
        return;
    }
    for (std::size_t i = 0; i < letters.size(); i += 10) {
        const std::vector<letter> some(letters.begin() + static_cast<long>(i),
                                       letters.begin() + static_cast<long>(std::min(letters.size(), i + 10)));
        feeder_->deliver(some);
    }
    if (!letters.empty()) feeder_->flush();
    for (const letter& l : letters) fed.push_back(l.payload.value_or(""));
}
void stage::check_feeder() {
    if (beside_) beside_->check();
}
void stage::expect_refusals() {
    if (beside_) beside_->expect_refusals();
}
void stage::close_feeder() {
    if (beside_)
        beside_->close_when_done();
    else if (feeder_)
        feeder_->close();
    feeder_ = nullptr;
}

void stage::feed(std::uint32_t n) {
    if (round_trips()) {
        std::vector<letter> letters;
        for (std::uint32_t i = 0; i < n; ++i) letters.push_back(next_letter());
        feed(letters);
    } else if (about.prepare) {
        write_prepared(n);
    }
}

consumer& stage::source_with(std::uint32_t n) {
    if (!has_consumer()) skip("there is no consumer side");
    n = std::min(n, q().feed);
    if (q().consumer_first && round_trips()) {
        consumer& c = open_consumer();
        feed(n);
        return c;
    }
    feed(n);
    return open_consumer();
}

const provocation& stage::how_to(const std::string& what) const {
    static const std::map<std::string, const char*> lines = {
        {"revocation", R"({"control": "revoke", "json": {"lanes": 1, "deadline_ms": 500}})"},
        {"refusal", R"({"control": "refuse", "json": {"operation": "send", "nth": 2, "class": "retry"}})"}};
    auto it = about.provoke.find(what);
    if (it == about.provoke.end())
        skip("needs fault injection; add to conformance.json, for example: \"provoke\": {\"" + what + "\": " + lines.at(what) + "}");
    return it->second;
}

bool stage::nothing_arrived() const {
    return round_trips() && !publishers_.empty() && !consumers_.empty() &&
           std::ranges::none_of(consumers_, [](const auto& c) { return c->has_received(); });
}

consumer& stage::reopen(consumer& first) {
    first.close();
    return open_consumer();
}

void stage::require_exactly_fed(const std::vector<batch>& batches, const rule& r) {
    if (fed.empty()) return;
    auto got = payloads_of(batches);
    std::map<std::string, int> left;
    for (const std::string& p : fed) ++left[p];
    for (const std::string& p : got) --left[p];
    for (const auto& [payload, n] : left) {
        const std::string shown = payload.substr(0, 60);
        require(n <= 0, r, "lost: \"" + shown + "\" (" + std::to_string(got.size()) + " of " + std::to_string(fed.size()) + " arrived)");
        require(n >= 0, r, "received twice or never sent: \"" + shown + "\"");
    }
}

void stage::finish() {
    check_feeder();
    beside_.reset();
    for (auto it = consumers_.rbegin(); it != consumers_.rend(); ++it) (*it)->close();
    for (auto it = publishers_.rbegin(); it != publishers_.rend(); ++it) (*it)->close();
    feeder_ = nullptr;
    listener_ = nullptr;
    checkpoint();
}

std::vector<std::string> payloads_of(const std::vector<batch>& batches) {
    std::vector<std::string> out;
    for (const batch& b : batches)
        for (const received& m : b.messages) out.push_back(m.what.payload.value_or(""));
    return out;
}

}  // namespace mqb::conformance
