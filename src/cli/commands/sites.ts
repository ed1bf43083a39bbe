import type { Command } from 'commander';
import { lazily } from './options.ts';

export function registerRender(program: Command): void {
  program
    .command('render')
    .description('write a Kustomize folder for each site in sites.yaml')
    .option('--check', 'write nothing, and exit with 1 if a file would change')
    .option('--file <file>', 'the file that describes the sites', 'sites.yaml')
    .addHelpText(
      'after',
      `
It needs kubectl, but no cluster and no key. Each site gets the folder sites/SITE
beside the file. The command replaces what it wrote into the folders named
"generated", and writes your own kustomization.yaml only once. Exits with 2 if
the file is invalid. docs/reference/sites.md describes its keys.

Examples:
  muster render
  muster render --check --file deploy/sites.yaml`,
    )
    .action(lazily(async () => (await import('../render/run.ts')).runRender));
}
