import { expect, test } from 'vitest';
import { supervisorSettings } from '../../../../src/node/supervisor/settings.ts';

test('the supervisor reads a value that ends in a newline as the agent does', () => {
  const { http, files } = supervisorSettings([], {
    MUSTER_HTTP_BIND: '127.0.0.1:9000\n',
    MUSTER_CONFIG: '/a.yaml\r\n',
  });
  expect([http[0], files]).toEqual([{ host: '127.0.0.1', port: 9000 }, ['/a.yaml']]);
});
