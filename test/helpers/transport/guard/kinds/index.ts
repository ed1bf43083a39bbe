import type { Kind } from '../kind.ts';
import { answers } from './answers.ts';
import { calls } from './calls.ts';
import { frames } from './frames.ts';
import { gossip } from './gossip.ts';
import { jsonOfAnyShape } from './json.ts';
import { queries } from './queries.ts';
import { slow } from './slow.ts';
import { splits } from './splits.ts';
import { watches } from './watches.ts';

/** All kinds of input. */
export const KINDS: readonly Kind[] = [splits, frames, calls, slow, jsonOfAnyShape, queries, watches, gossip, answers];
