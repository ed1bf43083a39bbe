import { usersFileFor } from '../src/auth/identity/users-file.ts';
import type { Result } from '../src/base/result.ts';
import { parseKubeconfigText } from '../src/kubernetes/kubeconfig/parse.ts';
import type { Bench } from './harness/bench.ts';
import { type Figure, ratios } from './harness/figure.ts';

const SUBJECTS = [
  { what: 'users', count: 10_000, textOf: usersFile, parse: usersFileFor().parse },
  { what: 'contexts', count: 2_000, textOf: kubeconfig, parse: parseKubeconfigText },
] as const;

/** Parsing large files, against a tenth of their size: linear growth gives a ratio of 10, quadratic growth one of 100. */
export const files: Bench = async ({ runs }) => {
  const each = (measure: () => number): number[] => Array.from({ length: runs }, measure);
  const figures = SUBJECTS.map(({ what, count, textOf, parse }): Figure => {
    const [large, small] = [textOf(count), textOf(count / 10)];
    cpuMs(() => parse(large));
    const values = each(() => cpuMs(() => parse(large)));
    const tenths = each(() => cpuMs(() => parse(small), 10));
    const against = { what: `${count / 10} ${what}`, ratios: ratios(values, tenths) };
    return { what: `parse ${count} ${what}`, unit: 'CPU ms', values, against };
  });
  const users = usersFile(10_000);
  return [
    ...figures,
    { what: 'longest step of a reload, 10000 users', unit: 'ms', values: each(() => longestStep(users)) },
  ];
};

function cpuMs(parse: () => Result<unknown, string>, times = 1): number {
  const before = process.cpuUsage();
  for (let done = 0; done < times; done += 1) {
    const parsed = parse();
    if (!parsed.ok) throw new Error(parsed.error);
  }
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1_000 / times;
}

function longestStep(text: string): number {
  let [longest, last] = [0, performance.now()];
  for (const _ of usersFileFor().parseInSteps?.(text) ?? []) {
    longest = Math.max(longest, performance.now() - last);
    last = performance.now();
  }
  return longest;
}

function numbered(count: number, item: (at: number) => string): string {
  return Array.from({ length: count }, (_, at) => item(at)).join('');
}

function usersFile(count: number): string {
  const users = numbered(
    count,
    (at) => `  - name: user-${at}@example.com
    tokenSha256: ${String(at).padStart(64, 'f')}
    groups: [developers, team-${at % 100}]
    grants:
      - { role: edit, period: 1h, namespaces: [team-${at % 100}] }
`,
  );
  return `users:\n${users}`;
}

function kubeconfig(count: number): string {
  const data = 'QUJD'.repeat(400);
  const list = (kind: string, fields: (name: string) => readonly string[]): string =>
    `${kind}s:\n${numbered(count, (at) => `- name: c${at}\n  ${kind}:\n    ${fields(`c${at}`).join('\n    ')}\n`)}`;
  return [
    list('cluster', (name) => [`server: https://${name}.example.com`, `certificate-authority-data: ${data}`]),
    list('context', (name) => [`cluster: ${name}`, `user: ${name}`]),
    list('user', () => [`client-certificate-data: ${data}`, `client-key-data: ${data}`]),
  ].join('');
}
