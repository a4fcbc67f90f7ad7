// The program's limit on open files: raising it, and noticing that it is too low.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace mqb::host {

// Sets the soft limit to the hard one, less the reserve of base::open_with_reserve. Child processes inherit it, so only commands
// that run routes call this.
void raise_descriptor_limit() noexcept;

// The process is at its limit, or has been close to it. Needs no descriptor.
[[nodiscard]] bool are_descriptors_scarce() noexcept;
[[nodiscard]] bool mentions_descriptor_shortage(std::string_view cause);

// The warning for a host that has run short, with a limit that suits its routes.
[[nodiscard]] std::string descriptor_limit_warning(std::size_t routes);

}  // namespace mqb::host
