#!/usr/bin/env bash
# client-tools.sh: installs openapi-generator, the libraries of its clients for Java and Python, and the YAML parsers of both. It needs
# Java 25, Maven, and Python 3.15 with pip. It keeps them in a cache folder and prints that: `generator.jar`, `java`, and `python` for PYTHONPATH.
set -euo pipefail

version=7.27.0
sha256=db9c4b738727698748746144394cb7ee96512fe50166555baaeeca9311ee1dba
packages=(pydantic==2.14.4 python-dateutil==2.9.0.post0 PyYAML==6.0.5 urllib3==2.8.1)
pom=$(cd "$(dirname "$0")/../.." && pwd)/test/tools/http/programs/java/pom.xml

# Its name says what is in it, so a new version gets a folder of its own. Some packages are compiled for one version of Python.
python=$(python3 -c 'import sys; print(sys.implementation.cache_tag)')
libraries=$(cat "$pom" - <<<"${packages[*]}" | sha256sum | cut -c1-12)
folder=${XDG_CACHE_HOME:-$HOME/.cache}/muster/openapi-generator=${version}_${python}_$libraries
if [[ ! -e $folder/complete ]]; then
  rm -rf "$folder"
  mkdir -p "$folder"
  cd "$folder"
  cp "$pom" .
  plugin=org.apache.maven.plugins:maven-dependency-plugin:2.8
  mvn --batch-mode --quiet "$plugin:copy" "$plugin:copy-dependencies" \
    "-Dartifact=org.openapitools:openapi-generator-cli:$version" -DoutputDirectory=java >&2
  mv "java/openapi-generator-cli-$version.jar" generator.jar
  sha256sum --check --quiet <<<"$sha256  generator.jar" >&2
  python3 -m pip install --quiet --no-warn-conflicts --target python "${packages[@]}" >&2
  touch complete
fi
echo "$folder"
