import { validMetadataOf } from '../../src/wire/metadata.ts';
import { COPY_URL } from '../engine/identity.ts';
import { changesOf } from './changes.ts';
import { type CheckerFactory, Violation } from './checker.ts';
import { History } from './history.ts';

/**
 * No node gets the URL of a copy that reaches its settled original. A pod never takes itself for a copy while its
 * member has only one site.
 */
export const copies: CheckerFactory = (world) => {
  const history = new History(world);
  return {
    invariant: 'copies',
    demands: 0,
    onCycle() {
      history.look();
      this.demands += world.live().filter(({ id, isCopy }) => isCopy && !history.unguarded.has(id)).length;
    },
    onStep(step) {
      const { at, host, life } = step;
      history.stepped(step);
      if (host.isCopy) return;
      if (life.pod?.isCopy === true && world.hostsOf(host.id).every(({ sidecar }) => sidecar?.site !== 'second'))
        throw new Violation('copies', at, host.name, undefined, 'it takes itself for a copy, and is none');
      for (const { id } of changesOf(step)) {
        const record = world.hostsOf(id).some(({ isCopy }) => isCopy) ? life.core.record(id) : undefined;
        if (record && validMetadataOf(record.metadata)?.serviceUrl === COPY_URL && !history.unguarded.has(id))
          throw new Violation('copies', at, host.name, id, 'the record has the URL of a copy');
      }
    },
  };
};
