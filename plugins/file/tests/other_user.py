"""Runs the host as a user that owns none of the files, as the packaged service does."""

import json
import os
import pathlib
import shutil
import tempfile
import unittest
from typing import Any

import bridge
from routes import Case

NOBODY = 65534


@unittest.skipUnless(os.geteuid() == 0, "only root can start a process as another user")
class OtherUser(Case):
    """The program is copied, because that user may not be able to reach the build directory."""

    programs: pathlib.Path

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.programs = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.programs.chmod(0o755)
        shutil.copy(bridge.BINARY, cls.programs)
        for plugin in ("file", "sqlite"):
            for path in bridge.PLUGINS.glob(f"libmqb_{plugin}.*"):
                shutil.copy(path, cls.programs)

    def setUp(self) -> None:
        super().setUp()
        self.folder.chmod(0o777)
        self.addCleanup(os.umask, os.umask(0o022))

    def shared_directory(self, name: str) -> pathlib.Path:
        path = self.folder / name
        path.mkdir(parents=True)
        path.chmod(0o777)
        return path

    def start_as_other(self, *arguments: Any, folder: pathlib.Path | None = None) -> bridge.Running:
        binary = self.programs / pathlib.Path(bridge.BINARY).name
        identity = {"user": NOBODY, "group": NOBODY, "extra_groups": []}
        running = bridge.Running(folder or self.folder, arguments, binary=binary, plugins=self.programs, **identity)
        self.addCleanup(running.close)
        return running

    def run_as_other(self, *options: str, **routes: Any) -> bridge.Running:
        return self.start_as_other("run", self.write("routes.json", json.dumps({"routes": routes})), *options)
