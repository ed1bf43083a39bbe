#!/usr/bin/env bash
# haproxy.sh VERSION: unpacks that haproxy, such as 3.2, from Debian's packages into a cache folder, and prints the folder of the
# program. haproxy gets the libraries of its own suite, and apt gets lists of its own, so the machine's packages stay as they are.
set -euo pipefail

version=${1:-}
case $version in
  2.6) suite=bookworm ;;
  3.2) suite=forky ;;
  *)
    echo 'Give the version: 2.6 or 3.2.' >&2
    exit 2
    ;;
esac
folder=${XDG_CACHE_HOME:-$HOME/.cache}/muster/haproxy-$version
mkdir -p "${folder%/*}"
# Several tests may ask at once.
exec 9>"$folder.lock"
flock 9
if [[ ! -x $folder/bin/haproxy ]]; then
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  cd "$work"
  mkdir -p lists/partial archives/partial
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg target=Packages] http://deb.debian.org/debian $suite main" >sources.list
  touch status
  apt=(apt-get -qq -o Acquire::Retries=3 -o APT::Sandbox::User=root -o "Dir::Etc::SourceList=$work/sources.list" -o Dir::Etc::SourceParts=-
    -o "Dir::State=$work" -o "Dir::State::status=$work/status" -o "Dir::Cache=$work")
  "${apt[@]}" update --error-on=any >&2
  "${apt[@]}" install --download-only --no-install-recommends "haproxy=$version.*" >&2 || {
    echo "Cannot download haproxy $version from Debian's $suite. If that suite has moved on, name another in $0." >&2
    exit 1
  }
  for package in archives/{haproxy,lib,zlib}*.deb; do [[ ! -e $package ]] || dpkg -x "$package" root; done
  rm -rf "$folder"
  mkdir -p "$folder"/{bin,haproxy}
  find root -regex '.*/lib/[^/]*-linux-gnu/[^/]*\.so[^/]*' -exec cp --no-dereference --target-directory "$folder/haproxy" {} +
  cp root/usr/sbin/haproxy "$folder/haproxy"
  install /dev/stdin "$folder/bin/haproxy" <<'SCRIPT'
#!/bin/sh
# For a reload, haproxy runs its argv[0] again, which must therefore be this script.
files=${0%/*}/../haproxy
exec "$files"/ld-linux-* --library-path "$files" --argv0 "$0" "$files/haproxy" "$@"
SCRIPT
fi
echo "$folder/bin"
