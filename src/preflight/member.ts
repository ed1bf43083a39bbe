/** This annotation of the overrides' ConfigMap records whose folder it is, as `MESH/ID`. */
export const MEMBER_ANNOTATION = 'muster.internal/member';
