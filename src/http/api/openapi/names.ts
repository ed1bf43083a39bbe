/**
 * The names that generated clients give to an operation's method and types. Programs use these names, so a name must
 * never change once it is released.
 */

export interface OperationNames {
  readonly id: string;
  /** The name of the request's body. */
  readonly request?: string;
  /** The name of the response's body, or of its items. */
  readonly response?: string;
  /** The name of the data of a server-sent event. */
  readonly event?: string;
  /** Whether a successful response can have the header `Warning`. */
  readonly warns?: true;
}

const API = '/api/v1alpha1';

export const OPERATIONS: Readonly<Record<string, OperationNames>> = {
  [`get ${API}/memberlist`]: { id: 'listMembers', response: 'Member', event: 'WatchEvent', warns: true },
  [`get ${API}/services`]: { id: 'listServices', response: 'UsableService', event: 'ServicesEvent', warns: true },
  [`delete ${API}/members/{id}`]: { id: 'forgetMember', warns: true },
  [`get ${API}/events`]: { id: 'listEvents', response: 'MembershipEvent' },
  [`get ${API}/outages`]: { id: 'listOutages', response: 'OutageHistory' },
  [`get ${API}/certificates`]: { id: 'listCertificates', response: 'MemberCertificate' },
  [`get ${API}/sd/prometheus`]: { id: 'listPrometheusTargets', response: 'TargetGroup' },
  'post /api/v1/getparams.execute': { id: 'generateArgoParameters', request: 'ArgoRequest', response: 'ArgoResponse' },
  'get /ws': { id: 'openWebSocket' },
  [`get ${API}/local/info`]: { id: 'getInfo', response: 'NodeInfo' },
  [`get ${API}/local/metadata`]: { id: 'getMetadata', response: 'ClusterState' },
  [`put ${API}/local/metadata`]: { id: 'replaceMetadata', request: 'ClusterSettings', response: 'Member', warns: true },
  [`patch ${API}/local/metadata`]: {
    id: 'patchMetadata',
    request: 'ClusterSettingsPatch',
    response: 'Member',
    warns: true,
  },
  [`post ${API}/local/join`]: { id: 'joinMesh', request: 'JoinRequest', response: 'JoinResponse' },
  [`post ${API}/local/leave`]: { id: 'leaveMesh', response: 'LeaveResponse' },
  [`get ${API}/directives`]: { id: 'listDirectives', response: 'DirectiveList' },
  [`post ${API}/directives`]: {
    id: 'addDirectives',
    request: 'SubmittedDirectives',
    response: 'DirectiveResults',
    warns: true,
  },
  'get /healthz': { id: 'getHealth', response: 'Liveness' },
  'get /livez': { id: 'getLiveness', response: 'Liveness' },
  'get /readyz': { id: 'getReadiness', response: 'Readiness' },
  'get /readyz/linked': { id: 'getLinkReadiness', response: 'LinkReadiness' },
  'get /metrics': { id: 'getMetrics' },
  [`get ${API}/openapi.json`]: { id: 'getOpenApiDocument' },
};

/**
 * The component names of nested objects and array items, by `Parent.field`. An unlisted object is named after its
 * parent and its field, such as `MemberPath`.
 */
export const PARTS: Readonly<Record<string, string>> = {
  'Member.state': 'ClusterState',
  'Member.apiServer': 'ApiServerHealth',
  'Member.authServer': 'AuthServerHealth',
  'Member.service': 'ClusterService',
  'Member.problems': 'Problem',
  'Member.brokenLinks': 'BrokenLink',
  'WatchEvent.member': 'Member',
  'ServicesEvent.services': 'UsableService',
  'NodeInfo.state': 'ClusterState',
  'NodeInfo.apiServer': 'ApiServerHealth',
  'NodeInfo.authServer': 'AuthServerHealth',
  'NodeInfo.service': 'ClusterService',
  'NodeInfo.readiness': 'Readiness',
  'NodeInfo.members': 'MemberCounts',
  'Readiness.duplicateIds': 'DuplicateId',
  'MembershipEvent.changes': 'FieldChange',
  'OutageHistory.members': 'MemberOutages',
  'OutageHistory.firstServers': 'FirstServers',
  'FirstServers.periods': 'FirstServerPeriod',
  'MemberOutages.outages': 'OutagePeriod',
  'MemberOutages.notObserved': 'OutagePeriod',
  'ArgoResponseOutput.parameters': 'ArgoCluster',
  'DirectiveList.directives': 'Directive',
  'SubmittedDirectives.directives': 'SubmittedDirective',
  'DirectiveResults.results': 'DirectiveResult',
};
