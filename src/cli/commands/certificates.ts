import type { Command } from 'commander';
import { groupFlags } from './flag-groups.ts';
import { collect, lazily, plainOption, selectorOption, withPublishing } from './options.ts';

/** Registers `muster init` and `muster invite`, which set up a mesh with certificates. */
export function registerInvite(program: Command): void {
  program
    .command('init')
    .description("create a mesh's certificate authority and keys")
    .argument('<mesh>', 'name of the mesh, in lower case')
    .option('--dir <folder>', 'the folder to create; default: the name of the mesh')
    .option('--user <name>', 'also create user.key, and a policy.yaml that lets this user view all clusters')
    .addHelpText(
      'after',
      `
The folder contains the CA's certificate and key, the policy key, and the list of
the invited clusters. Keep it off the clusters: whoever has ca.key can join the
mesh as any cluster, and whoever has policy.key can remove clusters and grant access.

Examples:
  muster init acme
  muster init acme --user alice
  muster init acme --dir ~/secrets/acme`,
    )
    .action(lazily(async () => (await import('../invite/init.ts')).runInit));

  const invite = program
    .command('invite')
    .description("write a cluster's invitation: its configuration file, with certificates")
    .argument('<id>', 'name of the cluster, unique in its mesh')
    .option('--host <host>', 'DNS name or IP address at which the other clusters reach this one')
    .option('--outbound', 'instead of --host: the cluster only dials out, and needs no open port')
    .option('--relay <id>', 'a relay that an outbound cluster may choose; repeatable; default: any', collect)
    .addOption(plainOption('--no-relay', 'the cluster does not relay for outbound ones'))
    .option('--api-endpoint <url>', `URL of the cluster's API server, published to all members; "" removes it`)
    .option('--label <key=value>', 'a label of the cluster; KEY- drops one; repeatable', collect)
    .option('--keep-keys', 'keep the certificates and keys in the file of --output or --secret-file')
    .option('--dir <folder>', 'the folder that `muster init` created; default: the only one here')
    .option('--gossip-port <port>', 'port that other clusters connect to; default 7946')
    .option('--gossip-bind-port <port>', 'port on which the agent listens; default: same as --gossip-port')
    .option('--auth-host <host>', "DNS name or IP address of the cluster's sign-in server; default: same as --host")
    .option('--auth-port <port>', "port of the cluster's sign-in server; default 8443")
    .option('--auth-bind-port <port>', 'port on which the sign-in server listens; default: same as --auth-port')
    .option('-o, --output <file>', 'write to this file, which only you can read; default: standard output')
    .option('--days <count>', 'how long the certificates are valid, 1 to 3649; default 825')
    .option('--secret-file <file>', 'write the keys to this file as a Secret, and print only Helm values')
    .option('--secret-name <name>', 'name of that Secret; default muster-keys')
    .option(
      '--policy-key <key>',
      'a public policy key to trust in addition to those in the folder; repeatable',
      collect,
    )
    .option('--drop-policy-keys', "remove the cluster's other policy keys, and discard everything they signed")
    .option('-y, --yes', 'invite even if the folder is outdated')
    .addHelpText(
      'after',
      `
The file holds certificates for the agent and the sign-in server, their private
keys, the addresses of the clusters invited so far, and the public half of the
policy keys in the folder. Only you can read the file, even if you create it by
redirecting standard output.

With --secret-file, certificates and keys go into the manifest of a Secret, which
only its owner can read. Standard output gets Helm values that may go into git.

An outbound cluster is reached through two clusters that have a --host, its
relays. Invite those first.

"muster renew" extends the certificates, and needs no new file.

To change labels, policy keys, bootstrap addresses or relays, invite the cluster
again with --keep-keys. That needs no ca.key, only its current file, which
"helm get values muster --namespace muster --output yaml" prints. If the keys
are in a Secret, it needs no file. If the first cluster has neither a sign-in
server nor a state Secret, do this after you have invited the other reachable
ones: until then it knows only its own address.

Without --keep-keys, a new invitation replaces the keys. Once the cluster
uses the new ones, its earlier files lock it out, even after a Helm rollback.

The cluster keeps its hosts, ports, relays, API endpoint, labels and days, unless
you give others: --relay "" allows any relay again. With new keys, --outbound
makes it outbound, and --host makes it reachable. An existing file is replaced
only if it is empty or the cluster's own, and the settings that you added stay.

The command refuses to take a policy key away from a cluster, unless a key of
"muster policy init" has replaced it as policy.key, or you give --drop-policy-keys.

Examples:
  muster invite prod-eu --host muster.eu.example.com --output acme/prod-eu.yaml
  muster invite prod-us --host 203.0.113.7 --gossip-port 17946 \\
    -o acme/prod-us.yaml
  muster invite prod-ap --host gossip.ap.example.com --gossip-port 443 \\
    --gossip-bind-port 7946 --auth-host login.ap.example.com \\
    -o acme/prod-ap.yaml
  muster invite store-17 --outbound --output acme/store-17.yaml
  muster invite store-17 --keep-keys --label env=prod -o acme/store-17.yaml
  muster invite prod-eu --output acme/prod-eu-new.yaml
  muster invite prod-eu --secret-file acme/prod-eu-keys.yaml -o values.yaml`,
    )
    .action(lazily(async () => (await import('../invite/invite.ts')).runInvite));
  groupFlags(invite, {
    'First steps:': /^--(?:host|label|dir|output)$/,
    'Network:': /^--(?:outbound|(?:no-)?relay|gossip-|api-)/,
    'Certificates and keys:': /^--(?:days|secret-)|-keys?$/,
    'Sign-in server:': /^--auth-/,
  });
}

/** Registers `muster renew`. */
export function registerRenew(program: Command): void {
  const renew = program
    .command('renew')
    .description('renew certificates, without new keys or files')
    .argument('[id...]', 'the clusters; default: all in clusters.yaml')
    .addOption(selectorOption('only clusters whose labels match, as in kubectl'))
    .option('--days <count>', 'how long they are valid from now, 1 to 3649; default: as long as last time')
    .option('--ca-key <file>', 'the key of the CA, or - for standard input; default: ca.key in the folder')
    .option('--dry-run', 'only show what would be extended');
  withPublishing(renew)
    .addHelpText(
      'after',
      `
It signs the same keys and names with a later expiry date, never beyond the CA's,
and sends only these public certificates. A cluster whose certificate has expired
returns by itself. It skips revoked and removed clusters, and never shortens a
certificate. A stolen key is extended too, unless you run "muster revoke" first.

Exits with 3 if some clusters are not using their renewed certificates yet.
Those that are down or cut off get them when they return. --dry-run exits with 3
if it can foresee that.

Examples:
  muster renew --http http://127.0.0.1:7980
  muster renew store-17 --days 90 --http http://127.0.0.1:7980
  muster renew --selector env=prod --dry-run --http http://127.0.0.1:7980
  printenv CA_KEY | muster renew --dir acme --ca-key - --yes \\
    --http http://127.0.0.1:7980`,
    )
    .action(lazily(async () => (await import('../renew/renew.ts')).runRenew));
}

/** Registers `muster cert` with its subcommand. */
export function registerCert(program: Command): void {
  program
    .command('cert')
    .description('inspect certificates')
    .addHelpText('after', '\nExamples:\n  muster cert inspect acme/prod-eu.yaml')
    .command('inspect')
    .description('show certificates, and whether agents would accept them')
    .argument('<file...>', 'configuration files or PEM files')
    .addHelpText(
      'after',
      `
The files must include the CAs of the mesh, as those of "muster invite" do. A PEM
file that begins with another certificate names no CA: agents ignore the rest.
Exits with 3 if agents refuse the certificate.

Examples:
  muster cert inspect acme/prod-eu.yaml
  muster cert inspect tls.crt ca.crt`,
    )
    .action(lazily(async () => (await import('../cert/run.ts')).runInspect));
}
