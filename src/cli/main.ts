import { CommanderError } from 'commander';
import { ExitCode } from '../process/exit-code.ts';
import { reportUnexpected } from '../terminal/unexpected.ts';
import { buildProgram } from './program.ts';

process.on('uncaughtException', (error) => {
  reportUnexpected(error);
  process.exit(ExitCode.failed);
});

void run();

async function run(): Promise<void> {
  try {
    await buildProgram().parseAsync();
  } catch (error) {
    if (error instanceof CommanderError) {
      // Commander has already printed the error. Its exit code is 0 for `--help` and `--version`.
      process.exitCode = error.exitCode === 0 ? ExitCode.ok : ExitCode.usage;
    } else {
      reportUnexpected(error);
      process.exitCode = ExitCode.failed;
    }
  }
}
