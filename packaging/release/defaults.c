/* Locates the system's CA certificates and the bundled modules. */
#include "defaults.h"

#include <dlfcn.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static const char *const ca_files[] = {
    "/etc/ssl/certs/ca-certificates.crt",                /* Debian, Ubuntu, Arch */
    "/etc/pki/tls/certs/ca-bundle.crt",                  /* RHEL, Amazon Linux */
    "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", /* Fedora */
    "/etc/ssl/ca-bundle.pem",                            /* SUSE */
    "/var/lib/ca-certificates/ca-bundle.pem",
    "/etc/ssl/cert.pem",
    nullptr,
};

/* Directories beside this library; MODULES in bundle.py fills them. */
static struct module_directory {
    const char *variable;
    const char *name;
    char *path;
} module_directories[] = {
    {"OPENSSL_MODULES", "ossl-modules", nullptr},
    {"SASL_PATH", "sasl2", nullptr},
    {"MARIADB_PLUGIN_DIR", "libmariadb3/plugin", nullptr},
    {nullptr, nullptr, nullptr},
};

__attribute__((constructor)) static void locate_modules(void) {
    Dl_info library;
    char base[PATH_MAX];
    if (!dladdr(module_directories, &library) || !realpath(library.dli_fname, base)) return;
    *strrchr(base, '/') = '\0';
    for (struct module_directory *directory = module_directories; directory->variable; ++directory) {
        if (asprintf(&directory->path, "%s/%s", base, directory->name) < 0) directory->path = nullptr;
    }
}

const char *bundle_ca_file(void) {
    const char *const configured = secure_getenv("SSL_CERT_FILE");
    if (configured && *configured) return configured;
    for (const char *const *file = ca_files; *file; ++file) {
        if (access(*file, R_OK) == 0) return *file;
    }
    return ca_files[0];
}

const char *bundle_getenv(const char *name) {
    if (strcmp(name, "SSL_CERT_FILE") == 0) return bundle_ca_file();
    const char *const configured = secure_getenv(name);
    if (configured) return configured;
    if (strcmp(name, "SSL_CERT_DIR") == 0) return "/etc/ssl/certs";
    /* The system's configuration is for another version of OpenSSL, whose providers and algorithms this one may lack. */
    if (strcmp(name, "OPENSSL_CONF") == 0) return "/dev/null";
    for (const struct module_directory *directory = module_directories; directory->variable; ++directory) {
        if (strcmp(name, directory->variable) == 0) return directory->path;
    }
    return nullptr;
}
