#include "core/text/quotations.hpp"

#include <mqb/base/quotations.hpp>

namespace mqb::core {

std::string mark_quotations(std::string_view error, std::string_view payload) { return base::mark_quotations(error, payload); }
bool has_quotations(std::string_view text) noexcept { return base::has_quotations(text); }
std::string hide_quotations(std::string_view text) { return base::hide_quotations(text); }
std::string show_quotations(std::string_view text) { return base::show_quotations(text); }

}  // namespace mqb::core
