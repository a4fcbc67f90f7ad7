"""Hosts that share a real PostgreSQL as their state server, and optionally a real etcd."""

import contextlib
import dataclasses
import shutil
import subprocess

import databases
import failover
import operations
import servers


@dataclasses.dataclass
class Host:
    """Its route file is NAME.json, and its state directory NAME.state."""

    name: str
    port: int
    process: subprocess.Popen | None = None

    def routes(self):
        """Empty until the host listens."""
        with contextlib.suppress(OSError):
            return operations.routes_at(self.port)
        return {}

    def status(self, route="r"):
        return self.routes().get(route, {})


class Case(operations.Case):
    """The tests of a class share `postgres`, and each has its own deployment. `shared` holds the settings of all hosts."""

    start_etcd = failover.Case.start_etcd

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.postgres = cls.enterClassContext(databases.Postgres())

    def setUp(self):
        super().setUp()
        self.deployment = self.name
        self.shared = {"state": {"url": self.postgres.url(), "deployment": self.deployment}}
        self.state_options = ("--state-url", self.postgres.url(), "--state-deployment", self.deployment)
        self.settings |= self.shared

    def use_etcd(self, lease_seconds=failover.LEASE_SECONDS):
        self.etcd_port = self.start_etcd()
        self.until(lambda: operations.responds(self.etcd_port, "/health"))
        self.shared["coordinator"] = {"etcd": {"url": f"http://127.0.0.1:{self.etcd_port}"}, "lease_seconds": lease_seconds}

    def add_host(self, name, definitions, **settings):
        host = Host(name, servers.free_port())
        admin = {"metrics_addr": f"127.0.0.1:{host.port}", "token": operations.TOKEN}
        self.settings = self.shared | {"admin": admin} | settings
        self.configure(definitions, f"{name}.json")
        self.restart(host)
        return host

    def restart(self, host):
        host.process = self.launch(f"{host.name}.json", "--state-dir", f"{host.name}.state")

    def destroy(self, host):
        """Kills the host and removes its disk."""
        host.process.kill()
        host.process.wait()
        shutil.rmtree(self.folder / f"{host.name}.state", ignore_errors=True)

    def stored(self):
        """The deployment's state as {table: {key: value}}, read with another client."""
        if self.postgres.sql("SELECT to_regclass('mqb_state')") == [(None,)]:
            return {}
        query = f"SELECT table_name, entry_key, entry_value FROM mqb_state WHERE deployment = '{self.deployment}'"
        tables = {}
        for table, key, value in self.postgres.sql(query + " AND (expires_at IS NULL OR expires_at > now())"):
            tables.setdefault(table, {})[bytes(key)] = bytes(value)
        return tables
