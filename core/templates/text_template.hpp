// text_template: a text with `${…}` in it that was compiled: immutable, small to copy, shared by any number of renderers on any threads.
//
//   template := (character | "$${" | "${" token "}")*                 "$${" is the text "${"
//   token    := space [":" selector] ["|" filter]                     blanks around each part say nothing
//   space    := "payload" | "metadata" | "message" | "gen" | "env" | "expr"    another one: the token is text, as it is written
//   filter   := "raw" | "base64"
#pragma once

#include "core/expressions/mistake.hpp"

#include <memory>
#include <string>
#include <string_view>

namespace mqb::core::templates {

// json: what comes from the message is put into a JSON text. Inside of quotes all of it is escaped, outside of them texts are.
// path: the text is the path of a file, whose folders stand in the template. A value is a part of one name: it has no value where it is
// empty, has a `/` or a U+0000, or makes a name `.` or `..`.
// url: values are percent-encoded, and tokens may appear only after the host and port. A value in the path must not be empty.
enum class escaping { none, json, path, url };

// For the value of the schema keyword x-mqb-template.
[[nodiscard]] escaping escaping_named(std::string_view name) noexcept;

// Whether a template starts like a JSON object or array, up to its first string. Without a declared type, such a template is JSON.
[[nodiscard]] bool starts_as_json(std::string_view source) noexcept;

// More is a mistake.
constexpr std::size_t longest_template = 16u << 20;

struct template_code;

class text_template {
public:
    [[nodiscard]] const std::string& source() const noexcept;
    // Whether its text is the same for every message: no token but `${env:…}` is in it.
    [[nodiscard]] bool is_constant() const noexcept;
    // Of a constant one.
    [[nodiscard]] const std::string& constant() const noexcept;
    // Whether something of the message is in it.
    [[nodiscard]] bool reads_message() const noexcept;
    // Whether it has a `${gen:…}` or a function such as `uuid()`, so that the same message may have another text the next time.
    [[nodiscard]] bool generates() const noexcept;

    [[nodiscard]] const template_code& internal() const noexcept { return *code_; }

private:
    explicit text_template(std::shared_ptr<const template_code> c) noexcept : code_(std::move(c)) {}
    static expressions::outcome<text_template> parse(std::string_view source, std::shared_ptr<template_code> made);
    friend expressions::outcome<text_template> compile(std::string_view source, escaping how);
    friend expressions::outcome<text_template> compile_destination(std::string_view source, std::string_view separators,
                                                                   bool takes_any_name);
    std::shared_ptr<const template_code> code_;
};

// Everything that can be known without a message is checked here; `${env:…}` is what the environment says now.
[[nodiscard]] expressions::outcome<text_template> compile(std::string_view source, escaping how = escaping::none);
// For the name of a topic or queue. A token has no value if its text is empty, has a control character, or would begin the name with `$`.
// Nor may the text contain one of `separators`, unless the token has the filter `raw` or is the whole template.
[[nodiscard]] expressions::outcome<text_template> compile_destination(std::string_view source, std::string_view separators);
// With `takes_any_name`, a token that is the whole template may be empty or start with `$`.
[[nodiscard]] expressions::outcome<text_template> compile_destination(std::string_view source, std::string_view separators,
                                                                      bool takes_any_name);

}  // namespace mqb::core::templates
