# Replaces the agent's probes, which a service mesh may send to a proxy that starts only after they have passed
# (docs/install/sidecar-options.md). The Kustomize component has copies that `npm run docs` makes of this file.
spec:
  template:
    spec:
      initContainers:
        - name: muster
          startupProbe: null
          # Without this probe, nothing restarts a supervisor that hangs.
          livenessProbe: null
          # Holds your containers back until the agent has tried its peers once or has failed, for at most 35 s.
          # It always exits with 0, because a failed hook ends the container.
          lifecycle:
            postStart:
              exec:
                command:
                  - node
                  - -e
                  - |
                    process.on('uncaughtException', () => process.exit(0));
                    setTimeout(process.exit, 35000);
                    const port = Number(process.env.MUSTER_METRICS_BIND?.split(':').pop()) || 7990;
                    const ask = () => require('net').connect(port, '127.0.0.1')
                      .on('data', (text) => /^HTTP.... 200/.test(text) && process.exit(0))
                      .on('error', () => {})
                      .on('close', () => setTimeout(ask, 200))
                      .write('GET /readyz HTTP/1.0\r\n\r\n');
                    ask();
