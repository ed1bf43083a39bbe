import type { Logger } from 'pino';
import { millis, type UnixMillis } from '../../../base/brands.ts';
import { PUBLIC_CAUSE, UNCHECKED } from '../../../base/service-causes.ts';
import { isFailing } from '../../../base/steady-health.ts';
import type { CoreDriver } from '../../../driver/core-driver.ts';
import { COPY_PROBLEM } from '../../../memberlist/verdict/problems.ts';
import type { Metrics } from '../../../metrics/metrics.ts';
import { type EffectiveConfig, isReplica } from '../../../platform/config/effective.ts';
import type { OverridesState } from '../../../platform/config/overrides.ts';
import { expiresSoon } from '../../../platform/net/public-certificate.ts';
import { type PublicResult, requestPublicUrl } from '../../../platform/net/public-url.ts';
import type { SiblingCalls } from '../../../transport/sibling-calls.ts';
import type { Check, PodRuntime, Publication, ServerFinding } from '../../pod/contract.ts';
import { Pod } from '../../pod/pod.ts';
import { UNLISTED_WARNING } from '../../pod/siblings.ts';
import type { Finding } from '../api-server/probe.ts';
import { probeService } from './probe.ts';
import { PublicCertificates } from './public-certificates.ts';
import { timersForStart } from './start-timers.ts';

/**
 * How long after the start the pod's timers make up for CPU stalls (see {@link timersForStart}). By then even an agent
 * with little CPU has made its first calls to its sibling pods.
 */
const START_MS = 20_000;

const COPY = `${COPY_PROBLEM.message.replace(/^t/, 'T')}.`;

/**
 * The result to report if invalid overrides have left the agent without a check URL. It counts as a failure, so that
 * the pod yields to a working sibling, or else all agents show the service as failing.
 */
const CHECK_LOST: Finding = {
  status: 'NOT_READY',
  message: 'its agent cannot check it, because the overrides have no valid serviceCheckUrl',
};

type Cluster = EffectiveConfig['cluster'];
type ServiceSettings = Partial<Pick<Cluster, keyof Cluster & `service${string}`>>;

interface ServiceMonitorOptions {
  readonly driver: Pick<CoreDriver, 'core' | 'observe' | 'take' | 'onStep'>;
  /** It is undefined without the setting `siblings`. */
  readonly siblings?: SiblingCalls | undefined;
  readonly config: Pick<EffectiveConfig, 'drainTimeout' | 'replicated' | 'rollingUpdate'> & {
    readonly cluster: ServiceSettings;
  };
  readonly logger: Logger;
  readonly metrics?: Pick<Metrics, 'waitingCopy' | 'showServiceCertificate'>;
  /** Returns the current wall time. */
  readonly now: () => UnixMillis;
  /** Called after each check, which may have changed `findings`. */
  readonly onChecked?: () => void;
  readonly probe?: typeof probeService;
  readonly requestPublic?: typeof requestPublicUrl;
}

/**
 * Builds the {@link Pod} that judges the server beside the agent, applies the service's settings, and logs what the pod
 * finds (docs/reference/health.md, "Health of services"). The pod gives its verdicts straight to the driver.
 */
export class ServiceMonitor {
  readonly pod: Pod;
  readonly #options: ServiceMonitorOptions;
  /** The check, and the settings that it was made from. */
  #target: { readonly key: string; readonly check: Check | undefined } | undefined;
  /** Whether the agent has started with a check URL, which may come from the overrides in its snapshot. */
  #startsWithCheck: boolean;
  #hasNodeStarted = false;
  #publicUrl: string | undefined;
  #publicResult: PublicResult | undefined;
  /** The status and cause that were logged last. The string is empty for `UNKNOWN`. */
  #logged = '';
  #wasInconclusive = false;
  #isStopped = false;
  #wasCopy = false;
  #hasLoggedUnlisted = false;
  /**
   * The causes of failed checks that were already logged while the server may still be starting. It is undefined once a
   * status has been published for the server.
   */
  #startProblems: Set<string> | undefined = new Set();

  constructor(options: ServiceMonitorOptions) {
    const { driver, siblings, config, now } = options;
    this.#options = options;
    this.#startsWithCheck = config.cluster.serviceCheckUrl !== undefined;
    const runtime: PodRuntime = {
      siblings,
      record: () => driver.core?.sharedRecord,
      isClone: () => driver.core?.isClone === true,
      input: (input) => driver.take(input),
      observe: (fields) => driver.observe(fields),
      now: () => ({ monotonic: millis(performance.now()), wall: now() }),
      after: timersForStart(siblings === undefined ? 0 : START_MS),
      published: (publication) => this.#logChange(publication),
      checked: (found) => this.#noteCheck(found),
    };
    this.pod = new Pod(runtime, { isReplica: isReplica(config), drainTimeoutMs: config.drainTimeout });
  }

  /**
   * Whether the first health check has no result yet. Until it has one, a query that filters by service would miss this
   * member.
   */
  get isFirstCheckOpen(): boolean {
    return this.#startsWithCheck && !this.pod.knowsService;
  }

  get publicResult(): PublicResult | undefined {
    return this.#publicResult;
  }

  /** A warning with its remedy if this agent is a copy of its member, such as one restored from a backup. */
  get copyProblem(): string | undefined {
    return this.pod.isCopy ? COPY : undefined;
  }

  /** A warning with its remedy if the DNS name of the sibling pods (MUSTER_SIBLINGS) does not work. */
  get siblingsProblem(): string | undefined {
    if (!this.pod.isUnlisted) return undefined;
    const name = this.#options.siblings?.name;
    const remedy = 'Correct MUSTER_SIBLINGS, or create a headless Service of this name that selects the pods.';
    return `${UNLISTED_WARNING}, ${name}, so a failed service stays listed for at least 10 s. ${remedy}`;
  }

  /**
   * Applies the initial settings. It does not wait for the server, because Kubernetes starts that container only when
   * the agent is ready.
   */
  start(overrides?: OverridesState): void {
    this.configure(this.#options.config.cluster, overrides);
  }

  /**
   * Begins the calls to and from sibling pods. They must wait for the node's start, because its stored state may revoke
   * the certificate of a pod that responds.
   */
  nodeStarted(): void {
    this.#hasNodeStarted = true;
    const { driver, siblings } = this.#options;
    if (siblings !== undefined) siblings.serve = (request, respond) => this.pod.serve(request, respond);
    driver.onStep(() => {
      this.pod.review();
      this.#noticeCopy();
      this.#noticeUnlisted();
    });
    this.pod.start();
  }

  configure(settings: ServiceSettings, overrides: OverridesState = 'valid'): void {
    if (this.#isStopped) return;
    const { serviceUrl, serviceMaintenance, serviceCheckUrl: url, serviceCheckHost, serviceCheckVerify } = settings;
    if (!this.#hasNodeStarted) this.#startsWithCheck = url !== undefined;
    const isChecked = url !== undefined || (serviceUrl !== undefined && overrides === 'neverValid');
    this.#options.driver.observe({
      serviceUrl,
      serviceMaintenance,
      lacksServiceCheck: (serviceUrl !== undefined && url === undefined) || undefined,
      overridesRefused: overrides !== 'valid' || undefined,
      ...(isChecked ? {} : UNCHECKED),
    });
    const key = JSON.stringify([isChecked, url, serviceCheckHost, serviceCheckVerify, settings.serviceCheckHeaders]);
    if (key !== this.#target?.key) this.#target = { key, check: isChecked ? this.#checkOf(settings) : undefined };
    if (!isChecked) {
      this.#startProblems = new Set();
      this.#logged = '';
    }
    this.#configurePublic(isChecked ? settings : {});
    this.pod.configure(this.#target.check, settings.serviceTolerance);
  }

  /** Stops vouching for the service, because this pod is shutting down. See {@link Pod.part}. */
  async part(): Promise<void> {
    this.#isStopped = true;
    return new Promise((resolve) => {
      this.pod.part(resolve);
    });
  }

  /** Stops all checks, and leaves the member's published record as it is. */
  stop(): void {
    this.#isStopped = true;
    this.pod.stop();
  }

  #configurePublic({ serviceUrl = '', servicePublicCheck: path }: ServiceSettings): void {
    const { requestPublic = requestPublicUrl } = this.#options;
    const url = path !== undefined && URL.canParse(serviceUrl) ? new URL(serviceUrl).origin + path : undefined;
    if (url === this.#publicUrl) return;
    this.#publicUrl = url;
    this.#publicResult = undefined;
    this.#showCertificate(undefined);
    if (url === undefined) {
      this.pod.stopPublicCheck();
      return;
    }
    const certificates = new PublicCertificates();
    this.pod.startPublicCheck<PublicResult>(
      (report) => void requestPublic(new URL(url)).then(report),
      (result) => {
        this.#publicResult = result;
        if (result.validity !== undefined) certificates.note(result.validity, performance.now());
        this.#showCertificate(certificates.earliest);
        this.#noticeInconclusive(result);
      },
    );
  }

  #showCertificate(validity: PublicResult['validity']): void {
    const { driver, metrics, now } = this.#options;
    metrics?.showServiceCertificate(validity);
    const warns = validity !== undefined && expiresSoon(validity, now());
    driver.observe({ serviceCertificateExpiresAt: warns ? new Date(validity.to).toISOString() : undefined });
  }

  #noticeInconclusive({ verdict, cause }: PublicResult): void {
    // The warning is logged only once in each process, because a rate limit comes and goes. `muster doctor` shows the
    // present result.
    if (verdict !== 'inconclusive' || this.#wasInconclusive) return;
    this.#wasInconclusive = true;
    const problem = `${PUBLIC_CAUSE} ${cause}`;
    this.#options.logger.warn(
      { code: 'PUBLIC_CHECK_INCONCLUSIVE', problem },
      'the public check says nothing about your server, so it neither begins nor ends a failure',
    );
  }

  #checkOf({
    serviceCheckUrl: url,
    serviceCheckHost,
    serviceCheckVerify,
    serviceCheckHeaders,
  }: ServiceSettings): Check {
    const { probe = probeService } = this.#options;
    const options = { host: serviceCheckHost, verifies: serviceCheckVerify, headers: serviceCheckHeaders };
    if (url === undefined) return (_timeoutMs, report) => queueMicrotask(() => report(CHECK_LOST));
    return (timeoutMs, report) => void probe(url, timeoutMs, options).then(report);
  }

  #noteCheck(found: ServerFinding): void {
    if (isFailing(found) && !this.#isStopped) this.#noteStartProblem(found.message);
    this.#options.onChecked?.();
  }

  #noticeCopy(): void {
    const { logger, metrics } = this.#options;
    if (this.pod.isCopy === this.#wasCopy) return;
    this.#wasCopy = this.pod.isCopy;
    metrics?.waitingCopy.set(Number(this.#wasCopy));
    if (this.#wasCopy) logger.error({ code: 'REPLICA_IS_COPY' }, COPY);
    else logger.info({ code: 'REPLICA_IS_NO_COPY' }, 'this agent is no longer a copy, and now publishes its status');
  }

  #noticeUnlisted(): void {
    if (this.#hasLoggedUnlisted || !this.pod.isUnlisted) return;
    this.#hasLoggedUnlisted = true;
    this.#options.logger.warn({ code: 'SIBLINGS_CANNOT_CALL' }, this.siblingsProblem);
  }

  /**
   * Logs each new cause of a failed check while the server is starting. No status is published for up to two minutes,
   * so only this line reveals a mistyped URL at once.
   */
  #noteStartProblem(problem: string): void {
    if (this.#startProblems === undefined || this.#startProblems.has(problem)) return;
    this.#startProblems.add(problem);
    this.#options.logger.info({ code: 'SERVICE_UNKNOWN', problem }, 'your server has not passed its health check yet');
  }

  #logChange({ fields, health: service, failure: lastFailure }: Publication): void {
    const { logger } = this.#options;
    if (service !== undefined) this.#startProblems = undefined;
    // Log only changes. A status that is withdrawn without a failed check, as for a single agent's doubt or an overdue
    // check, is not logged, because that mostly ends by itself.
    const logged = service?.status === 'READY' ? 'READY' : `${service?.status ?? ''}${service?.message ?? ''}`;
    if (this.#isStopped || logged === this.#logged || (service ?? lastFailure) === undefined) return;
    this.#logged = logged;
    const check = lastFailure?.isPublic === true ? 'public check' : 'health check';
    if (service === undefined) {
      const problem = lastFailure?.message;
      logger.info(
        { code: 'SERVICE_UNKNOWN', problem },
        `your server no longer passes its ${check}${fields.failsOnlyPublicCheck ? '' : '; it may be stopping'}`,
      );
    } else if (service.status === 'READY')
      logger.info({ code: 'SERVICE_READY' }, 'your server passes its health check');
    else
      logger.warn(
        { code: 'SERVICE_FAILING', status: service.status, problem: service.message },
        `your server is failing its ${check}`,
      );
  }
}
