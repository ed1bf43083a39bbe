import { onTestFailed, onTestFinished } from 'vitest';
import { exitOf, startMuster } from '../../helpers/general/program.ts';
import { ip, run } from './command.ts';
import { namespaceName } from './namespaces.ts';

/** A network namespace with these addresses and no way out. It lasts until the test ends. */
export function makePod(addresses: readonly string[]) {
  const name = namespaceName('pod');
  ip([`netns add ${name}`]);
  onTestFinished(() => ip([`netns delete ${name}`]));
  const links = ['lo', 'eth0', 'eth1'].map((link) => `link set ${link} up`);
  const added = addresses.map((address) => `address add ${address} dev eth0${address.includes(':') ? ' nodad' : ''}`);
  ip(['link add eth0 type veth peer name eth1', ...links, ...added], name);
  const inside = ['ip', 'netns', 'exec', name] as const;
  return {
    inside,
    /** Returns the response with its status line, or the error. */
    get: (url: string, ...flags: readonly string[]): string => {
      try {
        return run([...inside, 'curl', '-sSigk', '--noproxy', '*', '--max-time', '10', ...flags, url]);
      } catch (error) {
        return String(error);
      }
    },
    /** Starts `muster`, and returns a function that gives its output. */
    start: (args: readonly string[], env: Readonly<Record<string, string>>, wrapper: readonly string[] = []) => {
      const child = startMuster(args, { env, inside: [...inside, ...wrapper], bound: true });
      let output = '';
      for (const stream of [child.stdout, child.stderr]) {
        stream.on('data', (text: string) => {
          output += text;
        });
      }
      const exited = exitOf(child);
      onTestFailed(() => void process.stderr.write(output));
      onTestFinished(async () => {
        child.kill('SIGKILL');
        await exited;
      });
      return (): string => output;
    },
  };
}
