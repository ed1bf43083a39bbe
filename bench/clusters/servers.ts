/**
 * The servers that agents check. A path lists pods, and responds with 200 while one of them has a file. They have their own
 * process, because a check that waits behind the readers' requests can time out.
 */
import { existsSync } from 'node:fs';
import { createServer } from 'node:http';

const [host, port, folder] = process.argv.slice(2);
const works = (pod: string): boolean => existsSync(`${folder}/${pod}`);
createServer(({ url = '' }, response) =>
  response.writeHead(url.slice(1).split(',').some(works) ? 200 : 503).end(),
).listen(Number(port), host, () => process.stdout.write('listening\n'));
