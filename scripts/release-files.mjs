/// <reference lib="esnext.disposable" />
import { execFileSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempDisposableSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse, parseDocument } from 'yaml';

// node scripts/release-files.mjs TAG IMAGE FOLDER: writes the npm package, the executable, the chart, the sidecar's
// manifests, the SBOM and their checksums to an empty folder, from the build in dist/. The chart and the manifests name
// the image in the repository IMAGE. Needs Helm, and publishes nothing.
const [, , tag, image, folder] = process.argv;
const CHART = 'deploy/helm/muster';
const SIDECAR = 'deploy/sidecar';
const { version } = JSON.parse(readFileSync('package.json', 'utf8'));
const chart = parse(readFileSync(`${CHART}/Chart.yaml`, 'utf8'));

if (folder === undefined) fail('usage: node scripts/release-files.mjs TAG IMAGE FOLDER');
if (tag !== `v${version}`) fail(`The tag is ${tag}, but package.json has the version ${version}.`);
if (chart.version !== version || chart.appVersion !== version) {
  fail(`${CHART}/Chart.yaml does not have the version ${version}. Run: npm run docs`);
}
const cached = ['frequent.cjs', 'program.cjs', 'program.cjs.server', 'agent.cjs'];
if (!cached.every((name) => existsSync(`dist/src/cli/${name}.cache`)))
  fail('dist has no build with a code cache. Run: npm run build');
mkdirSync(folder, { recursive: true });
if (readdirSync(folder).length > 0) fail(`${folder} is not empty.`);

using temporary = mkdtempDisposableSync(join(tmpdir(), 'muster-release-'));
const work = temporary.path;
run('npm', ['pack', '--silent', '--ignore-scripts', '--pack-destination', folder]);
packExecutable();
packChart();
packSidecar();
cpSync('dist/muster.cdx.json', join(folder, 'muster.cdx.json'));
writeFileSync(join(folder, 'SHA256SUMS'), run('sha256sum', readdirSync(folder), folder));

/** In an archive, which keeps the file's mode and has room for the licences of what it contains. */
function packExecutable() {
  const name = `muster-${version}-linux-${process.arch}`;
  const content = join(work, name);
  run(process.execPath, ['scripts/executable.mjs', join(content, 'muster')]);
  run(join(content, 'muster'), ['version']);
  cpSync('LICENSE', join(content, 'LICENSE'));
  cpSync('dist/THIRD-PARTY-LICENCES.txt', join(content, 'THIRD-PARTY-LICENCES.txt'));
  // The archives of nodejs.org have it there. The packages of Linux distributions do not.
  const licenceOfNode = join(process.execPath, '../../LICENSE');
  if (existsSync(licenceOfNode)) cpSync(licenceOfNode, join(content, 'NODE-LICENSE'));
  run('tar', ['-czf', join(folder, `${name}.tar.gz`), '-C', work, name]);
}

function packChart() {
  const copy = join(work, 'chart');
  cpSync(CHART, copy, { recursive: true });
  const values = parseDocument(readFileSync(join(copy, 'values.yaml'), 'utf8'));
  values.setIn(['kubernetes', 'image', 'repository'], image);
  // The comment says that users must build the image.
  values.getIn(['kubernetes', 'image']).commentBefore = undefined;
  writeFileSync(join(copy, 'values.yaml'), values.toString({ lineWidth: 0 }));
  run('helm', ['package', copy, '--destination', folder]);
}

/** Under its path in a checkout, which the commands of the guides use. */
function packSidecar() {
  const copy = join(work, SIDECAR);
  cpSync(SIDECAR, copy, { recursive: true });
  cpSync('LICENSE', join(copy, 'LICENSE'));
  for (const name of readdirSync(copy, { recursive: true }).filter((each) => each.endsWith('.yaml'))) {
    const file = join(copy, name);
    writeFileSync(file, readFileSync(file, 'utf8').replaceAll('registry.example.com/muster:', `${image}:`));
  }
  run('tar', ['-czf', join(folder, `muster-sidecar-${version}.tar.gz`), '-C', work, SIDECAR]);
}

/** The executable unpacks itself into the cache folder. */
function run(program, args, cwd = '.') {
  const env = { ...process.env, XDG_CACHE_HOME: work };
  return execFileSync(program, args, { cwd, env, stdio: ['ignore', 'pipe', 'inherit'] });
}

function fail(message) {
  process.stderr.write(`${message}\n`);
  process.exit(1);
}
