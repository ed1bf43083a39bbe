import { replacement } from '../../node/tls/refusals.ts';
import { readmission } from '../../policy/revocation.ts';

/** The result of one check. */
export interface Finding {
  /** What was checked, in one or two words. */
  readonly what: string;
  /** What was found and, if that is a problem, what to do. It may contain text from peers. */
  readonly text: string;
  readonly isProblem?: true;
  /** It needs attention, but does not change the exit code. */
  readonly isWarning?: true;
  /** It says that this cluster is revoked, which explains all other problems. */
  readonly isRevocation?: true;
}

export function problem(what: string, text: string): Finding {
  return { what, text, isProblem: true };
}

export function warning(what: string, text: string): Finding {
  return { what, text, isWarning: true };
}

export function replacedCertificate(id: string): Finding {
  return problem(
    'certificate',
    `a peer refuses the certificate of this node (certificate_replaced): ${replacement(id)}`,
  );
}

export function revocation(id: string): Finding {
  const text = `this cluster is revoked, or was removed, so other members refuse it: ${readmission(id)}`;
  return { ...problem('revocation', text), isRevocation: true };
}
