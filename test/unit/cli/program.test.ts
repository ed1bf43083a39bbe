import { build } from 'esbuild';
import { expect, it } from 'vitest';

it('string-width, which takes long to load, is imported neither by muster members nor by a server', async () => {
  const servers = ['src/cli/main.ts', 'src/node/agent.ts', 'src/cli/up/run.ts', 'src/cli/auth-server/run.ts'];
  const members = 'src/cli/members/members.ts';
  const { metafile } = await build({
    entryPoints: [...servers, members],
    bundle: true,
    format: 'esm',
    platform: 'node',
    packages: 'external',
    outdir: 'nowhere',
    write: false,
    metafile: true,
  });
  const loadsIt = (entry: string): boolean => {
    const loaded = new Set([entry]);
    for (const file of loaded) {
      const imports = metafile.inputs[file]?.imports ?? [];
      for (const { kind, path } of imports) if (kind === 'import-statement') loaded.add(path);
    }
    return loaded.has('string-width');
  };
  expect([...servers, members].filter(loadsIt)).toEqual([]);
});
