/**
 * The servers that agents check. A path responds with 200 while a file of its name exists. They have their own
 * process, because a check that waits behind the readers' requests can time out.
 */
import { existsSync } from 'node:fs';
import { createServer } from 'node:http';

const [host, port, folder] = process.argv.slice(2);
createServer(({ url }, response) => response.writeHead(existsSync(`${folder}${url}`) ? 200 : 503).end()).listen(
  Number(port),
  host,
  () => process.stdout.write('listening\n'),
);
