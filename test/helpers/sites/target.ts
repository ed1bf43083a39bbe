import { nodeId } from '../../../src/base/brands.ts';
import type { Target } from '../../../src/sites/deploy/target.ts';

export const MEMBER = { mesh: 'acme', id: nodeId('eu'), address: { host: 'muster.eu.example.com', port: 7946 } };

/** The simplest site that `muster deploy` can get. */
export const TARGET: Target = {
  ...MEMBER,
  context: 'prod-eu',
  namespace: 'shop',
  hasGateway: false,
  folder: 'sites/eu',
  extras: undefined,
  meshFolder: 'acme',
  helm: undefined,
  hasReaders: false,
  hasProxy: false,
};
