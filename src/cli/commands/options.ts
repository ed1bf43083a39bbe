import { extname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type Command, Option } from 'commander';
import type { ExitCode } from '../../process/exit-code.ts';

/** Adds the flag that selects the node, for commands that send requests to one. */
export function withNode(command: Command): Command {
  return command.option(
    '--http <url>',
    "URL or HOST:PORT of the agent's HTTP server; default http://127.0.0.1:8080 [MUSTER_HTTP]",
  );
}

/** A part of the help of these commands. */
export const TOKEN_HELP = 'If the agent requires a token, set MUSTER_TOKEN.';

/** Collects the values of a repeatable option, in order. */
export function collect(value: string, previous: string[] = []): string[] {
  return [...previous, value];
}

/** An option of its own even if its name begins with `--no-`. Commander would store `--no-relay` as a value of `--relay`. */
export function plainOption(flags: string, description: string): Option {
  const option = new Option(flags, description);
  option.negate = false;
  return option;
}

/** The entry point of the command `muster`, which is a `.ts` file in the sources and a `.js` file in a build. */
export const ENTRY_FILE = fileURLToPath(new URL(`../main${extname(import.meta.url)}`, import.meta.url));

/** The action of a command whose modules are loaded when it runs. It gets the arguments and then the flags, and returns the exit code. */
export function lazily<Given extends unknown[]>(
  load: () => Promise<(...given: Given) => Promise<ExitCode>>,
): (...given: Given) => Promise<void> {
  return async (...given) => {
    const run = await load();
    process.exitCode = await run(...given);
  };
}
