# Images and manifests like those of a release, made without a registry or a container engine.

# pack_image FILE NAME SETTINGS PROGRAM... writes an image that is laid out like that of deploy/Dockerfile.
pack_image() {
  local parts
  parts=$(mktemp -d -p "$WORK")
  mkdir "$parts"/{root,root/data,root/tmp}
  cp "${@:4}" "$parts/root"
  chmod -R a+rX "$parts/root"
  chown 10001:10001 "$parts"/root/{data,tmp}
  tar -C "$parts/root" --numeric-owner -cf "$parts/layer.tar" .
  printf '{"os": "linux", "architecture": "%s", "config": %s, "rootfs": {"type": "layers", "diff_ids": ["sha256:%s"]}}' \
    "$(dpkg --print-architecture)" "$3" "$(sha256sum < "$parts/layer.tar" | cut -d' ' -f1)" > "$parts/config.json"
  printf '[{"Config": "config.json", "RepoTags": ["%s"], "Layers": ["layer.tar"]}]' "$2" > "$parts/manifest.json"
  tar -C "$parts" -cf "$1" manifest.json config.json layer.tar
  rm -r "$parts"
}

# download_release VERSION FROM puts the files of a release into this folder. FROM has the folders bin and manifests.
download_release() {
  local unpacked=$WORK/unpacked-$namespace
  pack_image "stemedb_$1_linux_amd64.oci.tar" "localhost/stemedb:$1" \
    '{"User": "10001:10001", "Env": ["PATH=/"], "Entrypoint": ["/stemedb"], "Cmd": ["serve"]}' "$2"/bin/{stemedb,stemectl}
  mkdir "$unpacked"
  cp -r "$2/manifests" "$unpacked/stemedb"
  sed -i "s/newTag: .*/newTag: $1/" "$unpacked/stemedb/kustomization.yaml"
  cat >> "$unpacked/stemedb/kustomization.yaml" <<END
patches:
  - target: {kind: StatefulSet}
    patch: |
      - {op: remove, path: /spec/template/spec/affinity}
      - {op: replace, path: /spec/template/spec/containers/0/resources/requests, value: {cpu: 50m, memory: 100Mi}}
END
  tar -C "$unpacked" -czf "stemedb_$1_kustomize.tar.gz" stemedb
  rm -r "$unpacked"
}

# skopeo copy oci-archive:FILE docker://NAME gives the image to the only node, as if that had pulled it.
skopeo() {
  ctr --namespace k8s.io images import "${2#oci-archive:}"
  ctr --namespace k8s.io images tag --force "localhost/stemedb:${3##*:}" "${3#docker://}"
}

