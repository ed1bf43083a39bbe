#!/usr/bin/env bash
# build-images.sh FOLDER: writes the images that the nodes import, in place of a registry:
#   registry.example.com/muster:VERSION   the Dockerfile of this checkout, under its name in the docs
#   registry.example.com/muster:COMMIT    the Dockerfile of the last release; with its checkout and build in FOLDER/releases.
#                                         An empty LAB_RELEASE leaves it out.
#   registry.example.com/busybox:1        the sandbox of pods, and a workload
#   ghcr.io/headlamp-k8s/headlamp:TAG     a stand-in with the user, paths and cp of Headlamp's Dockerfile, under its name in the chart.
#                                         MUSTER_TEST_HEADLAMP may name a folder with the real frontend.
set -euo pipefail
cd "$(dirname "$0")/../../.."
mkdir -p "$1/releases"
images=$(realpath "$1")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# From a copy that only its owner can read, like a checkout with umask 077. The image's user must still read the program.
mkdir "$work/checkout"
git ls-files -z --cached --others --exclude-standard | tar -c --null --files-from - --ignore-failed-read | tar -x -C "$work/checkout"
chmod -R go= "$work/checkout"
git rev-parse --absolute-git-dir | sed 's/^/gitdir: /' >"$work/checkout/.git"
"$work/checkout/scripts/prove-image.sh" "$images/muster.tar" "registry.example.com/muster:$(node -p 'require("./package.json").version')" >&2

release=${LAB_RELEASE-$(cut -c -7 .ci/last-release)}
if [[ -n $release ]]; then
  built=$(node --input-type module -e "import { buildRelease } from './test/helpers/released/release.ts'; console.log(await buildRelease('$release'))")
  ln -sfn "$built" "$images/releases/$release"
  released=${XDG_CACHE_HOME:-$HOME/.cache}/muster/image-$release.tar
  if [[ ! -f $released ]]; then
    git archive --prefix "$release/" "$release" | tar -x -C "$work"
    "$work/$release/scripts/prove-image.sh" "$work/$release.tar" "registry.example.com/muster:$release" >&2
    mv "$work/$release.tar" "$released.$$" && mv "$released.$$" "$released"
  fi
  ln -sf "$released" "$images/releases/$release.tar"
fi

storage() { buildah --root "$work/storage" --runroot "$work/runroot" --storage-driver vfs "$@"; }
mkdir -p "$work/busybox/bin"
mkdir -m 1777 "$work/busybox/tmp"
cp "$(command -v busybox)" "$work/busybox/bin"
for applet in $(busybox --list | grep -vx busybox); do ln -s busybox "$work/busybox/bin/$applet"; done
container=$(storage from scratch)
storage copy --quiet "$container" "$work/busybox" /
storage config --env PATH=/bin --user 65535 --cmd '/bin/sleep 2147483647' "$container"
storage commit --quiet --format docker "$container" "docker-archive:$images/busybox.tar:registry.example.com/busybox:1" >&2

frontend=$work/headlamp/frontend
mkdir -p "$work/headlamp" "$work/etc"
if [[ -n ${MUSTER_TEST_HEADLAMP:-} ]]; then
  cp -R "$MUSTER_TEST_HEADLAMP" "$frontend"
else
  mkdir -p "$frontend/assets"
  echo '<script type="module" crossorigin src="./assets/index-1a2b.js"></script>' >"$frontend/index.html"
  echo 'document.title = window.headlampBaseUrl;' >"$frontend/assets/index-1a2b.js"
fi
echo 'headlamp:x:100:101::/home/headlamp:/sbin/nologin' >"$work/etc/passwd"
storage copy --quiet "$container" "$work/etc" /etc
storage copy --quiet --chown 100:101 "$container" "$work/headlamp" /headlamp
storage config --user headlamp --entrypoint '["/headlamp/headlamp-server"]' --cmd '-html-static-dir /headlamp/frontend' "$container"
tag=$(node -p 'require("yaml").parse(fs.readFileSync("deploy/helm/muster/values.yaml", "utf8")).kubernetes.headlamp.image.tag')
storage commit --quiet --format docker "$container" "docker-archive:$images/headlamp.tar:ghcr.io/headlamp-k8s/headlamp:$tag" >&2
