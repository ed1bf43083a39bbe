import { status } from '@grpc/grpc-js';
import type { NodeId } from '../../base/brands.ts';
import { err } from '../../base/result.ts';
import { forLog } from '../../base/text.ts';
import type { ExchangeFailure } from '../../gossip/contract/input.ts';
import type { Envelope } from '../../gossip/contract/messages.ts';
import type { Answer, Reply } from './connection.ts';
import type { GossipMethod, Incoming } from './service.ts';

/**
 * A call that got no response. `wasHeldBack` means that no connection was attempted, so `detail` says nothing about the
 * peer.
 */
interface CallFailure {
  readonly ok: false;
  readonly reason: ExchangeFailure;
  readonly detail: string;
  readonly wasHeldBack?: true;
}

/** The result of a call. With `ok` an answer has arrived, which may still be invalid. */
export type CallOutcome<Message> = { readonly ok: true; readonly answer: Incoming<Message> } | CallFailure;

/** Decodes an answer, and checks that it is from the owner of the peer's certificate. */
export function decodedAnswer<Response extends Envelope>(
  { responseDeserialize }: Pick<GossipMethod<never, Response>, 'responseDeserialize'>,
  { bytes, sender }: Answer,
): Incoming<Response> {
  return sentBy(sender, responseDeserialize(bytes));
}

/**
 * Refuses a message whose sender is not the node that the connection's certificate names.
 *
 * @param owner the node that the certificate belongs to; undefined in a mesh without certificates
 */
export function sentBy<Message extends Envelope>(
  owner: NodeId | undefined,
  incoming: Incoming<Message>,
): Incoming<Message> {
  if (owner === undefined || !incoming.ok) return incoming;
  const { source } = incoming.value.message;
  if (source === owner) return incoming;
  const detail = `the message is from "${forLog(source)}", but the certificate belongs to "${owner}"`;
  return err({ code: 'wrong_sender', detail });
}

export function failureOf({ code, detail }: Extract<Reply, { ok: false }>): CallFailure {
  return { ok: false, reason: exchangeFailureOf(code), detail };
}

function exchangeFailureOf(code: status): ExchangeFailure {
  if (code === status.UNAVAILABLE) return 'unreachable';
  if (code === status.DEADLINE_EXCEEDED) return 'timeout';
  if (code === status.INTERNAL) return 'bad_answer';
  return 'refused';
}
