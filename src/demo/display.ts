import type { StandardOutput } from '../terminal/standard-output.ts';
import { visible } from '../terminal/text.ts';
import { timeOfDay } from '../terminal/time.ts';
import { relaysText, type View, viewText } from './view.ts';

/** The output of a demo. */
export interface DemoDisplay {
  /** Adds a message with the time of day. */
  say(line: string): void;
  /** Updates the memberlists that are shown. */
  update(views: readonly View[]): void;
  close(): void;
}

/** For a file or a pipe: prints a line whenever the memberlist of an agent or the relays of the outbound cluster change. */
export function linesDisplay(output: StandardOutput): DemoDisplay {
  const told = new Map<string, string>();
  let toldRelays: string | undefined;
  const say = (line: string): void => output.write(`${stamped(line)}\n`);
  return {
    say,
    update(views) {
      for (const view of views) {
        const text = viewText(view);
        if (view.condition === 'asked' || told.get(view.cluster.name) === text) continue;
        told.set(view.cluster.name, text);
        // The end of an agent is reported elsewhere, with its reason.
        if (view.condition !== 'ended') say(`${view.cluster.name} ${text}`);
      }
      const relays = relaysText(views);
      if (relays !== undefined && relays !== toldRelays) say(relays);
      toldRelays = relays ?? toldRelays;
    },
    close: () => undefined,
  };
}

/** Prepends the time of day and makes the line safe to print. */
export function stamped(line: string): string {
  return `${timeOfDay()} ${visible(line)}`;
}
