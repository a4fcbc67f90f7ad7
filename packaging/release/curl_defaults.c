/* Replaces curl_easy_init inside the bundle, because libcurl does not use OpenSSL's default paths. */
#include "defaults.h"

#include <curl/curl.h>

CURL *bundle_curl_easy_init(void) {
    CURL *const handle = curl_easy_init();
    if (!handle) return NULL;
    const char *const file = bundle_ca_file();
    const char *const directory = bundle_getenv("SSL_CERT_DIR");
    curl_easy_setopt(handle, CURLOPT_CAINFO, file);
    curl_easy_setopt(handle, CURLOPT_CAPATH, directory);
    curl_easy_setopt(handle, CURLOPT_PROXY_CAINFO, file);
    curl_easy_setopt(handle, CURLOPT_PROXY_CAPATH, directory);
    return handle;
}
