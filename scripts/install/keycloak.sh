#!/usr/bin/env bash
# keycloak.sh [failover]: installs the Keycloak that a test signs in at, or that of the failover guide. It needs Java 25, and
# Maven. It keeps Keycloak in a cache folder and prints that.
set -euo pipefail

case ${1:-} in
  '')
    version=26.4.0
    sha256=9fe5f9213ecf83f24b53b27409f3e0f20e10edce36aaa0828778a57c80f07a87
    options=(--db=dev-mem)
    ;;
  failover)
    version=26.7.3
    sha256=77657f30b7e90d70f727712ce1c967f430fd6a5e9f458d32d8c6df0635345f47
    # Keycloak fixes these options when it is built. They come from the guide, so that the test fails if the guide loses one.
    guide=$(dirname "$0")/../../examples/failover/README.md
    mapfile -t options < <(grep -oP '^  - \K--(db|features|health-enabled|metrics-enabled)=\S+' "$guide")
    ;;
  *)
    echo 'Give no argument, or "failover".' >&2
    exit 2
    ;;
esac

# Each version and set of options gets a folder of its own.
folder=${XDG_CACHE_HOME:-$HOME/.cache}/muster/keycloak=$version-$(sha256sum <<<"${options[*]}" | cut -c -8)
if [[ ! -e $folder/complete ]]; then
  for program in java mvn; do
    if ! command -v "$program" >/dev/null; then
      echo "Keycloak needs $program. Install Java 25 and Maven." >&2
      exit 1
    fi
  done
  rm -rf "$folder"
  mkdir -p "$folder"
  cd "$folder"
  archive=keycloak-quarkus-dist-$version.tar.gz
  mvn --batch-mode --quiet org.apache.maven.plugins:maven-dependency-plugin:2.8:copy \
    "-Dartifact=org.keycloak:keycloak-quarkus-dist:$version:tar.gz" -DoutputDirectory=. >&2
  sha256sum --check --quiet <<<"$sha256  $archive" >&2
  tar --extract --gzip --strip-components=1 --file "$archive"
  rm "$archive"
  # Keycloak would look for SSSD on the D-Bus of the machine.
  export DBUS_SYSTEM_BUS_ADDRESS=unix:path=no-bus
  # Otherwise every start does this. The optimising compiler only costs time in a run this short.
  JAVA_OPTS_APPEND='-XX:TieredStopAtLevel=1 -XX:-UseG1GC -XX:+UseSerialGC' bin/kc.sh build "${options[@]}" >&2
  touch complete
fi
echo "$folder"
