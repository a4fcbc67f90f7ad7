"""Real databases and emulators of AWS on free ports, and how a route file names a queue on each."""

import contextlib
import functools
import json
import os
import shutil
import signal
import sqlite3
import subprocess
import tempfile
import unittest
import warnings

from servers import CACHE, CURRENT, PASSWORD, Server


def current_programs(name):
    """The directory of programs of a server that only `./dev ci current` installs. Other runs skip the test."""
    if not CURRENT:
        raise unittest.SkipTest("runs in ./dev ci current")
    return os.path.realpath(f"{CACHE}/databases/{name}/bin")


class Sql(Server):
    type = "sqlx"

    def __exit__(self, *_):
        private = (self.folder / "private").resolve()
        super().__exit__()
        shutil.rmtree(private, ignore_errors=True)

    def session(self):
        """A DB-API connection that commits each statement."""
        raise NotImplementedError

    def sql(self, *statements):
        """The rows of the last statement."""
        with contextlib.closing(self.session()) as link:
            cursor = link.cursor()
            for statement in statements:
                cursor.execute(statement)
            return [tuple(row) for row in cursor.fetchall()] if cursor.description else []

    def queue(self, name):
        return {"table": name, "delete_after_read": True, "lease": "3s", "create": True}, {"table": name, "columns": None, "create": True}

    def table(self, name, **more):
        return {"sqlx": {"url": self.url(), "table": name} | more}


class Postgres(Sql):
    script, program = "postgres", "psql"
    programs = ""  # their directory, if they are not on the PATH

    def url(self, host="127.0.0.1", port=None, user="mqb"):
        return f"postgres://{user}@{host}:{port or self.front}/postgres"

    def session(self):
        import psycopg2

        link = psycopg2.connect(self.url(port=self.port))
        link.autocommit = True
        return link

    def stop(self, *how):
        """SIGKILL would leave the backends running, and SIGTERM waits for the clients. SIGQUIT is a crash of all of them."""
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            os.kill(int((self.folder / "pid").read_text().split()[0]), signal.SIGQUIT if how else signal.SIGINT)
        super().stop()

    def secured(self):
        self.front = self.port
        return "ssl = on\nssl_cert_file = '../server.pem'\nssl_key_file = '../server.key'\nssl_ca_file = '../ca.pem'\n"

    def add_user(self):
        self.sql(f"CREATE USER ada SUPERUSER PASSWORD '{PASSWORD}'")


class Postgres18(Postgres):
    def __init__(self, *arguments, **options):
        self.programs = current_programs("postgres")
        super().__init__(*arguments, **options)
        self.environ["MQB_POSTGRES_BIN"] = self.programs


class MariaDb(Sql):
    script, program = "mariadb", "mariadbd"

    def url(self, host="127.0.0.1", port=None, user="root"):
        return f"mysql://{user}@{host}:{port or self.front}/mqb"

    def session(self):
        import pymysql

        return pymysql.connect(host="127.0.0.1", port=self.port, user="root", database="mqb", autocommit=True)

    def secured(self):
        self.front = self.port
        return "--ssl-cert=HOME/server.pem --ssl-key=HOME/server.key --ssl-ca=HOME/ca.pem "

    def add_user(self):
        self.sql(f"GRANT ALL ON mqb.* TO ada IDENTIFIED BY '{PASSWORD}' REQUIRE X509")


class MySql(MariaDb):
    script = "mysql"

    def __init__(self, *arguments, **options):
        current_programs("mysql")
        super().__init__(*arguments, **options)

    def add_user(self):
        self.sql(f"CREATE USER ada IDENTIFIED BY '{PASSWORD}' REQUIRE X509", "GRANT ALL ON mqb.* TO ada")


class Local(Server):
    """A file instead of a server."""

    has_socket = False

    def start(self):
        pass

    def stop(self, *_):
        pass


class Sqlite(Local, Sql):
    def url(self, *_, **__):
        return f"sqlite://{self.folder}/data.db"

    def session(self):
        return sqlite3.connect(self.folder / "data.db", 60, isolation_level=None)


class Sled(Local):
    type = "sled"

    def output(self, name, **more):
        return {"sled": {"path": str(self.folder / "queues"), "tree": name} | more}

    def input(self, name, **more):
        return self.output(name, **{"delete_after_read": True} | more)


class Redis(Server):
    type, script, program = "redis_streams", "redis", "redis-server"

    def url(self, host="127.0.0.1", port=None):
        return f"redis://{host}:{port or self.front}"

    def queue(self, name):
        return {"stream": name, "redelivery_timeout": "2s"}, {"stream": name}

    def command(self, *words):
        import redis

        with redis.Redis(port=self.port) as client:
            return client.execute_command(*words)

    def secured(self):
        return f"""tls-port {self.front}
tls-cert-file {self.folder}/server.pem
tls-key-file {self.folder}/server.key
tls-ca-cert-file {self.folder}/ca.pem
user ada on >{PASSWORD} ~* +@all
"""

    def add_user(self):
        pass


class Valkey(Redis):
    def __init__(self, *arguments, **options):
        programs = current_programs("valkey")
        super().__init__(*arguments, **options)
        self.environ["MQB_REDIS_SERVER"] = f"{programs}/valkey-server"


class Aws(Server):
    login = {"access_key": "testkey", "secret_key": "testsecret"}  # noqa: RUF012
    scheme = "http"

    def url(self, host="127.0.0.1", port=None):
        return f"{self.scheme}://{host}:{port or self.front}"

    def service_options(self):
        return {"endpoint_url": self.url("localhost" if self.scheme == "https" else "127.0.0.1"), "region": "us-east-1"} | self.login

    def client(self, service):
        return aws_client(service, self.url(port=self.port), *self.login.values())


@functools.cache
def aws_client(service, url, key, secret):
    import boto3

    warnings.filterwarnings("ignore", "Unverified HTTPS|unclosed")

    return boto3.client(service, "us-east-1", endpoint_url=url, aws_access_key_id=key, aws_secret_access_key=secret, verify=False)


class Minio(Aws):
    type, script, program = "object_store", "minio", "minio"

    def start(self):
        super().start()
        if not (self.folder / "data/bucket").exists():
            self.client("s3").create_bucket(Bucket="bucket")

    def secured(self):
        self.front, self.scheme = self.port, "https"
        (self.folder / "certs").mkdir()
        shutil.copy(self.folder / "server.pem", self.folder / "certs/public.crt")
        shutil.copy(self.folder / "server.key", self.folder / "certs/private.key")
        return ""

    def output(self, name, **more):
        return {self.type: {"url": f"s3://bucket/{name}", "format": "envelope"} | self.service_options() | more}

    def input(self, name, **more):
        saved = {"group": "c", "checkpoint_store": f"file://{self.folder}/{name}.json", "poll_interval": "50ms"}
        return self.output(name, **saved | more)

    def put(self, key, content):
        self.client("s3").put_object(Bucket="bucket", Key=key, Body=content)

    def objects(self, prefix):
        """Their content by key."""
        s3 = self.client("s3")
        listed = s3.list_objects_v2(Bucket="bucket", Prefix=prefix + "/").get("Contents", [])
        contents = {one["Key"][len(prefix) + 1 :]: self.get_listed(one["Key"]) for one in listed}
        return {key: content for key, content in contents.items() if content is not None}

    def get_listed(self, key):
        """None if the object is not there: MinIO can list an upload whose client has just been killed, and then undo it."""
        s3 = self.client("s3")
        try:
            return s3.get_object(Bucket="bucket", Key=key)["Body"].read()
        except s3.exceptions.NoSuchKey:
            return None


class Moto(Aws):
    type, script, program = "aws", "moto", "moto_server"

    def start(self):
        super().start()
        iam = self.client("iam")
        iam.create_user(UserName="ada")
        key = iam.create_access_key(UserName="ada")["AccessKey"]
        policy = {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "*", "Resource": "*"}]}
        iam.put_user_policy(UserName="ada", PolicyName="all", PolicyDocument=json.dumps(policy))
        self.login = {"access_key": key["AccessKeyId"], "secret_key": key["SecretAccessKey"]}

    def create_queue(self, name, **attributes):
        attributes = {"VisibilityTimeout": "3"} | ({"FifoQueue": "true"} if name.endswith(".fifo") else {}) | attributes
        return self.client("sqs").create_queue(QueueName=name, Attributes=attributes)["QueueUrl"]

    def output(self, name, **more):
        if "$" not in name:
            self.create_queue(name)
        return {"aws": {"queue": name} | self.service_options() | more}

    input = output


def standby_of(primary):
    """A PostgreSQL server that is not started yet and will follow `primary`."""
    standby = type(primary)()
    private = tempfile.mkdtemp(dir="/tmp")
    (standby.folder / "private").symlink_to(private)
    backup = os.path.join(primary.programs, "pg_basebackup")
    subprocess.run([backup, "-d", primary.url(), "-D", f"{private}/data", "-R", "-N", "-c", "fast"], check=True)
    if os.geteuid() == 0:
        subprocess.run(["chown", "-R", "postgres", private], check=True)
    return standby
