// Keeps the payload out of the log (docs/operate/security.md#payloads-in-errors).
//
// The error of a failed message may quote its payload, whether a step, a plugin or a server wrote it. Where the error arises and the
// message is at hand, its quotations get invisible marks. They are part of the text because the steps of plugins pass on only the text.
// The log and the status hide what is marked. Whatever carries the error beside its message, such as a dead letter, removes the marks.
#pragma once

#include <string>
#include <string_view>

namespace mqb::core {

// Marks the parts of `error` that repeat values of `payload`. Field names are not marked, and earlier marks stay.
[[nodiscard]] std::string mark_quotations(std::string_view error, std::string_view payload);

[[nodiscard]] bool has_quotations(std::string_view text) noexcept;
// Replaces each marked part with ***.
[[nodiscard]] std::string hide_quotations(std::string_view text);
// The text as it was before it was marked.
[[nodiscard]] std::string show_quotations(std::string_view text);

}  // namespace mqb::core
