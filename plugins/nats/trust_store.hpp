// Keeps the system's certificate authorities out of a connection that names its own.
#pragma once

#include <nats/nats.h>

namespace mqb::nats {

// Enables TLS and trusts only the authorities in `ca_file`. It must be the first TLS setting of `options`.
[[nodiscard]] natsStatus trust_only(natsOptions* options, const char* ca_file);

}  // namespace mqb::nats
