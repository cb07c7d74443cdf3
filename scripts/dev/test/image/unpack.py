"""Unpacks and verifies a container image: unpack.py FILE.tar DIR

Checks every digest and size, from the index down to the layers. Writes the root file system to DIR/root. Writes the
environment variables, the separator --, and the command to DIR/run, one item per line.
"""

import gzip
import hashlib
import json
import pathlib
import subprocess
import sys
import tarfile

image, directory = pathlib.Path(sys.argv[1]), pathlib.Path(sys.argv[2])


def blob(descriptor):
    """Verifies the size and digest of the descriptor's blob, and returns its path."""
    algorithm, digest = descriptor["digest"].split(":")
    path = directory / "layout" / "blobs" / algorithm / digest
    content = path.read_bytes()
    assert len(content) == descriptor["size"], f"size of {path}"
    assert hashlib.new(algorithm, content).hexdigest() == digest, f"digest of {path}"
    return path


def document(descriptor, kind):
    assert descriptor["mediaType"] == f"application/vnd.oci.image.{kind}.v1+json", descriptor
    return json.loads(blob(descriptor).read_text())


with tarfile.open(image) as tar:
    tar.extractall(directory / "layout", filter="data")
assert json.loads((directory / "layout/oci-layout").read_text()) == {"imageLayoutVersion": "1.0.0"}
index = json.loads((directory / "layout/index.json").read_text())
(only,) = index["manifests"]
manifest = document(only, "manifest")
config = document(manifest["config"], "config")
assert only["platform"] == {"architecture": config["architecture"], "os": config["os"]}

# The legacy manifest, which older versions of docker load read, must refer to the same blobs.
(docker,) = json.loads((directory / "layout/manifest.json").read_text())
for descriptor, path in zip([manifest["config"], *manifest["layers"]], [docker["Config"], *docker["Layers"]], strict=True):
    assert blob(descriptor) == directory / "layout" / path

(directory / "root").mkdir()
for layer, sum_of_tar in zip(manifest["layers"], config["rootfs"]["diff_ids"], strict=True):
    content = gzip.decompress(blob(layer).read_bytes())
    assert "sha256:" + hashlib.sha256(content).hexdigest() == sum_of_tar
    subprocess.run(["tar", "--extract", "--directory", directory / "root"], input=content, check=True)
    print(f"  a layer of {layer['size'] >> 20} MiB, {len(content) >> 20} MiB unpacked")

run = config["config"]
assert run["User"].split(":")[0] not in ("", "0", "root"), "the image runs as root"
(directory / "run").write_text("\n".join([*run["Env"], "--", *run["Entrypoint"]]) + "\n")
(directory / "user").write_text(run["User"] + "\n")
