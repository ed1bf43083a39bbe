// @module-tag alone
import process from 'node:process';
import { afterAll, describe, expect, test } from 'vitest';
import { SEED } from '../../helpers/general/seed.ts';
import { KINDS } from '../../helpers/transport/guard/kinds/index.ts';
import { WatchedMesh } from '../../helpers/transport/guard/watched-mesh.ts';

/** The generated inputs of each kind. If other seeds or more inputs find a harmful one, add it to the recorded ones. */
const GENERATED = { seed: SEED, numRuns: Number(process.env['GUARD_INPUTS'] ?? 8) };

let mesh: WatchedMesh | undefined;

afterAll(async () => mesh?.dispose());

/** Runs a check with the mesh of the previous test, unless that one failed and may have damaged it. */
async function withMesh(check: (mesh: WatchedMesh) => Promise<void>): Promise<void> {
  mesh ??= await WatchedMesh.start();
  try {
    await check(mesh);
  } catch (error) {
    const failed = mesh;
    mesh = undefined;
    if (!failed.target.isRunning) process.stderr.write(`${failed.target.describe()}\n`);
    await failed.dispose();
    throw error;
  }
}

describe('no input stops a node', () => {
  test.for(KINDS)('$name', async ({ check }) =>
    withMesh(async (current) => {
      await check(current, GENERATED);
      await current.expectRecovery();
    }),
  );

  test('SIGTERM ends a node with 0 while hostile clients are connected', async () =>
    withMesh(async (current) => {
      for (const { hold } of KINDS) await hold(current);
      expect(await current.terminate()).toStrictEqual({ code: 0, signal: null });
    }));
});
