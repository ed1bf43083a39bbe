import type { ServerHttp2Session } from 'node:http2';
import type { Result } from '../../src/base/result.ts';
import type { Fingerprint } from '../../src/store/fingerprint.ts';
import type { MemberRecord } from '../../src/store/record.ts';
import { framed, MessageReader } from '../../src/transport/grpc/frames.ts';
import { decodeDiff, decodeHeartbeatRequest, decodeProbeRequest, decodeStepRequest } from '../../src/wire/decode.ts';
import { encodeDeltaResponse, encodeDiff, encodeProbeResponse, encodeStep } from '../../src/wire/encode.ts';
import type { Step } from '../../src/wire/step.ts';
import type { StandInMember } from './member.ts';

const ROUND_TRIP_MS = 100;
const UNARY: Readonly<Record<string, Step>> = { SendHeartbeat: 'heartbeat', SendDiff: 'diff', Probe: 'probe' };

/** What the stand-ins have in common. */
export interface SharedState {
  /** By id, to sign the response to an indirect probe. */
  readonly members: Map<string, StandInMember>;
  /** A push is a broadcast. It counts as opening if it is the first message of its connection. */
  readonly counts: Record<'connections' | 'pushes' | 'openingPushes', number>;
  /** From the agent's last heartbeat. */
  fingerprint: Fingerprint;
  /** Gets the records of each push. */
  readonly onPush?: (records: readonly MemberRecord[]) => void;
}

/** Serves one connection of the agent. A stand-in keeps no memberlist, and always claims to hold the same records. */
export function serveGossip(session: ServerHttp2Session, member: StandInMember, shared: SharedState): void {
  const { counts } = shared;
  counts.connections += 1;
  let messages = 0;
  const respond = (step: Step, bytes: Buffer): Buffer => {
    messages += 1;
    const diff = step === 'diff' ? valid(decodeDiff(bytes)).message : undefined;
    if (diff?.pushOnly === true) {
      shared.onPush?.(diff.delta);
      counts.pushes += 1;
      if (messages === 1) counts.openingPushes += 1;
    }
    return responseTo(step, bytes, member, shared);
  };
  const respondOnStream = (bytes: Buffer): Buffer => {
    const { number, step, message } = valid(decodeStepRequest(bytes));
    return encodeStep({ number, step, message: respond(step, message) });
  };
  session.on('stream', (stream, headers) => {
    stream.on('error', () => undefined);
    if (stream.closed || stream.destroyed) return;
    const step = UNARY[headers[':path']?.split('/').at(-1) ?? ''];
    const reader = new MessageReader();
    const take = (bytes: Buffer): void => {
      const response = framed(step === undefined ? respondOnStream(bytes) : respond(step, bytes));
      setTimeout(() => stream.writable && stream.write(response), ROUND_TRIP_MS);
    };
    stream.respond({ ':status': 200, 'content-type': 'application/grpc' }, { waitForTrailers: true });
    stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }));
    stream.on('data', (chunk: Buffer) => reader.read(chunk, take));
    stream.on('end', () => setTimeout(() => stream.end(), ROUND_TRIP_MS));
  });
}

function responseTo(step: Step, bytes: Buffer, member: StandInMember, shared: SharedState): Buffer {
  const { envelope } = member;
  if (step === 'diff') return encodeDeltaResponse({ ...envelope, delta: [] });
  if (step === 'probe') {
    const { target, nonce = new Uint8Array() } = valid(decodeProbeRequest(bytes)).message;
    const signature = shared.members.get(target)?.signProbe(nonce);
    return encodeProbeResponse({ ...envelope, reached: signature !== undefined, ...(signature && { signature }) });
  }
  const { fingerprint = shared.fingerprint } = valid(decodeHeartbeatRequest(bytes)).message;
  shared.fingerprint = fingerprint;
  return encodeDiff({ ...envelope, delta: [], digest: new Map(), pushOnly: false, inSync: true, fingerprint });
}

function valid<Value>(decoded: Result<Value, unknown>): Value {
  if (!decoded.ok) throw new Error(`the agent has sent an invalid message: ${JSON.stringify(decoded.error)}`);
  return decoded.value;
}
