import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { run } from './command.ts';
import { namespaceName } from './namespaces.ts';

const BYTES = 256 << 10;

/** A small file system for the data directory of an agent, which a test can fill. */
export class SmallDisk {
  readonly path: string;

  /** @param path an empty directory, on which it is mounted */
  constructor(path: string) {
    this.path = path;
    run(['mount', '-t', 'tmpfs', '-o', `size=${BYTES}`, namespaceName('disk'), path]);
  }

  /** Fills the file system. */
  fill(): void {
    try {
      // A write that does not fit uses the remaining space before it fails.
      writeFileSync(this.#ballast, Buffer.alloc(2 * BYTES));
    } catch (error) {
      if (!(error instanceof Error && 'code' in error && error.code === 'ENOSPC')) throw error;
    }
  }

  /** Frees the space again. */
  empty(): void {
    rmSync(this.#ballast);
  }

  makeReadOnly(): void {
    run(['mount', '-o', 'remount,ro', this.path]);
  }

  /**
   * @param pid of a program that was started while it was read-only, and so has a read-only mount in its own namespace
   */
  makeWritable(pid: number): void {
    run(['mount', '-o', 'remount,rw', this.path]);
    run(['nsenter', '--mount', '--target', String(pid), 'mount', '-o', 'remount,rw', this.path]);
  }

  /** Unmounts lazily, because a killed process may not have ended yet. */
  remove(): void {
    run(['umount', '--lazy', this.path]);
  }

  get #ballast(): string {
    return join(this.path, 'ballast');
  }
}
