# shellcheck shell=bash
# Writes an OCI image layout (https://github.com/opencontainers/image-spec) without a container engine. Source this
# file. Blobs are named by their SHA-256, and a descriptor holds a blob's digest, type and size.

readonly OCI=application/vnd.oci.image
GZIP_LEVEL=6

# oci_blob DIR FILE TYPE: moves the file into the blob directory, and prints its descriptor.
oci_blob() {
  local digest size
  digest=$(sha256sum <"$2")
  digest=${digest%% *}
  size=$(stat -c %s "$2")
  mkdir -p "$1/blobs/sha256"
  mv "$2" "$1/blobs/sha256/$digest"
  printf '{"mediaType":"%s","digest":"sha256:%s","size":%s}' "$3" "$digest" "$size"
}

# oci_layer DIR TAR: adds a layer. LAYERS and DIFF_IDS collect its manifest and configuration entries.
LAYERS=()
DIFF_IDS=()
oci_layer() {
  local sum
  sum=$(sha256sum <"$2")
  DIFF_IDS+=("\"sha256:${sum%% *}\"")
  gzip -n "-$GZIP_LEVEL" "$2"
  LAYERS+=("$(oci_blob "$1" "$2.gz" "$OCI.layer.v1.tar+gzip")")
}

commas() {
  local IFS=,
  printf '%s' "$*"
}

# path_of DESCRIPTOR: prints the path of its blob.
path_of() {
  [[ $1 =~ sha256:([0-9a-f]+) ]]
  printf 'blobs/sha256/%s' "${BASH_REMATCH[1]}"
}

# oci_finish DIR NAME TAG ARCHITECTURE CREATED CONFIG: CONFIG is the runtime configuration, as JSON.
oci_finish() {
  local dir=$1 name=$2 tag=$3 config manifest layer paths=()
  printf '{"created":"%s","architecture":"%s","os":"linux","config":%s,"rootfs":{"type":"layers","diff_ids":[%s]}}' \
    "$5" "$4" "$6" "$(commas "${DIFF_IDS[@]}")" >"$dir/new"
  config=$(oci_blob "$dir" "$dir/new" "$OCI.config.v1+json")
  printf '{"schemaVersion":2,"mediaType":"%s","config":%s,"layers":[%s]}' \
    "$OCI.manifest.v1+json" "$config" "$(commas "${LAYERS[@]}")" >"$dir/new"
  manifest=$(oci_blob "$dir" "$dir/new" "$OCI.manifest.v1+json")
  printf '{"schemaVersion":2,"mediaType":"%s","manifests":[%s,"platform":{"architecture":"%s","os":"linux"},"annotations":{"org.opencontainers.image.ref.name":"%s","io.containerd.image.name":"docker.io/library/%s:%s"}}]}' \
    "$OCI.index.v1+json" "${manifest%\}}" "$4" "$tag" "$name" "$tag" >"$dir/index.json"
  printf '{"imageLayoutVersion":"1.0.0"}' >"$dir/oci-layout"
  # The legacy manifest, which docker load needs before version 25.
  for layer in "${LAYERS[@]}"; do
    paths+=("\"$(path_of "$layer")\"")
  done
  printf '[{"Config":"%s","RepoTags":["%s:%s"],"Layers":[%s]}]' \
    "$(path_of "$config")" "$name" "$tag" "$(commas "${paths[@]}")" >"$dir/manifest.json"
}
