import process from 'node:process';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

// Loaded into an agent that is checked for leaks. On SIGUSR2 it collects all garbage and logs the memory that is still
// in use.
setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc');
process.on('SIGUSR2', () => {
  // V8 frees the buffers that one collection finds in the background. The next collection waits for that.
  collect();
  collect();
  const { heapUsed, external } = process.memoryUsage();
  const line = { level: 'debug', code: 'GARBAGE_COLLECTED', bytes: heapUsed + external, msg: 'collected garbage' };
  process.stdout.write(`${JSON.stringify(line)}\n`);
});
