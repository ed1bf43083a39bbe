/** The steps of `muster deploy`, in order. Each write is safe to repeat, so an interrupted run needs no repair. */
import { isDeepStrictEqual } from 'node:util';
import { CLUSTER_LIST } from '../../admin/folder/files.ts';
import { ErrorWithCommand } from '../../admin/invocation.ts';
import type { Finding } from '../../base/finding.ts';
import { invariant } from '../../base/invariant.ts';
import { ExplainedError, printable } from '../../base/text.ts';
import { LiveNamespace } from '../../manifests/namespace.ts';
import { agentIn, INBOUND_LABEL, WORKLOAD } from '../../manifests/objects.ts';
import { checkManifests } from '../../preflight/check-manifests.ts';
import { awaitRollout, checkAgent, type Maintenance, refreshPods } from './check.ts';
import { refusalOf } from './consent.ts';
import { dnsLines, INBOUND_SERVICE } from './dns.ts';
import { maintenanceOf } from './harms.ts';
import { invite, trialInvitation } from './invitation.ts';
import { isOverrides, type KubernetesObject, type Rendered, textOf, titleOf } from './objects.ts';
import { type Decision, decide, harmsOfOverrides, type Proposal, propose, type Run } from './proposal.ts';
import { plannedSecrets, SiteSecrets } from './secrets.ts';
import { AGENT_SECRET, kubectlCommand, READERS_SECRET } from './target.ts';
import { type Rollout, rolloutOf } from './workload.ts';

/** What a deployment needs of the program around it. */
interface Host {
  readonly showFindings: (findings: readonly Finding[]) => void;
  /** Returns the lines that say how to go on with plain Helm. */
  readonly helmLines: () => readonly string[];
  /** Runs a short task to its end, even if the user presses Ctrl-C meanwhile. */
  readonly uninterrupted: <Value>(work: () => Promise<Value>) => Promise<Value>;
}

/**
 * @returns false if the preflight has found a problem
 * @throws {Error} if the deployment is refused or fails
 */
export async function deploySite(run: Run, host: Host): Promise<boolean> {
  const { target, flags, cluster, invocation } = run;
  const decision = await decide(run);
  const { id, context, namespace } = target;
  invocation.say(printable(`Site ${id}: context ${context}, API server ${cluster.server}, namespace ${namespace}`));
  // Only Helm can render the workload of a chart, so the preflight is among the commands that are printed for it.
  if (target.helm === undefined) {
    const findings = await preflight(run, decision);
    host.showFindings(findings);
    if (findings.some(({ isProblem }) => isProblem)) return false;
  }
  const proposal = await propose(run, decision);
  show(run, proposal);
  if (proposal.lines.length > 0) await obtainConsent(run, proposal);
  await createSecrets(run, proposal, host);
  if (proposal.plan.applies) {
    await applyServer(run, proposal);
    await applyExtras(run, proposal);
  } else if (flags.secretsOnly !== true) invocation.say('', ...host.helmLines());
  const services = await new LiveNamespace(cluster.api, namespace).list(INBOUND_SERVICE, 'Service', INBOUND_LABEL);
  invocation.say(...dnsLines(target, services.ok ? services.value[0] : undefined));
  return true;
}

async function preflight(run: Run, { plan, file, survey }: Decision): Promise<readonly Finding[]> {
  const { target, folders, cluster, invocation } = run;
  const invitation = plan.keys === 'invite' ? await trialInvitation(target, invocation) : file;
  const secrets = plannedSecrets(invitation, survey.tokens === undefined ? plan.tokens : []);
  const { context: name, namespace } = target;
  return checkManifests(textOf(folders.server) + secrets, { cluster: { api: cluster.api, name, namespace } });
}

function show({ target, folders, cluster, invocation }: Run, proposal: Proposal): void {
  const { say, warn } = invocation;
  const { plan, harms, lines, survey } = proposal;
  if (harms.length > 0) say('', 'This would change more than the agent:', ...harms.map((harm) => `  ${harm}`));
  if (lines.length > 0) say('', 'Changes:', ...lines.map((line) => `  ${line}`), '');
  else say(plan.applies ? 'Nothing to change.' : 'The Secrets exist.');
  const warnings = [
    ...plan.warnings,
    ...(plan.applies ? [] : harmsOfOverrides(folders, survey).map((harm) => `once the folder is applied, ${harm}`)),
  ];
  if (plan.applies && serverRollout(folders, proposal).stopsServer) {
    warnings.push(
      "the strategy Recreate stops all pods first, so your server stays down if the agent's image cannot be pulled",
    );
  }
  for (const warning of warnings) warn(`warning: ${warning}`);
  if (plan.keys !== 'secret') {
    say(
      printable(`This cluster has no member yet. Make sure that ${cluster.server} is the API server of ${target.id}.`),
    );
  }
}

async function obtainConsent(run: Run, proposal: Proposal): Promise<void> {
  const { target, flags, invocation } = run;
  const stakes = { isFirstInstall: proposal.plan.keys !== 'secret', harmsServer: proposal.harms.length > 0 };
  const action = proposal.plan.applies ? 'Deploy' : 'Create the Secrets of';
  const question = `${action} ${target.id}${stakes.harmsServer ? ', with the changes to your server' : ''}?`;
  const refusal = await refusalOf(stakes, flags, async () => {
    const answer = await invocation.confirm(question);
    if (answer === 'yes') await assertUnchanged(run, proposal);
    return answer;
  });
  if (refusal !== undefined) throw new ErrorWithCommand(refusal);
}

/** A question can stay open for hours, during which a colleague may stop the server or start a maintenance. */
async function assertUnchanged(run: Run, shown: Proposal): Promise<void> {
  const now = await propose(run, await decide(run));
  if (isDeepStrictEqual([now.lines, now.harms, now.file], [shown.lines, shown.harms, shown.file])) return;
  throw new ExplainedError(
    'somebody has changed the site since the changes were shown, so nothing was changed. Run the command again',
  );
}

async function createSecrets(
  { target, cluster, invocation }: Run,
  { plan, file }: Proposal,
  host: Host,
): Promise<void> {
  const secrets = new SiteSecrets(cluster.api, target);
  // An invitation that is listed but has no file could be repaired only by replacing its keys.
  const invitation = plan.keys === 'invite' ? await host.uninterrupted(async () => invite(target, invocation)) : file;
  if (invitation !== undefined) {
    if (!(await secrets.install(invitation))) {
      throw new ExplainedError(
        `somebody else has just created the Secret ${AGENT_SECRET}, and its keys stay. Take their ${CLUSTER_LIST} and certificates in place of yours, and run the command again`,
      );
    }
    invocation.say(`Created the Secret ${AGENT_SECRET}.`);
  }
  const tokens = plan.tokens.length === 0 ? [] : await secrets.addTokens();
  for (const name of tokens) invocation.say(`Created the token "${name}" in the Secret ${READERS_SECRET}.`);
}

/** Returns the server's workload as it is once the folder is applied. */
function workloadAfter({ workload }: Run['folders'], { server, survey }: Proposal): KubernetesObject {
  const change = server.find(({ after }) => after.kind === workload?.kind && after.metadata.name === workload.name);
  const after = change?.after ?? survey.workload;
  invariant(after !== undefined, 'the preflight has found a workload with the agent');
  return after;
}

function serverRollout(folders: Run['folders'], proposal: Proposal): Rollout {
  const changesOverrides = proposal.server.some(({ after }) => isOverrides(after));
  return rolloutOf(proposal.survey.workload, workloadAfter(folders, proposal), changesOverrides);
}

async function applyServer(run: Run, proposal: Proposal): Promise<void> {
  const { target, folders, cluster, invocation } = run;
  const { plan, server, survey } = proposal;
  const workload = titleOf(workloadAfter(folders, proposal));
  const rollout = serverRollout(folders, proposal);
  if (server.length > 0) await apply(run, folders.server, target.folder);
  if (proposal.extras.length > 0) {
    invocation.say(printable(`${target.extras} follows after the check. If this run ends earlier, repeat it.`));
  }
  if (survey.workload === undefined || agentIn(WORKLOAD.parse(survey.workload).spec.template) === undefined) {
    invocation.say(printable(`From now on, your pipeline must apply ${target.folder}, or it removes the agent again.`));
  }
  const changesFiles =
    plan.keys !== 'secret' || plan.tokens.length > 0 || server.some(({ after }) => isOverrides(after));
  const keepsPods = !rollout.replacesPods || rollout.uncheckable !== undefined;
  if (changesFiles && keepsPods) await refreshPods(target, cluster, invocation);
  if (rollout.isAwaited) await awaitRollout(target, workload, rollout.canUndo, cluster, invocation);
  if (rollout.uncheckable === undefined) await checkAgent(target, maintenanceAfter(run, proposal), cluster, invocation);
  else invocation.warn(`warning: ${workload} ${rollout.uncheckable}, so the agent was not checked`);
}

function maintenanceAfter({ folders }: Run, { survey }: Proposal): Maintenance {
  if (folders.server.some(({ object }) => maintenanceOf(object) !== undefined)) return 'declared';
  return [survey.overrides, survey.workload].some((each) => each && maintenanceOf(each)) ? 'ended' : 'none';
}

async function applyExtras(run: Run, { extras }: Proposal): Promise<void> {
  const { target, folders, invocation } = run;
  if (target.extras === undefined || extras.length === 0) return;
  await apply(run, folders.extras, target.extras);
  // The proxy is not awaited, because it cannot become ready before DNS and an ingress lead to a site.
  const proxy = extras.find(({ after }) => after.kind === 'Deployment')?.after;
  if (proxy === undefined) return;
  const status = kubectlCommand(target, 'rollout', 'status', titleOf(proxy), '--namespace', target.namespace);
  invocation.say('The proxy becomes ready once it reaches a site. To wait for that, run:', printable(`  ${status}`));
}

async function apply({ cluster, invocation }: Run, objects: readonly Rendered[], folder: string): Promise<void> {
  const name = printable(folder);
  await cluster.kubectl.run(`${name} may be applied only in part`, ['apply', '--filename', '-'], textOf(objects));
  invocation.say(`Applied ${name}.`);
}
