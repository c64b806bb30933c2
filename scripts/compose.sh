# shellcheck shell=bash
# Sourced from the root of the repository by the scripts that work with docker-compose.yml.

# find_compose sets the array compose to Docker's plugin, or else to the older separate program.
find_compose() {
  if docker compose version >/dev/null 2>&1; then
    compose=(docker compose)
  elif command -v docker-compose >/dev/null; then
    compose=(docker-compose)
  else
    echo "Docker Compose is not installed: neither 'docker compose' nor 'docker-compose' works" >&2
    return 1
  fi
}

# compose_variable NAME prints a variable of docker-compose.yml: from the environment, from .env, or its default.
compose_variable() {
  local value=${!1:-} file
  for file in .env .env.example; do
    if [ -z "$value" ] && [ -f $file ]; then
      value=$(sed -nE "s/[[:space:]]+(#.*)?\$//; s/^(export +)?$1 *= *[\"']?([^\"']*).*/\\2/p" $file | tail -n 1)
    fi
  done
  printf '%s\n' "$value"
}
