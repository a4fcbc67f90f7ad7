"""The ways to log in beside user and password, and the permissions that `check --connect` tries."""
import base64
import binascii
import json
import os
import subprocess
from unittest import mock

from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ed25519

import bridge
import routes
import servers


class NKey:
    """A key of NATS, of the kind O(perator), A(ccount) or U(ser)."""

    def __init__(self, kind):
        def text(data):
            return base64.b32encode(data + binascii.crc_hqx(data, 0).to_bytes(2, "little")).decode().rstrip("=")

        secret, number = os.urandom(32), ord(kind) - ord("A")
        self.key = ed25519.Ed25519PrivateKey.from_private_bytes(secret)
        self.public = text(bytes([number << 3]) + self.key.public_key().public_bytes(serialization.Encoding.Raw, serialization.PublicFormat.Raw))
        self.seed = text(((ord("S") - ord("A")) << 11 | number << 6).to_bytes(2, "big") + secret)

    def token_for(self, other, **claims):
        def text(data):
            return base64.urlsafe_b64encode(data).decode().rstrip("=")

        parts = {"typ": "JWT", "alg": "ed25519-nkey"}, {"iat": 1, "iss": self.public, "sub": other.public, "nats": claims | {"version": 2}}
        signed = ".".join(text(json.dumps(part).encode()) for part in parts)
        return f"{signed}.{text(self.key.sign(signed.encode()))}"


class Access(routes.Case):
    def assert_connects(self, side, error=None, **fields):
        with self.subTest(side=side, **fields):
            endpoint = getattr(self.server, side)(self.name, **fields)
            done = self.check(*((endpoint, None) if side == "input" else ({"static": "x"}, endpoint)), "--connect")
            self.assertEqual(done.returncode, 1 if error else 0, done.stdout + done.stderr)
            self.assertRegex(done.stdout + done.stderr, error or ".")

    def start_kerberos(self):
        """The keytab of kafka/localhost and of ada."""
        address = f"127.0.0.1:{servers.free_port()}"
        config = str(self.write("krb5.conf", f"""[libdefaults]
default_realm = TEST
dns_canonicalize_hostname = false
qualify_shortname = ""
dns_lookup_kdc = false
[realms]
TEST = {{
  kdc = {address}
  kdc_listen = {address}
  kdc_tcp_listen = {address}
  database_name = {self.folder}/principals
  key_stash_file = {self.folder}/stash
}}
"""))
        self.enterContext(mock.patch.dict(os.environ, KRB5_CONFIG=config, KRB5_KDC_PROFILE=config, KRB5CCNAME=f"{self.folder}/tickets",
                                          MQB_KAFKA_JAVA=f"-Djava.security.krb5.conf={config}"))
        subprocess.run(["/usr/sbin/kdb5_util", "create", "-s", "-P", "master"], check=True, capture_output=True)
        commands = "".join(f"addprinc -randkey {name}\nktadd -k {self.folder}/keytab {name}\n" for name in ("kafka/localhost", "ada"))
        subprocess.run(["/usr/sbin/kadmin.local"], input=commands, text=True, check=True, capture_output=True)
        self.addCleanup(self.enterContext(subprocess.Popen(["/usr/sbin/krb5kdc", "-n"], stderr=subprocess.DEVNULL)).kill)
        self.until(lambda: subprocess.run(["kinit", "-kt", self.folder / "keytab", "ada"], capture_output=True).returncode == 0)
        return f"{self.folder}/keytab"

    def test_kafka(self):
        def login(mechanism, **more):
            options = {"security_protocol": "sasl_plaintext", "sasl_mechanism": mechanism} | more
            return {"url": f"localhost:{port}", "producer_options": [[name.replace("_", "."), value] for name, value in options.items()]}

        def allow(*words):
            java = ["java", "-XX:TieredStopAtLevel=1", "-cp", self.server.class_path()]
            subprocess.run([*java, self.server.acl_command, "--bootstrap-server", self.server.url(), "--add",
                            "--allow-principal", "User:bob", *words], check=True, capture_output=True)

        keytab, port, self.server = self.start_kerberos(), servers.free_port(), servers.Kafka()
        (self.server.folder / "extra.conf").write_text(f"""advertised.listeners=PLAINTEXT://{self.server.url()},L://localhost:{port}
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,L:SASL_PLAINTEXT
sasl.enabled.mechanisms=SCRAM-SHA-512,OAUTHBEARER,GSSAPI
sasl.kerberos.service.name=kafka
listener.name.l.scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
listener.name.l.oauthbearer.sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="k";
listener.name.l.gssapi.sasl.jaas.config=com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true keyTab="{keytab}" principal="kafka/localhost";
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users=User:ANONYMOUS;User:ada
""")
        self.server.environ |= {"MQB_KAFKA_LISTENER": f"L://127.0.0.1:{port}", "MQB_KAFKA_SCRAM": "SCRAM-SHA-512=[name=bob,password=sesame]"}
        self.enterContext(self.server)
        self.send(["a"], self.server.output(self.name, **login("OAUTHBEARER", enable_sasl_oauthbearer_unsecure_jwt="true", sasl_oauthbearer_config="principal=ada")))
        self.assertEqual(self.received(self.server.input(self.name, **login("GSSAPI", sasl_kerberos_keytab=keytab, sasl_kerberos_principal="ada"))), ["a"])
        kerberos = login("GSSAPI", sasl_kerberos_keytab=keytab, sasl_kerberos_principal="ada")
        with mock.patch.dict(os.environ, SASL_PATH=str(self.folder)):
            self.assert_connects("input", "libsasl2-modules-gssapi-mit", **kerberos)
        with mock.patch.dict(os.environ, PATH=str(self.folder), KRB5CCNAME=f"{self.folder}/no-tickets"):
            self.assert_connects("input", "needs kinit .Debian: krb5-user", **kerberos)
        bob = login("SCRAM-SHA-512") | {"username": "bob", "password": "sesame", "group": "of-bob"}
        self.assert_connects("input", "Authentication failed", **bob | {"password": "wrong"})
        self.assert_connects("input", "Topic authorization failed", **bob)
        allow("--operation", "Describe", "--topic", self.name, "--group", "of-bob")
        self.assert_connects("input", "Group authorization failed", **bob | {"group": "other"})
        self.assert_connects("input", "Topic authorization failed", **bob)
        allow("--operation", "Read", "--topic", self.name, "--group", "of-bob")
        self.assert_connects("input", **bob)
        self.assertEqual(self.received(self.server.input(self.name, **bob)), ["a"])

    def test_amqp(self):
        self.server = server = self.enterContext(servers.Rabbit("auth_mechanisms.1 = EXTERNAL\nssl_cert_login_from = common_name", is_secure=True))
        login = {"url": server.url("localhost") + "?auth_mechanism=external",
                 "tls": {"ca_file": f"{server.folder}/ca.pem", "cert_file": f"{server.folder}/client.pem", "key_file": f"{server.folder}/client.key"}}
        self.assert_connects("input", "403", **login)
        server.control("add_user", "client", "unused")
        server.control("set_permissions", "client", ".*", "^amq.default$", "^q")
        self.send(["a"], server.output(self.name, **login))
        for side in ("input", "output"):
            self.assert_connects(side, **login)
        self.assert_connects("input", **login | {"url": server.url("localhost"), "sasl_mechanism": "external"})
        self.assert_connects("input", "access to queue 'other'", queue="other", create=True, **login)
        self.assert_connects("output", "access to exchange 'amq.direct'", exchange="amq.direct", **login)
        self.assertEqual(self.received(server.input(self.name, **login)), ["a"])

    def test_nats(self):
        operator, account, user, stranger = map(NKey, "OAUU")
        with servers.Nats(f'authorization {{users: [{{nkey: {user.public}, permissions: {{subscribe: {{deny: secret}}}}}}]}}') as self.server:
            for key, subject, error in ((user, "a", None), (user, "secret", "Permissions Violation"), (stranger, "a", "(?i)authorization")):
                self.assert_connects("input", error, jetstream=False, subject=subject, nkey=user.public, nkey_seed_file=str(self.write("seed", key.seed)))
        limits, system = {"subs": -1, "data": -1, "payload": -1}, NKey("A")
        accounts = {one.public: operator.token_for(one, type="account", limits=limits | {"conn": -1}) for one in (account, system)}
        with servers.Nats(f'operator: "{operator.token_for(operator, type="operator")}"\nsystem_account: {system.public}\n'
                          f"resolver: MEMORY\nresolver_preload: {json.dumps(accounts)}") as self.server:
            for key, error in ((user, None), (stranger, "(?i)authorization")):
                parts = {"NATS USER JWT": account.token_for(user, type="user", **limits), "USER NKEY SEED": key.seed}
                creds = self.write("creds", "".join(f"-----BEGIN {name}-----\n{text}\n------END {name}------\n\n" for name, text in parts.items()))
                self.assert_connects("input", error, jetstream=False, credentials_file=str(creds))


if __name__ == "__main__":
    bridge.main()
