"""Shared access signatures, and the entities that a token covers."""

import base64
import hmac
import urllib.parse

SAS_TYPE = "servicebus.windows.net:sastoken"
SAS_PREFIX = "SharedAccessSignature "
KEY_NAME = "bridge"


def path_of(address):
    """An address is a path or a URI, and ignores case."""
    return urllib.parse.urlsplit(address or "").path.strip("/").lower()


def covers(scope, path):
    return not scope or f"{path}/".startswith(f"{scope}/")


def signature_of(quoted_resource, expiry, key):
    return base64.b64encode(hmac.digest(key.encode(), f"{quoted_resource}\n{expiry}".encode(), "sha256")).decode()


def sign(resource, expiry, key):
    signature = signature_of(urllib.parse.quote_plus(resource), expiry, key)
    return SAS_PREFIX + urllib.parse.urlencode({"sr": resource, "sig": signature, "se": expiry, "skn": KEY_NAME})


def expiry_of(token, audience, key):
    """None unless the token is signed with the key and covers the audience."""
    if not token.startswith(SAS_PREFIX):
        return None
    fields = dict(pair.split("=", 1) for pair in token.removeprefix(SAS_PREFIX).split("&"))
    resource = urllib.parse.unquote_plus(fields["sr"])
    is_signed = fields["skn"] == KEY_NAME and urllib.parse.unquote_plus(fields["sig"]) == signature_of(fields["sr"], fields["se"], key)
    is_for_namespace = urllib.parse.urlsplit(resource).hostname == "localhost"
    if is_signed and is_for_namespace and covers(path_of(resource), path_of(audience)):
        return int(fields["se"])
    return None
