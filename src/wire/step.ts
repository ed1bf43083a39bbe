/** The type of a message on a stream. Only the reverse stream of a link has probes and pings. */
export type Step = 'heartbeat' | 'diff' | 'probe' | 'ping';

/** A message on a stream, with the encoded request or answer. */
export interface StepMessage {
  /** The number that the client gave the request, to match the answer: a uint32. 0 if it is missing. */
  readonly number: number;
  readonly step: Step;
  readonly message: Buffer;
}

/** Sent in place of an answer when a message is refused. */
export interface StepRefusal {
  /** The number of the refused message. */
  readonly number: number;
  readonly step: 'refused';
  /** The gRPC status code: a uint32. */
  readonly code: number;
  /** The reason, as text for people. */
  readonly detail: string;
}
