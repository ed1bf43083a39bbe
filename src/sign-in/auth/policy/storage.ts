import type { Logger } from 'pino';
import { err, ok } from '../../../base/result.ts';
import { portionsOf } from '../../../directives/api.ts';
import type { PolicyTrust } from '../../../directives/signature.ts';
import {
  type Answered,
  CONFLICT,
  type KubernetesApi,
  type KubernetesProblem,
  parsed,
} from '../../../platform/kubernetes/client.ts';
import { PassLoop } from '../../../platform/timers/pass-loop.ts';
import { type Directive, supersedes } from '../../../store/directive.ts';
import type { PolicyInForce } from './effective-policy.ts';
import type { HeldDirectives } from './held.ts';
import {
  COLLECTION,
  directivesIn,
  FORMER_POLICY,
  isOwnObject,
  isRefused,
  MAX_ATTEMPTS,
  MAX_OBJECT_BYTES,
  OBJECT_LIST,
  placeOf,
  type StoredObject,
  saveObject,
  textOf,
} from './storage-objects.ts';

/** How many objects to request in one page of a list. */
const PAGE = 16;
/** Time between two reads, which find what a replica has stored or an administrator has deleted. */
const LOOK_MS = 60_000;
const RETRY_MS = 1_000;
/** The time until the next attempt if the cluster lacks the definition of `DirectiveSet` or the RBAC rights for it. */
const REFUSED_MS = 10_000;

const NO_RIGHTS =
  'the directives are enforced but not stored in the cluster: upgrade the chart, or run "muster auth-server --config FILE --print-manifest | kubectl apply -f -"';

/** An object as it was last read or written. */
interface Known extends StoredObject {
  /**
   * The directives in the object that are not among the held ones: those signed by other keys, and the previous policy.
   */
  readonly others: readonly Directive[];
}

interface StorageOptions {
  readonly api: KubernetesApi;
  readonly held: HeldDirectives;
  /**
   * Provides the previous policy for storing, and takes it back after a restart, while the latest policy is unusable.
   */
  readonly former?: Pick<PolicyInForce, 'fallback' | 'restore'>;
  /** Called after each pass. */
  readonly passed: () => void;
  readonly logger: Logger;
}

/**
 * Stores the directives of an auth server in `DirectiveSet` objects in its cluster. Each write is conditional on the
 * version that was last read and merged, so no replica can bring back an older directive.
 *
 * After a restart, the auth server signs nobody in until it has read these objects. Without permission to store them,
 * it enforces what its agent holds, and the directives last only as long as some agent remembers them.
 */
export class DirectiveStorage {
  readonly #options: StorageOptions;
  readonly #loop = new PassLoop(async (isTimed) => this.#pass(isTimed));
  #known = new Map<string, Known>();
  /** The trusted keys at the time when {@link #known} was read; undefined if the objects must be read again. */
  #readWith: PolicyTrust | undefined;
  /** The trusted keys at the time when the directives of untrusted keys were last removed from the cluster. */
  #purgedWith: PolicyTrust | undefined;
  #stored: string | undefined;

  constructor(options: StorageOptions) {
    this.#options = options;
  }

  /** The checksum of the directives that were last stored completely. */
  get stored(): string | undefined {
    return this.#stored;
  }

  get problem(): string | undefined {
    return this.#loop.problem;
  }

  /** Whether the cluster lacks the definition of `DirectiveSet` or the rights for it. */
  get lacksRights(): boolean {
    return this.#loop.problem === NO_RIGHTS;
  }

  /**
   * Starts a pass now, or after the current one. Without policy keys it does nothing, unless the keys have just been
   * removed.
   */
  wake(): void {
    if (this.#hasWork) this.#loop.wake();
  }

  /** Stops the storage, and waits until pending directives have been written. */
  async stop(): Promise<void> {
    await this.#loop.finish();
  }

  get #hasWork(): boolean {
    return this.#options.held.trust.keys.length > 0 || this.#known.size > 0;
  }

  /** Returns the pause before the next pass. A pass that the timer has started reads the objects again. */
  async #pass(isTimed: boolean): Promise<number | undefined> {
    if (isTimed) {
      this.#readWith = undefined;
      if (!this.#hasWork) return undefined;
    }
    const synced = await this.#sync();
    this.#note(synced.ok ? undefined : synced.error);
    this.#options.passed();
    if (synced.ok) return LOOK_MS;
    return this.lacksRights ? REFUSED_MS : RETRY_MS;
  }

  async #sync(): Answered<undefined> {
    const { held } = this.#options;
    for (let attempt = 1; ; attempt += 1) {
      const { trust } = held;
      const read = this.#readWith === trust ? ok(undefined) : await this.#read(trust);
      if (!read.ok) return read;
      if (trust !== held.trust) continue;
      held.markLoaded();
      const written = await this.#write(trust);
      if (written.ok) return written;
      this.#readWith = undefined;
      if (written.error.status !== CONFLICT || attempt >= MAX_ATTEMPTS) return written;
    }
  }

  async #read(trust: PolicyTrust): Answered<undefined> {
    const { api, former } = this.#options;
    const known = new Map<string, Known>();
    let next = '';
    do {
      const path = `${COLLECTION}?limit=${PAGE}${next === '' ? '' : `&continue=${encodeURIComponent(next)}`}`;
      const listed = parsed(OBJECT_LIST, await api.send({ method: 'GET', path }));
      if (!listed.ok) return listed;
      for (const object of listed.value.items.filter(({ metadata }) => isOwnObject(metadata.name))) {
        const { name, resourceVersion } = object.metadata;
        const before = this.#purgedWith === trust ? this.#known.get(name) : undefined;
        known.set(name, before?.metadata.resourceVersion === resourceVersion ? before : await this.#merge(object));
      }
      next = listed.value.metadata.continue ?? '';
    } while (next !== '');
    for (const directive of known.get(FORMER_POLICY)?.others ?? []) await former?.restore(directive);
    this.#known = known;
    this.#readWith = trust;
    return ok(undefined);
  }

  async #merge(object: StoredObject): Promise<Known> {
    const { held, logger } = this.#options;
    const { name } = object.metadata;
    const { directives, damaged } = directivesIn(object.directives);
    const others: Directive[] = [];
    let untrusted = 0;
    for (const portion of portionsOf(directives)) {
      const outcomes = await held.add(portion, { isStored: true });
      untrusted += outcomes.filter((outcome) => outcome === 'untrusted').length;
      const isOther = ({ signer }: Directive, index: number): boolean =>
        outcomes[index] === 'untrusted' ? !held.trust.keys.includes(signer) : name === FORMER_POLICY;
      others.push(...portion.filter(isOther));
    }
    const arePurged = this.#purgedWith !== held.trust && name !== FORMER_POLICY;
    for (const directive of arePurged ? others : []) await held.discardStored(directive);
    if (damaged + untrusted > 0) {
      logger.warn(
        { code: 'STORED_DIRECTIVES_IGNORED', object: name, damaged, untrusted },
        'ignored stored entries that are damaged, or that none of policy.keys has signed',
      );
    }
    return { ...object, others };
  }

  async #write(trust: PolicyTrust): Answered<undefined> {
    const { checksum } = this.#options.held.current;
    let tooLarge: string | undefined;
    for (const [name, { directives, others }] of this.#wanted(trust)) {
      const before = this.#known.get(name);
      if (directives === (before?.directives ?? '')) continue;
      if (Buffer.byteLength(directives) > MAX_OBJECT_BYTES) {
        tooLarge = name;
        continue;
      }
      const saved = await saveObject(this.#options.api, name, directives, before);
      if (!saved.ok) return saved;
      this.#known.set(name, { ...saved.value, others });
    }
    if (tooLarge !== undefined) return err({ message: `those of the DirectiveSet ${tooLarge} are too large` });
    this.#purgedWith = trust;
    this.#stored = checksum;
    if (trust.keys.length === 0) this.#known.clear();
    return ok(undefined);
  }

  /**
   * Returns the content that each object should have. Directives of untrusted keys are removed at the start and when
   * the keys change. Any that appear later are kept, because they come from a replica that already has a new key.
   */
  #wanted(trust: PolicyTrust): Map<string, Omit<Known, 'metadata'>> {
    const { held, former } = this.#options;
    const isKept = ({ signer }: Directive): boolean => this.#purgedWith === trust || trust.keys.includes(signer);
    // Write the previous policy first, so that it is saved before the latest policy overwrites it.
    const others = new Map<string, readonly Directive[]>([[FORMER_POLICY, []]]);
    for (const [name, known] of this.#known) others.set(name, known.others.filter(isKept));
    const fallback = former?.fallback;
    if (fallback && supersedes(fallback, others.get(FORMER_POLICY)?.[0])) others.set(FORMER_POLICY, [fallback]);
    const lines = new Map(Array.from(others, ([name, kept]) => [name, kept.map((each) => placeOf(each).line)]));
    for (const directive of held.current.values()) {
      const { object, line } = placeOf(directive);
      if (!lines.has(object)) lines.set(object, []);
      lines.get(object)?.push(line);
    }
    return new Map(
      Array.from(lines, ([name, own]) => [name, { directives: textOf(own), others: others.get(name) ?? [] }]),
    );
  }

  /** Logs a problem when it begins, changes and ends. */
  #note(failure: KubernetesProblem | undefined): void {
    const { held, logger } = this.#options;
    const what = held.isLoaded ? 'the directives cannot be stored' : 'the stored directives cannot be read';
    const problem = failure && (isRefused(failure) ? NO_RIGHTS : `${what}: ${failure.message}`);
    if (this.#loop.noteProblem(problem) && !this.#loop.isStopped) {
      if (problem === undefined) logger.info({ code: 'DIRECTIVES_STORED' }, 'the policy and blocks are stored again');
      else logger.warn({ code: 'DIRECTIVES_NOT_STORED', problem: failure?.message }, problem);
    }
  }
}
