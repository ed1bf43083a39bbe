import { chmodSync, cpSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { buildSync } from 'esbuild';
import { builtCommit } from './built-commit.mjs';
import { bundleClient, bundleCommand } from './bundle.mjs';
import { licencesOf, packagesOf, sbomOf } from './bundled-packages.mjs';
import { checkStart, warmCodeCache } from './warm-code-cache.mjs';

// Puts all that ships into dist/: the command as bundles with their code caches, and the files that it reads. It builds
// next to dist/ and then takes its place, so that whoever runs the program meanwhile has the old one or the new one,
// never half of it. The optional argument is the commit, for a build without the repository.
const fresh = `dist.${process.pid}`;
// Hidden files, such as the `.DS_Store` of macOS, would be shipped and served.
const visible = { recursive: true, filter: (path) => !basename(path).startsWith('.') };
try {
  cpSync('src/http/ui/views', `${fresh}/src/http/ui/views`, visible);
  cpSync('src/http/ui/assets', `${fresh}/src/http/ui/assets`, visible);
  // What goes to browsers goes without its comments. Each file stays by itself, under its name, with the TypeScript
  // that it imports.
  const forBrowsers = readdirSync('src/http/ui/assets').filter((name) => /\.(?:js|css)$/.test(name));
  buildSync({
    entryPoints: forBrowsers.map((name) => `src/http/ui/assets/${name}`),
    outdir: `${fresh}/src/http/ui/assets`,
    allowOverwrite: true,
    bundle: true,
    external: ['./*.js'],
    format: 'esm',
    minify: true,
    logLevel: 'warning',
  });
  cpSync('sim/scenarios', `${fresh}/sim/scenarios`, visible);
  cpSync('deploy/sidecar', `${fresh}/deploy/sidecar`, visible);
  cpSync('examples/failover', `${fresh}/examples/failover`, visible);
  rmSync(`${fresh}/examples/failover/README.md`);
  for (const name of ['auth-server.yaml', 'muster.rules.yaml'])
    cpSync(`deploy/helm/muster/files/${name}`, `${fresh}/deploy/helm/muster/files/${name}`);
  const bundled = packagesOf(await bundleCommand(fresh, builtCommit('.', process.argv[2])));
  await bundleClient(fresh);
  writeFileSync(`${fresh}/THIRD-PARTY-LICENCES.txt`, licencesOf(bundled));
  writeFileSync(`${fresh}/muster.cdx.json`, sbomOf(bundled));
  chmodSync(`${fresh}/src/cli/main.js`, 0o755);
  await warmCodeCache(`${fresh}/src/cli`);
  await checkStart(`${fresh}/src/cli`);
  rmSync('dist', { recursive: true, force: true });
  renameSync(fresh, 'dist');
} finally {
  rmSync(fresh, { recursive: true, force: true });
}
