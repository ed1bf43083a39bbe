import { describe, expect, it } from 'vitest';
import { searchDomains } from '../../../../src/transport/socket/search-domains.ts';

const NAME = '_gossip._tcp.muster';
const [IN_A, IN_B] = [`${NAME}.a.test`, `${NAME}.b.test`];
const OF_POD = 'nameserver 192.0.2.1\nsearch a.test b.test\noptions ndots:5\n';

/**
 * The names that are asked for, and the name that is found or the code of the error. A name without a code does not
 * exist.
 */
async function search(settings: object, codes: Readonly<Record<string, string>> = {}, name = NAME) {
  const asked: string[] = [];
  const query = async (candidate: string): Promise<string> => {
    asked.push(candidate);
    const code = codes[candidate] ?? 'ENOTFOUND';
    if (code === 'found') return candidate;
    throw Object.assign(new Error(code), { code });
  };
  const all = { resolvConf: OF_POD, env: {}, hostname: 'pod', ...settings };
  return { outcome: await searchDomains(name, all, query).catch((error: Error) => error.message), asked };
}

describe('search domains for SRV records', () => {
  it.each([
    [{}, [IN_A, IN_B, NAME]],
    [{ resolvConf: 'search a.test' }, [NAME, IN_A]],
    [{ resolvConf: 'search a.test\noptions ndots:2' }, [NAME, IN_A]],
    [{ resolvConf: 'search a.test.\r\noptions edns0 ndots:3\r\n' }, [IN_A, NAME]],
    [{ resolvConf: 'search a.test\ndomain\tb.test # c.test\n#search d.test' }, [NAME, IN_B]],
    [{ resolvConf: 'search .' }, [NAME]],
    [{ resolvConf: '' }, [NAME]],
    [{ resolvConf: '', hostname: 'vm.a.test' }, [NAME, IN_A]],
    [{ env: { LOCALDOMAIN: 'b.test', RES_OPTIONS: 'ndots:1' } }, [NAME, IN_B]],
  ])('with %j are tried in the order of the C library', async (settings, asked) => {
    expect(await search(settings)).toEqual({ outcome: 'ENOTFOUND', asked });
  });

  it('do not apply to a name with a final dot', async () => {
    expect((await search({}, {}, `${NAME}.`)).asked).toEqual([`${NAME}.`]);
  });

  it.each([
    [{ [IN_A]: 'ENODATA', [IN_B]: 'found' }, IN_B, 2],
    [{ [IN_A]: 'ESERVFAIL', [IN_B]: 'found' }, IN_B, 2],
    [{ [IN_B]: 'ESERVFAIL' }, 'ESERVFAIL', 3],
    [{ [IN_A]: 'ETIMEOUT' }, 'ETIMEOUT', 1],
  ])('with the responses %j give %s after %i queries', async (codes, outcome, length) => {
    expect(await search({}, codes)).toMatchObject({ outcome, asked: { length } });
  });
});
