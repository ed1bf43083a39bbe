// Lists, watches and forwards a port, with nothing but the kubeconfig. The argument is the folder with the client.
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';

const installed = createRequire(join(process.argv[2], 'index.js'));
const { CoreV1Api, KubeConfig, PortForward, Watch } = await import(installed.resolve('@kubernetes/client-node'));

const print = (...words) => process.stdout.write(`${words.join(' ')}\n`);

const config = new KubeConfig();
config.loadFromDefault();
const { items } = await config.makeApiClient(CoreV1Api).listNamespacedPod({ namespace: 'shop' });
print('list', ...items.map(({ metadata }) => metadata.name));

const type = await new Promise((resolve, reject) => {
  new Watch(config).watch('/api/v1/namespaces/shop/pods', { resourceVersion: '0' }, resolve, reject).catch(reject);
});
print('watch', type);

const [input, output] = [new PassThrough(), new PassThrough()];
await new PortForward(config).portForward('shop', 'web', [7000], output, null, input);
input.write('hello');
print('port-forward', String((await once(output, 'data'))[0]));
process.exit(0);
