import * as z from 'zod';
import { isApiMessage } from '../base/metadata.ts';
import { statementKind } from './statement.ts';

export const SIGN_IN_REPORT_PATH = '/api/v1alpha1/local/sign-in';

export const SIGN_IN_REPORT = z.object({
  status: z.enum(['READY', 'NOT_READY']),
  /** The cause, or with `READY` a warning. */
  message: z.string().refine(isApiMessage),
  /** As in a report on tunnels. */
  startedAt: z.number(),
  sequence: z.int(),
  until: z.number(),
});

/** What an auth server tells its agent to publish in `authServer`. */
export type SignInReport = z.infer<typeof SIGN_IN_REPORT>;

export const { sign: signSignInReport, read: readSignInReport } = statementKind(
  'muster-sign-in-report-v1',
  SIGN_IN_REPORT,
);
