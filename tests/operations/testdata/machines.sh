# Stand-ins for the machines of docs/operate/operations.md. A machine is a folder in ~/machines,
# and a package is a file that holds the path of the server.

# fail ends the session, even from a subshell or a list in which bash ignores errors.
fail() {
  echo "FAILED: $*" >&2
  kill $$
  exit 1
}
trap 'fail "$BASH_COMMAND"' ERR

ssh() {
  mkdir -p ~/machines/"$1"
  (
    cd ~/machines/"$1" || exit
    PATH=$PWD/bin:$PATH
    shift
    eval "$*"
  ) || fail "ssh $*"
}

scp() { # [-r] FILE NODE:
  local node=${*: -1}
  mkdir -p ~/machines/"${node%:}"
  cp "${@:1:$#-1}" ~/machines/"${node%:}"
}

chgrp() { [ "$1" = stemedb ] && [ -f "$2" ]; }

apt-get() {
  [ "$1 $2" = "install -y" ] || fail "no stand-in for apt-get $*"
  mkdir -p bin etc/stemedb var/lib/stemedb
  ln -sf "$(cat "$3")" bin/stemedb
}

systemctl() {
  case "$*" in
    "start stemedb" | "enable --now stemedb") start_node ;;
    "stop stemedb" | "disable --now stemedb") stop_node TERM 0 ;;
    "restart stemedb") stop_node TERM 0 && (cd && write_claim) && start_node ;; # the others keep serving
    *) fail "no stand-in for systemctl $*" ;;
  esac
}

start_node() {
  local settings
  mapfile -t settings < etc/stemedb/settings.env
  rm -f status
  (
    env -i STEMEDB_AUTOPILOT_STABILIZATION_TIME=1s STEMEDB_ACCESS_LOG=false "${settings[@]}" bin/stemedb serve &
    echo $! > pid
    status=0
    wait $! || status=$?
    echo $status > status
  ) < /dev/null >> journal 2>&1 &
}

stop_node() { # SIGNAL EXPECTED_STATUS
  [ ! -e status ] || fail "$PWD: the node had ended by itself"
  kill -"$1" "$(cat pid)"
  until [ -s status ]; do sleep 0.05; done
  [ "$(cat status)" = "$2" ] || fail "$PWD: the node ended with status $(cat status)"
}
