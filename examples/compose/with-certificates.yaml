# The mesh of compose.yaml with certificates.
#
# `npx muster` needs `npm ci && npm run build` in the root of the repository. Then, in this folder, create a CA in demo, three
# invitations, and a folder in which each agent keeps its revocations. Only you can read the invitations, so the agents run with your
# user id. With rootless Docker or Podman, set OWNER=0 instead.
#
#   npx muster init demo
#   for id in a b c; do npx muster invite $id --host $id --output demo/$id.yaml; done
#   mkdir demo/a demo/b demo/c
#   export OWNER=$(id -u)
#   docker compose --file with-certificates.yaml up --detach --force-recreate
#
# If you start Compose before the invitations exist, Podman creates folders in their place. Remove demo and start again.
#
# Once the page at http://127.0.0.1:8080 shows three members, doctor checks the certificate and the connections of a. It notes that the
# first invitation names no peer. That is harmless here, because b and c dial a.
#
#   docker compose exec a muster doctor
#
# Remove the containers and the keys:
#
#   docker compose down
#   rm -r demo

name: muster

x-agent: &agent
  build: ../..
  stop_grace_period: 10s # Docker's default. Podman needs it to let the agent leave the mesh.
  user: ${OWNER:?run export OWNER=$$(id -u)} # Only its owner can read an invitation.
x-settings: &settings
  MUSTER_CONFIG: /muster.yaml
  MUSTER_HTTP_INSECURE: "true" # Anyone who reaches the port can read.
x-web: &web
  image: busybox
  command: sh -c 'trap exit TERM; echo ok >/tmp/index.html; httpd -f -h /tmp & wait'

services:
  a:
    <<: *agent
    volumes:
      - { type: bind, source: ./demo/a.yaml, target: /muster.yaml, read_only: true }
      - { type: bind, source: ./demo/a, target: /var/lib/muster }
    environment: { <<: *settings, MUSTER_SERVICE_URL: "http://web-a", MUSTER_SERVICE_CHECK_URL: "http://web-a" }
    ports: ["127.0.0.1:8080:8080"]
  b:
    <<: *agent
    volumes:
      - { type: bind, source: ./demo/b.yaml, target: /muster.yaml, read_only: true }
      - { type: bind, source: ./demo/b, target: /var/lib/muster }
    environment: { <<: *settings, MUSTER_SERVICE_URL: "http://web-b", MUSTER_SERVICE_CHECK_URL: "http://web-b" }
  c:
    <<: *agent
    volumes:
      - { type: bind, source: ./demo/c.yaml, target: /muster.yaml, read_only: true }
      - { type: bind, source: ./demo/c, target: /var/lib/muster }
    environment: { <<: *settings, MUSTER_SERVICE_URL: "http://web-c", MUSTER_SERVICE_CHECK_URL: "http://web-c" }
  web-a: *web
  web-b: *web
  web-c: *web
