// Keeps the system's certificate authorities out of a connection that names its own.
#pragma once

#include <nats/nats.h>

#include <functional>

namespace mqb::nats {

// Enables TLS and trusts only the authorities in `ca_file`. It must be the first TLS setting of `options`.
[[nodiscard]] natsStatus trust_only(natsOptions* options, const char* ca_file);

// Whether `work` creates a TLS context on this thread, as nats.c does unasked for a server that requires TLS. True if that is unknown.
bool starts_tls(const std::function<void()>& work);

}  // namespace mqb::nats
