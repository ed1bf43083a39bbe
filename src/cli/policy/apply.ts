import type { Policy } from '../../auth/policy/file.ts';
import { policyWarnings } from '../../auth/policy/file-warnings.ts';
import { shortKey } from '../../base/metadata.ts';
import { printable } from '../../base/text.ts';
import { retirementNotice } from '../../policy/retirement.ts';
import { ExitCode } from '../../process/exit-code.ts';
import { publicKeyOf } from '../../security/user-key.ts';
import { attempt, misused, warn } from '../../terminal/complain.ts';
import { readPolicyFile } from './check.ts';
import { POLICY_SLOT, policyIn, textOf } from './contents.ts';
import { type PolicyContext, type PolicyFlags, withPolicyContext } from './context.ts';
import { difference } from './difference.ts';
import { publish, report, say } from './publish.ts';

const COMMAND = 'muster policy apply';

interface ApplyFlags extends PolicyFlags {
  readonly dryRun?: boolean;
}

/** `muster policy apply`: checks a policy, shows what it changes, and publishes it. */
export async function runApply(file: string, flags: ApplyFlags): Promise<ExitCode> {
  if (file === '-' && flags.key === '-') return misused(['only one of the policy and --key can be the standard input']);
  // A mistake is reported also where no key or server is at hand.
  return attempt(COMMAND, async () => {
    const { policy, text } = await readPolicyFile(file);
    return withPolicyContext(COMMAND, flags, async (context) => apply(context, policy, text, flags.dryRun === true));
  });
}

async function apply(context: PolicyContext, policy: Policy, text: string, isDryRun: boolean): Promise<ExitCode> {
  const retirement = retirementNotice(context.directives, publicKeyOf(context.key));
  if (isDryRun && retirement !== undefined) warn(COMMAND, `warning: ${retirement}`);
  const inForce = policyIn(context.directives);
  const signer = inForce?.signer ?? publicKeyOf(context.key);
  const isOwn = context.ownKeys.includes(signer);
  if (inForce === undefined) say('No policy is in force yet.');
  if (!isOwn) say(`The policy in force is signed by another key, ${shortKey(signer)}.`);
  if (inForce !== undefined && textOf(inForce) === text && isOwn) {
    say('The policy is unchanged.');
    return isDryRun ? ExitCode.ok : report(context, POLICY_SLOT);
  }
  const changes = difference(inForce === undefined ? '' : textOf(inForce), text);
  say(changes.length === 0 ? 'No line differs.' : changes.join('\n'));
  const clusters = context.members.map(({ id, state }) => ({ id, labels: state.labels }));
  for (const warning of policyWarnings(policy, clusters)) warn(COMMAND, `warning: ${warning}`);
  if (isDryRun) return ExitCode.ok;
  const draft = { ...POLICY_SLOT, content: Buffer.from(text) };
  return publish(context, draft, `Apply this policy to all clusters of ${printable(context.mesh)}?`);
}
