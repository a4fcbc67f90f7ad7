#include "core/ledger/branch_receipts.hpp"

#include "core/masked_metadata.hpp"
#include "core/metadata_entries.hpp"
#include "core/schema/component_description.hpp"
#include "core/sha256_sum.hpp"
#include "core/step_builder.hpp"
#include "core/text/lenient_json.hpp"

#include <mqb/base/hex.hpp>
#include <mqb/base/text.hpp>
#include <mqb/base/url.hpp>

#include <boost/json/serialize.hpp>

#include <algorithm>
#include <utility>

namespace mqb::core {

namespace {

constexpr std::size_t fingerprint_digits = 16;
constexpr std::size_t max_receipts_per_id = 256;
constexpr std::size_t max_receipt_generation_bytes = 8U << 20U;
constexpr std::size_t receipt_node_bytes = 96;

// Its text has at least fingerprint_digits. 0 if they are not hexadecimal.
std::uint64_t leading_fingerprint(std::string_view text) {
    return base::parse_integer<std::uint64_t>(text.substr(0, fingerprint_digits), 16).value_or(0);
}

class fingerprint_writer {
public:
    void add_number(std::uint64_t number) {
        const std::string text = std::to_string(number) + ':';
        sum_.add(text.data(), text.size());
    }
    void add_text(std::string_view text) {
        add_number(text.size());
        sum_.add(text.data(), text.size());
    }
    void add_endpoint(const endpoint_definition& endpoint) {
        add_component(endpoint.type, endpoint.config, endpoint.nested);
        add_number(endpoint.middlewares.size());
        for (const middleware_definition& step : endpoint.middlewares) {
            add_component(step.type, step.config, step.nested);
            if (has_flow_keys(step)) add_text(std::string{to_text(step.on_error)} + step.when);
        }
    }
    [[nodiscard]] std::uint64_t finish() { return leading_fingerprint(sum_.finish()); }

private:
    void add_component(std::string_view type, std::string_view config, const std::vector<nested_definition>& nested) {
        add_text(type);
        add_text(config);
        add_number(nested.size());
        for (const nested_definition& part : nested) {
            add_text(part.where);
            add_endpoint(part.endpoint);
        }
    }

    sha256_sum sum_;
};

bool is_part_of_address(const boost::json::value& option_schema) {
    const std::string uri_part = lenient::text(option_schema, "x-mqb-uri");
    return lenient::member(option_schema, "x-mqb-address").is_string() || (!uri_part.empty() && uri_part != "query");
}

std::string address_part_text(const boost::json::value& option) {
    if (!option.is_string()) return boost::json::serialize(option);
    const std::string_view text = option.get_string();
    return base::has_scheme(text) ? masked_value({}, base::without_user_info(text)) : std::string{text};
}

// Only the values, so that neither the names nor the order of options matter.
std::multiset<std::string> address_parts(const endpoint_definition& endpoint, const CustomEndpointFactory& types) {
    const boost::json::value options = lenient::parse(endpoint.config);
    std::multiset<std::string> parts;
    for (const boost::json::key_value_pair& declared : description_of(types.find(endpoint.type)).options()) {
        const boost::json::value& option = lenient::member(options, declared.key());
        if (!option.is_null() && is_part_of_address(declared.value())) parts.insert(address_part_text(option));
    }
    if (parts.empty()) parts.insert(endpoint.config);
    return parts;
}

std::uint64_t address_fingerprint(const endpoint_definition& endpoint, const CustomEndpointFactory& types) {
    fingerprint_writer writer;
    writer.add_text("address");
    writer.add_text(endpoint.type);
    for (const std::string& part : address_parts(endpoint, types)) writer.add_text(part);
    for (const nested_definition& part : endpoint.nested)
        if (!part.store) writer.add_number(address_fingerprint(part.endpoint, types));
    return writer.finish();
}

// The label keeps it from matching a receipt of release 0.5.0, so that all receipts of such a dead letter are treated alike.
std::uint64_t options_fingerprint(const endpoint_definition& endpoint) {
    fingerprint_writer writer;
    writer.add_text("options");
    writer.add_endpoint(endpoint);
    return writer.finish();
}

bool differs_between_attempts(std::string_view key) {
    if (key.starts_with("mq_bridge.retry.") || key.starts_with("mq_bridge.dlq.")) return true;
    return key == "mqb.request.error" || key == "mqb.step_error" || key == "mqb.src.stamp" || key == "traceparent" || key == "tracestate";
}

}  // namespace

branch_fingerprints::branch_fingerprints(const route_definition& route, const CustomEndpointFactory& types) : types_(types) {
    add_branches(route.input.middlewares);  // a replay has these steps, but another input
    add_branches(route.output);
}

void branch_fingerprints::add_branches(const endpoint_definition& endpoint) {
    add_branches(endpoint.middlewares);
    for (const nested_definition& part : endpoint.nested) {
        if (endpoint.type == "fanout")
            options_by_address_[address_fingerprint(part.endpoint, types_)].insert(options_fingerprint(part.endpoint));
        add_branches(part.endpoint);
    }
}

void branch_fingerprints::add_branches(const std::vector<middleware_definition>& steps) {
    for (const middleware_definition& step : steps)
        for (const nested_definition& part : step.nested) add_branches(part.endpoint);
}

std::uint64_t branch_fingerprints::of(const endpoint_definition& branch) const {
    const std::uint64_t address = address_fingerprint(branch, types_);
    const auto branches = options_by_address_.find(address);
    const bool is_ambiguous = branches == options_by_address_.end() || branches->second.size() > 1;
    return is_ambiguous ? options_fingerprint(branch) : address;
}

std::set<std::uint64_t> branch_fingerprints::all() const {
    std::set<std::uint64_t> fingerprints;
    for (const auto& [address, options] : options_by_address_) {
        if (options.size() == 1)
            fingerprints.insert(address);
        else
            fingerprints.insert(options.begin(), options.end());
    }
    return fingerprints;
}

std::vector<branch_receipt> parse_receipts(std::string_view text) {
    std::vector<branch_receipt> receipts;
    for (; text.size() >= 2 * fingerprint_digits; text.remove_prefix(2 * fingerprint_digits)) {
        const branch_receipt receipt{leading_fingerprint(text), leading_fingerprint(text.substr(fingerprint_digits))};
        if (receipt.branch != 0) receipts.push_back(receipt);
    }
    return receipts;
}

std::uint64_t content_fingerprint(const message& content) {
    fingerprint_writer writer;
    writer.add_number(content.payload.is_null() ? 0 : 1);
    writer.add_text(content.payload.text());
    std::string_view rest = content.metadata.text();
    std::string_view key;
    for (metadata_entry entry; take_metadata_entry(rest, key, entry);) {
        if (differs_between_attempts(key)) continue;
        writer.add_text(key);
        writer.add_text(entry.value);
    }
    return writer.finish();
}

void branch_receipts::add(const message_id& id, branch_receipt receipt) {
    if (receipt.branch == 0) return;
    const std::lock_guard lock{mutex_};
    if (recent_bytes_ >= max_receipt_generation_bytes) {
        earlier_ = std::exchange(recent_, {});
        recent_bytes_ = 0;
    }
    const auto [place, is_new] = recent_.try_emplace(id);
    std::vector<branch_receipt>& receipts = place->second;
    if (is_new) {
        if (auto earlier = earlier_.extract(id)) receipts = std::move(earlier.mapped());
        recent_bytes_ += receipt_node_bytes + receipts.size() * sizeof receipt;
    }
    if (std::ranges::find(receipts, receipt) != receipts.end()) return;
    if (receipts.size() == max_receipts_per_id) receipts.erase(receipts.begin());
    receipts.push_back(receipt);
    recent_bytes_ += sizeof receipt;
}

void branch_receipts::remove(const message_id& id, branch_receipt receipt) {
    const std::lock_guard lock{mutex_};
    for (generation* const receipts : {&recent_, &earlier_})
        if (const auto found = receipts->find(id); found != receipts->end()) std::erase(found->second, receipt);
}

std::vector<branch_receipt> branch_receipts::find(const message_id& id) const {
    const std::lock_guard lock{mutex_};
    for (const generation* const receipts : {&recent_, &earlier_})
        if (const auto found = receipts->find(id); found != receipts->end()) return found->second;
    return {};
}

std::string branch_receipts::saved(const message_id& id) const {
    std::string text;
    for (const branch_receipt& receipt : find(id)) {
        base::append_hex_number(text, receipt.branch, fingerprint_digits);
        base::append_hex_number(text, receipt.content, fingerprint_digits);
    }
    return text;
}

void branch_receipts::restore(const message_id& id, std::string_view text) {
    for (const branch_receipt& receipt : parse_receipts(text)) add(id, receipt);
}

std::shared_ptr<branch_receipts> receipts_of(chain_links* links) {
    if (links == nullptr) return nullptr;
    if (!links->receipts) links->receipts = std::make_shared<branch_receipts>();
    return links->receipts;
}

}  // namespace mqb::core
