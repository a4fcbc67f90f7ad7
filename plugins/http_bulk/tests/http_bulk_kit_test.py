"""The conformance suite on the output of http_bulk, against OpenSearch. The suite renders no templates, so it cannot use `action`."""

import subprocess

import bridge
import routes
import search_servers
import servers


class Kit(routes.Case):
    def test_output(self):
        server = self.enterContext(search_servers.OpenSearch.shared())
        server.call("PUT", f"/{self.name}", {"settings": {"translog.durability": "async"}})
        template = (servers.HERE / "../../plugins/http_bulk/conformance.json").read_text()
        config = self.write("conformance.json", template.replace("${URL}", f"{server.url()}/{self.name}"))
        command = [bridge.BINARY, "conformance", bridge.PLUGINS / "libmqb_http_bulk.so", "--config", config, "--limit", "90000"]
        result = subprocess.run(command, cwd=self.folder, env=bridge.environment(), stdout=subprocess.PIPE, text=True, check=False)
        print(result.stdout)
        self.assertEqual(result.returncode, 0)
        self.assertGreaterEqual(sum(line.startswith("pass") for line in result.stdout.splitlines()), 15)
        self.assertTrue(server.documents(self.name))


if __name__ == "__main__":
    bridge.main()
