import { toApiMessage } from '../base/metadata.ts';
import { LeasedReport, type ReportOptions } from '../gateway/leased-report.ts';
import type { Certificate } from '../http/middleware/certificate.ts';
import { SIGN_IN_REPORT_PATH, type SignInReport, signSignInReport } from '../security/sign-in-report.ts';

/** Time between two reads of the state. Only a change is sent before the lease is due. */
const REVIEW_MS = 1_000;

type State = Pick<SignInReport, 'status' | 'message'>;

interface SignInReportOptions extends ReportOptions {
  /** Whether the agent demands a signature. */
  readonly isSigned: boolean;
  readonly certificate: () => Certificate | undefined;
  /** Why people can not sign in; undefined if they can. All members can read it. */
  readonly obstacle: () => string | undefined;
  /** Problems that do not keep people from signing in. All members can read the first one. */
  readonly warnings: () => readonly string[];
}

/** Tells the agent of this cluster whether people can sign in, until `ended` aborts. Call it when the HTTP server listens. */
export function reportSignIn(options: SignInReportOptions): void {
  const { isSigned, certificate, obstacle, warnings, ended } = options;
  const report = new LeasedReport<State | undefined>(options, {
    path: SIGN_IN_REPORT_PATH,
    subject: 'sign-in',
    consequence: 'other clusters may not see whether it works',
    initial: undefined,
    encode: (state, order) => {
      if (state === undefined) return undefined;
      if (!isSigned) return JSON.stringify({ ...state, ...order });
      const signer = certificate();
      return signer && signSignInReport({ ...state, ...order }, signer);
    },
  });
  const review = (): void => {
    const cause = obstacle();
    const message = toApiMessage(cause ?? warnings()[0] ?? '');
    report.set({ status: cause === undefined ? 'READY' : 'NOT_READY', message });
  };
  const timer = setInterval(review, REVIEW_MS).unref();
  ended.addEventListener('abort', () => clearInterval(timer), { once: true });
  review();
}
