import type { RelayRules } from '../gossip/members/routes.ts';
import { encodeMetadata, validMetadataOf } from './metadata.ts';
import { notesOf } from './replica-notes.ts';

/** How the core reads and writes the keys about relays (docs/internals/outbound.md, "Records"). */
export const RELAY_RULES: RelayRules = {
  relaysOf: (bytes) => validMetadataOf(bytes)?.relays ?? [],
  relaysGossip: (bytes) => validMetadataOf(bytes)?.relaysGossip === true,
  hasBalancer: (bytes) => notesOf(bytes).balanced === true,
  withRelays(bytes, relays) {
    const metadata = validMetadataOf(bytes);
    return metadata === undefined ? bytes : encodeMetadata({ ...metadata, relays });
  },
};
