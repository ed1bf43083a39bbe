import { readdirSync, readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { describe, expect, it } from 'vitest';
import { ALERTS_PAGE, alertsTable, RULES_FILE } from '../../../scripts/alerts-table.ts';
import { metricsTables } from '../../../scripts/metrics-tables.ts';
import { settingsTables } from '../../../scripts/settings-tables.ts';
import { VERSION_PLACES } from '../../../scripts/version-places.ts';
import { HTTP_ERRORS } from '../../../src/http/middleware/errors.ts';
import { createMetrics } from '../../../src/metrics/metrics.ts';
import { GOSSIP_LOG_CODES } from '../../../src/node/events/log-events.ts';
import { ALL_SETTING_LIST } from '../../../src/platform/config/auth-settings.ts';
import { CONFIG_PROBLEMS } from '../../../src/platform/config/problem.ts';
import { version } from '../../../src/platform/process/version.ts';
import { sourceFiles } from '../../helpers/general/source-files.ts';

const page = (name: string): string => readFileSync(`docs/${name}`, 'utf8');

/** The first cell of every row of the tables below a heading, with each name in back quotes taken by itself. */
function namesUnder(text: string, heading: string): string[] {
  const section = text.split(/^## /m).find((part) => part.startsWith(heading)) ?? '';
  const cells = section
    .split('\n')
    .filter((line) => line.startsWith('| `'))
    .map((line) => line.split(' | ', 1)[0] ?? '');
  return cells.flatMap((cell) => [...cell.matchAll(/`([^`]+)`/g)].map((match) => match[1] ?? ''));
}

describe('the documentation matches the code', () => {
  const settings = Object.values(settingsTables()).join('');

  it('lists every setting with its description', () => {
    for (const [file, tables] of Object.entries(settingsTables())) expect(readFileSync(file, 'utf8')).toContain(tables);
    for (const { variable, key } of ALL_SETTING_LIST) expect(settings).toContain(`\`${variable}\`, \`${key}\` |`);
    expect(page('reference/configuration.md')).not.toContain('MUSTER_AUTH_');
  });

  it('gives each setting its default and its format, in rows of equal width', () => {
    for (const tables of Object.values(settingsTables())) {
      const rows = tables.split('\n').filter((line) => line.startsWith('| '));
      expect(new Set(rows.map((row) => row.split(/(?<!\\)\|/).length)).size).toBe(1);
    }
    expect(settings).toContain('`gossip.deadThreshold` | `10` | 2 to 10000 |');
    expect(settings).toContain('`auth.usersFile` | none | path |');
  });

  it('lists the main metrics of the agent, and /metrics describes every one', async () => {
    const tables = await metricsTables();
    const metrics = await createMetrics({ version: '0', process: false }).registry.getMetricsAsJSON();

    for (const [file, table] of Object.entries(tables)) expect(readFileSync(file, 'utf8')).toContain(table);
    const listed = Object.keys(tables).flatMap((file) => namesUnder(readFileSync(file, 'utf8'), 'Metrics'));
    expect(listed).toEqual(expect.arrayContaining(['muster_member_up', 'muster_policy_lagging']));
    expect(metrics.filter(({ help }) => !/\w \w/.test(help))).toEqual([]);
  });

  it('names only metrics that the sign-in server has', () => {
    const declared = sourceFiles('src/sign-in').flatMap(({ text }) => text.match(/(?<=')muster_[a-z_]+(?=')/g) ?? []);
    const [, section = ''] = page('sign-in/reference/logs-and-metrics.md').split('## Metrics of the sign-in server');
    const named = section.match(/\bmuster_\w+/g) ?? [];
    expect(named).not.toEqual([]);
    expect(declared).toEqual(expect.arrayContaining(named));
  });

  it('lists every alert with its summary, or among those of sign-in', () => {
    const text = readFileSync(ALERTS_PAGE, 'utf8');
    expect(text).toContain(alertsTable());
    expect(text).toContain('| `ClusterApiDown` | 30s | The API server of X is unreachable or not ready |');
    const pages = [text, page('sign-in/reference/logs-and-metrics.md')];
    const listed = new Set(pages.flatMap((each) => namesUnder(each, 'Alerts')));
    const alerts = readFileSync(RULES_FILE, 'utf8').match(/(?<=- alert: )\w+/g) ?? [];
    expect(alerts.filter((name) => !listed.has(name))).toEqual([]);
  });

  it('lists only log codes that exist', () => {
    const inSource = sourceFiles('src').flatMap(({ text }) =>
      [...text.matchAll(/\bcode: '([A-Z_]+)'/g)].map((match) => match[1] ?? ''),
    );
    const logged = inSource.filter((code) => !/^(?:ECONNRESET$|ETIMEDOUT$|MUSTER_)/.test(code));
    const codes = new Set([
      ...logged,
      ...Object.values(GOSSIP_LOG_CODES),
      ...Object.keys(CONFIG_PROBLEMS),
      'MESSAGE_REFUSED',
      'RECORD_REFUSED',
      'DIRECTIVE_REFUSED',
      'SNAPSHOT_OTHER_MESH',
    ]);
    const pages = ['reference/logs-and-metrics.md', 'sign-in/reference/logs-and-metrics.md'].map(page);
    const listed = pages.flatMap((text) => namesUnder(text, 'Log'));
    expect(listed).toEqual(expect.arrayContaining(['AGENT_DOWN', 'POLICY_UNUSABLE']));
    expect(listed.filter((code) => !codes.has(code))).toEqual([]);
  });

  it('lists HTTP errors with their status, and the OpenAPI document has every code', () => {
    const pages = ['reference/http-api.md', 'sign-in/reference/http-api.md'].map(page);
    const statuses = new Map<string, number>(Object.entries(HTTP_ERRORS));
    const listed = pages.flatMap((text) => namesUnder(text, 'Errors'));
    expect(listed).toContain('MEMBERLIST_UNRELIABLE');
    for (const code of listed) {
      expect(pages.join('')).toMatch(new RegExp(`^\\| [^|]*\`${code}\`[^|]* \\| ${statuses.get(code)} \\|`, 'm'));
    }
    const openApi = page('reference/openapi.json');
    expect([...statuses.keys()].filter((code) => !openApi.includes(`"${code}"`))).toEqual([]);
  });
});

describe('the version', () => {
  it.each(Object.entries(VERSION_PLACES))('in %s is that of muster --version', (file, place) => {
    const versions = readFileSync(file, 'utf8').match(place);
    expect(new Set(versions)).toEqual(new Set([version]));
  });
});

describe('the guides', () => {
  it('begin Troubleshooting with a row for each category but HEALTHY', () => {
    const [opening = ''] = page('operate/troubleshooting.md').split(/^## /m);
    const words = opening.match(/(?<=^\| )[^|]+/gm)?.flatMap((cell) => cell.trim().toUpperCase().split(', ')) ?? [];
    const categories = namesUnder(page('reference/memberlist.md'), 'Health and problems');
    expect(categories).toContain('UNUSABLE');
    expect(categories.filter((name) => name !== 'category' && !words.includes(name))).toEqual(['HEALTHY']);
  });

  it.each(['install/sidecar', 'operate/everyday', 'operate/troubleshooting'])('%s.md assumes no sign-in', (name) => {
    // A page may quote the term to explain what the logs mean by it.
    expect(page(`${name}.md`)).not.toMatch(/(?<!your |")auth[\s-]server|muster login/);
  });

  it('name earlier releases only on the page about upgrades', () => {
    const versions = headingsOf(readFileSync('CHANGELOG.md', 'utf8')).flatMap((text) => /^[\d.]+/.exec(text) ?? []);
    const earlier = new RegExp(`(?<![\\w.])(?:${versions.slice(1).join('|').replaceAll('.', '\\.')})\\b`);
    const naming = DOCUMENTS.filter((name) => name.startsWith('docs/') && earlier.test(readFileSync(name, 'utf8')));
    expect(naming.toSorted()).toEqual(['docs/operate/upgrade.md']);
  });

  it('name a context wherever muster proxy runs a program', () => {
    const guides = DOCUMENTS.filter((name) => /^docs\/sign-in\/(?!reference)/.test(name));
    expect(guides.filter((name) => /muster proxy\s+--\s/.test(readFileSync(name, 'utf8')))).toEqual([]);
  });
});

const DOCUMENTS = [
  'CHANGELOG.md',
  'README.md',
  'CONTRIBUTING.md',
  'SECURITY.md',
  'bench/README.md',
  'deploy/README.md',
  'examples/README.md',
  'examples/compose/README.md',
  'examples/failover/README.md',
  ...readdirSync('docs', { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.md'))
    .map((name) => `docs/${name}`),
];

function headingsOf(text: string): readonly string[] {
  return [...text.replaceAll(/^```.*?^```/gms, '').matchAll(/^#+ (.+)$/gm)].map(([, heading = '']) => heading);
}

/** The anchor that GitHub gives to a heading. */
function anchorOf(heading: string): string {
  return heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}\s_-]/gu, '')
    .replaceAll(' ', '-');
}

/** The links of a document to files of the repository, each with its text. */
function linksOf(name: string): readonly { readonly text: string; readonly file: string; readonly anchor?: string }[] {
  const links = readFileSync(name, 'utf8').matchAll(/\[([^\]]*)\]\(([^)\s]*)\)/g);
  return [...links].flatMap(([, text = '', target = '']) => {
    if (/^https?:/.test(target)) return [];
    const [path = '', anchor] = target.split('#');
    const file = path === '' ? name : posix.join(posix.dirname(name), path);
    return [{ text, file, ...(anchor === undefined ? {} : { anchor }) }];
  });
}

describe('links between the documents', () => {
  it.each(DOCUMENTS)('%s points only at files and headings that exist', (name) => {
    for (const { file, anchor } of linksOf(name)) {
      expect(() => readFileSync(file), `${name} → ${file}`).not.toThrow();
      if (anchor === undefined) continue;
      expect(headingsOf(readFileSync(file, 'utf8')).map(anchorOf), `${name} → ${file}`).toContain(anchor);
    }
  });

  it('every page is linked from the README, the index or the page of its topic', () => {
    const lists = ['README.md', 'sign-in/README.md'];
    const listed = new Set(
      ['README.md', ...lists.map((name) => `docs/${name}`)].flatMap(linksOf).map(({ file }) => file),
    );
    expect(DOCUMENTS.filter((name) => name.startsWith('docs/') && !listed.has(name))).toEqual([]);
  });

  it('comments cite headings of documents that exist', () => {
    const sources = ['src', 'sim', 'test', 'bench'].flatMap(sourceFiles);
    const cited = sources.flatMap(({ path, text }) => {
      const flat = text.replaceAll(/\n\s*(?:\*|\/\/) ?/g, ' ');
      return [...flat.matchAll(/(docs\/[\w/-]+\.md), "([^"]+)"/g)].map(([, page = '', heading = '']) => ({
        path,
        page,
        heading,
      }));
    });
    expect(cited.length).toBeGreaterThan(20);
    for (const { path, page, heading } of cited) {
      expect(headingsOf(readFileSync(page, 'utf8')), `${path} → ${page}`).toContain(heading);
    }
  });
});

/** Tells whether a source declares a name: `Class`, `function` or `Class.#member`. */
function declares(source: string, name: string): boolean {
  return name.split('.').every((part) => {
    const declared = `(?:class|function|const|interface|type|get|async) ${part}\\b`;
    return new RegExp(`${declared}|^ +(?:readonly |static )*${part}\\??(?:[(:<]| =)`, 'm').test(source);
  });
}

describe('the pages about the protocol and the code', () => {
  const pages = DOCUMENTS.filter((name) => name.startsWith('docs/internals'));

  it('name only code that exists', () => {
    const named = pages.flatMap(linksOf).filter(({ file }) => /^(?:src|sim)\/.*\.ts$/.test(file));
    expect(named.length).toBeGreaterThan(40);
    for (const { text, file } of named) {
      const source = readFileSync(file, 'utf8');
      for (const [, name = ''] of text.matchAll(/`([^`]+)`/g)) {
        expect(declares(source, name), `${file} declares ${name}`).toBe(true);
      }
    }
  });

  it.each(pages.filter((name) => !/architecture|decisions|simulator/.test(name)))(
    '%s points to its code and its tests',
    (name) => {
      const folders = linksOf(name).map(({ file }) => file.split('/', 1)[0]);
      expect(folders).toEqual(expect.arrayContaining(['src', 'test']));
    },
  );
});
