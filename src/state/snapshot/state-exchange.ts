import type { NodeId } from '../../base/brands.ts';
import { rejoinAddresses } from '../../gossip/joining/reconnect.ts';
import { parseCertificates } from '../../platform/security/credentials.ts';
import type { Directive } from '../../store/directive.ts';
import { compareRecords, type MemberRecord } from '../../store/record.ts';
import type { MeshTls } from '../../transport/tls/mesh-tls.ts';
import { validRecords } from './snapshot.ts';
import type { StateOwner } from './state-keeper.ts';
import { type KnownMembers, mergeMembers } from './state-rules.ts';
import type { StoredMembers, StoredMembersParts } from './stored-members.ts';
import type { StoredState } from './stored-state.ts';

/**
 * The most stored addresses that a node dials if it reads the Secret only after its start. It dials them all at once,
 * and one live peer is enough. It contacts the other members once they are in its memberlist.
 */
const MAX_LATE_ADDRESSES = 32;

export interface StateParts extends StoredMembersParts {
  readonly tls: MeshTls | undefined;
  /** Called with a verified stored record of this member itself. */
  readonly foundOwn: (record: MemberRecord) => void;
}

/**
 * Gives a node the content of its state Secret, verified as if a peer had sent it, and collects what the node knows for
 * the Secret.
 */
export class StateExchange implements StateOwner {
  readonly id: NodeId;
  readonly mesh: string;
  readonly #members: StoredMembers;
  readonly #parts: StateParts;
  /**
   * Whether members have been taken from the Secret. That happens only once, because gossip is more current afterwards.
   */
  #hasRecalled = false;

  constructor(id: NodeId, mesh: string, members: StoredMembers, parts: StateParts) {
    this.id = id;
    this.mesh = mesh;
    this.#members = members;
    this.#parts = parts;
  }

  get keys(): readonly string[] {
    return this.#parts.directives.keys;
  }

  /** Takes the stored directives and the renewed certificate before the node starts, and returns the other members. */
  async restore(stored: StoredState): Promise<KnownMembers & Pick<StoredState, 'peers'>> {
    await this.#parts.directives.restore(stored.directives.filter(({ signer }) => this.keys.includes(signer)));
    this.#adoptRenewed(stored);
    return { ...this.#recall(await this.#verified(stored)), peers: stored.peers };
  }

  /**
   * Gives the running node what it lacks of the stored state, and returns the merged state to store.
   *
   * @throws {Error} if the node does not run
   */
  async exchange(stored: StoredState): Promise<StoredState> {
    const { driver, directives, signing, tls } = this.#parts;
    const { keys } = this;
    const outcomes = await directives.add(stored.directives, { isStored: true });
    this.#adoptRenewed(stored);
    const verified = await this.#verified(stored);
    if (!this.#hasRecalled) this.#recallLate(verified, stored.peers);
    const { core } = driver;
    if (core === undefined) throw new Error('the agent is not running');

    // Keep the stored directives that this node does not accept but a sibling might, because it has other policy keys
    // or more room. The keys are checked twice, since they may have changed during the verification.
    const isForSiblings = ({ signer }: Directive, at: number): boolean =>
      !keys.includes(signer) || !this.keys.includes(signer) || outcomes[at] === 'full';
    const others = core.otherRecords();
    const own = [core.record(this.id) ?? []].flat();
    const known = { records: [...others, ...(signing?.signer.sign(own) ?? [])], localDeaths: core.localDeaths() };
    const isAlone = others.length === 0;
    // A record from the future would beat every other, so it stays only if the node has none of that member.
    const ids = new Set(others.map(({ id }) => id));
    const isRival = (record: MemberRecord): boolean => ids.has(record.id) && this.#members.clock.isAhead(record);
    const current = verified.records.filter((record) => !this.#members.isVoid(record) && !isRival(record));
    return {
      ...mergeMembers(known, { ...verified, records: current }),
      peers: isAlone ? stored.peers : [],
      directives: [...core.directives.values(), ...stored.directives.filter(isForSiblings)],
      extension: tls?.renewedCertificate?.toString() ?? stored.extension,
    };
  }

  #adoptRenewed({ extension }: StoredState): void {
    if (extension !== undefined) this.#parts.tls?.adoptRenewed([parseCertificates(extension)?.[0]]);
  }

  /**
   * Returns the stored members that pass verification. The node must have been given the stored revocations first. A
   * stored record that does not supersede the held one is not verified: the held record is returned for the same
   * version, and an older version is dropped.
   */
  async #verified({ records, localDeaths }: StoredState): Promise<KnownMembers> {
    const { driver, signing, clock } = this.#parts;
    const held: MemberRecord[] = [];
    const unknown: MemberRecord[] = [];
    for (const record of records) {
      const known = record.id === this.id ? undefined : driver.core?.record(record.id);
      if (known === undefined || compareRecords(record, known) > 0) unknown.push(record);
      else if (known.version === record.version) held.push(known);
    }
    const valid = validRecords(unknown, this.id).filter(
      (record) => record.id !== this.id || !this.#members.clock.isAhead(record),
    );
    const latestDeath = this.#members.clock.isConfirmed ? clock().wall : Number.POSITIVE_INFINITY;
    return {
      records: [...held, ...((await signing?.verifier.proven(valid)) ?? valid.filter(({ id }) => id !== this.id))],
      localDeaths: new Map([...localDeaths].filter(([, diedAt]) => diedAt >= 0 && diedAt <= latestDeath)),
    };
  }

  /** Passes this member's own stored record to `foundOwn`, and returns the records of the other members. */
  #recall(verified: KnownMembers): KnownMembers {
    this.#hasRecalled = true;
    const { records, localDeaths } = verified;
    const own = mergeMembers({ records: records.filter(({ id }) => id === this.id), localDeaths });
    for (const record of own.records) this.#parts.foundOwn(record);
    return { records: records.filter(({ id }) => id !== this.id), localDeaths };
  }

  #recallLate(verified: KnownMembers, peers: readonly string[]): void {
    const { driver } = this.#parts;
    const others = this.#recall(verified);
    const { records: remembered, localDeaths } = this.#members.hold(others);
    const listed = new Set(driver.core?.otherRecords().map(({ address }) => address));
    const addresses = [...rejoinAddresses(mergeMembers(others).records), ...peers].filter(
      (address) => !listed.has(address),
    );
    const targets = addresses.slice(0, MAX_LATE_ADDRESSES).map((target) => ({ target, origin: 'snapshot' as const }));
    driver.take({ kind: 'snapshotRead', remembered, localDeaths });
    if (targets.length > 0) driver.take({ kind: 'join', targets });
  }
}
