// oxlint-disable-next-line no-restricted-imports -- The file is part of the build, not a user's.
import { readFileSync } from 'node:fs';
import type { Server } from '@grpc/grpc-js';
import { ReflectionService } from '@grpc/reflection';
import protobuf from 'protobufjs/minimal.js';

/** What protoc makes of `gossip.proto`. The descriptors of proto-loader misname map entries and lack JSON names. */
const DESCRIPTOR_SET = new URL('../../../proto/gossip.binpb', import.meta.url);

/** Describes the gossip service to tools such as grpcurl, by `grpc.reflection.v1` and `v1alpha`. */
export function addReflection(server: Server): void {
  // The set has one file, after a tag of one byte.
  const file = protobuf.Reader.create(readFileSync(DESCRIPTOR_SET)).skip(1).bytes();
  // The service takes definitions of types, and reads only their files. So any kind of type will do.
  const format = 'Protocol Buffer 3 EnumDescriptorProto';
  const fileDescriptorProtos = [Buffer.from(file)];
  new ReflectionService({ contract: { format, type: {}, fileDescriptorProtos } }).addToServer(server);
}
