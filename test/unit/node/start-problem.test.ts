import { describe, expect, it } from 'vitest';
import { startProblem } from '../../../src/node/agent.ts';
import { configOf } from '../platform/config/inputs.ts';

const CONFIG = configOf();

function listenError(port: number): Error {
  return Object.assign(new Error(`listen EADDRINUSE: address already in use 127.0.0.1:${port}`), {
    code: 'EADDRINUSE',
    port,
  });
}

describe('an agent that can not start', () => {
  it('names the address that is in use, warns of a second agent, and names the settings that change it', () => {
    expect(startProblem(listenError(7946), CONFIG)).toBe(
      '127.0.0.1:7946 is in use. If this agent is already running, do not start a second one. If another program has the port, set --gossip-bind, MUSTER_GOSSIP_BIND or gossip.bind in the file',
    );
    expect(startProblem(listenError(8080), CONFIG)).toBe(
      '127.0.0.1:8080 is in use. If this agent is already running, do not start a second one. If another program has the port, set --http-bind, MUSTER_HTTP_BIND or http.bind in the file',
    );
  });

  it('gives the message of any other error', () => {
    expect(startProblem(new Error('the certificate is damaged'), CONFIG)).toBe('the certificate is damaged');
  });
});
