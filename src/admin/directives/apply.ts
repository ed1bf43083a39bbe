import type { Policy } from '../../auth/policy/file.ts';
import { policyWarnings } from '../../auth/policy/file-warnings.ts';
import { shortKey } from '../../base/metadata.ts';
import { ExplainedError, printable } from '../../base/text.ts';
import { readPolicyFile } from '../../cli/policy/check.ts';
import { retirementNotice, retirementOf } from '../../policy/retirement.ts';
import { ExitCode } from '../../process/exit-code.ts';
import { publicKeyOf } from '../../security/user-key.ts';
import type { Directive } from '../../store/directive.ts';
import { attempt, misused, warn } from '../../terminal/complain.ts';
import { adminName, keyHolder } from '../folder/admins.ts';
import { POLICY_SLOT, policyIn, signedBy, textOf } from './contents.ts';
import { type PolicyContext, type PolicyFlags, withPolicyContext } from './context.ts';
import { difference } from './difference.ts';
import { wasCommitted } from './history.ts';
import { publish, report, say } from './publish.ts';

const COMMAND = 'muster policy apply';

interface ApplyFlags extends PolicyFlags {
  readonly dryRun?: boolean;
  readonly force?: boolean;
}

/** `muster policy apply`: checks a policy, shows what it changes, and publishes it. */
export async function runApply(file: string, flags: ApplyFlags): Promise<ExitCode> {
  if (file === '-' && flags.key === '-') return misused(['only one of the policy and --key can be the standard input']);
  // A mistake is reported also where no key or server is at hand.
  return attempt(COMMAND, async () => {
    const { policy, text } = await readPolicyFile(COMMAND, file);
    return withPolicyContext(COMMAND, flags, async (context) => apply(context, { file, policy, text }, flags));
  });
}

interface PolicyFile {
  readonly file: string;
  readonly policy: Policy;
  readonly text: string;
}

async function apply(context: PolicyContext, { file, policy, text }: PolicyFile, flags: ApplyFlags): Promise<ExitCode> {
  const isDryRun = flags.dryRun === true;
  const retirement = retirementNotice(context.directives, publicKeyOf(context.key));
  if (isDryRun && retirement !== undefined) warn(COMMAND, `warning: ${retirement}`);
  const inForce = policyIn(context.directives);
  const signer = inForce?.signer ?? publicKeyOf(context.key);
  const isColleague = adminName(signer, context.admins) !== undefined;
  const isKnown = context.ownKeys.includes(signer) || (isColleague && !retirementOf(context.directives, signer));
  if (inForce === undefined) say('No policy is in force yet.');
  if (!isKnown) say(`The policy in force is signed by another key, ${shortKey(signer)}.`);
  if (inForce !== undefined && textOf(inForce) === text && isKnown) {
    say('The policy is unchanged.');
    return isDryRun ? ExitCode.ok : report(context, POLICY_SLOT);
  }
  const replaced = inForce && `the policy that was signed ${signedBy(inForce, context.admins)}`;
  // A job gets no question.
  if (replaced !== undefined && context.admins !== undefined) say(`This replaces ${replaced}.`);
  const changes = difference(inForce === undefined ? '' : textOf(inForce), text);
  say(changes.length === 0 ? 'No line differs.' : changes.join('\n'));
  const clusters = context.members.map(({ id, state }) => ({ id, labels: state.labels }));
  for (const warning of policyWarnings(policy, clusters)) warn(COMMAND, `warning: ${warning}`);
  if (inForce !== undefined && changes.length > 0 && (await mayUndo(context, file, inForce))) {
    const missing = `the policy in force is in no commit of ${printable(file)} here`;
    const [risk, remedy] = context.ownKeys.includes(signer)
      ? [
          `${missing}, although your key has signed it`,
          'Commit the applied text, which "muster policy status --show policy" prints, or update an outdated checkout',
        ]
      : [`${missing}, so this may undo a change by ${keyHolder(signer, context.admins)}`, 'Run "git pull"'];
    if (context.isConfirmed && !isDryRun && flags.force !== true) {
      throw new ExplainedError(
        `${risk}; nothing was sent. ${remedy}. In CI, fetch the whole history. To replace it anyway, add --force`,
      );
    }
    warn(COMMAND, `warning: ${risk}. ${remedy}`);
  }
  if (isDryRun) return ExitCode.ok;
  const draft = { ...POLICY_SLOT, content: Buffer.from(text) };
  const instead = replaced === undefined ? '' : `, in place of ${replaced}`;
  return publish(context, draft, `Apply this policy to all clusters of ${printable(context.mesh)}${instead}?`);
}

/** Whether the file of a team may be outdated. In Git the own key proves nothing: CI repeats old jobs, and a rotation takes over a colleague's policy. */
async function mayUndo({ admins, ownKeys }: PolicyContext, file: string, inForce: Directive): Promise<boolean> {
  if (admins === undefined) return false;
  return !((await wasCommitted(file, textOf(inForce))) ?? ownKeys.includes(inForce.signer));
}
