#include "joint_query.hpp"

namespace mqb::mongodb {

namespace {

// The same for values that the server takes as equal. Empty: it is of a type of which that is not known here.
std::string comparable(value one) {
    if (one.is(BSON_TYPE_INT32) || one.is(BSON_TYPE_INT64)) return std::to_string(one.number());
    const bool is_plain = one.is(BSON_TYPE_UTF8) || one.is(BSON_TYPE_OID) || one.is(BSON_TYPE_BINARY);
    return is_plain ? std::string(value(document{{"", one}}).bytes()) : std::string();
}

}  // namespace

bool joint_query::add(std::uint64_t number, const document& filter) {
    std::string field;
    value wanted;
    document rest;
    value(filter).each([&](std::string_view key, value condition) {
        const value only = condition["$in.0"];
        if (field.empty() && !comparable(only).empty() && value(document{{"$in", document::array({only})}}).bytes() == condition.bytes())
            field = key, wanted = only;
        else
            rest.add(key, condition);
    });
    if (field.empty() || (!is_empty() && (field != field_ || !(rest == rest_)))) return false;
    field_ = std::move(field);
    rest_ = std::move(rest);
    values_.push(wanted);
    waiting_.emplace(comparable(wanted), std::pair(number, document::copy_of(filter)));
    return true;
}

void joint_query::run(const client& server, const std::string& collection, const std::function<void(std::uint64_t, value)>& answer) {
    std::set<std::string> asked;
    for (const auto& one : waiting_) asked.insert(one.first);
    // A match by a list, a double or a collation may be that of anybody, and many for one value take long: then the rest is asked alone.
    const std::int64_t most = 4 * std::ssize(asked);
    std::int64_t known = 0, all = 0;
    cursor found = server.look_up(collection, rest_.add(field_, document{{"$in", values_}}), {{"limit", most}, {"batchSize", most}});
    for (value one; !is_empty() && (one = found.next()).exists(); ++all) {
        const std::string its = comparable(one[field_.c_str()]);
        known += asked.contains(its);
        while (const auto who = waiting_.extract(its)) answer(who.mapped().first, one);
    }
    for (; !is_empty(); waiting_.erase(waiting_.begin())) {
        const auto& [number, filter] = waiting_.begin()->second;
        known == all&& all < most ? answer(number, {}) : answer(number, server.look_up(collection, filter, {{"limit", 1}}).next());
    }
}

std::vector<std::uint64_t> joint_query::numbers() const {
    std::vector<std::uint64_t> out;
    for (const auto& one : waiting_) out.push_back(one.second.first);
    return out;
}

}  // namespace mqb::mongodb
