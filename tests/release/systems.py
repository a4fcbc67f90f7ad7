"""Root directories without a compiler, in which the files of a release run as an unprivileged user."""

import json
import os
import shutil
import subprocess
from pathlib import Path

from common import CACHE, MACHINE, run

PREFIX = "/opt/my bridge"
# Mounts and processes end with the namespace.
ENTER = 'mount -t proc proc "$0/proc" && mount --rbind /dev "$0/dev" && exec env -i "$@"'


def cached(name, create):
    directory = CACHE / "roots" / name
    marker = directory.with_name(f"{name}.done")
    if not marker.exists():
        shutil.rmtree(directory, ignore_errors=True)
        directory.parent.mkdir(parents=True, exist_ok=True)
        create(directory)
        marker.touch()
    return directory


def copy_debian(suite, root):
    def create(directory):
        run("mmdebstrap", "--quiet", "--variant=minbase", "--include=ca-certificates", suite, directory)

    run("cp", "-a", cached(suite, create), root)


def copy_glibc(root):
    """Nothing but the glibc 2.34 of Enterprise Linux 9, from conda-forge's sysroot."""

    def create(directory):
        package = f"sysroot_linux-{MACHINE.removeprefix('x86_')}=2.34"
        run("micromamba", "create", "--yes", "--no-deps", "--prefix", directory, "--channel", "conda-forge", package)

    sysroot = cached("glibc", create) / f"{MACHINE}-conda-linux-gnu/sysroot"
    (root / "lib64").mkdir(parents=True)
    (root / "lib").symlink_to("lib64")
    for library in sysroot.glob("lib*/*.so.[0-9]"):
        shutil.copy(library, root / "lib64")


class System:
    """The program runs through a symbolic link, in /scratch."""

    def __init__(self, root, *tarballs):
        self.root = root
        root.chmod(0o755)
        self.work = root / "scratch"
        self.prefix = self.path(PREFIX)
        for name in (PREFIX, "dev", "etc", "proc", "tmp", "usr/local/bin", "scratch"):
            self.path(name).mkdir(parents=True, exist_ok=True)
        self.path("tmp").chmod(0o1777)
        os.chown(self.work, 999, 999)
        self.path("etc/hosts").write_text("127.0.0.1 localhost\n")
        self.path("usr/local/bin/mqbridge").symlink_to(f"{PREFIX}/bin/mqbridge")
        for tarball in tarballs:
            self.unpack(tarball)

    def __repr__(self):
        return self.root.name

    def path(self, name):
        return self.root / name.lstrip("/")

    def unpack(self, tarball):
        if tarball.name.startswith("mqbridge-plugin-"):
            run("tar", "-xf", tarball, "-C", self.prefix / "lib/mqbridge/plugins")
        else:
            run("tar", "-xf", tarball, "-C", self.prefix, "--strip-components=1")

    def command(self, variables):
        namespace = ["unshare", "--mount", "--pid", "--fork", "--kill-child", "sh", "-c", ENTER, self.root]
        user = [shutil.which("unshare"), "--root", self.root, "--wd=/scratch", "--setuid=999", "--setgid=999"]
        return [*namespace, "MQB_STATE_DIR=/scratch/state", *variables, *user, "/usr/local/bin/mqbridge"]

    def mqbridge(self, *arguments, **environment):
        command = self.command([f"{name}={value}" for name, value in environment.items()])
        return subprocess.run([*command, *arguments], stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=300, check=False)

    def add(self, file):
        """Copies a file of this machine to /scratch, and returns its path there."""
        run("install", "--owner=999", "--mode=600", file, self.work)
        return f"/scratch/{file.name}"

    def routes(self, **routes):
        (self.work / "routes.json").write_text(json.dumps({"routes": routes}))
        return "/scratch/routes.json"


class Container(System):
    """The image under buildah, which applies its user, environment and working directory."""

    def __init__(self, directory, archive):
        self.buildah = ["buildah", "--root", directory / "store", "--runroot", directory / "run", "--storage-driver", "vfs"]
        self.name = run(*self.buildah, "from", "--quiet", f"oci-archive:{archive}").strip()
        self.config = json.loads(run(*self.buildah, "inspect", self.name))["OCIv1"]["config"]
        self.root = Path(run(*self.buildah, "mount", self.name).strip())
        self.work = self.root / "scratch"
        self.work.mkdir()
        os.chown(self.work, 999, 999)

    def __repr__(self):
        return "image"

    def enter(self, *options):
        return [*self.buildah, "run", "--isolation", "chroot", *options, self.name, "--"]

    def command(self, variables):
        return [*self.enter(*(f"--env={variable}" for variable in variables)), *self.config["Entrypoint"]]
