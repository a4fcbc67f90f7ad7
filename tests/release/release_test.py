"""The tarball and the image in MQB_DIST, on bare Debian 12 and 13, on glibc 2.34 alone and under buildah. run.sh starts this."""

import contextlib
import csv
import http.server
import json
import os
import ssl
import subprocess
import tarfile
import tempfile
import threading
import unittest
from pathlib import Path

import bundle
import confluent_kafka.admin
import databases
import elf
import manifests
import portable
import servers
import systems
from common import MACHINE, ROOT, ReleaseError, copy_file, files_under, run

DIST = Path(os.environ["MQB_DIST"])
(TARBALL,) = DIST.glob(f"mqbridge-[0-9]*-linux-{MACHINE}.tar.gz")
(IMAGE,) = DIST.glob(f"*-{MACHINE}.oci.tar")
CA_FILES = {"Debian": "/etc/ssl/certs/ca-certificates.crt", "RHEL": "/etc/pki/tls/certs/ca-bundle.crt", "SUSE": "/etc/ssl/ca-bundle.pem"}
RELEASED = ROOT / "tests/old-plugins/v1"


def file(name, **options):
    return {"file": {"path": f"/scratch/{name}", "format": "lines"} | options}


def from_lines(system, lines):
    (system.work / "in").write_text("".join(f"{line}\n" for line in lines))
    return file("in", resume=False)


@contextlib.contextmanager
def system_file(system, name, content):
    path = system.path(name)
    original = path.read_text() if path.exists() else None
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(content)
    try:
        yield
    finally:
        if original is None:
            path.unlink()
        else:
            path.write_text(original)


class Accepting(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.server.paths.append(self.path)
        self.send_response(200)
        self.end_headers()

    def log_message(self, *_):
        pass


class Release(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        os.umask(0o022)
        cls.scratch = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        systems.copy_debian("bookworm", cls.scratch / "debian12")
        systems.copy_debian("trixie", cls.scratch / "debian13")
        systems.copy_glibc(cls.scratch / "glibc")
        tarballs = [TARBALL, *DIST.glob(f"mqbridge-plugin-*-{MACHINE}.tar.gz")]
        cls.debian12, cls.debian13, cls.glibc = (
            systems.System(cls.scratch / name, *tarballs) for name in ("debian12", "debian13", "glibc")
        )
        cls.image = systems.Container(cls.scratch, IMAGE)
        cls.systems = [cls.debian12, cls.debian13, cls.glibc, cls.image]

    def succeed(self, system, *arguments, **environment):
        result = system.mqbridge(*arguments, **environment)
        self.assertEqual(result.returncode, 0, f"{system}: {result.stdout}{result.stderr}")
        return result.stdout

    def drain(self, system, source, target, *arguments, **route):
        self.succeed(system, "run", system.routes(r={"input": source, "output": target} | route), "--drain", "--strict", *arguments)

    def received(self, system, source, *arguments, **route):
        (system.work / "out").unlink(missing_ok=True)
        self.drain(system, source, file("out"), *arguments, **route)
        return (system.work / "out").read_text().splitlines()

    def assert_uses_system_certificates(self, output, authority):
        check = ["check", "--connect", self.glibc.routes(r={"input": from_lines(self.glibc, []), "output": output})]
        for layout, name in CA_FILES.items():
            with self.subTest(layout), system_file(self.glibc, name, authority.read_text()):
                self.succeed(self.glibc, *check)
        with system_file(self.glibc, CA_FILES["RHEL"], authority.with_name("stranger.pem").read_text()):
            self.succeed(self.glibc, *check, SSL_CERT_FILE=self.glibc.add(authority))
            refused = self.glibc.mqbridge(*check)
        self.assertNotEqual(refused.returncode, 0)
        self.assertRegex(refused.stdout + refused.stderr, "certificate|SSL|TLS")

    def test_every_plugin_loads(self):
        all_plugins = sorted(path.parent.name for path in ROOT.glob("plugins/*/manifest"))
        for system in self.systems:
            self.assertEqual(list(system.root.glob("usr/bin/*cc")), [])
            plugins = json.loads(self.succeed(system, "plugins", "--verify", "--json"))
            expected = manifests.bundled_plugins() if system is self.image else all_plugins
            states = dict.fromkeys(expected, "ok") | dict.fromkeys(["ibmmq", "messageq"], "incomplete")  # without their vendors' clients
            self.assertEqual({plugin["name"]: plugin["state"] for plugin in plugins}, states)
            self.assertEqual(system.mqbridge("plugins").stderr, "")

    def test_plugins_of_the_first_release_run_also_in_an_isolated_route(self):
        options = ["-shared", "-fPIC", "-fvisibility=hidden", f"-I{RELEASED}/include", f"-I{RELEASED}/plugins"]
        run("cc", *options, RELEASED / "plugins/tiny.c", "-o", self.scratch / "libmqb_tiny.so")
        run("c++", "-std=c++20", *options, RELEASED / "plugins/nesting.cpp", "-o", self.scratch / "libmqb_nesting.so")
        for system in self.systems:
            plugins = [f"--plugin={system.add(self.scratch / f'libmqb_{name}.so')}" for name in ("tiny", "nesting")]
            for isolate in (False, True):
                lines = self.received(system, {"nesting": {"from": {"tiny": {"to": 100}}}}, *plugins, isolate=isolate)
                self.assertEqual(lines, [str(number) for number in range(1, 101)])

    def test_kafka_4_with_scram_over_tls_to_postgresql(self):
        kafka = servers.Kafka(
            "sasl.enabled.mechanisms=SCRAM-SHA-512\nlistener.name.safe.ssl.client.auth=none\n"
            "listener.name.safe.scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;",
            is_secure=True,
        )
        kafka.environ["MQB_KAFKA_SCRAM"] = "SCRAM-SHA-512=[name=ada,password=sesame]"
        self.enterContext(kafka)
        postgres = self.enterContext(databases.Postgres())
        rows = [(number, f"größe {number}") for number in range(1000)]
        plaintext = {"bootstrap.servers": kafka.url(port=kafka.port)}
        admin = confluent_kafka.admin.AdminClient(plaintext)
        admin.create_topics([confluent_kafka.admin.NewTopic("orders", 4, 1)])["orders"].result(120)
        producer = confluent_kafka.Producer(plaintext)
        for number, name in rows:
            producer.produce("orders", json.dumps({"id": number, "name": name}))
        self.assertEqual(producer.flush(120), 0)

        login = {"url": kafka.url("localhost"), "username": "ada", "password": "sesame", "tls": {"required": True}}
        login["producer_options"] = [["sasl.mechanism", "SCRAM-SHA-512"]]
        for system in self.systems:
            postgres.sql(f"CREATE TABLE {system} (id int, name text)")
            with system_file(system, CA_FILES["Debian"], (kafka.folder / "ca.pem").read_text()):
                self.drain(system, kafka.input("orders", group=str(system), **login), postgres.table(str(system)))
            self.assertEqual(postgres.sql(f"SELECT id, name FROM {system} ORDER BY id"), rows)
        self.assert_uses_system_certificates(kafka.output("orders", **login), kafka.folder / "ca.pem")

    def test_clients_find_the_ca_certificates(self):
        # MySQL's login also loads the module caching_sha2_password.
        for kind in (
            servers.Nats,
            servers.Mosquitto,
            servers.Rabbit,
            servers.MongoDb,
            databases.Redis,
            databases.Postgres,
            databases.MySql,
        ):
            with self.subTest(kind.__name__), kind(is_secure=True) as server:
                if isinstance(server, databases.Sql):
                    server.add_user()
                identity = self.glibc.add(server.folder / "client.both")
                tls = {"required": True, "cert_file": identity, "key_file": identity}
                output = server.output("orders", url=server.url("localhost"), username="ada", password=servers.PASSWORD, tls=tls)
                self.assert_uses_system_certificates(output, server.folder / "ca.pem")

    def test_libcurl_finds_the_ca_certificates(self):
        servers.make_certificates(self.scratch)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.scratch / "server.both")
        server = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Accepting))
        server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever).start()
        self.addCleanup(server.shutdown)
        url = f"https://localhost:{server.server_port}"
        self.assert_uses_system_certificates({"http": {"url": url}}, self.scratch / "ca.pem")
        server.paths = []
        with system_file(self.glibc, CA_FILES["SUSE"], (self.scratch / "ca.pem").read_text()):
            self.drain(self.glibc, from_lines(self.glibc, ["a"]), {"http": {"url": url}, "steps": [{"otel": {"url": url}}]})
        self.assertEqual(server.paths, ["/", "/v1/traces"])

    def test_kafka_logs_in_with_kerberos(self):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        address = f"127.0.0.1:{servers.free_port()}"
        config = folder / "krb5.conf"
        config.write_text(
            '[libdefaults]\ndefault_realm = TEST\ndns_canonicalize_hostname = false\nqualify_shortname = ""\ndns_lookup_kdc = false\n'
            f"[realms]\nTEST = {{\nkdc = {address}\nkdc_listen = {address}\nkdc_tcp_listen = {address}\n"
            f"database_name = {folder}/principals\nkey_stash_file = {folder}/stash\n}}\n"
        )
        in_realm = ["env", f"KRB5_CONFIG={config}", f"KRB5_KDC_PROFILE={config}"]
        run(*in_realm, "kdb5_util", "create", "-s", "-P", "master")
        for principal in ("ada", "kafka/localhost"):
            run(*in_realm, "kadmin.local", "addprinc", "-randkey", "+requires_preauth", principal)
            run(*in_realm, "kadmin.local", "ktadd", "-k", folder / "keytab", principal)
        self.addCleanup(self.enterContext(subprocess.Popen([*in_realm, "krb5kdc", "-n"], stderr=subprocess.DEVNULL)).kill)
        kafka = servers.Kafka(
            "sasl.enabled.mechanisms=GSSAPI\nsasl.kerberos.service.name=kafka\nlistener.name.safe.ssl.client.auth=none\n"
            "listener.name.safe.gssapi.sasl.jaas.config=com.sun.security.auth.module.Krb5LoginModule required "
            f'useKeyTab=true storeKey=true keyTab="{folder}/keytab" principal="kafka/localhost";',
            is_secure=True,
        )
        kafka.environ["MQB_KAFKA_JAVA"] = f"-Djava.security.krb5.conf={config}"
        self.enterContext(kafka)
        options = {"security.protocol": "sasl_ssl", "sasl.mechanism": "GSSAPI", "sasl.kerberos.min.time.before.relogin": "0"}
        for system in self.systems:
            tls = {"ca_file": system.add(kafka.folder / "ca.pem")}
            output = kafka.output("orders", url=kafka.url("localhost"), tls=tls, producer_options=list(options.items()))
            routes = system.routes(r={"input": from_lines(system, []), "output": output})
            keytab = system.add(folder / "keytab")
            self.succeed(system, "check", "--connect", routes, KRB5_CONFIG=system.add(config), KRB5_CLIENT_KTNAME=keytab)

    def test_openssl_ignores_the_system_configuration_and_loads_bundled_providers(self):
        header = "config_diagnostics = 1\nopenssl_conf = init\n[init]\nproviders = providers\n[on]\nactivate = 1\n[providers]\n"
        name = "/usr/lib/ssl/openssl.cnf"
        digest = ["eval", 'sha256("abc")', "{}"]
        with system_file(self.glibc, name, header + "base = on\n"):
            self.assertIn("ba7816bf", self.succeed(self.glibc, *digest))
            self.assertNotIn("ba7816bf", self.glibc.mqbridge(*digest, OPENSSL_CONF=name).stdout)
        with system_file(self.glibc, name, header + "default = on\nlegacy = on\n"):
            result = self.glibc.mqbridge(*digest, OPENSSL_CONF=name, LD_DEBUG="files")
        self.assertIn("ba7816bf", result.stdout)
        self.assertIn(f"calling init: {systems.PREFIX}/{bundle.LIBRARIES}/ossl-modules/legacy.so", result.stderr)

    def test_a_third_party_plugin_gets_the_openssl_of_the_system(self):
        source = self.scratch / "version.c"
        source.write_text(
            "#include <openssl/crypto.h>\n#include <unistd.h>\n"
            '__attribute__((constructor)) void record(void) { symlink(OpenSSL_version(OPENSSL_VERSION), "/scratch/version"); }\n'
        )
        library = self.scratch / "libmqb_tiny.so"
        run("cc", "-shared", "-fPIC", f"-I{self.debian13.prefix}/include", RELEASED / "plugins/tiny.c", source, "-lcrypto", "-o", library)
        self.assertEqual(self.received(self.debian13, {"tiny": {"to": 1}}, "--plugin", self.debian13.add(library)), ["1"])
        self.assertIn("OpenSSL 3.5", os.readlink(self.debian13.work / "version"))

    def test_the_starter_plugin_builds_with_the_sdk_and_passes_the_conformance_suite(self):
        self.succeed(self.debian13, "new", "plugin", "starter")
        source = self.debian13.work / "starter"
        run("cmake", "-S", source, "-B", source / "build", "-DCMAKE_BUILD_TYPE=None", f"-DCMAKE_PREFIX_PATH={self.debian13.prefix}")
        run("cmake", "--build", source / "build", "--target", "plugin_starter")
        self.succeed(self.debian13, "conformance", "starter/build/libmqb_starter.so", "--config", "starter/conformance.json")

    def test_time_zones_character_sets_and_letter_case(self):
        for system in (self.debian12, self.debian13, self.image):
            self.assertIn("14:05:00+02:00", self.succeed(system, "eval", 'd("2026-03-29T12:05:00Z").tz("Europe/Berlin")', "{}"))
            self.assertIn("ÄЖ", self.succeed(system, "eval", 'upper("äж")', "{}"))
            (system.work / "in").write_text("日本語\n", encoding="shift_jis")
            self.assertEqual(self.received(system, file("in", resume=False, encoding="shift_jis")), ["日本語"])

    def test_the_image_runs_its_default_command_unprivileged(self):
        self.assertEqual(run(*self.image.enter(), "id"), "uid=999(mqbridge) gid=999(mqbridge) groups=999(mqbridge)\n")
        self.image.routes(r={"input": from_lines(self.image, ["a"]), "output": {"file": {"path": "out", "format": "lines"}}})
        copy_file(self.image.work / "routes.json", self.image.path("/etc/mqbridge/routes.yaml"))
        command = " ".join([*self.image.config["Entrypoint"], *self.image.config["Cmd"], "--drain && cat /var/lib/mqbridge/out"])
        self.assertEqual(run(*self.image.enter(), "sh", "-c", command), "a\n")

        volume = self.scratch / "volume"
        volume.mkdir()
        os.chown(volume, 0, 10001)
        volume.chmod(0o2775)
        as_in_helm_chart = ["--user=10001:10001", "--env=MQB_STATE_DIR=/var/lib/mqbridge/state", f"--volume={volume}:/var/lib/mqbridge"]
        self.assertEqual(run(*self.image.enter(*as_in_helm_chart), "sh", "-c", command), "a\n")

    def test_the_image_trusts_the_public_authorities(self):
        context = ssl.create_default_context(cafile=self.image.path(CA_FILES["Debian"]))
        self.assertIn("ISRG Root X1", str(context.get_ca_certs()))
        self.assertEqual(context.cert_store_stats()["x509"], len(files_under(self.image.path("/usr/share/ca-certificates/mozilla"))))

    def test_a_separate_archive_adds_its_plugin_and_libraries(self):
        dist = Path(self.enterContext(tempfile.TemporaryDirectory()))
        portable.build_archives(ROOT / "build/release", dist, "1", ["file"], ["nats"])
        systems.copy_glibc(dist / "root")
        system = systems.System(dist / "root", dist / f"mqbridge-1-linux-{MACHINE}.tar.gz")
        routes = system.routes(r={"input": from_lines(system, []), "output": {"nats": {"url": "nats://127.0.0.1", "subject": "a"}}})
        refused = system.mqbridge("check", routes)
        self.assertIn("mqbridge-plugin-nats", refused.stdout + refused.stderr)
        self.assertEqual(list(system.prefix.rglob("libnats*")), [])
        archive = dist / f"mqbridge-plugin-nats-1-linux-{MACHINE}.tar.gz"
        checksum = Path(f"{archive}.sha256").read_text().split()[0]
        self.succeed(system, "plugins", "install", system.add(archive), "--sha256", checksum, "--to", "plugins")
        self.assertIn("nats", self.succeed(system, "plugins", "--verify", "--plugin-dir", "plugins"))
        self.assertIn("libnats", (dist / f"libraries-1-linux-{MACHINE}.tsv").read_text())

    def test_the_parquet_archive_writes_and_reads_with_its_own_arrow(self):
        rows = self.scratch / "rows.jsonl"
        rows.write_text('{"id":18446744073709551615}\n')
        source = self.glibc.add(rows)
        self.succeed(self.glibc, "transfer", source, f"{source}.parquet", "--drain")
        self.succeed(self.glibc, "transfer", f"{source}.parquet", f"{source}.back.jsonl", "--drain")
        self.assertEqual(self.glibc.path(f"{source}.back.jsonl").read_text(), rows.read_text())
        self.assertEqual(len(list(self.glibc.prefix.rglob("libarrow*"))), 1)
        self.assertTrue((self.glibc.prefix / "lib/mqbridge/plugins/mqbridge-plugin-parquet/licenses/arrow/NOTICE.txt").is_file())
        self.assertEqual(list(self.image.root.rglob("libarrow*")), [])

    def test_a_library_for_a_newer_glibc_is_refused(self):
        (library,) = self.debian12.root.glob("usr/lib/*/libstdc++.so.6")
        with self.assertRaisesRegex(ReleaseError, r"libstdc.* glibc 2\.34.* arc4random \(2\.36\)"):
            elf.check_glibc(library)

    def test_checksums_and_notices_are_complete(self):
        verified = run("sha256sum", "--check", f"SHA256SUMS-{MACHINE}", cwd=DIST).splitlines()
        self.assertEqual(len(verified), len(list(DIST.iterdir())) - 1)
        documents = self.glibc.prefix / "share/doc/mqbridge"
        names = {row["name"] for row in csv.DictReader((documents / "libraries.tsv").read_text().splitlines(), delimiter="\t")}
        self.assertLess({"librdkafka", "libssl3", "libstdcxx", "libsasl2-modules-gssapi-mit", "libcli11-dev", "libmsgpack-cxx-dev"}, names)
        self.assertEqual([name for name in names if not files_under(documents / "licenses" / name)], [])
        (package,) = DIST.glob("mqbridge-plugin-kafka_*.deb")
        self.assertIn("licenses/librdkafka/LICENSES.txt", run("dpkg-deb", "--contents", package))

    def test_sizes(self):
        with tarfile.open(IMAGE) as archive:
            (layer,) = json.load(archive.extractfile("manifest.json"))[0]["Layers"]
            with tarfile.open(fileobj=archive.extractfile(layer)) as files:
                unpacked = sum(member.size for member in files)
        print(f"tarball {TARBALL.stat().st_size / 1e6:.1f} MB, unpacked image {unpacked / 1e6:.1f} MB")
        self.assertLessEqual(TARBALL.stat().st_size, 60e6)
        self.assertLessEqual(unpacked, 150e6)


if __name__ == "__main__":
    unittest.main()
