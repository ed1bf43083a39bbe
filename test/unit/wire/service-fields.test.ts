import { expect, test } from 'vitest';
import { unixMillis } from '../../../src/base/brands.ts';
import { lastResortGrade, type ServiceObservations, UNCHECKED } from '../../../src/base/service-causes.ts';
import { type ServiceVerdict, serviceFieldsOf } from '../../../src/wire/service-fields.ts';

const ready = { status: 'READY', message: '', since: unixMillis(1) } as const;
const health = { status: 'UNREACHABLE', message: 'no response', since: unixMillis(1) } as const;

test.each<[ServiceVerdict, ServiceObservations, number]>([
  [{ name: 'ready', health: ready, passesPublicCheck: false }, { service: ready }, 0],
  [{ name: 'ready', health: ready, passesPublicCheck: true }, { service: ready, passesPublicCheck: true }, 0],
  [{ name: 'failing', health, kind: 'local' }, { service: health, failedCheck: 'local' }, 0],
  [
    { name: 'failing', health, kind: 'timeout' },
    { service: health, failedCheck: 'local', failsOnlyByTimeout: true },
    1,
  ],
  [{ name: 'failing', health, kind: 'public' }, { service: health, failedCheck: 'public' }, 2],
  [{ name: 'failing', health, kind: 'gateway' }, { service: health, failedCheck: 'gateway' }, 2],
  [{ name: 'unknown', kind: undefined }, {}, 0],
  [{ name: 'unknown', kind: 'local' }, {}, 0],
  [{ name: 'unknown', kind: 'timeout' }, { failsOnlyByTimeout: true }, 1],
  [{ name: 'unknown', kind: 'public' }, { failsOnlyPublicCheck: true }, 2],
  [{ name: 'unknown', kind: 'gateway' }, { failsOnlyPublicCheck: true }, 2],
])(
  'the verdict $name, $kind sets its fields, removes all others, and grades the last resort',
  (verdict, set, grade) => {
    const fields = serviceFieldsOf(verdict);
    expect(fields).toStrictEqual({ ...UNCHECKED, ...set });
    expect(lastResortGrade(fields)).toBe(grade);
  },
);
