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
    unset STEMECTL_CLIENT_FILE AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY # ssh does not pass on the operator's variables
    shift
    eval "$*"
  ) || fail "ssh $*"
}

scp() { # [-r] FILE NODE:
  local node=${*: -1}
  mkdir -p ~/machines/"${node%:}"
  cp "${@:1:$#-1}" ~/machines/"${node%:}"
}

apt-get() {
  [ "$1 $2" = "install -y" ] || fail "no stand-in for apt-get $*"
  mkdir -p bin etc/stemedb var/lib/stemedb
  ln -sf "$(cat "$3")" bin/stemedb
  [ -e etc/stemedb/settings.env ] || sed 's#=/var/#=var/#' "$CHECKOUT/deploy/packaging/linux/settings.env" > etc/stemedb/settings.env
  # `stemedb setup` runs a program, which calls the function below.
  { echo '#!/usr/bin/env bash'; declare -f; echo 'systemctl "$@"'; } > bin/systemctl
  chmod +x bin/systemctl
}

systemctl() {
  case "$*" in
    "show stemedb --property=EnvironmentFiles --value") echo "$PWD/etc/stemedb/settings.env (ignore_errors=no)" ;;
    "enable stemedb") ;;
    "is-active stemedb") runs ;;
    "start stemedb") runs || start_node ;;
    "stop stemedb") if [ -e pid ]; then stop_node TERM 0; fi ;;
    "disable --now stemedb") stop_node TERM 0 ;;
    "restart stemedb")
      if runs; then stop_node TERM 0; fi
      start_node
      ;;
    "reload-or-restart haproxy") reload_balancers ;;
    *) fail "no stand-in for systemctl $*" ;;
  esac
}

runs() { [ -e pid ] && [ ! -e status ]; }

start_node() {
  rm -f status
  : > pid
  touch journal
  local logged
  logged=$(wc -c < journal)
  (
    env -i bash --norc -ac '. etc/stemedb/settings.env; STEMEDB_AUTOPILOT_STABILIZATION_TIME=1s STEMEDB_ACCESS_LOG=false exec bin/stemedb serve' &
    echo $! > pid
    status=0
    wait $! || status=$?
    echo $status > status
  ) < /dev/null >> journal 2>&1 &
  # Until a node has logged its first line, SIGTERM may kill it instead of stopping it in good order.
  until [ -s pid ] && { [ -s status ] || [ "$(wc -c < journal)" -gt "$logged" ]; }; do sleep 0.01; done
}

stop_node() { # SIGNAL EXPECTED_STATUS
  [ ! -e status ] || fail "$PWD: the node had ended by itself"
  kill -"$1" "$(cat pid)"
  until [ -s status ]; do sleep 0.05; done
  [ "$(cat status)" = "$2" ] || fail "$PWD: the node ended with status $(cat status)"
}
