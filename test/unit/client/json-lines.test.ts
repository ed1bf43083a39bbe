import { expect, it } from 'vitest';
import { jsonLines } from '../../../src/client/watch.ts';

it('reads lines and characters that are cut anywhere, and leaves out an unfinished last line', async () => {
  const bytes = Buffer.from('{"name":"Zürich"}\n{"name":"北京"}\n{"name":"cut');
  const pieces = Array.from(bytes, (byte) => Uint8Array.of(byte));

  const values: unknown[] = [];
  for await (const value of jsonLines(new Response(ReadableStream.from(pieces)))) values.push(value);

  expect(values).toEqual([{ name: 'Zürich' }, { name: '北京' }]);
});
