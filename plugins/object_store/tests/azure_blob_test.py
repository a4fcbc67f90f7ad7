"""The object_store endpoint on Azurite, and on a stub for the responses that Azurite cannot give."""

import base64
import gzip
import json
import os
import ssl
import time
import unittest
import urllib.parse
from unittest import mock

import azurite
import bridge
import durable
from aws_stub import Stub
from routes import LONG, Case, file, numbers, route


def setUpModule():
    for name in [name for name in os.environ if name.startswith("AZURE_")]:
        del os.environ[name]


def entry(name, kind="file"):
    properties = "<Last-Modified>Wed, 01 Jan 2020 00:00:00 GMT</Last-Modified><Etag>0x1</Etag><Content-Length>1</Content-Length>"
    return f'<Blob><Name Encoded="true">{name}</Name><Properties>{properties}<ResourceType>{kind}</ResourceType></Properties></Blob>'


class Blobs(durable.Served, Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(azurite.Azurite())

    def through(self, front, side):
        return getattr(self.server, side)(self.name, endpoint_url=self.server.url(port=front.port), request_timeout="1s")

    def signed(self, permission, hours=1):
        return self.server.output(self.name, format="lines", azure={"sas_token": "?" + self.server.signature(permission, hours)})

    def test_microsofts_client_reads_and_writes_the_same_blobs(self):
        self.send(["ours"], self.server.output(self.name + "/a b+ü&=", format="lines", compression="gzip"))
        self.assertEqual(list(map(gzip.decompress, self.server.objects(self.name + "/a b+ü&=").values())), [b"ours\n"])
        self.server.put(self.name + "/a b+ü&=/z %41#?<", "theirs\n")
        self.server.put(self.name + "/a b+ü&=/empty", "")
        self.assertEqual(self.received(self.server.output(self.name + "/a b+ü&=", format="lines", compression="auto")), ["ours", "theirs"])

    @unittest.skipUnless(LONG, "runs in ./dev ci long")
    def test_a_large_blob_is_staged_in_blocks_and_read_in_ranges(self):
        lines = [f"{n:0999}" for n in range(12000)]
        self.send(lines, self.server.output(self.name, format="lines", rolling={"every": "1h"}, part_bytes="5MiB"))
        (key,) = self.server.list_keys(self.name)
        committed, _ = self.server.container.get_blob_client(key).get_block_list()
        self.assertEqual(len({block.id for block in committed}), 3)
        self.assertTrue(self.server.get(key).decode().split() == lines)
        self.assertTrue(self.received(self.server.input(self.name, format="lines")) == lines)

    def test_the_position_can_be_a_blob_and_a_replaced_blob_is_read_again(self):
        source = self.server.input(self.name, format="lines", checkpoint_store=f"az://box/positions/{self.name}")
        for content in ("first", "second"):
            self.server.put(self.name + "/a", content)
            self.assertEqual((self.received(source), self.received(source)), ([content], []))
        self.assertEqual(len(self.server.list_keys(f"positions/{self.name}")), 1)

    def test_positions_make_a_repeat_harmless(self):
        target = self.server.output(self.name, format="lines", name_by="source_position")
        for count, duplicates in ((25, 0), (40, 25)):
            self.write("in", "".join(f"{n}\n" for n in range(count)))
            self.assertEqual(self.drain(file("in", source_metadata=True), target).ledgers()["r"]["duplicate"], duplicates)
            self.assertEqual(b"".join(self.server.objects(self.name).values()).decode().split(), numbers(count))

    def test_a_signature_needs_only_the_permissions_of_its_side(self):
        self.assertEqual(self.check({"static": "x"}, self.signed("w"), "--connect").returncode, 0)
        self.assertEqual(self.server.list_keys(self.name), [])
        self.send(["x"], self.signed("w"))
        self.assertEqual(self.received(self.signed("rl")), ["x"])
        self.assert_fails(self.append(["y"]), self.signed("rl"), "AuthorizationPermissionMismatch")
        self.assertEqual(self.check({"static": "x"}, self.signed("rl"), "--connect").returncode, 1)

    def test_a_refused_login_and_a_missing_container_fail_the_route_and_show_no_secret(self):
        for endpoint, error in (
            (self.signed("rl", hours=-1), "status 403"),
            (self.server.output(self.name, azure={"account": "mqb", "account_key": "S3cr3tAA"}), "status 403"),
            (self.server.output(self.name, azure={"anonymous": True}), "status 403"),
            (self.server.output(self.name, azure={}), "there is no credential"),
            (self.server.output(self.name, url="az://missing"), "az://missing/: .*ContainerNotFound"),
        ):
            with self.subTest(error):
                log = self.drain(endpoint, None, code=1).text
                self.assertRegex(log, error)
                self.assertNotRegex(log, "S3cr3t|sig=")

    @unittest.skipUnless(LONG, "runs in ./dev ci long")
    def test_transfer_takes_the_account_from_the_environment(self):
        address = {"AZURE_STORAGE_ENDPOINT": self.server.url(), "AZURE_ALLOW_HTTP": "true"}
        key = {"AZURE_STORAGE_ACCOUNT_KEY": self.server.key}
        connection = f"BlobEndpoint={self.server.url()};AccountName=mqb;AccountKey={self.server.key}"
        self.write("in", "a\n")
        for container, variables in (
            ("az://box", address | key | {"AZURE_STORAGE_ACCOUNT_NAME": "mqb"}),
            ("abfs://box", address | {"AZURE_STORAGE_SAS_TOKEN": self.server.signature("w")}),
            ("abfss://box@mqb.dfs.localhost", address | key),
            ("azure://box", {"AZURE_STORAGE_CONNECTION_STRING": connection}),
        ):
            with self.subTest(container), mock.patch.dict(os.environ, variables):
                self.transfer("file://in?format=lines", f"{container}/{self.name}?format=lines")
        self.assertEqual(list(self.server.objects(self.name).values()), [b"a\n"] * 4)

    def test_a_key_that_cannot_name_a_blob_is_one_dead_letter(self):
        rows = [json.dumps({"app": app}) for app in ("a\\b", "web", "a/" * 300)]
        running = self.send(rows, self.server.output(self.name, key_prefix="${payload:app}", format="lines"))
        self.assertEqual(["a blob name can have" in error for error in self.errors(running)], [True, True])
        self.assertEqual(list(self.server.objects(self.name).values()), [b'{"app": "web"}\n'])

    @unittest.skipUnless(LONG, "runs in ./dev ci long")
    def test_one_blob_or_a_pattern(self):
        for key in ("a.txt", "a.txt.bak", "b/c.txt"):
            self.server.put(f"{self.name}/{key}", key)
        for name, keys in (("a.txt", ["a.txt"]), ("**/*.txt", ["a.txt", "b/c.txt"])):
            self.assertEqual(self.received(self.server.output(f"{self.name}/{name}", format="lines")), keys)

    def test_check_names_the_wrong_option(self):
        self.assert_refused(
            [
                ("input", {"azure": {"account_key": "a2V5", "token": "t"}}, "set only one of"),
                ("input", {"azure": {"account_key": "no key"}}, "not base64"),
                ("input", {"azure": {"sas_token": "sv=2021"}}, "has no sig="),
                ("input", {"azure": {"token": "t", "client_id": "c"}}, "apply only with client_secret"),
                ("input", {"url": "az://Box"}, "container name"),
                ("input", {"url": "s3://box"}, "applies only to a url that begins with az://"),
                ("input", {"checkpoint_store": "s3://box"}, "same provider"),
                ("output", {"access_key": "k"}, "use the options in azure"),
            ]
        )

    def test_a_hierarchical_listing_with_an_empty_page_and_blobs_that_cannot_be_read(self):
        pages = [entry("a", "directory") + entry("a/1"), "", entry("a-%EF%BF%BF2") + entry("cold") + entry("gone")]
        errors = {"/box/cold": ("BlobArchived", 409), "/box/gone": ("ConditionNotMet", 412)}

        def script(call):
            path, _, query = call.path.partition("?")
            if path in errors:
                return call.reply(f"<Error><Code>{errors[path][0]}</Code></Error>", errors[path][1])
            if not query:
                return call.reply(path[-1])
            page = int(dict(urllib.parse.parse_qsl(query)).get("marker", 0))
            marker = page + 1 if page < 2 else ""
            return call.reply(f"<EnumerationResults><Blobs>{pages[page]}</Blobs><NextMarker>{marker}</NextMarker></EnumerationResults>")

        stub = self.enterContext(Stub(script))
        running = self.drain(self.server.output("", format="lines", endpoint_url=stub.url), file("out"), 1)
        self.assertEqual((self.lines(), self.counts(running)), (["1", "2"], {"source_gaps": 2}))
        self.assertRegex("".join(self.errors(running)), "az://box/cold .*BlobArchived")
        self.assertIn(("/box/a-%EF%BF%BF2", '"0x1"'), [(call.path, call.headers["if-match"]) for call in stub.seen])

    def test_a_restart_between_two_pages_skips_nothing_in_either_order(self):
        def script(call):
            path, _, query = call.path.partition("?")
            if not query:
                return call.reply(path[-1])
            page = int(dict(urllib.parse.parse_qsl(query)).get("marker", 0))
            marker = page + 1 if page + 1 < page_count else ""
            return call.reply(f"<EnumerationResults><Blobs>{pages[page]}</Blobs><NextMarker>{marker}</NextMarker></EnumerationResults>")

        stub = self.enterContext(Stub(script))
        for order, keys in {"hierarchical": ("a/1", "a-2"), "flat": ("a-1", "a/2")}.items():
            pages, runs = list(map(entry, keys)), []
            source = self.server.output("", format="lines", endpoint_url=stub.url, group="c", checkpoint_store=order)
            for run in range(3):
                page_count = 2 if run else 1
                runs.append(self.received(source))
            self.assertEqual(runs, [["1"], ["2"], []], order)

    def test_a_mistyped_name_fails_a_drain(self):
        self.assert_fails(self.server.output("typo.csv.gz", format="csv"), None, "no object at or below az://box/typo.csv.gz")


def access_token(audience="https://storage.azure.com", seconds=3600):
    """Azurite checks the issuer, the audience and the times, but not the signature."""
    now = int(time.time())
    claims = {"iss": "https://sts.windows.net/tenant/", "aud": audience, "iat": now - 600, "nbf": now - 600, "exp": now + seconds}
    parts = ({"alg": "RS256", "typ": "JWT"}, claims, "unsigned")
    return ".".join(base64.urlsafe_b64encode(json.dumps(part).encode()).decode().rstrip("=") for part in parts)


@unittest.skipUnless(LONG, "runs in ./dev ci long")
class OAuth(Case):
    assert_fails = durable.Queue.assert_fails

    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(azurite.Azurite(is_secure=True))

    def setUp(self):
        super().setUp()
        self.forms = []
        authority = self.enterContext(Stub(self.issue))
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.server.folder / "server.both")
        authority.get_request = lambda: (context.wrap_socket(authority.socket.accept()[0], server_side=True), None)
        self.client = {"tenant_id": "tenant", "client_id": "app", "authority_host": f"https://localhost:{authority.server_port}/"}

    def issue(self, call):
        form = dict(urllib.parse.parse_qsl(call.body.decode(), keep_blank_values=True))
        self.forms.append(form)
        if (call.path, form["client_id"], form.get("client_secret", "right")) != ("/tenant/oauth2/v2.0/token", "app", "right"):
            return call.reply({"error": "invalid_client"}, 401)
        return call.reply({"access_token": access_token(form["scope"].removesuffix("/.default")), "expires_in": 1})

    def endpoint(self, **login):
        return self.server.output(self.name, format="lines", azure=login, tls={"ca_file": str(self.server.folder / "ca.pem")})

    def test_a_client_secret_is_exchanged_for_a_token(self):
        self.send(["x"], self.endpoint(client_secret="right", **self.client))
        self.assertEqual(list(self.server.objects(self.name).values()), [b"x\n"])
        self.assert_fails(self.endpoint(client_secret="wrong", **self.client), None, "invalid_client; check tenant_id")

    def test_a_workload_identity_renews_its_token_with_the_current_file(self):
        self.write("identity", "first\n")
        self.until_state(self.host(r=route(self.endpoint(federated_token_file="identity", **self.client), file("out"))))
        self.write("next", "second\n").rename(self.folder / "identity")
        self.until(lambda: self.forms[-1]["client_assertion"] == "second")
        self.server.put(self.name + "/a", "x")
        self.until(lambda: self.lines() == ["x"])

    def test_a_given_token_must_be_current_and_the_server_trusted(self):
        self.server.put(self.name + "/a", "x")
        self.assertEqual(self.received(self.endpoint(token=access_token())), ["x"])
        self.assert_fails(self.endpoint(token=access_token(seconds=-300)), None, "status 403")
        self.assert_fails(self.server.output(self.name), None, "certificate")


if __name__ == "__main__":
    bridge.main()
