"""Builds the container image from a staged tree and a few Debian packages, without a container engine or root."""

import hashlib
import json
import shutil
import tempfile
import time
from pathlib import Path

import archives
import notices
from common import files_under, run

PACKAGES = ["busybox", "ca-certificates", "libc-bin", "libc6", "netbase", "tzdata"]
OMITTED = ["usr/share/doc", "usr/share/initramfs-tools", "usr/share/lintian", "usr/share/man", "usr/share/zoneinfo/right", "usr/sbin"]
USER = 999  # the id that the Debian package's user gets in packaging/Containerfile, so that both images can use one volume
STATE = "var/lib/mqbridge"
SYSTEM_FILES = {
    "etc/passwd": f"root:x:0:0::/root:/bin/sh\nmqbridge:x:{USER}:{USER}::/{STATE}:/bin/false\n",
    "etc/group": f"root:x:0:\nmqbridge:x:{USER}:\n",
    "etc/nsswitch.conf": "passwd: files\ngroup: files\nhosts: files dns\n",
}
RUN_CONFIG = {
    "User": f"{USER}:{USER}",  # Kubernetes can verify runAsNonRoot only for a number
    "Env": ["PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", f"MQB_STATE_DIR=/{STATE}"],
    "WorkingDir": f"/{STATE}",
    "Volumes": {f"/{STATE}": {}},
    "Entrypoint": ["mqbridge"],
    "Cmd": ["run", "/etc/mqbridge/routes.yaml"],
}
MEDIA_TYPE = "application/vnd.oci.image."


def unpack_packages(root: Path) -> None:
    libraries = set()
    with tempfile.TemporaryDirectory() as scratch:
        run("apt-get", "download", "-qq", *PACKAGES, cwd=Path(scratch))
        for package in sorted(Path(scratch).iterdir()):
            run("dpkg-deb", "--extract", package, root)
            libraries.add(notices.debian_library(run("dpkg-deb", "--field", package), "image", root))
    notices.add(root / "usr", libraries)


def link_equal_files(directory: Path) -> None:
    originals: dict[str, Path] = {}
    for file in files_under(directory):
        original = originals.setdefault(digest(file.read_bytes()), file)
        if original != file:
            file.unlink()
            file.hardlink_to(original)


def stage(tree: Path, root: Path) -> None:
    """Creates the image's file system. With the prefix /usr, the program also finds plugins under /usr/local."""
    shutil.copytree(tree, root / "usr")
    unpack_packages(root)
    documents = root / "usr" / notices.DOCUMENTS
    kept = documents.rename(root / "notices")
    for name in OMITTED:
        shutil.rmtree(root / name)
    for name in ("dev", "etc/mqbridge", "proc", "root", "run", "sys", "tmp", "usr/local/lib/mqbridge/plugins", "usr/share/doc", STATE):
        (root / name).mkdir(parents=True, exist_ok=True)
    kept.rename(documents)
    link_equal_files(documents)  # packages of one source repeat its licence, which has 2 MB for Boost
    for name, content in SYSTEM_FILES.items():
        (root / name).write_text(content)
    (root / "etc/localtime").symlink_to("/usr/share/zoneinfo/Etc/UTC")
    for command in run(root / "bin/busybox", "--list").split():
        if command != "busybox":
            (root / "bin" / command).symlink_to("busybox")
    (root / "usr/bin/env").symlink_to("/bin/busybox")
    # The build machine's own bundle may contain private authorities.
    certificates = sorted(root.glob("usr/share/ca-certificates/mozilla/*.crt"))
    (root / "etc/ssl/certs/ca-certificates.crt").write_bytes(b"\n".join(file.read_bytes() for file in certificates))


def digest(content: bytes) -> str:
    return f"sha256:{hashlib.sha256(content).hexdigest()}"


def blob_path(content: bytes) -> str:
    return "blobs/" + digest(content).replace(":", "/")


def descriptor(kind: str, content: bytes) -> dict[str, object]:
    return {"mediaType": MEDIA_TYPE + kind, "digest": digest(content), "size": len(content)}


def document(**fields: object) -> bytes:
    return json.dumps(fields).encode()


def write_archive(target: Path, root: Path, version: str) -> None:
    """Writes an OCI archive, which also has the manifest.json of Docker's older format."""
    archives.write_tar(target, root, access={"tmp": (0, 0o1777), STATE: (USER, 0o750)})
    files = target.read_bytes()
    layer = archives.compress(files)
    created = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(archives.TIMESTAMP))
    labels = {"org.opencontainers.image.title": "mqbridge", "org.opencontainers.image.version": version}
    config = document(
        architecture=run("dpkg", "--print-architecture").strip(),
        os="linux",
        created=created,
        config=RUN_CONFIG | {"Labels": labels},
        rootfs={"type": "layers", "diff_ids": [digest(files)]},
        history=[{"created": created, "created_by": "./dev release"}],
    )
    manifest = document(
        schemaVersion=2,
        mediaType=MEDIA_TYPE + "manifest.v1+json",
        config=descriptor("config.v1+json", config),
        layers=[descriptor("layer.v1.tar+gzip", layer)],
    )
    tag = f"mqbridge:{version}"
    names = {"org.opencontainers.image.ref.name": tag, "io.containerd.image.name": f"docker.io/library/{tag}"}
    members = {blob_path(blob): blob for blob in (layer, config, manifest)}
    members["oci-layout"] = document(imageLayoutVersion="1.0.0")
    members["index.json"] = document(schemaVersion=2, manifests=[descriptor("manifest.v1+json", manifest) | {"annotations": names}])
    members["manifest.json"] = json.dumps([{"Config": blob_path(config), "RepoTags": [tag], "Layers": [blob_path(layer)]}]).encode()
    with tempfile.TemporaryDirectory() as layout:
        Path(layout, "blobs/sha256").mkdir(parents=True)
        for name, content in members.items():
            Path(layout, name).write_bytes(content)
        archives.write_tar(target, Path(layout))
