"""Validates the Kubernetes objects on standard input against their schemas: schemas.py MODULES KIND

Unknown fields are errors. MODULES is the directory of the Go modules that define custom resources. The input must
contain an object of KIND.
"""

import pathlib
import sys
import zipfile

import jsonschema
import kubernetes_validate
import yaml

# The module and file that define each custom resource.
DEFINITIONS = {
    "Certificate": ("cert-manager", "/deploy/crds/cert-manager.io_certificates.yaml"),
    "ServiceMonitor": ("prometheus-operator", "/prometheus-operator-crd/monitoring.coreos.com_servicemonitors.yaml"),
}


def definition(kind, version):
    module, end = DEFINITIONS[kind]
    with zipfile.ZipFile(pathlib.Path(sys.argv[1], module + ".zip")) as sources:
        (path,) = [name for name in sources.namelist() if name.endswith(end)]
        versions = yaml.safe_load(sources.read(path))["spec"]["versions"]
    (schema,) = [v["schema"]["openAPIV3Schema"] for v in versions if v["name"] == version]
    return strict(schema)


def strict(schema):
    """Returns a copy of the schema that rejects unknown fields, which Kubernetes would silently drop."""
    if isinstance(schema, list):
        return [strict(part) for part in schema]
    if not isinstance(schema, dict):
        return schema
    parts = {key: strict(part) for key, part in schema.items()}
    if isinstance(schema.get("properties"), dict) and "type" in schema:
        parts.setdefault("additionalProperties", False)
    return parts


def check(thing):
    if thing["kind"] in DEFINITIONS:
        jsonschema.validate(thing, definition(thing["kind"], thing["apiVersion"].split("/")[1]))
    else:
        kubernetes_validate.validate(thing, kubernetes_validate.latest_version(), strict=True)


things = [thing for thing in yaml.safe_load_all(sys.stdin) if thing]
for thing in things:
    try:
        check(thing)
    except (jsonschema.ValidationError, kubernetes_validate.ValidationError) as e:
        sys.exit(f"{thing['kind']} {thing['metadata']['name']}: {e.message} in {list(e.path)}")
assert sys.argv[2] in [thing["kind"] for thing in things], f"no {sys.argv[2]}"
print(f"valid: {len(things)} objects")
