import * as fc from 'fast-check';
import type { WatchedMesh } from './watched-mesh.ts';

/** A kind of input: how it is generated and sent. */
export interface Kind {
  readonly name: string;
  /** Sends the recorded inputs and then generated ones, and checks after each that the mesh still works. */
  readonly check: (mesh: WatchedMesh, generated: { readonly seed: number; readonly numRuns: number }) => Promise<void>;
  /** Sends the first recorded input and leaves its connections open. */
  readonly hold: (mesh: WatchedMesh) => Promise<void>;
}

interface KindOptions<Input> {
  readonly name: string;
  readonly inputs: (mesh: WatchedMesh) => fc.Arbitrary<Input>;
  /** Inputs that were harmful once. They are always sent first. */
  readonly recorded: readonly NoInfer<Input>[];
  readonly play: (mesh: WatchedMesh, input: NoInfer<Input>) => Promise<void>;
}

export function kind<Input>({ name, inputs, recorded, play }: KindOptions<Input>): Kind {
  return {
    name,
    check: async (mesh, generated) => {
      for (const input of [...recorded, ...(await fc.sample(inputs(mesh), generated))]) {
        try {
          await play(mesh, input);
          await mesh.expectService();
        } catch (error) {
          throw new Error(`${String(error)}\nInput: ${fc.stringify(input)}`, { cause: error });
        } finally {
          mesh.stranger.hangUp();
        }
      }
    },
    hold: async (mesh) => {
      for (const input of recorded.slice(0, 1)) await play(mesh, input);
    },
  };
}
