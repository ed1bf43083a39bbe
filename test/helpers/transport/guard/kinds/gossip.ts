import { setTimeout as delay } from 'node:timers/promises';
import * as fc from 'fast-check';
import { kind } from '../kind.ts';

const inputs = fc.record({
  /** Number of members whose records one message updates. */
  members: fc.constantFrom(1, 20, 97),
  /** Approximate size of each member's metadata, in bytes. */
  metadata: fc.constantFrom(100, 8_000),
  messages: fc.integer({ min: 1, max: 12 }),
  pauseMs: fc.constantFrom(0, 50),
});

/** Members that change continuously. */
export const gossip = kind({
  name: 'floods of changes',
  inputs: () => inputs,
  recorded: [{ members: 97, metadata: 8_000, messages: 5, pauseMs: 0 }],
  play: async (mesh, { members, metadata, messages, pauseMs }) => {
    for (let count = 0; count < messages; count += 1) {
      await mesh.change(members, metadata);
      await delay(pauseMs);
    }
  },
});
