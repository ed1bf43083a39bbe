#!/usr/bin/env bash
# node.sh VERSION FOLDER: installs the newest Node.js of a version such as 26 or 26.0, and prints the folder of its `node` binary.
#
# The npm package `node` fetches the package of its platform in an install script; asking for that package itself gives the same
# binary also where install scripts are off.
set -euo pipefail

wanted=$1 into=$2
package="node-linux-$(node -p process.arch)"
mkdir -p "$into"
npm install --no-save --no-audit --no-fund --ignore-scripts --prefix "$into" "$package@$wanted" >&2

bin="$into/node_modules/$package/bin"
version=$("$bin/node" --version)
[[ $version == "v$wanted".* ]] || {
  echo "expected Node.js $wanted from $package, got $version" >&2
  exit 1
}
echo "$bin"
