// oxlint-disable-next-line no-restricted-imports -- The file is part of the build, not a user's.
import { readFileSync } from 'node:fs';
import type { Server } from '@grpc/grpc-js';
import { ReflectionService } from '@grpc/reflection';
import protobuf from 'protobufjs/minimal.js';

/**
 * The descriptor set that protoc compiles from `gossip.proto`. The descriptors of proto-loader are not used, because
 * they misname map entries and lack JSON names.
 */
const DESCRIPTOR_SET = new URL('../../../proto/gossip.binpb', import.meta.url);

/** Describes the gossip service to tools such as grpcurl, by `grpc.reflection.v1` and `v1alpha`. */
export function addReflection(server: Server): void {
  // Extract the only file of the descriptor set, which follows a tag of one byte.
  const file = protobuf.Reader.create(readFileSync(DESCRIPTOR_SET)).skip(1).bytes();
  // `ReflectionService` expects type definitions, but reads only their file descriptors. So a dummy enum can carry the
  // file.
  const format = 'Protocol Buffer 3 EnumDescriptorProto';
  const fileDescriptorProtos = [Buffer.from(file)];
  new ReflectionService({ contract: { format, type: {}, fileDescriptorProtos } }).addToServer(server);
}
