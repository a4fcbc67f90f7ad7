"""Issues signed JWTs as an OIDC server does, and judges MSK tokens by comparing them with those of AWS's signer."""
import base64
import contextlib
import datetime
import http.server
import json
import ssl
import sys
import threading
import time
import urllib.parse
from unittest import mock

from botocore.credentials import Credentials
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import padding, rsa

import servers

sys.path.append(f"{servers.CACHE}/msk-signer")
from aws_msk_iam_sasl_signer import MSKAuthTokenProvider

REGION = "eu-west-1"
AWS_KEYS = {"AKIDLASTING": ("lasting/secret+key", None), "ASIAFIRST": ("first", "session/+= ~?>"), "ASIASECOND": ("second", "other")}


def base64url(data):
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def parts_of(token):
    """The address and the encoded parameters of an MSK token, without the signer's name."""
    url = base64.urlsafe_b64decode(token + "==")
    assert base64url(url) == token
    address, query = url.decode().split("?")
    parameters = dict(pair.split("=") for pair in query.split("&"))
    del parameters["User-Agent"]
    return address, parameters


class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers.get("content-length", 0))).decode()
        status, document = getattr(self.server.authority, "serve_" + self.path[1:])(body, self.headers)
        data = json.dumps(document).encode()
        self.send_response(status)
        self.send_header("content-type", "application/json")
        self.send_header("content-length", str(len(data)))
        self.end_headers()
        self.wfile.write(data)

    def do_GET(self):
        self.do_POST()

    def log_message(self, *_):
        pass


class Authority:
    def __init__(self):
        self.key = rsa.generate_private_key(65537, 2048)
        self.signer_lock = threading.Lock()
        self.reset()

    def reset(self):
        self.secret, self.lifetime, self.is_down, self.role_key = "sesame", 600, False, "ASIAFIRST"
        self.requests, self.extensions, self.accepted_keys = [], set(), set()

    @contextlib.contextmanager
    def serving(self, certificate=None):
        """Yields the URL."""
        with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
            server.authority = self
            if certificate:
                context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
                context.load_cert_chain(certificate)
                server.socket = context.wrap_socket(server.socket, server_side=True)
            threading.Thread(target=server.serve_forever, args=[0.05], daemon=True).start()
            try:
                yield f"{'https://localhost' if certificate else 'http://127.0.0.1'}:{server.server_port}"
            finally:
                server.shutdown()

    def key_set(self):
        modulus = self.key.public_key().public_numbers().n.to_bytes(256, "big")
        return json.dumps({"keys": [{"kty": "RSA", "kid": "test", "alg": "RS256", "n": base64url(modulus), "e": "AQAB"}]})

    def jwt(self, lifetime=600):
        now = int(time.time())
        claims = {"sub": "bridge", "iss": "authority", "aud": "kafka", "iat": now - 60, "exp": now + lifetime}
        parts = {"alg": "RS256", "kid": "test"}, claims
        signed = ".".join(base64url(json.dumps(part).encode()) for part in parts)
        return f"{signed}.{base64url(self.key.sign(signed.encode(), padding.PKCS1v15(), hashes.SHA256()))}"

    def serve_token(self, body, headers):
        if self.is_down:
            return 503, {}
        if headers["authorization"] != "Basic " + base64.b64encode(f"bridge:{self.secret}".encode()).decode():
            return 401, {"error": "invalid_client"}
        self.requests.append(dict(urllib.parse.parse_qsl(body)))
        return 200, {"access_token": self.jwt(self.lifetime), "expires_in": self.lifetime}

    def serve_role(self, *_):
        secret, session = AWS_KEYS[self.role_key]
        expiry = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + 10))
        return 200, {"AccessKeyId": self.role_key, "SecretAccessKey": secret, "Token": session, "Expiration": expiry}

    def serve_extensions(self, body, _):
        self.extensions.add(body)
        return 200, {}

    def serve_msk(self, token, _):
        parameters = parts_of(token)[1]
        key = parameters["X-Amz-Credential"].split("%2F")[0]
        signed_at = datetime.datetime.strptime(parameters["X-Amz-Date"], "%Y%m%dT%H%M%S%z")
        provider = mock.Mock(spec=MSKAuthTokenProvider.CredentialProvider)
        provider.load.return_value = Credentials(key, *AWS_KEYS[key])
        with self.signer_lock, mock.patch("botocore.auth.datetime") as clock:
            clock.datetime.utcnow.return_value = signed_at
            expected = MSKAuthTokenProvider.generate_auth_token_from_credentials_provider(REGION, provider)[0]
        if parts_of(token) != parts_of(expected) or abs(signed_at.timestamp() - time.time()) > 300:
            return 403, {}
        self.accepted_keys.add(key)
        return 200, {}
