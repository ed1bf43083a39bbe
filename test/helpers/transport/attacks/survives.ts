import { afterAll, test } from 'vitest';
import { expectBoundedMemory } from '../../node/survival.ts';
import type { Attack } from './attack.ts';
import { AttackedMesh } from './attacked-mesh.ts';

/**
 * Defines a test for each attack. They share a mesh until one of them spoils it. Attacks that consist of a single input
 * are recorded inputs of the guard instead (test/helpers/transport/guard/kinds).
 */
export function testSurvivalOf(attacks: readonly Attack[]): void {
  let mesh: AttackedMesh | undefined;

  afterAll(async () => mesh?.dispose());

  test.for(attacks)('$what', async ({ spoilsMesh, play }) => {
    mesh ??= await AttackedMesh.start();
    let isWhole = false;
    try {
      await play(mesh);
      await expectBoundedMemory(mesh.all[0]);
      if (spoilsMesh !== true) await mesh.expectUnharmed();
      isWhole = spoilsMesh !== true;
    } finally {
      if (!isWhole) {
        await mesh.dispose();
        mesh = undefined;
      }
    }
  });
}
