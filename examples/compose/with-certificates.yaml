# The mesh of compose.yaml with certificates. README.md has the commands that create the invitations in demo.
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
