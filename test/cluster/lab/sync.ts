import { expect } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import type { Step } from '../../helpers/general/procedure.ts';
import { type Deployer, hostOf } from './deployer.ts';
import { DEADLINE_MS } from './terminal.ts';

// The steps of docs/sign-in/deploy.md. operate.test.ts puts them between its own, so that the renewals pass meanwhile.

interface Cluster {
  readonly id: string;
  admin(command: string): Promise<string>;
}

export function testSyncStart(step: Step, deployer: Deployer, hq: Cluster): void {
  step(
    'sync: after the commands of the guide, a client with only the Secret deploys to an outbound cluster',
    async () => {
      await deployer.setUp();
      const secrets = await deployer.awaitSecrets(/^kubeconfig-backup [^]*^kubeconfig-store-17 /m);
      expect(secrets.match(/^kubeconfig-\S+/gm)).toEqual(['kubeconfig-backup', 'kubeconfig-store-17']);
      await deployer.awaitNewToken();
      await deployer.deploy();

      const metrics = await deployer.metrics();
      const secondsUntil = (what: string) =>
        (metrics.get(`muster_sync_token_${what}_timestamp_seconds{member="store-17"}`) ?? 0) - Date.now() / 1_000;
      expect(secondsUntil('expiry')).toBeGreaterThan(20 * 3_600);
      expect(Math.abs(secondsUntil('renewal'))).toBeLessThan(3_600);
      // The Services of the agent do not lead to the sync.
      const targets = 'kubectl get endpointslices --output jsonpath={..targetRef.name}';
      expect(await hq.admin(targets)).toMatch(/^(?:muster-(?!sync)\S+ ?)+$/);
    },
  );
}

export function testSyncRenewal(step: Step, deployer: Deployer, which: 'first' | 'second'): void {
  step(`sync: the client goes on after the ${which} renewal`, async () => {
    await deployer.awaitNewToken();
    await deployer.deploy();
  });
}

/** It leaves the agent of one gateway stopped. */
export function testSyncGatewayLoss(step: Step, deployer: Deployer, gateways: readonly [Cluster, Cluster]): void {
  step('sync: the Secret moves to the other gateway when its own is lost', async () => {
    const { gateway } = await deployer.read();
    const [lost, other] = gateway === hostOf(gateways[0].id) ? gateways : [gateways[1], gateways[0]];
    expect(gateway).toBe(hostOf(lost.id));
    await lost.admin('kubectl scale deployment muster --replicas 0');
    await eventually({
      what: `the Secret leads through ${other.id}`,
      deadlineMs: DEADLINE_MS,
      read: async () => (await deployer.read()).gateway,
      until: (host) => host === hostOf(other.id),
    });
    await deployer.deploy();
  });
}

export function testSyncRestart(step: Step, deployer: Deployer, store: Cluster): void {
  step('sync: a restart works while the auth server of its URL is down, and leaves no pile of sessions', async () => {
    await deployer.restart();
    await deployer.deploy();
    const sessions = (await store.admin('kubectl get signins --all-namespaces')).match(/^.* deployer .*$/gm) ?? [];
    // The one in the Secret, the previous one, and for a moment the next one.
    expect([1, 2, 3]).toContain(sessions.length);
  });
}

export function testSyncRemoval(step: Step, deployer: Deployer): void {
  step('sync: a removed cluster loses its Secret', async () => {
    const secrets = await deployer.awaitSecrets(/^(?![^]*store-17)/);
    expect(secrets.match(/^kubeconfig-\S+/gm)).toEqual(['kubeconfig-backup']);
  });
}

export function testSyncNewCluster(step: Step, deployer: Deployer): void {
  step('sync: a newly invited outbound cluster with env=prod gets its Secret with no further command', async () => {
    await deployer.awaitSecrets(/^kubeconfig-store-17 /m);
    await deployer.deploy();
  });
}

export function testSyncBlock(step: Step, deployer: Deployer): void {
  step('sync: a block of its user ends the watch and the access, and the Secrets stay', async () => {
    const watch = await deployer.deploy();
    await deployer.block();
    await watch.ended;
    await deployer.awaitLog(/blocked/);
    await deployer.read();
    await expect(deployer.listPods()).rejects.toThrow(/has blocked you/);
    expect(await deployer.awaitSecrets(/kubeconfig-/)).toMatch(/^kubeconfig-backup [^]*^kubeconfig-store-17 /m);
  });
}
