import { once } from 'node:events';
import { promisify } from 'node:util';
import { Client, credentials, Server, ServerCredentials } from '@grpc/grpc-js';
import { loadSync, type ServiceDefinition } from '@grpc/proto-loader';
import { expect, onTestFinished, test } from 'vitest';
import { addReflection } from '../../../src/transport/grpc/reflection.ts';

test('reflection names map entries and JSON fields as protoc does, which grpcurl needs', async () => {
  const server = new Server();
  onTestFinished(() => server.forceShutdown());
  addReflection(server);
  const port = await promisify(server.bindAsync.bind(server))('127.0.0.1:0', ServerCredentials.createInsecure());
  const client = new Client(`127.0.0.1:${port}`, credentials.createInsecure(), { 'grpc.enable_http_proxy': 0 });
  onTestFinished(() => client.close());

  const definitions = loadSync('node_modules/@grpc/reflection/build/proto/grpc/reflection/v1/reflection.proto');
  const method = (definitions['grpc.reflection.v1.ServerReflection'] as ServiceDefinition)['ServerReflectionInfo'];
  if (method === undefined) throw new Error('reflection has no such method');
  const call = client.makeBidiStreamRequest(method.path, method.requestSerialize, method.responseDeserialize);
  call.on('error', () => undefined).end({ fileContainingSymbol: 'muster.gossip.v1alpha1.GossipService' });
  const [response] = (await once(call, 'data')) as [{ fileDescriptorResponse: { fileDescriptorProto: Buffer[] } }];
  const descriptor = String(response.fileDescriptorResponse.fileDescriptorProto[0]);
  expect(descriptor).toContain('.GossipDiffMessage.StateDeltaEntry');
  expect(descriptor).toContain('stateDelta');
});
