"""The conformance suite on the amqp1 plugin, against each of its servers."""

import subprocess

import amqp1_servers
import bridge
import servers


class Kit(bridge.Case):
    def run_kit(self, kind):
        server = self.enterContext(kind.shared())
        url = server.url(f"{server.username}:{server.password}@127.0.0.1")
        template = (servers.HERE / "../../plugins/amqp1/conformance.json").read_text()
        config = self.write("conformance.json", template.replace("${URL}", url))
        command = [bridge.BINARY, "conformance", bridge.PLUGINS / "libmqb_amqp1.so", "--config", config, "--limit", "90000"]
        result = subprocess.run(command, cwd=self.folder, env=bridge.environment(), stdout=subprocess.PIPE, text=True, check=False)
        print(result.stdout)
        self.assertEqual(result.returncode, 0)
        passed = sum(line.startswith("pass") for line in result.stdout.splitlines())
        self.assertGreaterEqual(passed, 35, "a server that does not work makes cases skip")

    def test_artemis(self):
        self.run_kit(amqp1_servers.Artemis)

    def test_rabbitmq(self):
        self.run_kit(amqp1_servers.Rabbit4)


if __name__ == "__main__":
    bridge.main()
