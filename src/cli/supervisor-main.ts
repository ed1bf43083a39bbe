// The entry point of the supervisor, which runs the agent as a child process. Its bundle contains none of the agent's
// code.
import { isSea } from 'node:sea';
import { withoutSecrets } from '../base/secrets.ts';
import { rawMessageOf } from '../base/text.ts';
import { log } from '../node/supervisor/output.ts';
import { supervisorSettings } from '../node/supervisor/settings.ts';
import { Supervisor } from '../node/supervisor/supervisor.ts';
import { keepHeapSmall } from '../platform/process/heap.ts';
import { boundLookups, endSoon, onStopSignal } from '../platform/process/process.ts';

const { argv, execArgv, env } = process;
const args = isSea() ? argv.slice(2) : [...execArgv, ...argv.slice(1)];
const supervisor = new Supervisor(args, supervisorSettings(argv.slice(2), env));

let isSignalled = false;
function stop(signal: NodeJS.Signals): void {
  supervisor.stop(isSignalled ? 'SIGKILL' : signal);
  isSignalled = true;
}

onStopSignal(stop);
process.on('SIGHUP', () => supervisor.reload());
process.on('disconnect', () => supervisor.stop('SIGTERM'));
process.on('uncaughtException', (error) => {
  const problem = withoutSecrets(rawMessageOf(error));
  log('error', { code: 'SUPERVISOR_PROBLEM', problem }, 'an unexpected error: the supervisor goes on');
});
if (env['MUSTER_SUPERVISE']?.trim() !== 'true') {
  log('warn', { code: 'SUPERVISOR_PROBLEM' }, 'MUSTER_SUPERVISE must be true or false; its value counts as true');
}
boundLookups();
void supervisor.run().then((code) => {
  process.exitCode = code;
  return endSoon(code);
});
keepHeapSmall();
