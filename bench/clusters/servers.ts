/**
 * The servers that agents check. A path lists pods, and responds with 200 while one of them has a file. It hangs while
 * one has a file with the suffix `.hangs`. The servers have their own process, because a check that waits behind the readers'
 * requests can time out.
 */
import { existsSync } from 'node:fs';
import { createServer } from 'node:http';

const [host, port, folder] = process.argv.slice(2);
const works = (pod: string): boolean => existsSync(`${folder}/${pod}`);
const hangs = (pod: string): boolean => existsSync(`${folder}/${pod}.hangs`);
createServer(({ url = '' }, response) => {
  const pods = url.slice(1).split(',');
  if (!pods.some(hangs)) response.writeHead(pods.some(works) ? 200 : 503).end();
}).listen(Number(port), host, () => process.stdout.write('listening\n'));
