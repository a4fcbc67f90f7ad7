"""SQS on moto, through boto3."""

import json

import databases
import verdict
from endpoint import NO_POSITION, NO_SEQUENCE, SIZE_LIMIT, Endpoint, NotApplicable, key_of


def serve(link):
    return databases.Moto(front=link.port)


def http_response(status, body):
    return f"HTTP/1.1 {status}\r\nConnection: close\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode()


INTERNAL_ERROR = http_response("500 Internal Server Error", '{"__type": "com.amazonaws.sqs#InternalError"}')


class Standard(Endpoint):
    input_row = output_row = "aws: {queue: q}"
    expire = NO_SEQUENCE
    restore = NO_POSITION
    crash_server = server_pid = NotApplicable("a managed service does not restart as a whole, and moto would lose its queues")
    long_faults = ("input_crash_ordered",)
    suffix = ""

    def create(self):
        self.sqs = self.server.client("sqs")
        self.create_queue()
        if "access_key" not in self.cell.secrets:
            self.cell.secrets.update(self.change_login())
            self.cell.save_secrets()

    def create_queue(self):
        timeout = "3" if self.cell.side == "input" else "600"
        self.url = self.server.create_queue(self.name + self.suffix, MaximumMessageSize=str(SIZE_LIMIT), VisibilityTimeout=timeout)

    def output(self):
        service = {"endpoint_url": f"{'https' if self.tls else 'http'}://127.0.0.1:{self.link.port}", "region": "us-east-1"}
        login = {"access_key": self.secret("access_key"), "secret_key": self.secret("secret_key")}
        return {"aws": {"queue": self.name + self.suffix, "concurrency": 2} | service | login | self.tls}

    def input(self):
        return {"aws": self.output()["aws"] | {"wait_time": "1s"}}

    def entry(self, payload):
        return {"Id": str(json.loads(payload)["n"]), "MessageBody": payload}

    def write(self, payloads):
        for first in range(0, len(payloads), 10):
            self.sqs.send_message_batch(QueueUrl=self.url, Entries=[self.entry(payload) for payload in payloads[first : first + 10]])

    def apply_in_part(self):
        """The server has a result for each message of a request."""

    def read(self):
        while messages := self.sqs.receive_message(QueueUrl=self.url, MaxNumberOfMessages=10).get("Messages"):
            self.arrived += [message["Body"] for message in messages]
            receipts = [{"Id": message["MessageId"], "ReceiptHandle": message["ReceiptHandle"]} for message in messages]
            self.sqs.delete_message_batch(QueueUrl=self.url, Entries=receipts)
        return self.arrived

    def recreate(self):
        with self.stalled():
            self.sqs.delete_queue(QueueUrl=self.url)
            self.create_queue()

    def fail_one(self, number):
        """`check` refuses to order a templated queue, so in order the service fails each request that has the message."""
        if self.cell.options["require"]:
            self.failure_needs_witness = True
            has_message = verdict.finder_of([number])
            self.link.intercept = lambda data: INTERNAL_ERROR if has_message(data) else None
        else:
            self.refuses_failing = True
            self.divert(number, "queue", "missing" + self.suffix)

    def fail_all(self):
        return self.link.responding(INTERNAL_ERROR)

    def full(self):
        return self.link.responding(http_response("400 Bad Request", '{"__type": "com.amazonaws.sqs#RequestThrottled"}'))

    def change_login(self):
        iam = self.server.client("iam")
        if "access_key" in self.cell.secrets:
            iam.delete_access_key(UserName="ada", AccessKeyId=self.cell.secrets["access_key"])
        key = iam.create_access_key(UserName="ada")["AccessKey"]
        return {"access_key": key["AccessKeyId"], "secret_key": key["SecretAccessKey"]}


class Fifo(Standard):
    input_row = output_row = "aws: {queue: q.fifo}"
    is_main = True
    long_faults = (
        "input_cut",
        "input_pause",
        "input_recreated_while_stopped",
        "input_replaced_secret",
        "output_cut_ordered",
        "output_full_ordered",
    )
    has_lane_per_key = True
    suffix = ".fifo"

    def entry(self, payload):
        entry = super().entry(payload)
        return entry | {"MessageGroupId": key_of(payload), "MessageDeduplicationId": entry["Id"]}
