import { Buffer } from 'node:buffer';
import { subscribe } from 'node:diagnostics_channel';
import { ServerResponse } from 'node:http';
import { Socket } from 'node:net';

// Loaded into a server. It turns every letter of its errors and warnings into an x, which keeps Content-Length right.
const STRING = String.raw`"(?:[^"\\]|\\.)*"`;
const SENTENCES = new RegExp(
  String.raw`(?<="(?:message|signInError)":)${STRING}|(?<="warnings":\[)${STRING}(?:,${STRING})*`,
  'g',
);

/** @param {string} text */
const reworded = (text) => text.replaceAll(/\\u....|\\.|[a-z]/gi, (found) => (found.length === 1 ? 'x' : found));

// A compressed body could not be changed.
subscribe('http.server.request.start', (event) => {
  delete Object(event).request.headers['accept-encoding'];
});

const { end: endResponse } = ServerResponse.prototype;
ServerResponse.prototype.end = function (body, ...rest) {
  const hasSentences = this.statusCode >= 400 || /\/(?:readyz|info)$/.test(this.req.url ?? '');
  const isText = typeof body === 'string' || Buffer.isBuffer(body);
  return endResponse.call(this, hasSentences && isText ? String(body).replaceAll(SENTENCES, reworded) : body, ...rest);
};

// A gateway writes its refusal to the socket, and has the sentence in the status line too.
const { end: endSocket } = Socket.prototype;
Socket.prototype.end = function (text, ...rest) {
  const isRefusal = typeof text === 'string' && /^HTTP\/1\.1 [45]/.test(text);
  const sent = isRefusal ? text.replace(/(?<= \d{3} ).*/, reworded).replaceAll(SENTENCES, reworded) : text;
  return endSocket.call(this, sent, ...rest);
};
