import type { Command } from 'commander';
import type { DoctorFlags } from '../doctor/doctor.ts';

export function registerDoctor(program: Command): void {
  program
    .command('doctor')
    .description('check the agent on this host, its certificate, its servers and the way to its peers')
    .option('--config <file>', 'the configuration file of the agent; its environment variables count too')
    .addHelpText(
      'after',
      `
Asks each peer whether it reaches this agent, so it also finds ports that are
closed on the way back. Exits with 3 if it finds a problem. If the agent
requires a token, set MUSTER_TOKEN. MUSTER_HTTP overrides its HTTP address.

Examples:
  muster doctor
  muster doctor --config prod-eu.yaml`,
    )
    .action(async (flags: DoctorFlags) => {
      const { runDoctor } = await import('../doctor/doctor.ts');
      process.exitCode = await runDoctor(flags);
    });
}
