#include "host/config/variables.hpp"

#include "core/templates/expression_token.hpp"
#include "host/config/absent_values.hpp"
#include "host/config/equivalents.hpp"
#include "host/config/foreign_syntax.hpp"
#include "host/config/near_match.hpp"
#include "host/config/rotated_secrets.hpp"
#include "host/config/secret_file.hpp"
#include "host/config/surface/option_tree.hpp"
#include "host/config/url_password.hpp"

#include <mqb/base/text.hpp>

#include <simdjson.h>

#include <algorithm>
#include <filesystem>
#include <format>
#include <optional>
#include <unordered_map>

namespace mqb::config {

namespace {

bool is_name_start(char c) noexcept { return (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z') || c == '_'; }
bool is_name_part(char c) noexcept { return is_name_start(c) || (c >= '0' && c <= '9'); }

std::string_view name_at(std::string_view text) noexcept {
    if (text.empty() || !is_name_start(text.front())) return {};
    std::size_t n = 1;
    while (n < text.size() && is_name_part(text[n])) ++n;
    return text.substr(0, n);
}

// What stands between the braces.
struct reference {
    std::string_view space;  // "env", "file", another one, or none
    std::string_view name;
    std::optional<std::string_view> standard;
    bool is_valid = true;
};

void split_default(std::string_view rest, reference& into) {
    const std::size_t at = rest.find(":-");
    into.name = rest.substr(0, at);
    if (at != std::string_view::npos) into.standard = rest.substr(at + 2);
    into.is_valid = !into.name.empty() && name_at(into.name).size() == into.name.size();
}

reference read_reference(std::string_view inside) {
    reference out;
    // A token of a template may have blanks around its parts.
    const std::string_view token = inside.substr(std::min(inside.find_first_not_of(' '), inside.size())), space = name_at(token);
    const std::string_view behind = token.substr(std::min(token.find_first_not_of(' ', space.size()), token.size()));
    if (!space.empty() && space != "env" && space != "file" && behind.starts_with(':') && !behind.starts_with(":-"))
        return {space, behind.substr(1), {}, true};
    const std::string_view word = name_at(inside);
    const std::string_view rest = inside.substr(word.size());
    if (!word.empty() && rest.starts_with(':') && !rest.starts_with(":-")) {
        out.space = word;
        if (word == "env") {
            split_default(rest.substr(1), out);
        } else {
            out.name = rest.substr(1);
        }
    } else {
        split_default(inside, out);
    }
    return out;
}

// What to write in place of `text`, whose token `written` is neither a variable nor one of a template.
std::string reference_advice(std::string_view text, std::string_view written, bool may_show_text) {
    const std::string_view name = name_at(written.substr(2));
    if (!name.empty() && std::ranges::none_of(name, base::is_lower) && written.substr(2 + name.size()).starts_with('-'))
        return std::format(R"(write "${{{}:-…}}" for a variable with a default)", name);
    std::string ours = may_show_text ? with_hidden_url_secrets(as_our_template(text)) : std::string{};
    if (ours.empty()) ours = as_our_template(written);
    if (!ours.empty()) return advice_to_write(ours);
    if (written.starts_with("${!")) return R"(write "${payload:FIELD}", "${metadata:KEY}" or "${expr:EXPRESSION}" in place of Bloblang)";
    return R"(write "$${" for a literal "${")";
}

// The key of the option at the path.
std::string_view option_of(std::string_view path) {
    const std::string_view key = path.substr(path.rfind('.') + 1);
    return key == "static" ? "body" : key;
}

class expander {
public:
    expander(const environment& from, findings& to, std::vector<std::string>& secrets, severity of_foreign_syntax)
        : from_(from), to_(to), secrets_(secrets), of_foreign_syntax_(of_foreign_syntax) {}

    node_ptr all(const node_ptr& root, std::string_view path) {
        if (root->what == shape::map)
            for (const char* key : {"env_vars", "envVars"})
                if (const entry* e = root->find(key)) read_own(*e, joined(path, key));
        return value(root, std::string{path}, "");
    }

private:
    // Values of `env_vars` may name variables of the environment, but not each other.
    void read_own(const entry& from, const std::string& at) {
        sources_.push_back(from.value.get());
        if (from.value->what == shape::null) return;
        if (from.value->what != shape::map) return to_.error(from.at, at, "must be a map of names to strings", finding_code::wrong_shape);
        std::vector<std::pair<std::string, node_ptr>> values;
        for (const entry& e : from.value->entries) {
            const std::string path = joined(at, e.key);
            if (name_at(e.key).size() != e.key.size() || e.key.empty()) {
                to_.error(e.at, path, "is not a valid variable name");
            } else if (e.value->what != shape::scalar) {
                to_.error(e.at, path, "must be a string", finding_code::wrong_shape);
            } else {
                values.emplace_back(e.key, scalar(e.value, path));
            }
        }
        for (auto& [name, made] : values) own_.insert_or_assign(name, made);
    }

    node_ptr value(const node_ptr& from, const std::string& path, std::string_view key) {
        if (from->what == shape::null) return from;
        if (from->what == shape::scalar) {
            const bool is_lane = key == "order_by" && from->text == "${lane}";  // a template of its own
            return is_lane || from->text.find('$') == std::string::npos ? from : scalar(from, path);
        }
        if (std::find(sources_.begin(), sources_.end(), from.get()) != sources_.end()) return from;  // read already
        // An alias is expanded once, as it is read once: its findings stand at the anchor.
        if (const auto done = done_.find(from.get()); done != done_.end()) return done->second;
        auto made = std::make_shared<node>(*from);
        bool is_changed = false;
        for (std::size_t i = 0; i < made->items.size(); ++i) {
            node_ptr& item = made->items[i];
            node_ptr after = value(item, path + '[' + std::to_string(i) + ']', "");
            is_changed |= after != item;
            item = std::move(after);
        }
        for (entry& e : made->entries) {
            node_ptr after = value(e.value, joined(path, e.key), e.key);
            is_changed |= after != e.value;
            e.value = std::move(after);
        }
        const node_ptr out = is_changed ? node_ptr{made} : from;
        done_.emplace(from.get(), out);
        return out;
    }

    // One text. It is left as it was after an error.
    node_ptr scalar(const node_ptr& from, const std::string& path) {
        const std::string_view text = from->text;
        written_ = text;
        auto made = std::make_shared<node>(*from);
        made->text.clear();
        bool is_good = true;
        std::size_t at = 0;
        while (at < text.size()) {
            const std::size_t dollar = text.find('$', at);
            made->text += text.substr(at, dollar - at);
            if (dollar == std::string_view::npos) break;
            const std::string_view rest = text.substr(dollar);
            at = dollar + 1;
            if (rest.starts_with("$$")) {
                made->text += '$';
                at = dollar + 2;
            } else if (core::templates::starts_expression_token(rest) && !rest.starts_with("${expr:-")) {
                const std::size_t end = core::templates::token_end(rest);
                if (end == std::string_view::npos) {
                    to_.error(from->at, path, std::string{core::templates::unclosed_expression_token});
                    return from;
                }
                warn_of_variable_in_expression(rest.substr(2, end - 2), *from, path);
                made->text += rest.substr(0, end + 1);
                at = dollar + end + 1;
            } else if (rest.starts_with("${")) {
                const std::size_t end = rest.find('}');
                if (end == std::string_view::npos) {
                    to_.error(from->at, path, "\"${\" has no closing \"}\"; write \"$${\" for a literal \"${\"");
                    return from;
                }
                at = dollar + end + 1;
                const reference named = read_reference(rest.substr(2, end - 2));
                if (may_be_in_password(text, dollar) && would_reveal_password(named, text.substr(0, dollar), text.substr(at)) &&
                    !has_hidden_placeholder(named))
                    is_good = fail(*from, path,
                                   "the password in the URL refers to a variable that is not set; export it, or write a literal $ as %24");
                else
                    is_good &= put(named, rest.substr(0, end + 1), *made, path);
                // The rest of the file is checked as if the advice had been followed.
                if (std::string ours = named.is_valid ? "" : as_our_template(text); !ours.empty())
                    return scalar(with_text(from, std::move(ours)), path);
            } else if (const std::string_view name = name_at(rest.substr(1)); refuse_bare_name(*from, dollar, path) && is_set(name)) {
                is_good &= put({{}, name, {}, true}, rest, *made, path);
                at += name.size();
            } else {
                made->text += '$';
            }
        }
        // The validation cannot tell the text of the file from that of the variables.
        if (is_good && made->is_external && !text.contains("$$")) {
            const std::string_view option = option_of(path);
            report_foreign(*from, path, foreign_template_error(text, {option, true, has_listed_word("secret_key", option)}));
        }
        return is_good ? node_ptr{made} : from;
    }

    // The error about a missing variable names it. That is safe only where it is the whole password, and is spelled as variables are.
    [[nodiscard]] bool would_reveal_password(const reference& what, std::string_view before, std::string_view after) const {
        if (!what.space.empty() || (what.is_valid && (what.standard || is_set(what.name)))) return false;
        const bool is_whole = (before.ends_with(':') && after.starts_with('@')) || before.ends_with("assword=");
        return !is_whole || !what.is_valid || what.name.find_first_of("abcdefghijklmnopqrstuvwxyz") != std::string_view::npos;
    }

    static bool has_hidden_placeholder(const reference& what) {
        absent_value* const absent = what.is_valid ? absent_values::find(std::string{what.name}) : nullptr;
        if (absent != nullptr) absent->is_in_password = true;
        return absent != nullptr;
    }

    // False: an error was told.
    bool put(const reference& what, std::string_view as_written, node& into, const std::string& path) {
        into.is_external |= what.space.empty() || what.space == "env" || what.space == "file";
        if (what.space == "file") return put_file(std::string{what.name}, into, path);
        if (what.space == "meta") {
            into.text.append("${metadata:").append(what.name).append("}");
            return true;
        }
        if (!what.space.empty() && what.space != "env") {
            check_unknown_space(what, into, path);
            into.text += as_written;
            return true;
        }
        if (!what.is_valid && as_written.starts_with("${!") && path.find(".bento.") != std::string::npos)
            return fail(into, path, R"(write "$${!" in place of "${!" to pass an interpolation to Bento)");
        if (!what.is_valid)
            return fail(
                into, path,
                '"' + std::string{as_written} + "\" is not a valid variable reference; " +
                    reference_advice(written_, as_written, !written_.contains('@') && !has_listed_word("secret_key", option_of(path))));
        if (what.standard && what.standard->find("${") != std::string_view::npos)
            return fail(into, path, "the default of a variable cannot contain another variable");
        if (as_written.starts_with("${expr:-") && !is_set("expr"))
            to_.warning(into.at, path, "\"${expr:-\" starts the default of a variable; write \"${expr: -\" for an expression");
        into.is_quoted = true;
        const std::string name{what.name};
        std::string found;
        if (const auto outside = from_.find(what.name); outside != from_.end()) {
            found = outside->second;
            if (!simdjson::validate_utf8(found.data(), found.size()))
                return fail(into, path, "the value of the variable " + name + " is not UTF-8");
        } else if (const auto own = own_.find(name); own != own_.end()) {
            found = own->second->text;
            into.is_secret |= own->second->is_secret;
            if (!found.empty())
                for (const file_span& one : own->second->files) into.files.push_back({one.path, into.text.size() + one.offset, one.size});
        } else if (!what.standard) {
            if (const auto placeholder = absent_values::placeholder_for(name, {path, into.at, into.text}))
                return add(*placeholder, into, path);
            const bool is_in_backticks = std::ranges::count(into.text, '`') % 2 == 1;
            std::string hint =
                is_in_backticks ? "; to read a field in a template string, write \"$" + std::string{as_written} + '"' : near(name);
            const bool may_be_field = hint.empty() && std::ranges::none_of(name, base::is_upper);
            if (hint.empty()) hint = "; export it, or write ${" + name + ":-DEFAULT}";
            if (may_be_field) hint += "; a template reads a field with ${payload:" + name + '}';
            to_.error(into.at, path, "the variable " + name + " is not set and has no default" + hint, finding_code::unset_variable);
            return false;
        }
        return add(found.empty() && what.standard ? std::string{*what.standard} : found, into, path);
    }

    bool put_file(const std::string& name, node& into, const std::string& path) {
        auto at = files_.find(name);
        if (at == files_.end()) {
            at = files_.emplace(name, read_secret_file(name, largest_secret_file)).first;
            if (at->second && !at->second->empty()) secrets_.push_back(*at->second);
            if (at->second) rotated_secrets::of_process().watch(name, *at->second);
        }
        const bool is_mistyped = name.starts_with('~') || name.contains("${");  // no host has such a file
        if (std::error_code denied; !at->second && !is_mistyped && !std::filesystem::exists(name, denied)) {
            if (const auto placeholder = absent_values::placeholder_for("file:" + name, {path, into.at, into.text})) {
                into.is_quoted = true;
                into.is_secret = true;
                return add(*placeholder, into, path);
            }
        }
        if (std::error_code denied; !at->second && name.contains(':') && !std::filesystem::exists(name, denied))
            return fail(into, path,
                        name.substr(0, name.find(':')) +
                            R"( is followed by a key or a default, but "${file:PATH}" gives a whole file; put the value into a file )"
                            R"(of its own, or into a variable and write "${NAME}")");
        if (!at->second) return fail(into, path, at->second.error().text);
        into.is_quoted = true;
        into.is_secret = true;
        into.files.push_back({name, into.text.size(), at->second->size()});
        return add(*at->second, into, path);
    }

    // A few long values that are named often must not fill the memory.
    bool add(std::string_view text, node& into, const std::string& path) {
        if (text.size() > room_)
            return fail(into, path,
                        "the values of variables are larger than " + std::to_string(most_expanded_bytes >> 20) + " MiB together");
        room_ -= text.size();
        into.text += text;
        return true;
    }

    bool fail(const node& at, const std::string& path, std::string text) {
        to_.error(at.at, path, std::move(text));
        return false;
    }

    [[nodiscard]] bool is_set(std::string_view name) const { return from_.contains(name) || own_.contains(std::string{name}); }

    void warn_of_variable_in_expression(std::string_view expression, const node& value, const std::string& path) {
        for (std::size_t at = expression.find("${"); at != std::string_view::npos; at = expression.find("${", at + 2)) {
            const std::string name{name_at(expression.substr(at + 2))};
            if (name.empty() || !is_set(name)) continue;
            return to_.warning(value.at, path,
                               "the variable " + name + " is not expanded inside ${expr:…}; use env(), or put it outside the token");
        }
    }

    void report_foreign(const node& value, const std::string& path, std::string text) {
        if (text.empty() || path.starts_with("env_vars.") || path.starts_with("envVars.")) return;
        if (of_foreign_syntax_ == severity::error)
            to_.error(value.at, path, std::move(text));
        else
            to_.warning(value.at, path, std::move(text));
    }

    // For `${NAME:…}`. The rest is not shown, because it may be a password.
    void check_unknown_space(const reference& what, const node& value, const std::string& path) {
        const std::string_view name = what.space;
        const bool is_token = name == "payload" || name == "metadata" || name == "message" || name == "gen" || name == "expr";
        const bool is_variable = std::ranges::none_of(name, base::is_lower) || is_set(name);
        if (is_token || (!is_variable && !is_listed("secret_store", name))) return;
        std::string text = std::format(R"(the default of a variable follows ":-"; write "${{{0}:-" instead of "${{{0}:")", name);
        if (what.name.starts_with('?')) text = std::format(R"(a variable without a default is always required; write "${{{}}}")", name);
        if (!is_variable)
            text = std::format(R"(the secret store "{}" is not supported; put the secret into a file or a variable, and write {})", name,
                               R"("${file:PATH}" or "${NAME}")");
        if (has_listed_word("free_text", option_of(path))) return to_.warning(value.at, path, std::move(text));
        report_foreign(value, path, text + R"(, or "$${" for a literal "${")");
    }

    // For a `$` without braces. True after an error.
    bool refuse_bare_name(const node& value, std::size_t dollar, const std::string& path) {
        const std::string name{name_at(std::string_view{value.text}.substr(dollar + 1))};
        if (name.empty()) return false;
        const std::size_t errors = to_.error_count();
        if (of_foreign_syntax_ == severity::error)
            report_foreign(value, path, bare_variable_error(value.text, dollar, is_set(name), option_of(path)));
        if (to_.error_count() != errors) return true;
        if (is_set(name))
            to_.warning(value.at, path,
                        "\"$" + name + "\" is not expanded, although " + name + " is set; write \"${" + name + "}\" to use the variable");
        return false;
    }

    std::string near(const std::string& name) const {
        std::vector<std::string> known;
        for (const auto& [other, text] : own_) known.push_back(other);
        for (const auto& [other, text] : from_) known.push_back(other);
        return did_you_mean(name, known);
    }

    const environment& from_;
    findings& to_;
    std::vector<std::string>& secrets_;
    severity of_foreign_syntax_;
    std::string_view written_;  // the text that is being expanded
    std::unordered_map<std::string, node_ptr> own_;
    std::unordered_map<std::string, core::result<std::string>> files_;
    std::vector<const node*> sources_;
    std::size_t room_ = most_expanded_bytes;
    std::unordered_map<const node*, node_ptr> done_;
};

}  // namespace

node_ptr expand_variables(const node_ptr& root, std::string_view path, const environment& from, findings& to,
                          std::vector<std::string>& secrets, severity of_foreign_syntax) {
    return expander{from, to, secrets, of_foreign_syntax}.all(root, path);
}

}  // namespace mqb::config
