import { existsSync } from 'node:fs';
import type { UnusableSnapshot } from './snapshot.ts';

/** A snapshot that the node could not use at its start. It may hold the only copy of a revocation. */
export class UnusedSnapshot {
  readonly #reading: UnusableSnapshot;

  constructor(reading: UnusableSnapshot) {
    this.#reading = reading;
  }

  /** A warning for as long as the file exists, unless it is from another mesh. */
  get warnings(): readonly string[] {
    const { code, problem, file, setAside = file } = this.#reading;
    if (code === 'SNAPSHOT_OTHER_MESH' || !existsSync(setAside)) return [];
    return [
      `This agent may lack revocations and members, because it could not read ${setAside}: ${problem}. ` +
        `Stop the agent and make that file a readable ${file}, or delete it if other agents have kept running.`,
    ];
  }

  /** @throws {Error} if a write would replace the file, because it could not be set aside */
  requireOutOfTheWay(): void {
    const { file, setAside } = this.#reading;
    if (setAside === undefined && existsSync(file)) throw new Error(`${file} is not used, and could not be renamed`);
  }
}
