// For `--import`: names in the domain `.test` resolve to loopback, or to nothing with TEST_NAMES=unknown. Each lookup
// is noted on standard error.
import dns from 'node:dns';

const { lookup } = dns.promises;

dns.promises.lookup = async (name, options) => {
  if (!/\.test\.?$/.test(name)) return lookup(name, options);
  process.stderr.write(`looked up ${name}\n`);
  if (process.env.TEST_NAMES !== 'unknown') return lookup('127.0.0.1', options);
  throw Object.assign(new Error(`getaddrinfo ENOTFOUND ${name}`), { code: 'ENOTFOUND' });
};
