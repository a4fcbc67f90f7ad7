"""Routes that only environment variables define."""
import os
from unittest import mock

import bridge

ROUTE = {
    "MQB__ROUTES__COPY__INPUT__FILE__PATH": "in.txt",
    "MQB__ROUTES__COPY__OUTPUT__FILE__PATH": "out.txt",
}


class WithoutFiles(bridge.Case):
    def test_variables_need_no_route_file(self):
        self.write("in.txt", "a\nb\n")
        with mock.patch.dict(os.environ, ROUTE):
            checked = self.bridge("check")
            done = self.bridge("run", "--drain")
        self.assertEqual((checked.returncode, done.returncode), (0, 0), checked.stderr + done.stderr)
        self.assertEqual((self.folder / "out.txt").read_text(), "a\nb\n")

    def test_an_error_names_its_variable(self):
        with mock.patch.dict(os.environ, ROUTE | {"MQB__ROUTES__COPY__BATCH_SIZ": "1"}):
            done = self.bridge("run")
        self.assertEqual(done.returncode, 2)
        self.assertIn("MQB__ROUTES__COPY__BATCH_SIZ: ", done.stderr)


if __name__ == "__main__":
    bridge.main()
