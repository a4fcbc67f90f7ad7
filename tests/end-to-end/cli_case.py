"""A base for tests of commands that succeed or are refused."""
import subprocess

import bridge


class CliCase(bridge.Case):
    def succeed(self, *arguments):
        done = self.bridge(*arguments)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done

    def refuse(self, expected, *arguments):
        done = self.bridge(*arguments)
        self.assertEqual(done.returncode, 2, done.stderr)
        self.assertIn(expected, done.stderr)

    def text(self, name):
        return (self.folder / name).read_text()

    def pipe(self, data, *arguments):
        done = subprocess.run([bridge.BINARY, "transfer", *arguments], cwd=self.folder, env=bridge.environment(), input=data, text=True,
                              capture_output=True, timeout=bridge.PATIENCE, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def require_plugin(self, name):
        if not (bridge.PLUGINS / f"libmqb_{name}.so").exists():
            self.skipTest(f"the {name} plugin is not built")


class QuietCase(CliCase):
    def succeed(self, *arguments):
        """The output of a command that succeeds without a warning."""
        done = super().succeed(*arguments)
        self.assertNotIn("warning", done.stderr)
        return done.stdout
