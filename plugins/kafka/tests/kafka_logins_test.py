"""The logins of managed Kafka services, over TLS on a broker that verifies tokens and ends every session after a few seconds."""
import json
import os
import subprocess
import time
import unittest
from unittest import mock

import bridge
import routes
import servers
from routes import file, numbers, route
from token_authority import AWS_KEYS, REGION, Authority

SECURITY = "org.apache.kafka.common.security"


def properties(**values):
    return {"producer_options": [[name.replace("_", "."), value] for name, value in values.items()]}


class Logins(routes.Case):
    @classmethod
    def setUpClass(cls):
        cls.server, cls.authority = servers.Kafka(), Authority()
        folder = cls.server.folder
        servers.make_certificates(folder)
        cls.ca_file = f"{folder}/ca.pem"
        cls.token_url = cls.enterClassContext(cls.authority.serving(folder / "server.both")) + "/token"
        cls.authority_url = cls.enterClassContext(cls.authority.serving())
        cls.ports = {"JWT": servers.free_port(), "IAM": servers.free_port()}
        listeners = ",".join(f"{name}://localhost:{port}" for name, port in cls.ports.items())
        (folder / "keys.json").write_text(cls.authority.key_set())
        (folder / "extra.conf").write_text(f"""advertised.listeners=PLAINTEXT://{cls.server.url()},{listeners}
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,JWT:SASL_SSL,IAM:SASL_SSL
ssl.keystore.type=PEM
ssl.keystore.location={folder}/server.both
connections.max.reauth.ms=5000
sasl.enabled.mechanisms=OAUTHBEARER
sasl.oauthbearer.jwks.endpoint.url=file:{folder}/keys.json
# The default validator of Kafka 4.1 accepts any signature.
sasl.oauthbearer.jwt.validator.class={SECURITY}.oauthbearer.BrokerJwtValidator
sasl.oauthbearer.expected.audience=kafka
sasl.oauthbearer.expected.issuer=authority
sasl.oauthbearer.clock.skew.seconds=0
listener.name.jwt.sasl.enabled.mechanisms=OAUTHBEARER,SCRAM-SHA-512
listener.name.jwt.scram-sha-512.sasl.jaas.config={SECURITY}.scram.ScramLoginModule required;
listener.name.jwt.oauthbearer.sasl.jaas.config={SECURITY}.oauthbearer.OAuthBearerLoginModule required;
listener.name.jwt.oauthbearer.sasl.server.callback.handler.class={SECURITY}.oauthbearer.OAuthBearerValidatorCallbackHandler
listener.name.iam.oauthbearer.sasl.jaas.config={SECURITY}.oauthbearer.OAuthBearerLoginModule required;
listener.name.iam.oauthbearer.sasl.server.callback.handler.class=RemoteValidator
""")
        jars = servers.Kafka.class_path()
        compiler = ["javac", "-J-XX:TieredStopAtLevel=1", "-proc:none", "-cp", jars, "-d", folder]
        subprocess.run([*compiler, servers.HERE / "RemoteValidator.java"], check=True)
        cls.server.environ |= {
            "MQB_KAFKA_LISTENER": listeners.replace("localhost", "127.0.0.1"),
            "MQB_KAFKA_SCRAM": "SCRAM-SHA-512=[name=ada,password=sesame]",
            "MQB_KAFKA_JAVA": f"-cp {jars}:{folder} -Dvalidator.url={cls.authority_url} "
                              f"-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=file:{folder}/keys.json"}
        cls.enterClassContext(cls.server)

    def setUp(self):
        super().setUp()
        self.authority.reset()
        environment = {name: value for name, value in os.environ.items() if not name.startswith("AWS_")}
        environment |= {"AWS_EC2_METADATA_DISABLED": "true", "AWS_CONFIG_FILE": os.devnull, "AWS_SHARED_CREDENTIALS_FILE": os.devnull}
        self.enterContext(mock.patch.dict(os.environ, environment, clear=True))

    def login(self, listener="JWT", **fields):
        return {"url": f"localhost:{self.ports[listener]}", "tls": {"ca_file": self.ca_file}, "connect_timeout": "30s"} | fields

    def oauth2(self, **fields):
        defaults = {"token_url": self.token_url, "client_id": "bridge", "client_secret": "sesame", "ca_file": self.ca_file}
        return self.login(oauth2=defaults | fields)

    def oidc(self, secret="sesame", url=None):
        return self.login(**properties(
            security_protocol="sasl_ssl", sasl_mechanism="OAUTHBEARER", sasl_oauthbearer_method="oidc", https_ca_location=self.ca_file,
            sasl_oauthbearer_token_endpoint_url=url or self.token_url, sasl_oauthbearer_client_id="bridge",
            sasl_oauthbearer_client_secret=secret))

    def stored(self, topic):
        command = ["kcat", "-Ceq", "-X", "fetch.wait.max.ms=10", "-b", self.server.url(), "-t", topic]
        return subprocess.run(command, capture_output=True, text=True, timeout=bridge.PATIENCE, check=False).stdout.split()

    def assert_round_trip(self, login):
        self.send(numbers(5), self.server.output(self.name, **login))
        self.assert_all(self.stored(self.name), numbers(5))
        self.assert_all(self.received(self.server.input(self.name, **login)), numbers(5))

    def assert_fails(self, login, pattern):
        done = self.check({"static": "x"}, self.server.output(self.name, **login), "--connect")
        self.assertEqual(done.returncode, 1, done.stdout + done.stderr)
        self.assertRegex(done.stdout + done.stderr, pattern)
        self.assertNotIn("hush", done.stdout + done.stderr)

    def assert_passes(self, line):
        self.append([line])
        self.until(lambda: line in self.lines())

    def test_scram(self):
        self.assert_round_trip(self.login(username="ada", password="sesame", **properties(sasl_mechanism="SCRAM-SHA-512")))

    def test_the_option_sasl_mechanism(self):
        self.assert_round_trip(self.login(username="ada", password="sesame", sasl_mechanism="scram-sha-512"))

    def test_the_oidc_properties_of_librdkafka(self):
        self.assert_round_trip(self.oidc())
        self.assert_fails(self.oidc("hush"), "invalid_client")
        unreachable = self.oidc(url=f"https://localhost:{servers.free_port()}/token") | {"connect_timeout": "500ms"}
        running = self.host(r=route(self.append([]), self.server.output(self.name, **unreachable)))
        self.assertTrue(running.wait_for("cannot connect to .*Failed to acquire"), running.text)

    def test_oauth2_also_in_transactions(self):
        login = self.oauth2(scope="read write")
        self.assert_round_trip(login)
        self.assertEqual(self.authority.requests[0], {"grant_type": "client_credentials", "scope": "read write"})
        copy = self.name + "-copy"
        self.drain(self.server.input(self.name, group=copy, **login), self.server.output(copy, **login), require=["exactly_once"])
        self.assert_all(self.stored(copy), numbers(5))
        self.assert_fails(self.oauth2(client_secret="hush"), "oauth2: .*status 401: invalid_client")
        self.assert_fails(self.oauth2(ca_file=f"{self.server.folder}/stranger.pem"), "certificate.*check oauth2.ca_file")

    def test_routes_outlive_their_tokens_a_rotated_secret_and_an_outage_of_the_issuer(self):
        self.authority.lifetime, self.authority.is_down = 6, True
        self.prepare()
        secret, token = self.write("secret", "sesame"), self.folder / "token"
        output = self.server.output(self.name, **self.oauth2(client_secret=f"${{file:{secret}}}"))
        source = self.server.input(self.name, **self.login(token_file=str(token)))
        document = {"writer": route(self.append([]), output), "reader": route(source, file("out"))}
        running = self.start("run", self.write("routes.json", json.dumps({"routes": document})), "--state-dir", "state")
        self.assertTrue(running.wait_for("status 503") and running.wait_for("cannot read .*token"), running.text)
        self.authority.is_down = False
        token.write_text(self.authority.jwt())
        self.assert_passes("first")
        expired_at = time.time() + self.authority.lifetime
        self.authority.secret = "rotated"
        secret.write_text("rotated")
        token.write_text("")
        self.assertTrue(running.wait_for("could not be renewed: token_file: .* is empty"), running.text)
        self.assert_passes("with-the-previous-token")
        token.write_text(self.authority.jwt())
        self.until(lambda: time.time() > expired_at)
        self.assert_passes("last")
        self.stop(running)

    def test_a_token_file(self):
        def login(token):
            return self.login(token_file=str(self.write("token", token)))

        self.assert_round_trip(login(self.authority.jwt() + "\n"))
        self.assert_fails(login(Authority().jwt()), "invalid_token")
        self.assert_fails(login(self.authority.jwt(-10)), "check the token's expiry")
        self.assert_fails(login("Bearer hush"), "must contain only the token")

    def test_msk_tokens_equal_those_of_the_signer_of_aws(self):
        keys = {"region": REGION, "access_key": "AKIDLASTING", "secret_key": AWS_KEYS["AKIDLASTING"][0]}
        self.assert_round_trip(self.login("IAM", msk_iam=keys, sasl_extensions={"logicalCluster": "lkc-1", "identityPoolId": "pool-2"}))
        self.assertEqual(self.authority.extensions, {"{identityPoolId=pool-2, logicalCluster=lkc-1}"})
        self.assert_fails(self.login("IAM", msk_iam=keys | {"secret_key": "hush"}), "invalid_token")
        self.assert_fails(self.login("IAM", msk_iam={}), "set msk_iam.region")
        self.assert_fails(self.login("IAM", msk_iam={"region": REGION}), "no AWS credentials were found")
        os.environ.update(AWS_REGION=REGION, AWS_CONTAINER_CREDENTIALS_FULL_URI=self.authority_url + "/role")
        self.send(["x"], self.server.output(self.name, **self.login("IAM", msk_iam={})))
        self.assertEqual(self.authority.accepted_keys, {"AKIDLASTING", "ASIAFIRST"})

    @unittest.skipUnless(routes.LONG, "runs with MQB_LONG=1")
    def test_msk_sessions_continue_with_renewed_credentials(self):
        os.environ.update(AWS_REGION=REGION, AWS_CONTAINER_CREDENTIALS_FULL_URI=self.authority_url + "/role")
        login = self.login("IAM", msk_iam={})
        self.host(writer=route(self.append([]), self.server.output(self.name, **login)),
                  reader=route(self.server.input(self.name, **login), file("out")))
        self.assert_passes("first")
        self.authority.role_key = "ASIASECOND"
        self.until(lambda: "ASIASECOND" in self.authority.accepted_keys)
        self.assert_passes("last")

    def test_check_refuses_a_login_that_cannot_work(self):
        token = {"token_file": "token"}
        self.assert_refused((side, fields, text) for side in ("input", "output") for fields, text in (
            (properties(security_protocol="SASL_SSL", sasl_mechanisms="OAUTHBEARER"), "needs a token; set oauth2"),
            (properties(security_protocol="sasl_ssl", sasl_mechanism="AWS_MSK_IAM"), "set msk_iam"),
            (properties(security_protocol="sasl_ssl", sasl_mechanism="SCRAM"), '"SCRAM" is unknown'),
            (token | {"msk_iam": {}}, "set only one of"),
            (token | properties(sasl_mechanism="PLAIN"), "remove sasl.mechanism"),
            (token | properties(security_protocol="ssl"), "must be sasl_ssl"),
            (token | self.oidc(), "remove sasl.oauthbearer.method"),
            (token | properties(sasl_oauthbearer_extensions="a=b"), "set sasl_extensions"),
            (token | {"sasl_extensions": {"extension_a": "b"}}, "use only letters"),
            ({"sasl_extensions": {"a": "b"}}, "needs oauth2"),
            ({"msk_iam": {"access_key": "a"}}, "must be set together"),
            (self.oauth2(token_url="localhost/token"), "must begin with https://")))


if __name__ == "__main__":
    bridge.main()
