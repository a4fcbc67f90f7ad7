"""The conformance kit on each plugin of a broker, against its server."""
import subprocess

import bridge
import servers


class Kit(bridge.Case):
    def run_kit(self, kind):
        server = self.enterContext(kind.shared())
        text = (servers.HERE / "../../plugins" / kind.type / "conformance.json").read_text()
        text = text.replace("${CLEAR_QUEUE}", f"{servers.HERE}/start-mqi.sh {server.folder} {server.port}")
        text = text.replace("${STORE}", server.url().replace("/?", "/kit?"))
        config = self.write("conformance.json", text.replace("${URL}", server.url()).replace("${MQBRIDGE}", bridge.BINARY))
        done = subprocess.run([bridge.BINARY, "conformance", bridge.PLUGINS / f"libmqb_{kind.type}.so", "--config", config, "--limit", "90000"],
                              cwd=self.folder, env=bridge.environment(), stdout=subprocess.PIPE, text=True)
        print(done.stdout)
        self.assertEqual(done.returncode, 0)
        self.assertGreaterEqual(sum(line.startswith("pass") for line in done.stdout.splitlines()), 30 if kind is servers.ZeroMq else 35, "a server that does not work makes cases skip")


for one in (*servers.ALL, servers.ZeroMq):
    setattr(Kit, f"test_{one.type}", lambda self, kind=one: self.run_kit(kind))

if __name__ == "__main__":
    bridge.main()
