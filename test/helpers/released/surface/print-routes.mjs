// For `node --import`: prints each route that a Fastify server of the process registers, also the hidden ones.
import { subscribe } from 'node:diagnostics_channel';
import { writeSync } from 'node:fs';

subscribe('fastify.initialization', ({ fastify }) => {
  fastify.addHook('onRoute', ({ method, url }) => {
    for (const one of [method].flat()) writeSync(1, `ROUTE ${one} ${url}\n`);
  });
});
