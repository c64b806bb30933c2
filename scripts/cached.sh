# shellcheck shell=bash
# Sourced from the root of the repository by the scripts that build something from pinned versions.

# cached NAME PINS COMMAND... makes .cache/NAME a link to a folder in the user's cache, which all clones
# share. The folder is named after a checksum of the text PINS. Unless an earlier call has completed it,
# COMMAND fills it, with its path as the last argument.
cached() {
  local name=$1 checksum folder
  checksum=$(printf '%s\n' "$(uname -sm)" "$2" | git hash-object --stdin)
  folder=${XDG_CACHE_HOME:-$HOME/.cache}/stemedb/$name-${checksum:0:12}
  shift 2
  mkdir -p "$(dirname "$folder")" "$(dirname ".cache/$name")"
  (
    # Another clone may be filling the folder. macOS has no flock, so it cannot wait for that.
    if command -v flock >/dev/null; then flock 9; fi
    if [ ! -e "$folder/.complete" ]; then
      rm -rf "$folder"
      mkdir "$folder"
      ("$@" "$folder") 9>&-
      # bash 3.2 goes on after a subshell has failed. With || on that line, COMMAND would ignore its own errors.
      [ $? -eq 0 ] || exit 1
      touch "$folder/.complete"
    fi
    if [ "$(readlink ".cache/$name")" != "$folder" ]; then
      rm -rf ".cache/$name"
      ln -s "$folder" ".cache/$name"
    fi
  ) 9>"$folder.lock"
}
