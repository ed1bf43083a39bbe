import type { StandardOutput } from '../terminal/standard-output.ts';
import { visible } from '../terminal/text.ts';
import { timeOfDay } from '../terminal/time.ts';
import type { ActionName } from './action.ts';
import { FailoverStory } from './failover-story.ts';
import { memberIn, observers, orderText, relaysText, type View, viewText } from './view.ts';

/** The output of a demo. */
export interface DemoDisplay {
  /** Records an action on a cluster. Reported delays are measured from now. */
  did(cluster: string, action: ActionName): void;
  /** Adds a message with the time of day. */
  say(line: string): void;
  /** Updates the memberlists that are shown. */
  update(views: readonly View[]): void;
  close(): void;
}

/**
 * Creates the display for a file or a pipe. It prints a line whenever a memberlist, the status of a service, the order
 * of the services or the relays change, and says which server clients get after an action.
 */
export function linesDisplay(output: StandardOutput): DemoDisplay {
  const told = new Map<string, string>();
  const failover = new FailoverStory();
  const say = (line: string): void => output.write(`${stamped(line)}\n`);
  const tell = (topic: string, line: string | undefined): void => {
    if (line === undefined || told.get(topic) === line) return;
    told.set(topic, line);
    say(line);
  };
  return {
    say,
    did: (cluster, action) => failover.did(cluster, action, performance.now()),
    update(views) {
      for (const line of failover.saw(views, performance.now())) say(line);
      const all = observers(views);
      for (const view of views) {
        const { name } = view.cluster;
        // An agent that has not responded yet or has ended gets no line. The demo reports an exit elsewhere, with its
        // reason.
        if (view.condition !== 'asked' && view.condition !== 'ended') tell(name, `${name} ${viewText(view)}`);
        const status = memberIn(all, name)?.service?.status;
        tell(`service of ${name}`, status && `the service of ${name} is ${status}`);
      }
      tell('relays', relaysText(views));
      tell('order', orderText(views));
    },
    close: () => undefined,
  };
}

/** Prepends the time of day and makes the line safe to print. */
export function stamped(line: string): string {
  return `${timeOfDay()} ${visible(line)}`;
}
