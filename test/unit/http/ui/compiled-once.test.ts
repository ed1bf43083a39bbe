import { expect, onTestFinished, test, vi } from 'vitest';
import { MEMBERLIST, setUp } from '../fixture.ts';
import { getPage } from '../html.ts';

test('templates are compiled only for the first request', async () => {
  const { app } = setUp();
  const compiled: string[] = [];
  // Eta compiles a template by making a function of its text.
  const construct = (target: FunctionConstructor, texts: string[]) => {
    compiled.push(texts.join());
    return Reflect.construct(target, texts);
  };
  vi.stubGlobal('Function', new Proxy(Function, { construct }));
  onTestFinished(() => void vi.unstubAllGlobals());
  for (const search of ['a', 'b']) await getPage(app, `${MEMBERLIST}?q=${search}`);
  expect(compiled.filter((text) => text.includes('Skip to the members'))).toHaveLength(1);
});
