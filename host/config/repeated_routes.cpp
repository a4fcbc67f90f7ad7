#include "host/config/repeated_routes.hpp"

#include "host/config/near_match.hpp"
#include "host/config/row_table.hpp"
#include "host/config/row_tokens.hpp"
#include "host/config/variables.hpp"

#include <algorithm>
#include <filesystem>
#include <format>
#include <map>
#include <utility>

namespace mqb::config {

namespace {

constexpr std::string_view for_each_key = "for_each";
constexpr std::uint64_t max_repeated_bytes = 512U << 20U;

void refuse_row_tokens(const node& value, const std::string& path, findings& to) {
    if (has_row_token(value.text))
        to.error(value.at, path,
                 R"(${row:…} works only in the text of a route that has "for_each"; for a named endpoint, set the option beside "ref")");
    for (std::size_t i = 0; i < value.items.size(); ++i) refuse_row_tokens(*value.items[i], std::format("{}[{}]", path, i), to);
    for (const entry& member : value.entries) refuse_row_tokens(*member.value, joined(path, member.key), to);
}

// Makes the route of one row. Values without a token stay shared with the definition.
class row_copier {
public:
    row_copier(const node& row, std::uint64_t& bytes, findings& to) : row_(row), bytes_(bytes), to_(to) {}

    // Null after an error.
    node_ptr copy(const node_ptr& value, const std::string& path) {
        bytes_ += sizeof(node) + value->text.size();
        if (bytes_ > max_repeated_bytes) return refuse({"the repeated routes would need more than 512 MiB; make them smaller"}, {}, path);
        if (value->text.contains("${row.") && !value->text.contains("$${row."))
            return refuse({R"(write "${row:COLUMN}", with a colon)", false}, value->at, path);
        if (value->what == shape::scalar) return has_row_token(value->text) ? copy_text(*value, path) : value;
        node made = *value;
        bool is_changed = false;
        const auto replace = [&](node_ptr& part, const std::string& part_path) {
            node_ptr copied = copy(part, part_path);
            is_changed |= copied != part;
            part = std::move(copied);
            return part != nullptr;
        };
        for (std::size_t i = 0; i < made.items.size(); ++i)
            if (!replace(made.items[i], std::format("{}[{}]", path, i))) return nullptr;
        for (entry& member : made.entries) {
            bytes_ += member.key.size();
            if (has_row_token(member.key)) return refuse({"a row can give a value, but not a key", false}, member.at, path);
            if (!replace(member.value, joined(path, member.key))) return nullptr;
        }
        return is_changed ? std::make_shared<const node>(std::move(made)) : value;
    }

    // An error about the row stands at the row, and names the place of the token.
    node_ptr refuse(const row_fault& fault, position token, const std::string& path) {
        if (fault.is_about_row && token.line != 0)
            to_.error(row_.at, path, std::format("{} (used at {})", fault.text, to_.place_text(token)));
        else
            to_.error(fault.is_about_row ? row_.at : token, path, fault.text);
        return nullptr;
    }

private:
    node_ptr copy_text(const node& value, const std::string& path) {
        auto made = with_row_values(value, row_);
        if (!made) return refuse(made.error(), value.at, path);
        bytes_ += made->text.size();
        return std::make_shared<const node>(std::move(*made));
    }

    const node& row_;
    std::uint64_t& bytes_;
    findings& to_;
};

node_ptr without_for_each(const node& route) {
    auto rest = std::make_shared<node>(route);
    std::erase_if(rest->entries, [](const entry& member) { return member.key == for_each_key; });
    return rest;
}

// Masking finds a secret by its text, which the filter `json` changes.
void add_escaped_secrets(const node& row, std::vector<std::string>& secrets) {
    for (const entry& cell : row.entries) {
        if (!cell.value->is_secret) continue;
        const std::string quoted = row_value_as_json(cell.value->text);
        if (std::string escaped = quoted.substr(1, quoted.size() - 2); escaped != cell.value->text) secrets.push_back(std::move(escaped));
    }
}

void refuse_name_without_rows(const entry& route, findings& to) {
    const std::vector<std::string> wanted{std::string{for_each_key}};
    const std::string path = joined("routes", route.key);
    for (const entry& member : route.value->entries)
        if (const std::string hint = did_you_mean(member.key, wanted); !hint.empty())
            return to.error(member.at, joined(path, member.key), "unknown key" + hint);
    to.error(route.at, path, R"(has ${row:…} in its name, but no rows; add "for_each" with a list or a file)");
}

}  // namespace

node_ptr route_repeater::repeat_routes(const node_ptr& root) {
    if (const entry* const lone = root->find(for_each_key); lone != nullptr && root->find("routes") == nullptr) {
        to_.error(lone->at, for_each_key, R"(needs a route with a name; put the route under "routes", as "NAME-${row:COLUMN}")");
        return nullptr;
    }
    auto out = std::make_shared<node>(*root);
    for (entry& section : out->entries) {
        if (section.key != "routes") {
            refuse_row_tokens(*section.value, section.key, to_);
            continue;
        }
        auto routes = std::make_shared<node>(*section.value);
        for (const entry& route : std::exchange(routes->entries, {})) {
            if (route.value->find(for_each_key) != nullptr) {
                routes->entries.append_range(routes_of(route, *root));
            } else if (has_row_token(route.key)) {
                refuse_name_without_rows(route, to_);
            } else {
                refuse_row_tokens(*route.value, joined("routes", route.key), to_);
                routes->entries.push_back(route);
            }
        }
        section.value = std::move(routes);
    }
    return out;
}

bool route_repeater::is_row_file(const std::string& path) const {
    std::error_code missing;
    return std::ranges::any_of(row_files_, [&](const std::string& file) { return std::filesystem::equivalent(file, path, missing); });
}

// The value of `for_each` is a part of the route file, so it has variables. Null after an error.
node_ptr route_repeater::row_source(const entry& for_each, const std::string& route_path, const node& root) {
    auto scope = std::make_shared<node>(root);
    std::erase_if(scope->entries, [](const entry& member) { return member.key != "env_vars" && member.key != "envVars"; });
    scope->entries.push_back({joined(route_path, for_each.key), for_each.at, for_each.value});
    const std::size_t earlier_errors = to_.error_count();
    const node_ptr source = expand_variables(scope, "", variables_, to_, secrets_)->entries.back().value;
    if (source->what == shape::scalar) row_files_.push_back(source->text);
    return to_.error_count() == earlier_errors ? source : nullptr;
}

std::vector<entry> route_repeater::routes_of(const entry& definition, const node& root) {
    const std::string path = joined("routes", definition.key);
    const node_ptr source = row_source(*definition.value->find(for_each_key), path, root);
    if (!source || routes_ > max_repeated_routes || bytes_ > max_repeated_bytes) return {};
    if (!has_row_token(definition.key)) {
        to_.error(definition.at, path, std::format(R"(needs a name for each row; write "{}-${{row:COLUMN}}")", definition.key));
        return {};
    }
    const auto rows = read_rows(*source, joined(path, for_each_key), to_);
    if (!rows) return {};
    const std::size_t room = max_repeated_routes - routes_;
    routes_ += rows->size();
    if (rows->size() > room) {
        to_.error((*rows)[room]->at, path,
                  std::format("this row exceeds the limit of {} repeated routes; divide the rows between hosts", max_repeated_routes));
        return {};
    }
    const node_ptr body = without_for_each(*definition.value);
    std::map<std::string, position> rows_by_name;
    std::vector<entry> routes;
    for (const node_ptr& row : *rows) {
        add_escaped_secrets(*row, secrets_);
        row_copier copier{*row, bytes_, to_};
        const auto name = route_name_for_row(definition.key, *row);
        node_ptr route = name ? copier.copy(body, path) : copier.refuse(name.error(), definition.at, path);
        if (!route) return {};
        if (const auto [first, is_new] = rows_by_name.emplace(*name, row->at); !is_new) {
            to_.error(row->at, path,
                      std::format(R"(this row and the one at {} both give the route "{}"; remove one, or add a column to the name)",
                                  to_.place_text(first->second), *name));
            return {};
        }
        to_.note_row(*name, row->at);
        routes.push_back({*name, definition.at, std::move(route)});
    }
    return routes;
}

}  // namespace mqb::config
