import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

test("the agent's bundle has the gRPC contract as values, without the parser of .proto files", () => {
  const { sources } = JSON.parse(readFileSync('dist/src/cli/agent.cjs.map', 'utf8')) as { sources: string[] };
  expect(sources.filter((path) => path.includes('@grpc/grpc-js/'))).not.toEqual([]);
  expect(sources.filter((path) => path.includes('@grpc/proto-loader/'))).toEqual([]);
});
