import { type Impersonation, sessionGroup } from '../impersonation/names.ts';
import { type Binding, bindingsOf, labelOf } from './bindings.ts';
import { nameFor, type SignIn, type SignInSpec } from './sign-in.ts';

/** The namespace of the service accounts. Whoever may create tokens in it can use the sessions of all users. */
export const SESSIONS_NAMESPACE = 'muster-sessions';
export const ACCOUNTS = `/api/v1/namespaces/${SESSIONS_NAMESPACE}/serviceaccounts`;
const GROUP = 'rbac.authorization.k8s.io';
const RBAC = `/apis/${GROUP}/v1`;
const CLUSTER_BINDINGS = `${RBAC}/clusterrolebindings`;
/** The auth server has rights on them only with impersonation. */
export const CLUSTER_ROLES = `${RBAC}/clusterroles`;
/** The label of all objects that belong to sessions. Its value is the name of the `SignIn`. */
export const LABEL = 'muster.internal/sign-in';

/** Where the API server lists the objects that belong to sessions. */
export const COLLECTIONS = [ACCOUNTS, CLUSTER_BINDINGS, `${RBAC}/rolebindings`] as const;

/** Each open stream looks for its account in the list of all sessions. */
const accounts = new WeakMap<SignIn, string>();

/** An object that a session needs. */
export interface SessionObject {
  readonly collection: string;
  readonly name: string;
  readonly body: object;
}

/**
 * The name of the service account of a session. Other grants, another impersonation and a new `SignIn` have another one: so a binding never
 * gives its role to an account that was created for less, whatever order two replicas write in. It stays when one of the grants ends.
 */
export function accountOf(signIn: SignIn): string {
  const name = accounts.get(signIn) ?? nameFor(signIn.metadata.uid, ...rightsOf(signIn.spec));
  accounts.set(signIn, name);
  return name;
}

/** The service account of a session that a token names; undefined for other tokens. It verifies nothing. */
export function accountInToken(token: string): string | undefined {
  const claims = Buffer.from(token.split('.')[1] ?? '', 'base64url').toString();
  return new RegExp(`"system:serviceaccount:${SESSIONS_NAMESPACE}:([^"]+)"`).exec(claims)?.[1];
}

function rightsOf(spec: SignInSpec): readonly string[] {
  if (hasOnePlainGrant(spec)) return [spec.role, ...(spec.namespaces ?? [])];
  return [JSON.stringify([bindingsOf(spec).map(labelOf).toSorted(), spec.impersonation])];
}

/** An auth server of deddb0c creates the same objects for such a session. */
function hasOnePlainGrant({ grants, impersonation }: SignInSpec): boolean {
  return grants === undefined && impersonation === undefined;
}

/** The user and the groups as which clients of a session act, with the group that has its grants. */
export function impersonationOfSession(signIn: SignIn): Impersonation | undefined {
  if (signIn.spec.impersonation === undefined) return undefined;
  const { prefix, user, groups } = signIn.spec.impersonation;
  return { user, groups: [...groups, sessionGroup(prefix, accountOf(signIn))] };
}

/** What a session can not do without: its service account and, with impersonation, the role for that and its binding. */
export function accountObjectsOf(signIn: SignIn): readonly SessionObject[] {
  const name = accountOf(signIn);
  const account = objectOf(signIn, ACCOUNTS, name, { automountServiceAccountToken: false });
  const impersonation = impersonationOfSession(signIn);
  if (impersonation === undefined) return [account];
  const rules = Object.entries({ users: [impersonation.user], groups: impersonation.groups }).map(
    ([resource, resourceNames]) => ({ apiGroups: [''], resources: [resource], verbs: ['impersonate'], resourceNames }),
  );
  return [
    account,
    objectOf(signIn, CLUSTER_ROLES, name, { rules }),
    objectOf(signIn, CLUSTER_BINDINGS, name, { roleRef: roleRefOf(name), subjects: [accountSubject(name)] }),
  ];
}

/** The RoleBinding or ClusterRoleBinding. Undefined for a grant without a role. */
export function bindingObjectOf(signIn: SignIn, binding: Binding): SessionObject | undefined {
  const { role, namespace } = binding;
  if (role === undefined) return undefined;
  const account = accountOf(signIn);
  const name = hasOnePlainGrant(signIn.spec) ? account : nameFor(account, labelOf(binding));
  const prefix = signIn.spec.impersonation?.prefix;
  const group = prefix === undefined ? [] : [{ apiGroup: GROUP, kind: 'Group', name: sessionGroup(prefix, account) }];
  const collection = namespace === undefined ? CLUSTER_BINDINGS : `${RBAC}/namespaces/${namespace}/rolebindings`;
  return objectOf(signIn, collection, name, {
    roleRef: roleRefOf(role),
    subjects: [accountSubject(account), ...group],
  });
}

/** All objects of a session, as long as it has all its grants. */
export function objectsOf(signIn: SignIn): readonly SessionObject[] {
  const bindings = bindingsOf(signIn.spec).flatMap((binding) => bindingObjectOf(signIn, binding) ?? []);
  return [...accountObjectsOf(signIn), ...bindings];
}

/** Kubernetes deletes it with the `SignIn`. */
function objectOf({ metadata: owner }: SignIn, collection: string, name: string, content: object): SessionObject {
  const metadata = {
    name,
    labels: { [LABEL]: owner.name },
    ownerReferences: [{ apiVersion: 'muster.internal/v1alpha1', kind: 'SignIn', name: owner.name, uid: owner.uid }],
  };
  return { collection, name, body: { metadata, ...content } };
}

function roleRefOf(name: string): object {
  return { apiGroup: GROUP, kind: 'ClusterRole', name };
}

function accountSubject(name: string): object {
  return { kind: 'ServiceAccount', name, namespace: SESSIONS_NAMESPACE };
}

export function pathOf({ collection, name }: Pick<SessionObject, 'collection' | 'name'>): string {
  return `${collection}/${name}`;
}

export function isAccount({ path }: { readonly path: string }): boolean {
  return path.startsWith(ACCOUNTS);
}

/** The path of an object that was found in one of the {@link COLLECTIONS}. */
export function pathOfListed(
  list: string,
  { name, namespace }: { name: string; namespace?: string | undefined },
): string {
  const isOfAllNamespaces = namespace !== undefined && !list.includes('/namespaces/');
  const collection = isOfAllNamespaces ? list.replace(/\/(\w+)$/, `/namespaces/${namespace}/$1`) : list;
  return pathOf({ collection, name });
}
