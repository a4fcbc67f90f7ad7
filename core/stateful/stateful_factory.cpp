#include "core/stateful/stateful_factory.hpp"

#include <algorithm>

namespace mqb::core {

namespace {

config_fields fields_or_none(std::string_view json) {
    auto all = config_fields::read(json);
    return all ? std::move(*all) : *config_fields::read("{}");
}

}  // namespace

config_part::config_part(std::string_view json, std::vector<failure>& mistakes) : config_part(fields_or_none(json), {}, mistakes) {}

void config_part::complain(std::string_view key, std::string why, std::string excerpt, std::uint32_t offset) const {
    mistakes_->push_back(
        {status::bad_config, std::move(why), std::move(excerpt), key.empty() ? pointer_ : pointer_ + '/' + std::string{key}, offset});
}

std::vector<config_part> config_part::with_entries(std::initializer_list<std::string_view> keys) const {
    std::vector<config_part> out;
    if (std::ranges::any_of(keys, [this](std::string_view key) { return has(key) || nests(key); })) out.push_back(*this);
    std::size_t i = 0;
    for (config_fields& one : maps("entries")) out.push_back({std::move(one), "/entries/" + std::to_string(i++), *mistakes_});
    if (out.empty()) complain({}, "needs \"" + std::string{*keys.begin()} + "\" and \"into\", or \"entries\"");
    return out;
}

std::optional<templates::text_template> config_part::template_of(std::string_view key, std::string_view source) const {
    // A request that is written as JSON must stay JSON, whatever the message contains.
    const bool is_json = key == "payload" && templates::starts_as_json(source);
    auto made = templates::compile(source, is_json ? templates::escaping::json : templates::escaping::none);
    if (made) return std::move(*made);
    complain(key, made.error().text, expressions::excerpt(source, made.error()), made.error().offset);
    return {};
}

std::optional<templates::text_template> config_part::key_template() const {
    auto made = has("key") ? template_of("key", text("key", {})) : std::nullopt;
    if (made && !made->reads_message()) complain("key", "does not depend on the message: use a token such as ${payload:order.id}");
    if (made && made->reads_message() && made->generates())
        complain("key",
                 "must not contain ${gen:…}, because a redelivered message would get a different key; the same applies to functions such "
                 "as uuid() and now()");
    return made;
}

std::optional<expressions::program> config_part::fold_at(std::string_view key) const {
    if (!has(key)) return {};
    auto made = expressions::compile(text(key, {}), expressions::purpose::fold);
    if (made) return std::move(*made);
    complain(key, made.error().text, expressions::excerpt(text(key, {}), made.error()), made.error().offset);
    return {};
}

std::optional<payload_path> config_part::path_at(std::string_view key) const {
    auto made = payload_path::read(text(key, {}));
    if (!made && has(key)) complain(key, "is not a valid path: use field names separated by dots, such as order.customer");
    return made;
}

payload_path config_part::target(std::vector<payload_path>& taken) const {
    if (!has("into")) complain("into", "missing: the payload field that receives the result");
    const auto path = path_at("into");
    if (!path) return {};
    if (path->text().find('[') != std::string::npos) complain("into", "is not a valid path: an array element cannot be written");
    for (const payload_path& other : taken)
        if (other.meets(*path)) complain("into", "would overwrite \"" + other.text() + "\" of another entry, or be nested inside it");
    return taken.emplace_back(*path);
}

result<promises> stateful_factory::promise(std::string_view config, side which, promises inner) const {
    if (const auto wrong = mistakes(config); !wrong.empty()) return wrong.front();
    if (which == publisher_side) inner.flags &= ~std::uint32_t{promises::transactional};  // part of a send may end above it
    return inner;
}

boost::asio::awaitable<result<std::unique_ptr<publisher>>> stateful_factory::wrap(instance_context, std::string, publisher&) {
    co_return failure{status::bad_config, "cannot be used on an output"};
}

}  // namespace mqb::core
