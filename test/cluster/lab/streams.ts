import { randomBytes } from 'node:crypto';
import { expect } from 'vitest';
import type { Step } from '../../helpers/general/procedure.ts';
import type { Terminal } from './terminal.ts';

/** The arguments of `kubectl run` for the pod `web`. It logs what is written to /tmp/log, and echoes at port 7000. */
export const WEB_POD = `web --image registry.example.com/busybox:1 -- \\
  sh -c 'echo first; touch /tmp/log; nc -ll -p 7000 -e cat & exec tail -f /tmp/log'`;

/** The commands that upgrade their connection, for the pod `web` of store-17. */
export function testStreams(step: Step, laptop: Terminal, kubectl: string): void {
  step('kubectl exec passes on input, output and exit code', async () => {
    // More than fits into the buffers on the way.
    laptop.write('sent', randomBytes(4 << 20));
    await laptop.run(`${kubectl} exec --stdin web -- cat < sent | cmp - sent`);
    await expect(laptop.run(`${kubectl} exec web -- sh -c 'echo out; echo problem >&2; exit 7'`)).rejects.toMatchObject(
      {
        code: 7,
        stdout: 'out\n',
        stderr: expect.stringContaining('problem\n'),
      },
    );
  });

  step('kubectl cp copies a file there and back', async () => {
    await laptop.run(`${kubectl} cp sent web:/tmp/copy && ${kubectl} cp web:/tmp/copy received`);
    expect(await laptop.run('cmp sent received && echo same')).toBe('same\n');
  });

  async function expectEcho(command: string, localPort: number): Promise<void> {
    await laptop.start(`${command} port-forward web ${localPort}:7000`).prints(/Forwarding from 127/);
    const echo = `exec 3<>/dev/tcp/127.0.0.1/${localPort}; cat sent >&3 & head -c "$(wc -c < sent)" <&3 | cmp - sent`;
    expect(await laptop.run(`${echo} && echo same`)).toBe('same\n');
  }

  step('kubectl port-forward connects to a port of the pod', async () => expectEcho(kubectl, 7_000));

  step('kubectl exec and port-forward pass through muster proxy', async () => {
    const proxied = `muster proxy --context store-17 -- ${kubectl}`;
    await laptop.run(`${proxied} exec --stdin web -- cat < sent | cmp - sent`);
    await expectEcho(proxied, 7_001);
  });
}
