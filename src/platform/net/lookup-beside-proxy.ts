/** Looks up a name that a proxy is about to resolve, to learn where a request through that proxy would probably go. */
import dns, { type LookupAddress } from 'node:dns';
import { setTimeout as delay } from 'node:timers/promises';
import pLimit from 'p-limit';
import { localAddressesOf } from './hosts-file.ts';

/** Behind a proxy, the name server may never reply for names outside the site. */
const WAIT_MS = 1_000;

/** These lookups may all stall, so they get one of libuv's two lookup threads, and no place in `sharedLookups`. */
const oneAtATime = pLimit(1);

/** Returns no addresses if the name does not resolve here, or not in time. */
export async function lookUpBesideProxy(name: string): Promise<readonly LookupAddress[]> {
  const deadline = performance.now() + WAIT_MS;
  const found = oneAtATime(async () =>
    performance.now() < deadline ? dns.promises.lookup(name, { all: true }).catch(() => []) : [],
  );
  return (await Promise.race([found, delay(WAIT_MS, undefined, { ref: false })])) ?? localAddressesOf(name);
}
