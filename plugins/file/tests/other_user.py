"""Runs the host as a user that owns none of the files, as the packaged service does."""

import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest
from typing import Any

import bridge
from routes import Case

NOBODY: dict[str, Any] = {"user": 65534, "group": 65534, "extra_groups": []}


@unittest.skipUnless(os.geteuid() == 0, "only root can start a process as another user")
class OtherUser(Case):
    """The program is copied, because that user may not be able to reach the build directory."""

    programs: pathlib.Path

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.programs = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.programs.chmod(0o755)
        shutil.copy(bridge.BINARY, cls.programs / "mqbridge")
        for plugin in ("file", "sqlite"):
            for path in bridge.PLUGINS.glob(f"libmqb_{plugin}.*"):
                shutil.copy(path, cls.programs)

    def setUp(self) -> None:
        super().setUp()
        self.folder.chmod(0o777)
        self.addCleanup(os.umask, os.umask(0))

    def start(self, *arguments: Any, folder: pathlib.Path | None = None) -> bridge.Running:
        running = bridge.Running(folder or self.folder, arguments, binary=self.programs / "mqbridge", plugins=self.programs, **NOBODY)
        self.addCleanup(running.close)
        return running

    def bridge(self, *arguments: Any) -> subprocess.CompletedProcess[str]:
        command = [self.programs / "mqbridge", *map(str, arguments)]
        environment = bridge.environment() | {"MQB_PLUGIN_PATH": str(self.programs)}
        options = {"stdin": subprocess.DEVNULL, "capture_output": True, "text": True, "timeout": bridge.PATIENCE}
        done = subprocess.run(command, cwd=self.folder, env=environment, check=False, **options, **NOBODY)
        done.stderr = bridge.without_slow_disk(done.stderr)
        return done
