import type { Step } from './steps.ts';
import type { Setup } from './team.ts';

/** Sequences that once broke an invariant, by the behaviour that they now show. */
export const REGRESSIONS: Readonly<Record<string, readonly [Setup, ...Step[]]>> = {
  'renew counts a cluster that a colleague has invited': [
    'own keys',
    ['invite', { by: 'alice', id: 'lab' }],
    ['renew', { by: 'bob' }],
  ],
  "invite names a colleague's label that it would drop": [
    'own keys',
    ['invite', { by: 'alice', id: 'eu', label: 'env=prod' }],
    ['invite', { by: 'bob', id: 'eu' }],
  ],
  "invite --keep-keys names a colleague's label that it would drop, and refuses keys that a colleague has replaced": [
    'own keys',
    ['renew', { by: 'alice' }],
    ['invite', { by: 'bob', id: 'eu', label: 'env=prod', keysFrom: 'cluster' }],
    ['invite', { by: 'alice', id: 'eu', keysFrom: 'own file' }],
    ['invite', { by: 'bob', id: 'eu' }],
    ['invite', { by: 'alice', id: 'eu', keysFrom: 'own file' }],
  ],
  'invite says that the id belongs to a live member': [
    'own keys',
    ['invite', { by: 'alice', id: 'lab' }],
    ['invite', { by: 'bob', id: 'lab' }],
  ],
  'invite does not silently hand out the key of a removed administrator': [
    'own keys',
    ['block', { by: 'alice', user: 'dave' }],
    ['addAdmin', { by: 'alice', admin: 'carol' }],
    ['push', { by: 'alice' }],
    ['pull', { by: 'bob' }],
    ['removeAdmin', { by: 'alice', admin: 'carol' }],
    ['invite', { by: 'bob', id: 'lab' }],
  ],
  'invite does not silently hand out the policy.key from before a rotation': [
    'shared key',
    ['rotate', { by: 'alice' }],
    ['invite', { by: 'bob', id: 'lab' }],
  ],
  'a block wins over an earlier unblock that its server has missed': [
    'own keys',
    ['block', { by: 'alice', user: 'dave' }],
    ['partition', { id: 'ap' }],
    ['unblock', { by: 'alice', user: 'dave' }],
    ['block', { by: 'bob', via: 'ap', user: 'dave' }],
  ],
  'the blocks of an administrator who was deleted by hand are named and audited when they are discarded': [
    'own keys',
    ['block', { by: 'bob', user: 'dave' }],
    ['deleteAdmin', { by: 'alice', admin: 'bob' }],
    ['invite', { by: 'alice', id: 'eu', dropsKeys: true }],
  ],
  'two new clusters keep their labels when a merge accepts both': [
    'shared key',
    ['invite', { by: 'alice', id: 'lab', label: 'env=prod', isKeptBack: true }],
    ['invite', { by: 'bob', id: 'edge', label: 'env=prod', isKeptBack: true }],
    ['push', { by: 'alice' }],
    ['pull', { by: 'bob' }],
  ],
  'apply warns that an outdated clone rolls the policy back, also with a shared key': [
    'shared key',
    ['apply', { by: 'alice', isEdited: true }],
    ['apply', { by: 'bob', isEdited: false }],
  ],
  'a readmission does not undo a revocation of its certificate that the server has missed': [
    'own keys',
    ['revoke', { by: 'alice', id: 'us' }],
    ['partition', { id: 'ap' }],
    ['invite', { by: 'alice', id: 'us' }],
    ['revoke', { by: 'alice', id: 'us' }],
    ['readmit', { by: 'alice', via: 'ap', id: 'us', invitesFirst: false }],
  ],
  "a pipeline leaves a colleague's maintenance alone, which a person may replace": [
    'own keys',
    ['startMaintenance', { by: 'alice', id: 'eu', reason: 'incident' }],
    ['startMaintenance', { by: 'bob', id: 'eu', reason: 'deploy' }],
    ['startMaintenance', { by: 'bob', id: 'eu', reason: 'deploy', isTyped: true }],
    ['endMaintenance', { by: 'alice', id: 'eu' }],
  ],
  'a remove that is interrupted and repeated ends the maintenance': [
    'own keys',
    ['startMaintenance', { by: 'alice', id: 'ap', reason: 'incident' }],
    ['remove', { by: 'bob', id: 'ap', stopsAt: 3 }],
    ['repeat', {}],
  ],
};

/** Before each of these steps the clone is current and the mesh healthy. */
export const ROUTINE: readonly Step[] = [
  ['invite', { by: 'alice', id: 'edge' }],
  ['invite', { by: 'alice', id: 'ap', keysFrom: 'cluster' }],
  ['apply', { by: 'alice', isEdited: true }],
  ['apply', { by: 'alice', isEdited: false }],
  ['block', { by: 'alice', user: 'dave' }],
  ['block', { by: 'alice', user: 'dave' }],
  ['block', { by: 'alice', via: 'ap', user: 'dave' }],
  ['renew', { by: 'alice' }],
];
