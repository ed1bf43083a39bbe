import { posix } from 'node:path';

/** The tools of `npm run check` that check the core. */
export type Tool = 'types' | 'lint' | 'boundaries';

/** A violation that a tool reports: the file, and the message with the name of the rule. */
export interface Finding {
  readonly tool: Tool;
  readonly file: string;
  readonly message: string;
}

export interface Planted {
  readonly what: string;
  readonly file: string;
  readonly code: string;
  /** The message of each tool that must report the violation. */
  readonly expected: Partial<Record<Tool, RegExp>>;
}

/**
 * Clocks, randomness, I/O and promises. None of these files imports the types of Node.js, so that the compiler reports
 * them as missing.
 */
export const IMPURE: readonly Planted[] = [
  {
    what: 'Date.now()',
    file: 'src/gossip/p-now.ts',
    code: 'export const x = Date.now();',
    expected: { lint: /'Date'/ },
  },
  {
    what: 'new Date()',
    file: 'src/store/p-date.ts',
    code: 'export const x = new Date();',
    expected: { lint: /'Date'/ },
  },
  {
    what: 'Temporal.Now',
    file: 'src/store/p-temporal.ts',
    code: 'export const x = Temporal.Now.instant();',
    expected: { lint: /'Temporal'/ },
  },
  {
    what: 'a clock via globalThis',
    file: 'src/gossip/p-global.ts',
    code: 'export const x = globalThis.Date.now();',
    expected: { lint: /'globalThis'/ },
  },
  {
    what: 'Math.random()',
    file: 'src/gossip/p-random.ts',
    code: 'export const x = Math.random();',
    expected: { lint: /Math\.random/ },
  },
  {
    what: 'Math.random by destructuring',
    file: 'src/base/p-random.ts',
    code: 'export const { random } = Math;',
    expected: { lint: /Math\.random/ },
  },
  {
    what: 'setTimeout',
    file: 'src/gossip/p-timer.ts',
    code: 'export const x = setTimeout(() => 1, 2);',
    expected: { lint: /'setTimeout'/, types: /'setTimeout'/ },
  },
  {
    what: 'queueMicrotask',
    file: 'src/store/p-microtask.ts',
    code: 'export const x = queueMicrotask;',
    expected: { lint: /'queueMicrotask'/, types: /'queueMicrotask'/ },
  },
  {
    what: 'performance',
    file: 'src/gossip/p-performance.ts',
    code: 'export const x = performance.now();',
    expected: { lint: /'performance'/, types: /'performance'/ },
  },
  {
    what: 'process',
    file: 'src/base/p-process.ts',
    code: 'export const x = process.pid;',
    expected: { lint: /'process'/, types: /'process'/ },
  },
  {
    what: 'crypto',
    file: 'src/base/p-crypto.ts',
    code: 'export const x = crypto.randomUUID();',
    expected: { lint: /'crypto'/, types: /'crypto'/ },
  },
  {
    what: 'console.log',
    file: 'src/gossip/p-console.ts',
    code: "console.log('x');\nexport const x = 1;",
    expected: { lint: /'console'/, types: /'console'/ },
  },
  {
    what: 'new Promise',
    file: 'src/gossip/p-promise.ts',
    code: 'export const x = new Promise(() => 1);',
    expected: { lint: /'Promise'/ },
  },
  {
    what: 'the Promise type',
    file: 'src/store/p-promise-type.ts',
    code: 'export type X = Promise<number>;',
    expected: { lint: /`Promise` as a type/ },
  },
  {
    what: 'async',
    file: 'src/gossip/p-async.ts',
    code: 'export const x = async () => 1;',
    expected: { lint: /async is not allowed/ },
  },
  {
    what: 'node:fs',
    file: 'src/gossip/p-fs.ts',
    code: "export { readFileSync } from 'node:fs';",
    expected: { types: /'node:fs'/, boundaries: /gossip-is-pure.* fs/ },
  },
  {
    what: 'a type of node:net',
    file: 'src/base/p-net.ts',
    code: "import type { Socket } from 'node:net';\nexport type X = Socket;",
    expected: { types: /'node:net'/, boundaries: /base-is-pure.* net/ },
  },
  {
    what: 'a dynamic import of a built-in module',
    file: 'src/store/p-import.ts',
    code: "export const x = () => import('node:os');",
    expected: { types: /'node:os'/, boundaries: /store-is-pure.* os/ },
  },
];

/** A property that is not awaited lets its test pass without checking anything. */
export const UNAWAITED: readonly Planted[] = [
  {
    what: 'fc.assert',
    file: 'test/unit/p-property.test.ts',
    code: "import * as fc from 'fast-check';\nfc.assert(fc.property(fc.nat(), () => false));",
    expected: { lint: /Promises must be awaited/ },
  },
];

/** For each kind of rule: folders of src, each with a folder whose values it may not import. */
const FORBIDDEN: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'imports-by-the-rows': {
    sites: 'cli/terminal',
    preflight: 'cli/doctor',
    manifests: 'preflight',
    sync: 'cli/terminal',
    metrics: 'memberlist',
    node: 'sign-in/protocol',
    'sign-in': 'node',
    state: 'node',
    checks: 'state',
    driver: 'state',
    transport: 'driver',
    admin: 'sign-in/protocol',
    remote: 'sign-in/api-client',
    memberlist: 'directives',
    directives: 'memberlist',
    platform: 'memberlist',
    wire: 'checks/pod',
    client: 'base',
    'platform/kubernetes': 'platform/process',
    'platform/process': 'platform/kubernetes',
    'platform/observability': 'platform/process',
    'platform/config': 'platform/observability',
    'platform/security': 'platform/config',
    'platform/files': 'platform/security',
    'platform/net': 'platform/files',
    'platform/timers': 'platform/net',
    'sign-in/ui': 'sign-in/admin',
    'sign-in/admin': 'sign-in/ui',
    'sign-in/server': 'sign-in/login',
    'sign-in/login': 'sign-in/ui',
    'sign-in/gateway': 'sign-in/server',
    'sign-in/auth': 'sign-in/gateway',
    'sign-in/api-client': 'sign-in/auth',
    'sign-in/protocol': 'sign-in/auth',
  },
  'imports-by-the-table': {
    'cli/demo': 'node',
    'cli/terminal': 'cli',
    preflight: 'transport',
    manifests: 'memberlist',
    sync: 'node',
    'sync/cluster-profiles': 'http/middleware',
    'sync/objects': 'sign-in/login',
    admin: 'http',
    node: 'platform/kubernetes',
    'node/supervisor': 'node',
    'sign-in': 'transport',
    'sign-in/admin': 'sign-in/gateway',
    'sign-in/ui': 'sign-in/server',
    'sign-in/server': 'memberlist',
    'sign-in/login': 'sign-in/auth',
    'sign-in/gateway': 'sign-in/api-client',
    'sign-in/auth': 'store',
    'sign-in/api-client': 'http',
    'sign-in/protocol': 'http',
    state: 'http',
    'state/history': 'platform/kubernetes',
    'state/renewed-certificate': 'memberlist',
    'state/snapshot': 'state/history',
    checks: 'remote',
    driver: 'memberlist',
    transport: 'platform/process',
    http: 'wire',
    remote: 'gossip',
    memberlist: 'platform/files',
    'memberlist/verdict': 'memberlist/outages',
    'memberlist/events': 'memberlist/outages',
    'memberlist/outages': 'memberlist/port',
    'memberlist/port': 'memberlist/services',
    'memberlist/services': 'memberlist/json',
    'memberlist/first-server': 'memberlist/port',
    'memberlist/json': 'memberlist/services',
    directives: 'gossip',
    metrics: 'store',
    'platform/kubernetes': 'store',
    'platform/process': 'gossip',
    'platform/observability': 'platform/net',
    'platform/config': 'platform/security',
    'platform/security': 'store',
    'platform/files': 'wire',
    'platform/net': 'wire',
    'platform/timers': 'wire',
    'checks/pod': 'checks/probes',
    'gossip/contract': 'gossip/members',
    'gossip/replicas': 'gossip/calls',
    'gossip/calls': 'gossip/detection',
    'gossip/detection': 'gossip/spreading',
    'gossip/spreading': 'gossip/detection',
    'gossip/joining': 'gossip/spreading',
    'gossip/directives': 'gossip/joining',
  },
  'imports-types-only': {
    node: 'node/supervisor',
    'node/supervisor': 'http',
    'sign-in/ui': 'gossip',
    'sign-in/login': 'platform/process',
    admin: 'platform/process',
    remote: 'store',
    memberlist: 'gossip',
    metrics: 'gossip',
    'checks/pod': 'gossip',
  },
};

/** The name of a rule, the folder that violates it, and the folder that it imports. */
const FOLDER_IMPORTS: readonly (readonly [string, string, string])[] = [
  ...Object.entries(FORBIDDEN).flatMap(([kind, pairs]) =>
    Object.entries(pairs).map(
      ([from, to]) => [`${from.replaceAll('/', '-')}-${kind}`, `src/${from}`, `src/${to}`] as const,
    ),
  ),
  ...Object.entries({ tls: 'socket', socket: 'alpn', alpn: 'port', port: 'grpc', grpc: 'links', links: 'signing' }).map(
    ([from, to]) => [`transport-${from}-imports-downwards`, `src/transport/${from}`, `src/transport/${to}`] as const,
  ),
  ['gossip-handshake-imports-by-the-table', 'src/gossip/handshake', 'src/gossip'],
  ['node-sign-in-has-one-entry', 'src/node', 'src/node/sign-in'],
  ['muster-node-knows-no-readers', 'src/node/events', 'src/http'],
  ['muster-node-knows-no-readers', 'src/node/diagnostics', 'src/node/ports'],
  ['sign-in-has-few-entries', 'src/cli', 'src/sign-in/login'],
  ['sign-in-has-few-entries', 'src/cli/doctor', 'src/sign-in/entry'],
  ['platform-has-no-other-folder', 'src/platform/extra', 'src/base'],
  ['sign-in-has-no-other-folder', 'src/sign-in/extra', 'src/base'],
  ['only-http-imports-the-client', 'src/cli', 'src/client'],
  ['auth-server-uses-only-middleware-and-layout', 'src/sign-in/server', 'src/http/api'],
  ['only-the-command-simulates', 'src/node', 'sim'],
];

function violation(rule: string, folder: string, imported: string): Planted {
  return {
    what: `${rule}: ${imported} in ${folder}`,
    file: `${folder}/p-${rule}.ts`,
    code: `export { x } from '${imported}';`,
    expected: { boundaries: new RegExp(`^${rule}:`) },
  };
}

/**
 * Imports that the table forbids. Some add the types of Node.js to the program, so the compiler has to run before these
 * files exist.
 */
export const CROSSING: readonly Planted[] = [
  ...FOLDER_IMPORTS.map(([rule, from, to]) => violation(rule, from, `./${posix.relative(from, to)}/p-target.ts`)),
  violation('checks-pod-is-pure', 'src/checks/pod', 'node:os'),
  violation('reader-is-pure', 'src/memberlist/services', 'node:util'),
  violation('client-is-pure', 'src/client', 'node:os'),
  violation('no-unlisted-package', 'src/cli', 'sonic-boom'),
  violation('no-unresolvable', 'src/cli', './absent.ts'),
  {
    what: 'a folder of the core that imports a later one',
    file: 'src/gossip/members/p-upwards.ts',
    code: "export { Joiner } from '../joining/joiner.ts';",
    expected: { boundaries: /gossip-members-imports-by-the-table/ },
  },
  {
    what: 'a folder of the core that is not in its table',
    file: 'src/gossip/other/p-folder.ts',
    code: "export { Joiner } from '../joining/joiner.ts';",
    expected: { boundaries: /gossip-has-no-other-folder/ },
  },
  {
    what: 'pino',
    file: 'src/base/p-pino.ts',
    code: "export { pino } from 'pino';",
    expected: { boundaries: /base-is-pure.*node_modules\/pino/ },
  },
  {
    what: 'pure-rand outside base',
    file: 'src/gossip/p-rand.ts',
    code: "export { xoroshiro128plus } from 'pure-rand/generator/xoroshiro128plus';",
    expected: { boundaries: /gossip-is-pure.*pure-rand/ },
  },
  {
    what: 'an import of store in base',
    file: 'src/base/p-store.ts',
    code: "export { RecordStore } from '../store/record-store.ts';",
    expected: { boundaries: /base-imports-by-the-rows.*src\/store/ },
  },
  {
    what: 'an import of gossip in store',
    file: 'src/store/p-gossip.ts',
    code: "export type { Input } from '../gossip/contract/input.ts';",
    expected: { boundaries: /store-imports-by-the-rows.*src\/gossip/ },
  },
  {
    what: 'an import of node in gossip',
    file: 'src/gossip/p-node.ts',
    code: "export { shell } from '../node/shell.ts';",
    expected: { boundaries: /gossip-imports-by-the-rows.*src\/node/ },
  },
  {
    what: "an import of gossip's values in wire",
    file: 'src/wire/p-value.ts',
    code: "export { DEFAULT_GOSSIP_CONFIG } from '../gossip/contract/config.ts';",
    expected: { boundaries: /wire-imports-types-only.*src\/gossip\/contract\/config/ },
  },
  {
    what: "an import of gossip's values in config",
    file: 'src/platform/config/p-value.ts',
    code: "export { x } from '../../gossip/p-now.ts';",
    expected: { boundaries: /config-imports-types-only.*src\/gossip\/p-now/ },
  },
  {
    what: "an import of gossip's types in observability",
    file: 'src/platform/observability/p-value.ts',
    code: "export type { MemberView } from '../../gossip/contract/view.ts';",
    expected: { boundaries: /observability-imports-by-the-table.*src\/gossip/ },
  },
  {
    what: "an import of store's values in http",
    file: 'src/http/p-value.ts',
    code: "export { RecordStore } from '../store/record-store.ts';",
    expected: { boundaries: /http-imports-types-only.*src\/store/ },
  },
  {
    what: 'an import of types that compiles to an empty import',
    file: 'src/http/p-empty.ts',
    code: "import { type Input } from '../gossip/contract/input.ts';\nexport type X = Input;",
    expected: { lint: /no-import-type-side-effects/ },
  },
  {
    what: 'an import of node in http',
    file: 'src/http/p-node.ts',
    code: "export { shell } from '../node/shell.ts';",
    expected: { boundaries: /http-imports-by-the-rows.*src\/node/ },
  },
  {
    what: 'an import of http in transport',
    file: 'src/transport/p-http.ts',
    code: "export type { X } from '../http/p-empty.ts';",
    expected: { boundaries: /transport-imports-by-the-rows.*src\/http/ },
  },
  {
    what: 'an impure import in a format of the pod',
    file: 'src/wire/service-fields.ts',
    code: "export { tmpdir } from 'node:os';",
    expected: { boundaries: /pod-formats-are-pure.* os/ },
  },
  {
    what: 'a type of the driver in transport',
    file: 'src/transport/p-driver.ts',
    code: "export type { x } from '../driver/p-target.ts';",
    expected: { boundaries: /transport-imports-by-the-rows.*src\/driver/ },
  },
  {
    what: 'an import of other http modules in http/stages',
    file: 'src/http/middleware/p-model.ts',
    code: "export type { X } from '../p-empty.ts';",
    expected: { boundaries: /middleware-knows-no-memberlist.*p-empty/ },
  },
  {
    what: 'a type from an entry of sign-in in admin',
    file: 'src/admin/p-sign-in.ts',
    code: "export type { X } from '../sign-in/entry/login.ts';",
    expected: { boundaries: /admin-imports-by-the-rows.*src\/sign-in/ },
  },
  {
    what: 'an import of a command in admin',
    file: 'src/admin/p-cli.ts',
    code: "export type { X } from '../cli/p-empty.ts';",
    expected: { boundaries: /admin-imports-by-the-rows.*src\/cli/ },
  },
  {
    what: 'an import of the terminal in admin',
    file: 'src/admin/p-terminal.ts',
    code: "export type { X } from '../cli/terminal/p-empty.ts';",
    expected: { boundaries: /admin-imports-by-the-rows.*src\/cli\/terminal/ },
  },
  {
    what: 'a folder that is not in the table',
    file: 'src/extra/p-base.ts',
    code: "export { invariant } from '../base/invariant.ts';",
    expected: { boundaries: /src-has-no-other-folder/ },
  },
  {
    what: 'an import of a test file in src',
    file: 'src/cli/p-test.ts',
    code: "export { fixture } from '../../test/fixture.ts';",
    expected: { boundaries: /src-stands-alone.*test\/fixture/ },
  },
  {
    what: 'an import of the runtime in the simulator',
    file: 'sim/p-node.ts',
    code: "export { shell } from '../src/node/shell.ts';",
    expected: { boundaries: /sim-drives-the-core-only.*src\/node/ },
  },
  {
    what: 'an import of gRPC in the simulator',
    file: 'sim/p-grpc.ts',
    code: "export { Server } from '@grpc/grpc-js';",
    expected: { boundaries: /sim-has-no-network.*@grpc/ },
  },
  {
    what: 'an import cycle',
    file: 'src/node/p-circle-back.ts',
    code: "import { there } from './p-circle.ts';\nexport const here = (): number => there();",
    expected: { boundaries: /no-circular/ },
  },
  {
    what: 'a module that is never imported',
    file: 'src/node/p-orphan.ts',
    code: 'export const x = 1;',
    expected: { boundaries: /no-orphans/ },
  },
];

/** Ways to open a connection outside the dialer. */
export const DIALING: readonly Planted[] = [
  "import { connect as x } from 'node:net';",
  "import { createConnection as x } from 'net';",
  "import { Socket as x } from 'node:net';",
  "import x from 'node:net';",
  "import * as x from 'node:tls';",
  "import { connect as x } from 'node:tls';",
  "import { request as x } from 'node:http';",
  "import { get as x } from 'node:https';",
  "import { Agent as x } from 'node:https';",
  "import { connect as x } from 'node:http2';",
  "import { createSocket as x } from 'node:dgram';",
  "import { WebSocket as x } from 'ws';",
  "import { Client as x } from '@grpc/grpc-js';",
  'const x = fetch;',
  'const x = globalThis.fetch;',
  'const x = WebSocket;',
].map((code, at) => ({
  what: code,
  // The dialer's neighbours are no exception.
  file: `src/platform/net/p-dial-${at}.ts`,
  code: `${code}\nexport const used = x;`,
  expected: { lint: /no-restricted-/ },
}));

/** A call that leaks memory. */
export const LEAKING: readonly Planted[] = [
  {
    what: 'getPeerX509Certificate',
    file: 'src/node/p-leak.ts',
    code: "import type { TLSSocket } from 'node:tls';\nexport const read = (socket: TLSSocket) => socket.getPeerX509Certificate();",
    expected: { lint: /no-restricted-properties/ },
  },
];

/** Ways around the text reader and the YAML reader. */
export const READING: readonly Planted[] = [
  "import { readFile as x } from 'node:fs/promises';",
  "import { readFileSync as x } from 'fs';",
  "import { createReadStream as x } from 'node:fs';",
  "import * as x from 'node:fs';",
  "import { parse as x } from 'yaml';",
  "import { parseDocument as x } from 'yaml';",
].map((code, at) => ({
  what: code,
  file: `src/platform/files/p-read-${at}.ts`,
  code: `${code}\nexport const used = x;`,
  expected: { lint: /no-restricted-imports/ },
}));

/** Imports that the table allows: they show that the rules do not refuse everything. */
export const ALLOWED: readonly Planted[] = [
  {
    what: 'an entry of sign-in in a command',
    file: 'src/cli/ok-entry.ts',
    code: "export type { X } from '../sign-in/entry/login.ts';",
    expected: {},
  },
  {
    what: "gossip's types in http",
    file: 'src/http/ok-types.ts',
    code: "export type { Input } from '../gossip/contract/input.ts';\nexport type { PeerRecord } from '../store/record.ts';",
    expected: {},
  },
  {
    what: 'the default configuration in config',
    file: 'src/platform/config/ok-default.ts',
    code: "export { DEFAULT_GOSSIP_CONFIG } from '../../gossip/contract/config.ts';",
    expected: {},
  },
  {
    what: 'clocks and promises in the runtime',
    file: 'src/node/shell.ts',
    code: "import { setTimeout as wait } from 'node:timers/promises';\nexport const shell = async (): Promise<number> => {\n  await wait(1);\n  return Date.now();\n};",
    expected: {},
  },
  {
    what: 'servers, and the types of connections, outside the dialer',
    file: 'src/node/ok-server.ts',
    code: "import { createServer, type Socket } from 'node:net';\nexport const x = createServer((socket: Socket) => socket.end());",
    expected: {},
  },
  {
    what: 'connections in the dialer',
    file: 'src/platform/net/dial.ts',
    code: "export { connect } from 'node:net';",
    expected: {},
  },
  {
    what: 'imports of all folders in cli',
    file: 'src/cli/ok-all.ts',
    code: "export { shell } from '../node/shell.ts';\nexport type { X } from '../http/p-empty.ts';",
    expected: {},
  },
];

/** Files that the planted files import. */
export const IMPORTED_FILES: Readonly<Record<string, string>> = {
  ...Object.fromEntries(FOLDER_IMPORTS.map(([, , to]) => [`${to}/p-target.ts`, 'export const x = 1;'])),
  'src/node/p-circle.ts': "import { here } from './p-circle-back.ts';\nexport const there = (): number => here();",
  'src/sign-in/entry/login.ts': 'export type X = number;',
  'src/cli/p-empty.ts': 'export type X = number;',
  'src/cli/terminal/p-empty.ts': 'export type X = number;',
  'test/fixture.ts': "export { tmpdir as fixture } from 'node:os';",
};
