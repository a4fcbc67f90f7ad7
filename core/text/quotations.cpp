#include "core/text/quotations.hpp"

#include "sdk/lib/support/quotations.hpp"

namespace mqb::core {

std::string mark_quotations(std::string_view error, std::string_view payload) { return support::mark_quotations(error, payload); }
bool has_quotations(std::string_view text) noexcept { return support::has_quotations(text); }
std::string hide_quotations(std::string_view text) { return support::hide_quotations(text); }
std::string show_quotations(std::string_view text) { return support::show_quotations(text); }

}  // namespace mqb::core
