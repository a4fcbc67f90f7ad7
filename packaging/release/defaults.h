/* Replacements for the functions through which bundled libraries get the paths that Debian compiled into them.

   bundle.py redirects calls to these functions inside the bundle only. The environment does not change, so child processes and an
   application that embeds mqbridge are unaffected. */
#pragma once

/* getenv, with defaults for the variables that locate certificates and modules. */
const char *bundle_getenv(const char *name);

/* X509_get_default_cert_file: SSL_CERT_FILE, or else the system's CA certificates. */
const char *bundle_ca_file(void);
